//! Limits the commands of each user on this node, as `limits.bytes_per_second` limits a session.
//!
//! A user that exceeds a limit is refused instead of delayed, because a waiting command would occupy
//! a slot that all users of the listener share.

use std::collections::HashMap;
use std::sync::Arc;

use meerkat_base::rate_limit::token_bucket::{Rate, TokenBucket};
use meerkat_config::Config;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::{Code, Refusal};

/// The maximum number of commands that one user runs at a time, including subscriptions.
const MAX_RUNNING: usize = 32;
/// The allowance for the markup of the stanza that a command stands for.
const COMMAND_OVERHEAD_BYTES: usize = 200;
const FREE_RESPONSE_BYTES: usize = 1 << 20;
/// The number of users at which those that are neither running a command nor paused are forgotten.
const MAX_IDLE_USERS: usize = 10_000;

/// The recent usage of each user. The lock is synchronous: nothing is awaited under it.
#[derive(Default)]
pub struct UserLimits(parking_lot::Mutex<HashMap<BareJid, Usage>>);

struct Usage {
    bucket: TokenBucket,
    paused_until: Option<Instant>,
    running: Arc<Semaphore>,
}

impl UserLimits {
    /// Counts a command whose arguments have this size. Hold the permit while the command runs.
    pub fn admit(
        &self,
        user: &BareJid,
        bytes: usize,
        config: &Config,
    ) -> Result<OwnedSemaphorePermit, Refusal> {
        let rate = config.limits.bytes_per_second.at_most();
        let rate = rate.map(|per_second| Rate {
            per_second,
            burst: config.limits.burst_bytes,
        });
        let mut users = self.0.lock();
        if users.len() >= MAX_IDLE_USERS && !users.contains_key(user) {
            users.retain(|_, usage| {
                usage.is_paused() || usage.running.available_permits() < MAX_RUNNING
            });
        }
        let usage = users.entry(user.clone()).or_insert_with(|| Usage {
            bucket: TokenBucket::new(rate),
            paused_until: None,
            running: Arc::new(Semaphore::new(MAX_RUNNING)),
        });
        if usage.is_paused() {
            let why = "the account has exceeded its rate limit; try again later";
            return Err(Refusal::new(Code::Busy, why));
        }
        usage.bucket.set_rate(rate);
        usage.paused_until = usage.bucket.take(bytes + COMMAND_OVERHEAD_BYTES);
        usage.running.clone().try_acquire_owned().map_err(|_| {
            let why = format!("an account may run at most {MAX_RUNNING} operations at a time");
            Refusal::new(Code::Busy, why)
        })
    }

    /// Counts the part of a response that exceeds what a session's mailbox holds by default.
    pub fn count_response(&self, user: &BareJid, bytes: usize) {
        if bytes > FREE_RESPONSE_BYTES
            && let Some(usage) = self.0.lock().get_mut(user)
        {
            usage.paused_until = usage.bucket.take(bytes - FREE_RESPONSE_BYTES);
        }
    }
}

impl Usage {
    fn is_paused(&self) -> bool {
        self.paused_until
            .is_some_and(|until| Instant::now() < until)
    }
}

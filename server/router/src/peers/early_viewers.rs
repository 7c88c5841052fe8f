//! Sessions that have asked this node for their contacts' presence, and that its copy of the session
//! table may not list as available yet. Presence is sent to them as if it did, or they would keep a
//! contact's outdated presence for good (delivery: one-server).
//!
//! Answering their query only after a barrier would make every login wait for the slowest node.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use ahash::HashMap;
use cluster::{AccountSessions, Entry, Presence, SessionId, Since};
use meerkat_base::task::{NextStep, StepResult};
use parking_lot::RwLock;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

use crate::Router;

/// Maximum accounts with early viewers.
const ACCOUNTS: usize = 65_536;
/// Maximum early viewers of one account. A further one replaces the oldest.
const PER_ACCOUNT: usize = 16;

#[derive(Default)]
pub struct EarlyViewers {
    /// Each viewer, with the time of its request.
    by_account: RwLock<HashMap<BareJid, Vec<(Instant, Entry)>>>,
    /// Lets a broadcast skip the lock.
    has_any: AtomicBool,
    pub(super) added: Arc<Notify>,
}

impl EarlyViewers {
    /// Adds a viewer. Call it before reading the presence that answers its request.
    pub(super) fn add(&self, session: SessionId, jid: &Jid) {
        let mut all = self.by_account.write();
        if all.len() >= ACCOUNTS {
            return;
        }
        let viewers = all.entry(jid.bare()).or_default();
        viewers.retain(|(_, viewer)| viewer.session != session);
        if viewers.len() >= PER_ACCOUNT {
            viewers.remove(0);
        }
        let viewer = Entry {
            jid: jid.clone(),
            session,
            presence: Presence::Present,
            willing_since: Since::default(),
        };
        viewers.push((Instant::now(), viewer));
        self.has_any.store(true, Ordering::SeqCst);
        self.added.notify_one();
    }

    fn remove_until(&self, time: Instant) {
        let mut all = self.by_account.write();
        all.retain(|_, viewers| {
            viewers.retain(|(asked, _)| *asked > time);
            !viewers.is_empty()
        });
        self.has_any.store(!all.is_empty(), Ordering::SeqCst);
    }
}

impl Router {
    /// Returns the account's sessions on all nodes, to select the recipients of presence. Some may
    /// have ended or be unavailable, which their own node checks.
    #[inline]
    pub(crate) fn viewers(&self, account: &BareJid) -> AccountSessions {
        if self.peers.early_viewers.has_any.load(Ordering::SeqCst) {
            self.with_early_viewers(account)
        } else {
            self.cluster.find(account)
        }
    }

    fn with_early_viewers(&self, account: &BareJid) -> AccountSessions {
        // Read before the table, because a viewer is removed here once the table has it.
        let all = &self.peers.early_viewers.by_account;
        let early = all.read().get(account).cloned();
        let listed = self.cluster.find(account);
        let Some(early) = early else { return listed };
        let is_early = |entry: &Entry| early.iter().any(|(_, it)| it.session == entry.session);
        let others = listed.iter().filter(|entry| !is_early(entry));
        let viewers = early.iter().map(|(_, viewer)| viewer);
        others.chain(viewers).cloned().collect()
    }
}

/// Forgets the viewers that the table has caught up with.
pub async fn forget_listed(router: Arc<Router>) -> StepResult {
    let viewers = &router.peers.early_viewers;
    if viewers.has_any.load(Ordering::SeqCst) {
        let now = Instant::now();
        router.peers().until_table_includes(now).await;
        viewers.remove_until(now);
    }
    Ok(NextStep::Regular)
}

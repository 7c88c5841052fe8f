//! Idempotency keys: the retry of a command returns its first result (delivery: api-retry).
//!
//! A message is saved together with its key and its result, so a send reads the key only after it
//! has failed. Any other command first claims its key, and renews the claim while it runs:
//!
//! ```text
//!            +-> success: the result replaces the claim
//!   claim ---+-> an error without effect: the key is deleted
//!            +-> a crash or an unknown outcome: the claim lapses, and a retry takes it over
//! ```

mod attempt;
mod key;
mod policy;
mod record;

use std::collections::HashSet;
use std::mem::DropGuard;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_storage::idempotency::{KeyHash, NewKey};
use parking_lot::Mutex;
use serde::Serialize;
use serde_json::Value;
use tokio::time::{Instant, sleep};
use xmpp_core::{BareJid, Jid, Stanza};

pub(crate) use self::attempt::Attempt;
pub use self::key::{IdempotencyKey, fast_fingerprint};
use self::record::Progress;
use crate::commands::stored_message::Conversation;
use crate::invocation::Invocation;
use crate::rule::KeyUse;
use crate::{Admin, AdminCommand, Caller, Code, Completion, Output, Refusal, secret};

/// How long a retry waits for an attempt that is still running, or for its claim to lapse.
const MAX_WAIT: Duration = Duration::from_secs(12);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The keys of the commands that are running on this node.
#[derive(Default)]
pub(crate) struct RunningKeys(Mutex<HashSet<KeyHash>>);

impl Admin {
    /// Runs a command, unless it has already succeeded with this key.
    pub(crate) async fn run_once(
        &self,
        caller: &Caller,
        key: &IdempotencyKey,
        call: &Invocation,
        command: AdminCommand,
        output: &mut dyn Output,
    ) -> Result<Completion, Refusal> {
        let router = &self.node.router;
        let hash = key.next_hash(&caller.name)?;
        let request = key::fingerprint(hash, call, &self.node.directory.passwords).await?;
        let attempt = Arc::new(Attempt::new(router.clone(), hash, request, call));
        let _running = self.running_keys.enter(hash).await?;
        if call.key_use() != KeyUse::SavedWithMessage
            && let Some(first) = Box::pin(attempt.claim_or_find_result()).await?
        {
            return replay(first, output).await;
        }
        let admin = Admin {
            attempt: Some(attempt.clone()),
            ..self.clone()
        };
        let mut output = RecordedOutput {
            output,
            attempt: &attempt,
            items: Vec::new(),
            bytes: 0,
        };
        let outcome = tokio::select! {
            biased;
            outcome = admin.execute(command, &mut output) => outcome,
            never = attempt.renew_claim() => match never {},
        };
        if outcome.is_ok() && !attempt.has_claim() {
            return outcome;
        }
        // Boxed, so that a send does not pay for the size of this future.
        Box::pin(finish(self, outcome, output)).await
    }

    /// Returns the key to save with a stanza that has its `to`, and that gives the command this
    /// result. If the stanza cannot carry the key, claims it instead.
    pub(crate) async fn key_for(
        &self,
        stanza: &Stanza,
        result: &(impl Serialize + Sync),
    ) -> Result<Option<Box<NewKey>>, Refusal> {
        let Some(attempt) = self.attempt.as_ref().filter(|it| !it.has_claim()) else {
            return Ok(None);
        };
        if !policy::can_carry_key(stanza, &self.node.router) {
            return self.claim_key().await.map(|()| None);
        }
        if policy::has_effect_before_save(stanza) {
            attempt.check_unused().await?;
        }
        let key = secret::hide(|| attempt.new_key(Progress::Result(result)));
        Ok(Some(Box::new(key)))
    }

    /// Names the conversation of the message whose `stanzaId` the command returns. The key is saved
    /// before that ID exists, so a retry finds it in the archive. Call this before any check that
    /// a retry could fail.
    pub(crate) fn expect_message(&self, from: &Jid, to: &Jid) {
        if let Some(attempt) = &self.attempt {
            let _ = attempt.conversation.set(Conversation::new(self, from, to));
        }
    }

    /// Claims the command's key, if it has one, before an effect that cannot be saved with it.
    pub(crate) async fn claim_key(&self) -> Result<(), Refusal> {
        match &self.attempt {
            Some(attempt) if !attempt.has_claim() => Ok(Box::pin(attempt.claim(None)).await?),
            _ => Ok(()),
        }
    }

    /// Returns 32 random hexadecimal digits for a new object's name. They are the same for all
    /// attempts with one key.
    pub(crate) fn generated_name(&self) -> String {
        let claimed = self.attempt.as_ref().and_then(|attempt| attempt.name());
        claimed.unwrap_or_else(random_id)
    }

    /// Returns whether an earlier attempt with the same key has an unknown outcome.
    pub(crate) fn was_interrupted(&self) -> bool {
        self.follows_interrupted_attempt(Millis::MAX)
    }

    /// Returns whether an interrupted attempt with the same key had started by this time. An object
    /// that was created then, as the command describes it, counts as that attempt's.
    pub(crate) fn follows_interrupted_attempt(&self, created: Millis) -> bool {
        let since = self.attempt.as_ref().and_then(|it| it.interrupted_since());
        since.is_some_and(|since| since <= created)
    }

    /// Applies [`Admin::follows_interrupted_attempt`] to an account or a room.
    pub(crate) async fn was_created_by_interrupted_attempt(
        &self,
        jid: &BareJid,
    ) -> Result<bool, Refusal> {
        if !self.was_interrupted() {
            return Ok(false);
        }
        let account = self.node.router.store().account(jid).await?;
        Ok(account.is_some_and(|account| self.follows_interrupted_attempt(account.created)))
    }
}

/// Ends an attempt whose result was not saved with a message.
async fn finish(
    admin: &Admin,
    outcome: Result<Completion, Refusal>,
    mut recorded: RecordedOutput<'_>,
) -> Result<Completion, Refusal> {
    let attempt = recorded.attempt;
    match outcome {
        Ok(completion) => {
            let result = match &completion {
                Completion::Single(shown) if Progress::Result(shown).is_too_large() => None,
                Completion::Single(_) => recorded.items.pop().map(Progress::Result),
                Completion::List => Some(Progress::Items(recorded.items)),
            };
            let result = result.filter(|result| !result.is_too_large());
            attempt.succeed(result.unwrap_or(Progress::TooLarge)).await;
            Ok(completion)
        }
        Err(refusal) if attempt.has_claim() => Err(attempt.fail(refusal).await),
        // A retry can fail for any reason, as when its recipient has since been deleted.
        Err(refusal) => {
            let mut first = attempt.find_result_after(refusal).await?;
            if let Some(conversation) = attempt.conversation.get()
                && let Progress::Result(Value::Object(result)) = &mut first
                && !result.contains_key("rejected")
                && let Some(Value::String(id)) = result.get("id")
                && let Some(stanza_id) = conversation.stanza_id_of(admin, id).await?
            {
                result.insert("stanzaId".to_owned(), stanza_id.into());
            }
            replay(first, recorded.output).await
        }
    }
}

async fn replay(first: Progress, output: &mut dyn Output) -> Result<Completion, Refusal> {
    output.mark_replayed();
    let why = match first {
        Progress::Result(result) => return Ok(Completion::Single(result)),
        Progress::Items(items) => {
            for item in items {
                output.item(item).await?;
            }
            return Ok(Completion::List);
        }
        Progress::TooLarge => "has succeeded, but its result was too large to keep",
        Progress::Claimed(_) => {
            "was interrupted, and its stanza may have been sent; use a new key to send it again"
        }
    };
    let why = format!("the first request with this idempotency key {why}");
    Err(Refusal::new(Code::BadRequest, why))
}

impl RunningKeys {
    /// Waits for the key's other requests on this node. The store would reject both messages if they
    /// shared a commit.
    async fn enter(&self, hash: KeyHash) -> Result<impl Sized, Refusal> {
        let started = Instant::now();
        while !self.0.lock().insert(hash) {
            pause_for_other_attempt(started).await?;
        }
        Ok(DropGuard::new(self, move |all| {
            _ = all.0.lock().remove(&hash)
        }))
    }
}

async fn pause_for_other_attempt(waiting_since: Instant) -> Result<(), Refusal> {
    if waiting_since.elapsed() > MAX_WAIT {
        let why = "a request with this idempotency key is still running; try again";
        return Err(Refusal::new(Code::Busy, why));
    }
    sleep(POLL_INTERVAL).await;
    Ok(())
}

/// Passes a list on, and keeps its items, or the only result, until they are too large to store.
struct RecordedOutput<'a> {
    output: &'a mut dyn Output,
    attempt: &'a Attempt,
    items: Vec<Value>,
    bytes: usize,
}

impl Output for RecordedOutput<'_> {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        self.output.item(item)
    }

    fn record(&mut self, without_secrets: &dyn Fn() -> Value) {
        if self.attempt.has_claim() && self.bytes <= record::MAX_RESULT_BYTES {
            let item = without_secrets();
            self.bytes += item.to_string().len();
            self.items.push(item);
        }
    }

    fn set_next_page(&mut self, after: String) {
        self.output.set_next_page(after);
    }
}

//! Stores the errors of messages whose senders did not get them
//! (delivery: never-looks-delivered).
//!
//! Most temporary errors arise because the database is unavailable, so an error is first kept in
//! memory. A job saves it to the offline queue of its account, and retries until that succeeds.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use cluster::Presence;
use futures_util::future::join_all;
use futures_util::{StreamExt, stream};
use meerkat_base::task::{NextStep, StepResult};
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, Owner, StoreError};
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use xmpp_core::{BareJid, ErrorType, Jid, Kind, Stanza, StanzaError, Type};

use crate::account_cache::AccountInfo;
use crate::backlog::add_delay;
use crate::commit::PendingStanza;
use crate::hooks::{RoutedStanza, Sender};
use crate::quota::{MessageClass, QueueTallies};
use crate::{Router, until_handled};

/// The total size of the errors that a node has not saved yet.
const UNSAVED_BYTES: usize = 32 << 20;
/// The part of it that other servers can fill with errors for sessions that do not exist.
const UNSAVED_LATE_BYTES: usize = UNSAVED_BYTES / 2;
/// A larger `<error/>` is stored without its text and details.
const ERROR_BYTES: usize = 2 << 10;
/// The number of accounts whose errors are saved at a time.
const CONCURRENT_ACCOUNTS: usize = 64;
const FIRST_RETRY_DELAY: Duration = Duration::from_millis(250);
const MAX_RETRY_DELAY: Duration = Duration::from_secs(5);
/// How long a stopping node waits for its errors to be saved.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// The errors that this node has yet to save.
pub(crate) struct MissedErrors {
    by_account: Mutex<HashMap<BareJid, Vec<Stanza>>>,
    /// Includes the errors that the job has taken.
    bytes: watch::Sender<usize>,
    added: Arc<Notify>,
    tallies: QueueTallies,
}

impl Default for MissedErrors {
    fn default() -> MissedErrors {
        MissedErrors {
            by_account: Mutex::default(),
            bytes: watch::Sender::new(0),
            added: Arc::default(),
            tallies: QueueTallies::new(|_| MessageClass::Content),
        }
    }
}

impl Router {
    /// Has the error for one of the account's messages stored, because its session has not
    /// acknowledged it. `time` is when it arose. Ignores any other stanza.
    pub fn keep_error(&self, account: &BareJid, error: &Stanza, time: Millis) {
        self.keep_error_within(UNSAVED_BYTES, account, reduce(error, ERROR_BYTES), time);
    }

    /// Has an error stored that arrives after its session has ended. RFC 6121 section 8.5.3.2.1
    /// would ignore it, which suits only the error of a local client: that has the message.
    pub(crate) fn keep_late_error(&self, routed: &RoutedStanza) {
        let (bytes, quoted_bytes) = match routed.sender {
            Sender::Server => (UNSAVED_BYTES, ERROR_BYTES),
            // Anybody can send such an error unasked, so its text could be spam.
            Sender::Remote(_) => (UNSAVED_LATE_BYTES, 0),
            Sender::Session(_) | Sender::Operator(_) => return,
        };
        if let Some(to) = routed.stanza.to.as_ref().filter(|to| to.is_full()) {
            let error = reduce(&routed.stanza, quoted_bytes);
            self.keep_error_within(bytes, &to.bare(), error, routed.time);
        }
    }

    /// Rejects a message that was already acknowledged, while the database may be unavailable.
    pub(crate) fn bounce_later(self: &Arc<Self>, message: &Stanza, error: &StanzaError) {
        let (Some(reply), Some(sender)) = (message.error_reply(error), &message.from) else {
            return;
        };
        self.metrics.stanza_error(error.condition);
        if self.is_served(sender.domain()) {
            self.keep_error(&sender.bare(), &reply, self.now());
        } else {
            self.federation().answer(None, reply);
        }
    }

    fn keep_error_within(
        &self,
        max_bytes: usize,
        account: &BareJid,
        error: Option<Stanza>,
        time: Millis,
    ) {
        let Some(mut error) = error else {
            return;
        };
        add_delay(&mut error, account.domain(), time);
        let (missed, quota) = (&self.missed_errors, self.quota_for(&error));
        let mut by_account = missed.by_account.lock();
        let waiting = by_account.get(account).map_or(0, Vec::len);
        if waiting as u64 >= quota || *missed.bytes.borrow() + size(&error) > max_bytes {
            return self.metrics.limit_reached(LimitKind::OfflineMessages);
        }
        missed.bytes.send_modify(|bytes| *bytes += size(&error));
        by_account.entry(account.clone()).or_default().push(error);
        missed.added.notify_one();
    }

    /// Returns the number of stored errors at which this one is dropped. Another server can send
    /// errors unasked, which must not keep out those of this server.
    fn quota_for(&self, error: &Stanza) -> u64 {
        let quota = u64::from(self.routes.config().limits.offline_messages);
        match &error.from {
            Some(from) if !self.is_ours(from.domain()) => quota.div_ceil(2),
            _ => quota,
        }
    }

    pub(crate) fn spawn_error_storage(self: &Arc<Self>) {
        let job = self.jobs.job("error storage").on(&self.missed_errors.added);
        job.backoff(FIRST_RETRY_DELAY, MAX_RETRY_DELAY)
            .spawn(self, Router::save_missed_errors);
    }

    /// Waits briefly until all missed errors are saved.
    pub(crate) async fn flush_missed_errors(&self) {
        let mut bytes = self.missed_errors.bytes.subscribe();
        let saved = async { _ = bytes.wait_for(|bytes| *bytes == 0).await };
        if tokio::time::timeout(FLUSH_TIMEOUT, saved).await.is_err() {
            tracing::warn!("failed to store the errors of rejected messages in time");
        }
    }

    async fn save_missed_errors(self: Arc<Self>) -> StepResult {
        let missed = &self.missed_errors;
        let taken = std::mem::take(&mut *missed.by_account.lock());
        let saves = taken.into_iter();
        let saves = saves.map(|(account, errors)| self.clone().save_or_put_back(account, errors));
        let saves = stream::iter(saves).buffer_unordered(CONCURRENT_ACCOUNTS);
        if saves.collect::<Vec<bool>>().await.contains(&false) {
            return Err("failed to store the errors of rejected messages".into());
        }
        Ok(NextStep::Regular)
    }

    /// Returns `false` if some of the errors must be saved again.
    async fn save_or_put_back(self: Arc<Self>, account: BareJid, mut errors: Vec<Stanza>) -> bool {
        let missed = &self.missed_errors;
        let total = |errors: &[Stanza]| errors.iter().map(size).sum::<usize>();
        let before = total(&errors);
        if let Err(error) = self.save_within_quota(&account, &mut errors).await {
            tracing::debug!(%account, %error, "failed to check the quota of stored errors");
        }
        let freed = before - total(&errors);
        missed.bytes.send_modify(|bytes| *bytes -= freed);
        let is_done = errors.is_empty();
        if !is_done {
            let mut by_account = missed.by_account.lock();
            errors.extend(by_account.remove(&account).unwrap_or_default());
            by_account.insert(account, errors);
        }
        is_done
    }

    /// Leaves in `errors` those that the store has not taken. Drops those beyond the quota.
    async fn save_within_quota(
        self: &Arc<Self>,
        account: &BareJid,
        errors: &mut Vec<Stanza>,
    ) -> Result<(), StoreError> {
        let found = self.accounts.find(account).get().await?;
        let Some(account) = found.filter(|account| !account.is_guest()) else {
            errors.clear();
            return Ok(());
        };
        self.drop_beyond_quota(account.number, errors).await?;
        let save = |error| self.save_error(&account, error, self.target_of(&account.jid, error));
        let saves = Vec::from_iter(errors.iter().map(save));
        let mut outcomes = join_all(saves).await.into_iter();
        errors.retain(|_| outcomes.next() == Some(false));
        Ok(())
    }

    /// A session that has just taken the JID may not have enabled stream management yet, so it gets
    /// the error only with its other offline messages.
    fn target_of(&self, account: &BareJid, error: &Stanza) -> Jid {
        let entries = self.cluster.find(account);
        let mut willing = entries.iter().filter(|it| it.presence == Presence::Willing);
        let addressed = willing.find(|entry| error.to.as_ref() == Some(&entry.jid));
        addressed.map_or_else(|| account.jid(), |entry| entry.jid.clone())
    }

    async fn drop_beyond_quota(
        &self,
        owner: AccountNumber,
        errors: &mut Vec<Stanza>,
    ) -> Result<(), StoreError> {
        let store = self.store();
        // Only a queue that would exceed a quota as a whole is counted by class.
        let total = store.estimate_queued(owner).await? + errors.len() as u64;
        if errors.iter().all(|error| total <= self.quota_for(error)) {
            return Ok(());
        }
        let tallies = &self.missed_errors.tallies;
        let mut stored = tallies.count(owner, MessageClass::Error, store).await?;
        errors.retain(|error| {
            let fits = stored < self.quota_for(error);
            if fits {
                stored += 1;
            } else {
                self.metrics.limit_reached(LimitKind::OfflineMessages);
            }
            fits
        });
        Ok(())
    }

    /// Saves an error to the account's offline queue, and delivers it to `to`. Returns `false` if that is
    /// worth another attempt.
    pub(crate) async fn save_error(
        self: &Arc<Self>,
        account: &Arc<AccountInfo>,
        error: &Stanza,
        to: Jid,
    ) -> bool {
        let saved = until_handled(|watcher| {
            let mut routed = Box::new(RoutedStanza::new(error.clone(), watcher, self.now()));
            routed.owners.push(Owner::queued(account.number));
            routed.recipient = Some(account.clone());
            self.commit(PendingStanza::new(routed, to))
        });
        !saved
            .await
            .is_err_and(|refusal| StanzaError::from(refusal).type_ == ErrorType::Wait)
    }
}

fn size(error: &Stanza) -> usize {
    let addresses = [&error.from, &error.to].into_iter().flatten();
    let addresses: usize = addresses.map(|jid| jid.as_str().len()).sum();
    size_of::<Stanza>()
        + addresses
        + error.id.as_deref().map_or(0, str::len)
        + error.payload.len_bytes()
}

/// Returns a message's error without the payload that it may quote. An error is not screened like
/// a message, so it must not carry content into an offline queue. Above `max_bytes`, only the
/// condition is kept.
fn reduce(stanza: &Stanza, max_bytes: usize) -> Option<Stanza> {
    let error = stanza.error().filter(|_| stanza.kind == Kind::Message)?;
    let with = |error: &StanzaError| Stanza {
        from: stanza.from.clone(),
        to: stanza.to.clone(),
        id: stanza.id.clone(),
        ..Stanza::message(Type::Error).with_child(&error.to_element())
    };
    let whole = with(&error);
    if whole.payload.len_bytes() <= max_bytes {
        return Some(whole);
    }
    Some(with(
        &StanzaError::new(error.condition).with_type(error.type_),
    ))
}

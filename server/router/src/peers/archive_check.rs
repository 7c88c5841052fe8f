//! Delivers the messages that a failed node or link did not forward to every session of an account
//! (delivery: served-or-closed).
//!
//! The offline queue recovers a message for one session, and only until any session acknowledges it.
//! The sessions of an account that has several are therefore compared with the end of its archive.
//! One that lacks a message reads it as part of its backlog, which holds back newer messages, waits
//! for a slow client, and is retried while the store fails.
//!
//! A message that is not archived could be recovered only by keeping its row for a while after its
//! acknowledgement.

use std::sync::Arc;
use std::time::Duration;

use futures_util::{StreamExt, stream};
use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, StoreError, StoredMessage};
use xmpp_core::Stanza;

use super::Peers;
use crate::message::{Targets, targets};
use crate::session::{Delivery, End, PutResult, Session};

/// Sessions that are checked concurrently, which limits the load on the store.
const CONCURRENT_SESSIONS: usize = 16;
/// Messages read from the store per page.
const PAGE: usize = 64;

impl Peers<'_> {
    /// Returns the longest time for which a link can be broken before one of its nodes is down.
    pub(super) fn longest_break(self) -> Duration {
        // The silence, its confirmation, the handover and an election are each shorter than this.
        let timeout = u64::from(self.router.routes.config().cluster.node_timeout_ms);
        Duration::from_millis(4 * timeout.max(3_000))
    }

    /// Checks whether these sessions have missed a message within the last `period`.
    pub(super) async fn recheck_archives(self, sessions: Vec<Arc<Session>>, period: Duration) {
        if !self.router.modules().has_archives {
            return;
        }
        let since = self.time_before(period);
        let check = |session: Arc<Session>| async move {
            if session.is_willing() && self.lacks_any(&session, since).await.unwrap_or(true) {
                session.mark_missed_since(since);
                self.router.deliver_backlog(&session);
            }
        };
        let sessions = stream::iter(sessions);
        sessions
            .for_each_concurrent(CONCURRENT_SESSIONS, check)
            .await;
    }

    /// Has the session's next backlog read begin with the archive, if another session can have taken
    /// messages out of the offline queue that were also for this one.
    pub fn expect_missed_messages(self, session: &Session) {
        if self.router.modules().has_archives && self.shares_its_messages(session) {
            session.mark_missed_since(self.time_before(self.longest_break()));
        }
    }

    fn time_before(self, period: Duration) -> Millis {
        self.router.now().saturating_sub(period.as_millis() as u64)
    }

    /// Returns whether another session can have acknowledged a message that was also for this one.
    pub(super) fn shares_its_messages(self, session: &Session) -> bool {
        let account = session.jid.bare();
        let has_sibling = self.router.cluster.find(&account).len() > 1;
        session.is_willing() && (has_sibling || self.state().recent_ends.has_any_of(&[account]))
    }

    /// Returns whether the session is its account's only one, and so new that it has probably
    /// replaced the one that was lost.
    fn is_successor(self, session: &Session) -> bool {
        self.router.cluster.find(&session.jid.bare()).len() == 1
            && session.opened > self.time_before(self.longest_break())
    }

    async fn lacks_any(self, session: &Session, since: Millis) -> Result<bool, StoreError> {
        let mut after = None;
        loop {
            let page = self.read_archive(session, since, after).await?;
            let is_missed = |message| self.if_missed(session, message).is_some();
            let has_missed = page.iter().any(is_missed);
            if has_missed || page.len() < PAGE {
                return Ok(has_missed);
            }
            after = page.last().map(|message| message.id);
        }
    }

    /// Delivers the archived messages that the session has missed. Only its backlog reader calls this.
    pub(crate) async fn deliver_missed(
        self,
        session: &Session,
        since: Millis,
    ) -> Result<(), StoreError> {
        let mut after = None;
        loop {
            let page = self.read_archive(session, since, after).await?;
            for message in &page {
                let Some(stanza) = self.if_missed(session, message) else {
                    continue;
                };
                if !session.may_have_forgotten(message.id) {
                    let delivery = Delivery::saved(stanza, message.time, Some(message.id));
                    if session.put_waiting(Arc::new(delivery)).await == PutResult::Gone {
                        return Ok(());
                    }
                } else if self.shares_its_messages(session) && !self.is_successor(session) {
                    // Sending it could repeat it (delivery: never-twice). After a new login, the
                    // client reads its archive itself.
                    tracing::info!(jid = %session.jid, "closing a session that may have missed messages");
                    session.end(End::InDoubt);
                    return Ok(());
                }
            }
            if page.len() < PAGE {
                return Ok(());
            }
            after = page.last().map(|message| message.id);
        }
    }

    async fn read_archive(
        self,
        session: &Session,
        since: Millis,
        after: Option<MessageId>,
    ) -> Result<Vec<StoredMessage>, StoreError> {
        let filter = ArchiveFilter {
            start: Some(since.max(session.willing_at() + 1)),
            after,
            ..ArchiveFilter::default()
        };
        let store = &self.router.store;
        let page = store.archived(session.account, &filter, PageEnd::Oldest, PAGE);
        page.await
    }

    /// Returns a message that was meant for the session, unless the session remembers it.
    fn if_missed(self, session: &Session, message: &StoredMessage) -> Option<Stanza> {
        // Only messages that overtake it in a failure make a session forget one that it lacks.
        let is_settled = session.may_have_forgotten(message.id)
            && message.time < self.time_before(self.longest_break());
        if is_settled || session.was_delivered(message.id) {
            return None;
        }
        let stanza = self.router.queued_stanza(session, message)?;
        let account = session.jid.bare();
        let to = stanza.to.as_ref().filter(|to| to.bare() == account)?;
        let entries = self.router.cluster.find(&account);
        // A full JID that is no longer bound may have been when the message was sent.
        let is_target = match targets(&stanza, to, &entries) {
            Targets::Sessions(_) => to.is_bare() || *to == session.jid,
            _ => false,
        };
        (is_target && !session.denies(&stanza)).then_some(stanza)
    }
}

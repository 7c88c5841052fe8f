//! Delivers the messages that a failed node or link did not forward to every session of an account
//! (delivery: served-or-closed).
//!
//! The offline queue recovers a message for one session, and only until any session acknowledges it.
//! The sessions of an account that has several are therefore compared with the end of its archive.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster::Presence;
use futures_util::{StreamExt, stream};
use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{StoreError, StoredMessage};
use xmpp_core::BareJid;

use super::Peers;
use crate::message::{Targets, targets};
use crate::session::{Delivery, PutResult, Session};

/// Sessions that are checked concurrently, which limits the load on the store.
const CONCURRENT_SESSIONS: usize = 16;
/// Sessions examined before the task yields.
const SESSIONS_PER_TURN: usize = 1024;
/// An account with more recent messages is skipped. Its sessions could forget the IDs while their
/// backlog is still being read, and get the messages again (delivery: never-twice).
const MAX_MESSAGES: usize = 256;

/// The extent of a node's failure.
pub(super) struct Failure {
    /// The earliest time at which its link can have broken.
    pub since: Millis,
    /// The accounts that had sessions on it.
    pub accounts: BTreeSet<BareJid>,
}

impl Peers<'_> {
    /// Checks for messages that a node which is down has saved within the last seconds.
    pub async fn recheck_recent_messages(self) {
        self.recheck_backlogs_later();
        let (since, accounts) = (self.earliest_break(), BTreeSet::new());
        self.recheck_archives(&Failure { since, accounts }).await;
    }

    /// Returns the earliest time at which a link can have broken whose node is declared down now.
    pub(super) fn earliest_break(self) -> Millis {
        // The silence, its confirmation, the handover and an election are each shorter than this.
        let timeout = u64::from(self.router.routes.config().cluster.node_timeout_ms);
        self.router.now().saturating_sub(4 * timeout.max(3_000))
    }

    pub(super) async fn recheck_archives(self, failure: &Failure) {
        if !self.router.modules().has_archives {
            return;
        }
        let has_siblings = |session: &&Arc<Session>| {
            let account = session.jid.bare();
            let entries = self.router.cluster.find(&account);
            let own = entries.iter().find(|entry| entry.session == session.id);
            own.is_some_and(|own| own.presence == Presence::Willing)
                && (entries.len() > 1 || failure.accounts.contains(&account))
        };
        let mut sessions = Vec::new();
        for slice in self.router.sessions.all().chunks(SESSIONS_PER_TURN) {
            sessions.extend(slice.iter().filter(has_siblings).cloned());
            tokio::task::yield_now().await;
        }
        let check = |session: Arc<Session>| async move {
            if let Err(error) = self.deliver_missed(&session, failure.since).await {
                tracing::debug!(jid = %session.jid, %error, "failed to check for missed messages");
            }
        };
        let sessions = stream::iter(sessions);
        sessions
            .for_each_concurrent(CONCURRENT_SESSIONS, check)
            .await;
    }

    async fn deliver_missed(self, session: &Arc<Session>, since: Millis) -> Result<(), StoreError> {
        let filter = ArchiveFilter {
            start: Some(since.max(session.opened + 1)),
            ..ArchiveFilter::default()
        };
        let store = &self.router.store;
        let recent = store.archived(session.account, &filter, PageEnd::Oldest, MAX_MESSAGES + 1);
        let recent = recent.await?;
        if recent.len() > MAX_MESSAGES {
            return Ok(());
        }
        for delivery in recent.iter().filter_map(|it| self.if_missed(session, it)) {
            // A full mailbox must not hold up the other sessions' checks.
            if session.put(Arc::new(delivery)) != PutResult::Accepted {
                break;
            }
        }
        Ok(())
    }

    /// Returns the delivery of a message that was meant for the session, and has not reached it.
    fn if_missed(self, session: &Session, message: &StoredMessage) -> Option<Delivery> {
        if session.was_delivered(message.id)
            || session.may_have_forgotten(message.id)
            || session.transfers_to().is_some()
        {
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
        (is_target && !session.denies(&stanza))
            .then(|| Delivery::saved(stanza, message.time, Some(message.id)))
    }
}

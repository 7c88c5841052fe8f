//! Ties a session to the credentials of its login (docs/SECURITY.md, "When access ends").
//!
//! An event that ends access is stored first. [`Router::end_access`] then closes the sessions in
//! the session table. A session that it can have missed is verified against the store:
//!
//! * A new or transferred session, once it is in the table.
//! * After its node has lost contact with the cluster, before its next stanza is routed.
//! * After its node was declared down, also before anything is written to its client.

mod contact;
mod credentials;
mod ending;
mod missed_changes;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use cluster::{LostSession, SessionId};
use futures_util::future::join_all;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_storage::push::Registration;
use meerkat_storage::{StoreError, StoreFut};
use xmpp_core::{Jid, Kind, Stanza, Type};

use crate::account_cache::AccountInfo;
use crate::hooks::RoutedStanza;
use crate::session::Session;
use crate::storable::is_queued;
use crate::{Handled, Router};
use contact::ClusterContact;
pub(crate) use contact::{CHECK_INTERVAL as CONTACT_INTERVAL, check_contact};
pub use credentials::{
    BROWSER_SESSION, Credentials, Denial, DeviceLogin, SaltDigest, Stage, WEB_RESOURCE,
};
pub use ending::ClosedSessions;
pub(crate) use ending::handle_verification;

/// Sessions that are verified concurrently after this node's return.
const BATCH_SIZE: usize = 64;
/// The delay before sessions that could not be verified are tried again.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// After a failed read, stanzas are refused for this long without another. Each of a client's
/// pipelined stanzas would otherwise wait for the store's timeout in turn.
const FAILURE_MILLIS: Millis = 250;

/// Decides whether the credentials of a login are still valid.
pub trait CheckAccess: Send + Sync {
    /// Returns the reason why the session must end, if there is one.
    fn check<'a>(&'a self, session: &'a Session, stage: Stage) -> StoreFut<'a, Option<Denial>>;

    /// Returns whether the app password, browser session or certificate with which a push
    /// registration was enabled has ended.
    fn has_ended<'a>(
        &'a self,
        account: &'a AccountInfo,
        registration: &'a Registration,
    ) -> StoreFut<'a, bool>;
}

/// The router's state for verifying sessions.
#[derive(Default)]
pub(crate) struct AccessState {
    check: std::sync::OnceLock<Arc<dyn CheckAccess>>,
    contact: ClusterContact,
    /// The time until which the store counts as unreadable.
    failed_until: AtomicU64,
    /// The last time at which this node was known to have every change of the other nodes.
    current_at: AtomicU64,
}

impl Session {
    /// Closes the session because its access has ended, and logs the reason.
    pub fn deny(&self, denial: Denial) {
        if self.end_with(denial.end(), Some(denial.text())) {
            tracing::info!(jid = %self.jid, reason = denial.text(), "closing a session whose access has ended");
        }
    }
}

impl Router {
    /// Installs the check. Called once, before the first connection.
    pub fn set_access_check(&self, check: Arc<dyn CheckAccess>) {
        let _ = self.access.check.set(check);
    }

    /// See [`CheckAccess::has_ended`].
    pub async fn has_registration_ended(
        &self,
        account: &AccountInfo,
        registration: &Registration,
    ) -> Result<bool, StoreError> {
        match self.access.check.get() {
            Some(check) => check.has_ended(account, registration).await,
            None => Ok(false),
        }
    }

    /// Checks the session's credentials, and ends the session if they are no longer valid.
    pub async fn verify_access(
        &self,
        session: &Session,
        stage: Stage,
    ) -> Result<Option<Denial>, StoreError> {
        // Read first: contact that is lost during the check needs another one.
        let generation = self.access.contact.generation();
        let denial = match self.access.check.get() {
            Some(check) => check.check(session, stage).await?,
            None => None,
        };
        match denial {
            Some(denial) => session.deny(denial),
            None => session.set_verified(generation),
        }
        Ok(denial)
    }

    /// Returns whether the session may have missed the end of its access.
    #[inline]
    pub(crate) fn is_unverified(&self, session: &Session, now: Millis) -> bool {
        !self.access.contact.is_unbroken(session.verified(), now)
    }

    /// Verifies the sender of a stanza. Returns `None` if the stanza may be routed.
    pub(crate) async fn refuse_unverified(
        self: &Arc<Self>,
        session: &Session,
        routed: &RoutedStanza,
    ) -> Option<Handled> {
        if !session.is_revoked() {
            let is_transient = self.is_transient(&routed.stanza);
            let failed_until = self.access.failed_until.load(Ordering::Relaxed);
            let has_failed =
                (routed.time + 1..=routed.time + FAILURE_MILLIS).contains(&failed_until);
            // Without a quorum, a replica's read would only delay the stanza until its timeout.
            let would_fail = is_transient
                && self.store.replica().is_some()
                && self.access.contact.is_partitioned()
                && !self.cluster.hears_leader();
            if has_failed || would_fail || self.verify_or_note_failure(session).await.is_err() {
                let error = routed.refusal_if_unchecked();
                return (!is_transient).then(|| self.refuse(routed, &error));
            }
        }
        if !session.is_revoked() {
            return None;
        }
        // The stanza must not be counted as handled, but the earlier ones still are.
        session.inbound.until_empty().await;
        session.inbound.abandon_connection();
        Some(Handled::Now)
    }

    /// Returns whether a stanza changes nothing that is stored. It is routed even if its sender
    /// cannot be verified, so that calls and presence do not depend on the database.
    fn is_transient(&self, stanza: &Stanza) -> bool {
        let to = stanza.to.as_ref();
        let is_local = to.is_none_or(|to| self.is_served(to.domain()));
        match (stanza.kind, stanza.type_) {
            (Kind::Iq, Type::Set) => is_local && to.is_some_and(Jid::is_full),
            (Kind::Iq, _) | (_, Type::Error | Type::Unavailable) => true,
            (Kind::Presence, type_) => is_local && matches!(type_, Type::None | Type::Probe),
            (Kind::Message, _) => is_local && !is_queued(stanza),
        }
    }

    async fn verify_or_note_failure(&self, session: &Session) -> Result<(), StoreError> {
        let verified = self.verify_access(session, Stage::Established).await;
        verified.map(drop).inspect_err(|error| {
            tracing::debug!(jid = %session.jid, %error, "failed to verify a session");
            let until = self.now() + FAILURE_MILLIS;
            self.access.failed_until.store(until, Ordering::Relaxed);
        })
    }

    /// Holds back the output of the sessions that left the table when this node was declared down.
    pub(crate) fn withhold_until_verified(&self, gone: &[LostSession]) {
        self.access.contact.record_break();
        let sessions = gone.iter().map(|gone| gone.entry.session);
        let sessions = sessions.filter_map(|session| self.sessions.find(session));
        sessions.for_each(|session| session.set_withheld(true));
    }

    /// Verifies the sessions that are back in the table, and releases their output. Those that
    /// cannot be verified yet are retried in the background.
    pub(crate) async fn verify_after_return(self: &Arc<Self>, kept: &[SessionId]) {
        self.access.contact.record_break();
        let mut left = self.release_verified(kept).await;
        let router = Arc::downgrade(self);
        Task::essential("session verification").spawn(async move {
            while !left.is_empty() {
                tokio::time::sleep(RETRY_DELAY).await;
                let Some(router) = router.upgrade() else {
                    return;
                };
                left = router.release_verified(&left).await;
            }
        });
    }

    /// Returns the sessions that remain to be verified, because the store failed.
    async fn release_verified(&self, sessions: &[SessionId]) -> Vec<SessionId> {
        for (index, batch) in sessions.chunks(BATCH_SIZE).enumerate() {
            let found = batch.iter().filter_map(|id| self.sessions.find(*id));
            let released = join_all(found.map(async |session| {
                self.verify_or_note_failure(&session).await?;
                if session.ended().is_none() {
                    session.set_withheld(false);
                }
                Ok::<(), StoreError>(())
            }));
            if released.await.iter().any(Result::is_err) {
                return sessions[index * BATCH_SIZE..].to_vec();
            }
        }
        Vec::new()
    }
}

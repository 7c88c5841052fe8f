//! Ends what the holders of an account's former credentials have obtained with them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use cluster::Entry;
use meerkat_base::task::Task;
use meerkat_router::access::{ClosedSessions, Denial};
use meerkat_router::session::Session;
use meerkat_storage::push::{PushRecord, Registration};
use meerkat_storage::{Account, StoreError};

use super::Access;
use crate::devices::push;
use crate::turn;

/// The further attempts after the store has failed, and the delay before each.
const RETRIES: usize = 60;
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// The things that an event has ended.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Ended {
    /// The sessions, connected or hibernating.
    pub sessions: ClosedSessions,
    /// The number of push registrations.
    pub push_registrations: u64,
    /// The number of invitations.
    pub invitations: u64,
    /// The number of unused upload slots.
    pub slots: u64,
}

impl Access {
    /// Ends the account's sessions other than `kept`, and then what they have stored. After an
    /// error, the rest is retried in the background.
    pub(super) async fn end_holdings(
        self: &Arc<Self>,
        account: &Account,
        denial: Denial,
        kept: Option<Arc<Session>>,
    ) -> Result<Ended, StoreError> {
        // Push registrations end first, because a closed session's queue triggers notifications.
        // They end again below, because a session can add one until it is closed.
        let unregistered = self.unregister_push(account, kept.as_deref()).await;
        let kept_id = kept.as_ref().map(|kept| kept.id);
        let is_other = |entry: &Entry| Some(entry.session) != kept_id;
        let router = self.router()?;
        let sessions = router.end_access(&account.jid, denial, &is_other).await;
        match self.remove_stored(account, kept.as_deref()).await {
            Ok(ended) => Ok(Ended {
                sessions,
                push_registrations: ended.push_registrations + unregistered.unwrap_or(0),
                ..ended
            }),
            Err(error) => {
                tracing::warn!(jid = %account.jid, %error, "failed to remove an account's push registrations, invitations and upload slots; retrying");
                Task::isolated("removal retry")
                    .spawn(self.clone().retry_removal(account.clone(), kept));
                Err(error)
            }
        }
    }

    async fn retry_removal(self: Arc<Self>, account: Account, kept: Option<Arc<Session>>) {
        for _ in 0..RETRIES {
            tokio::time::sleep(RETRY_DELAY).await;
            if self.remove_stored(&account, kept.as_deref()).await.is_ok() {
                return;
            }
        }
        tracing::error!(jid = %account.jid, "push registrations, invitations or upload slots have outlived a password; run `meerkatctl account recover`");
    }

    async fn remove_stored(
        &self,
        account: &Account,
        kept: Option<&Session>,
    ) -> Result<Ended, StoreError> {
        let jid = &account.jid;
        let push_registrations = self.unregister_push(account, kept).await?;
        self.end_browsers(account.number).await?;
        if self.config.load().modules.turn.enabled {
            turn::revoke(&*self.router()?, account.number, kept).await?;
        }
        let invitations = self
            .invites
            .remove(|_, it| it.inviter.as_ref() == Some(jid) || it.resets_password_of(jid));
        Ok(Ended {
            sessions: ClosedSessions::default(),
            push_registrations,
            invitations: invitations.await? as u64,
            slots: self.uploads.cancel_slots(account.number).await?,
        })
    }

    /// Removes the push registrations other than those that `kept` has enabled. Returns their number.
    async fn unregister_push(
        &self,
        account: &Account,
        kept: Option<&Session>,
    ) -> Result<u64, StoreError> {
        let router = self.router()?;
        let stored = PushRecord::read(router.store(), account.number).await?;
        if stored.registrations.is_empty() && stored.endpoints.is_empty() {
            return Ok(0);
        }
        let own = kept.map_or_default(Session::push_registrations);
        let removed = AtomicU64::new(0);
        let unregister = |record: &mut PushRecord| {
            let before = record.registrations.len();
            let registrations = &mut record.registrations;
            registrations.retain(|known| own.contains(&known.device.registration));
            record.endpoints.retain(|endpoint| {
                let is_used = |known: &Registration| known.node.as_ref() == Some(&endpoint.node);
                registrations.iter().any(is_used)
            });
            removed.store((before - registrations.len()) as u64, Ordering::Relaxed);
        };
        push::change(&router, &account.jid, account.number, &unregister).await?;
        Ok(removed.into_inner())
    }
}

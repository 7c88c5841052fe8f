//! Closes the sessions of accounts that an authentication backend has deleted or disabled.
//!
//! Only a login consults the backend, and a session can outlast it indefinitely: connected, or
//! hibernating with push.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepResult};
use xmpp_core::BareJid;

use super::{AccountError, AccountManager, AccountResult};
use crate::devices::push;

const REASON: &str = "the account is disabled or deleted";

impl AccountManager {
    /// Spawns the job that checks the accounts that have sessions on this node. It sends one query
    /// at a time, so that logins are not delayed.
    pub fn recheck_sessions(self: &Arc<Self>, job: JobBuilder) {
        let job = match self.config.load().auth.recheck_seconds.at_most() {
            Some(seconds) if self.has_external() => job.every(Duration::from_secs(seconds)),
            _ => job.until(async {}),
        };
        job.spawn(self, AccountManager::recheck_all);
    }

    async fn recheck_all(self: Arc<Self>) -> StepResult {
        let mut failure = None;
        for jid in self.external_accounts_with_sessions()? {
            // A backend outage closes no sessions.
            if let Err(error) = self.recheck(&jid).await {
                tracing::debug!(%jid, %error, "failed to recheck an account");
                failure = Some(error);
            }
        }
        NextStep::Regular.despite(failure)
    }

    fn external_accounts_with_sessions(&self) -> Result<BTreeSet<BareJid>, AccountError> {
        let sessions = self.router()?.local_sessions().all();
        let accounts = sessions.iter().map(|session| session.jid.bare());
        Ok(accounts.filter(|jid| !self.is_internal(jid)).collect())
    }

    async fn recheck(&self, jid: &BareJid) -> AccountResult {
        if !self.is_deleted_or_disabled(jid).await? {
            return Ok(());
        }
        let router = self.router()?;
        let sessions = router.local_sessions_of(jid);
        let Some(owner) = sessions.first().map(|session| session.account) else {
            return Ok(());
        };
        // Push notifications can carry messages. They stop first, because a closed session's queue
        // would trigger them.
        let unregistered =
            push::change(&router, jid, owner, &|record| record.remove(|_| true)).await;
        for session in &sessions {
            session.kick(Some(REASON));
        }
        tracing::info!(%jid, "closed the sessions of an account that is disabled or deleted in its backend");
        unregistered.map_err(AccountError::Store)
    }
}

//! Ends the sessions and push registrations of users whom an authentication backend has deleted,
//! disabled or given a new password.
//!
//! Only a login consults the backend, and both can outlast it indefinitely.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepResult};
use meerkat_config::AuthBackend;
use meerkat_router::access::Denial;
use meerkat_storage::AccountNumber;
use meerkat_storage::push::{self as stored_push, PushRecord, Registration};
use xmpp_core::BareJid;

use super::external::Standing;
use super::{AccountError, AccountManager, AccountResult};
use crate::devices::push;

const REASON: &str = "the account is disabled or deleted";
const PAGE: usize = 256;

impl AccountManager {
    /// Spawns the job that checks this node's accounts. It sends one query at a time,
    /// so that logins are not delayed.
    pub fn recheck_sessions(self: &Arc<Self>, job: JobBuilder) {
        let job = match self.config.load().auth.recheck_seconds.at_most() {
            Some(seconds) if self.has_external() => job.every(Duration::from_secs(seconds)),
            _ => job.until(async {}),
        };
        job.spawn(self, AccountManager::recheck_all);
    }

    async fn recheck_all(self: Arc<Self>) -> StepResult {
        let mut failure = None;
        for (jid, owner) in self.accounts_to_recheck().await? {
            // A backend outage closes no sessions.
            if let Err(error) = self.recheck(&jid, owner).await {
                tracing::debug!(%jid, %error, "failed to recheck an account");
                failure = Some(error);
            }
        }
        NextStep::Regular.despite(failure)
    }

    /// Returns the accounts with a session here, and this node's share of those that use push.
    async fn accounts_to_recheck(&self) -> Result<BTreeMap<BareJid, AccountNumber>, AccountError> {
        let (router, config) = (self.router()?, self.config.load_full());
        let backends = [AuthBackend::Ldap, AuthBackend::Http];
        let has_lookup = |jid: &BareJid| backends.contains(&config.account_backend(jid));
        let sessions = router.local_sessions().all();
        let mut accounts =
            BTreeMap::from_iter(sessions.iter().map(|it| (it.jid.bare(), it.account)));
        let is_needed = backends.iter().any(|it| config.uses_auth_backend(*it));
        let mut next = is_needed.then_some(AccountNumber(0));
        while let Some(after) = next {
            let page = router
                .store()
                .owners(stored_push::COLLECTION, after, PAGE)
                .await?;
            next = page.last().map(|(last, _)| *last);
            for (owner, jid) in page {
                if has_lookup(&jid) && router.cluster().owner_node(&jid) == router.node() {
                    accounts.insert(jid, owner);
                }
            }
        }
        accounts.retain(|jid, _| has_lookup(jid) && router.is_served(jid.domain()));
        Ok(accounts)
    }

    async fn recheck(&self, jid: &BareJid, owner: AccountNumber) -> AccountResult {
        let router = self.router()?;
        // These are read first, because a later login may have a newer password than the answer.
        let sessions = router.local_sessions_of(jid);
        let stamps = Vec::from_iter(sessions.iter().map(|it| it.credentials().password_stamp));
        // A failure of the store must not keep the sessions open.
        let read = PushRecord::read(router.store(), owner).await;
        let known = read.as_ref().map_or(&[][..], |it| &it.registrations[..]);
        if sessions.is_empty() && known.is_empty() {
            return Ok(read.map(drop)?);
        }
        let standing = self.standing(jid).await?;
        let is_gone = standing == Standing::Gone;
        // A certificate has its own check of the domain.
        let is_foreign = self.is_other_domain(jid.domain(), false).await == Ok(true);
        let is_outdated = |own: Option<u32>| match (standing, own) {
            (Standing::Active(Some(now)), Some(own)) => now.is_exact && now.digest != own,
            _ => false,
        };
        let has_ended = |one: &Registration| {
            let is_known = known
                .iter()
                .any(|it| it.password_stamp == one.password_stamp);
            is_gone
                || (is_foreign && one.certificate.is_none())
                || (is_known && is_outdated(one.password_stamp))
        };
        // Push notifications can carry messages. They stop first, because a closed session's queue
        // would trigger them.
        let mut unregistered = Ok(());
        if is_gone || known.iter().any(has_ended) {
            let unregister = |record: &mut PushRecord| record.remove(has_ended);
            unregistered = push::change(&router, jid, owner, &unregister).await;
        }
        for (session, stamp) in sessions.iter().zip(stamps) {
            if is_gone || (is_foreign && session.credentials().certificate.is_none()) {
                session.kick(Some(REASON));
            } else if is_outdated(stamp) {
                session.deny(Denial::PasswordChanged);
            }
        }
        if is_gone {
            tracing::info!(%jid, "closed the sessions of an account that is disabled or deleted in its backend");
        }
        Ok(unregistered.and(read.map(drop))?)
    }
}

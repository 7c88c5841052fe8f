//! The events that end access to an account, and the check that a login is still valid
//! (docs/SECURITY.md, "When access ends").
//!
//! A right belongs to an account and its current credentials. Every password change, ban, recovery
//! and device revocation therefore goes through [`Access`], which ends what derives from them.

mod certificates;
mod check;
mod clients;
mod holdings;
mod login_reads;
mod password_version;
pub mod sign_in;
pub(crate) mod web_logins;

use std::sync::{Arc, Weak};

use arc_swap::ArcSwap;
use cluster::Entry;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::access::{ClosedSessions, Credentials, Denial, SaltDigest, Stage};
use meerkat_router::session::Session;
use meerkat_storage::push::PushRecord;
use meerkat_storage::{Account, StoreError};
use xmpp_core::BareJid;

use crate::accounts::{AccountError, AccountManager};
use crate::devices::{Device, Devices, push};
use crate::invites::Invites;
use crate::uploads::Uploads;
pub use certificates::WatchedTrust;
pub(crate) use check::collection;
pub use clients::{AccountClients, Revocation};
pub use holdings::Ended;
use sign_in::IssuedCredential;

/// The passwords that a recovery sets while a session that it closes keeps replacing them.
const RECOVERY_ATTEMPTS: usize = 3;

/// The service that ends and checks access to accounts.
pub struct Access {
    router: Weak<Router>,
    directory: Arc<AccountManager>,
    devices: Arc<Devices>,
    invites: Arc<Invites>,
    uploads: Arc<Uploads>,
    config: Arc<ArcSwap<Config>>,
    login_reads: login_reads::LoginReads,
    /// The CAs of client certificates.
    pub certificates: WatchedTrust,
}

/// The outcome of [`Access::recover`].
pub struct Recovery {
    /// The account.
    pub account: Account,
    /// The sessions, push registrations, invitations and slots that were ended.
    pub ended: Ended,
    /// The number of devices that were removed.
    pub devices: u64,
    /// The number of those devices that had a valid token.
    pub tokens: u64,
    /// The app passwords and browser sessions that were ended.
    pub issued: Vec<IssuedCredential>,
}

impl Access {
    /// Creates the service, and installs its check in the router.
    pub fn start(
        router: &Arc<Router>,
        directory: Arc<AccountManager>,
        devices: Arc<Devices>,
        invites: Arc<Invites>,
        uploads: Arc<Uploads>,
        config: Arc<ArcSwap<Config>>,
    ) -> Arc<Access> {
        let access = Arc::new(Access {
            router: Arc::downgrade(router),
            directory,
            devices,
            invites,
            uploads,
            config,
            login_reads: Default::default(),
            certificates: WatchedTrust::default(),
        });
        router.set_access_check(access.clone());
        access
    }

    /// Replaces a password, and ends everything that was obtained with the old one. `by` is the
    /// session that makes the change: it stays, with the push registrations that it has enabled.
    pub async fn change_password(
        self: &Arc<Self>,
        jid: &BareJid,
        password: &str,
        by: Option<&Arc<Session>>,
    ) -> Result<(), AccountError> {
        let (access, jid) = (self.clone(), jid.clone());
        let (password, by) = (password.to_owned(), by.cloned());
        uninterrupted(async move {
            let account = access.existing(&jid).await?;
            access.set_password(&jid, &password, by.as_deref()).await?;
            let is_by_session = by.is_some();
            let ended = access.end_holdings(&account, Denial::PasswordChanged, by);
            match ended.await {
                // After an error, the client would keep the old password.
                Err(error) if !is_by_session => Err(AccountError::Store(error)),
                _ => Ok(()),
            }
        })
        .await
    }

    /// Bans an account: refuses its logins, closes its sessions and browser sessions, and cancels
    /// its upload slots and its password reset link. Its push registrations, app passwords and
    /// invitations have no effect while the ban lasts.
    pub async fn ban(self: &Arc<Self>, jid: &BareJid, reason: &str) -> Result<(), AccountError> {
        self.ban_until(jid, reason, None).await
    }

    /// Like [`Access::ban`], with an optional end.
    pub async fn ban_until(
        self: &Arc<Self>,
        jid: &BareJid,
        reason: &str,
        until: Option<Millis>,
    ) -> Result<(), AccountError> {
        let (access, jid, reason) = (self.clone(), jid.clone(), reason.to_owned());
        uninterrupted(async move {
            access.directory.set_ban(&jid, &reason, until).await?;
            let router = access.router().map_err(AccountError::Store)?;
            router.end_access(&jid, Denial::Banned, &|_| true).await;
            if let Some(until) = until {
                access.directory.announce_ban_end(until).await;
            }
            // The ban of a deleted account can be changed too.
            let Some(account) = access.directory.find(&jid).await? else {
                return Ok(());
            };
            access.end_browsers(account.number).await?;
            let links = access.invites.remove(|_, it| it.resets_password_of(&jid));
            links.await.map_err(AccountError::Store)?;
            let cancelled = access.uploads.cancel_slots(account.number).await;
            cancelled.map(drop).map_err(AccountError::Store)
        })
        .await
    }

    /// Ends all access to an account, and keeps its data. `password` is the new password, or `None`
    /// if an external backend manages it.
    pub async fn recover(
        self: &Arc<Self>,
        jid: &BareJid,
        password: Option<&str>,
    ) -> Result<Recovery, AccountError> {
        let (access, jid, password) = (self.clone(), jid.clone(), password.map(str::to_owned));
        uninterrupted(async move {
            let mut recovery = access.recover_once(&jid, password.as_deref()).await?;
            // A session on another node can have been about to store a password of its own.
            for _ in 0..RECOVERY_ATTEMPTS {
                match &password {
                    Some(password) if !access.directory.check_password(&jid, password).await? => {
                        recovery = access.recover_once(&jid, Some(password)).await?;
                    }
                    _ => {
                        tracing::info!(%jid, "an account was recovered");
                        return Ok(recovery);
                    }
                }
            }
            let reason = format!("the password of {jid} keeps changing; ban the account first");
            Err(AccountError::Store(StoreError::Unavailable(reason)))
        })
        .await
    }

    async fn recover_once(
        self: &Arc<Self>,
        jid: &BareJid,
        password: Option<&str>,
    ) -> Result<Recovery, AccountError> {
        let account = self.existing(jid).await?;
        let devices = self.devices.list(jid, account.number).await;
        let devices = devices.map_err(AccountError::Store)?;
        let issued = self.issued(jid, account.number).await?;
        match password {
            Some(password) => self.set_password(jid, password, None).await?,
            None if self.directory.is_internal(jid) => {
                return Err(AccountError::BadPassword);
            }
            None => self.remove_stored_password(jid).await?,
        }
        let rest = async {
            self.end_sign_ins(&account).await?;
            // Without a local password, the tokens end only with their devices.
            self.devices.remove_all(account.number).await?;
            self.record_recovery(&account).await?;
            let ended = self.end_holdings(&account, Denial::Recovered, None).await?;
            // A login that was in progress may have added one.
            self.devices.remove_all(account.number).await?;
            Ok(ended)
        };
        let ended = rest.await.map_err(AccountError::Store)?;
        let with_token = devices.iter().filter(|(_, device)| device.has_token());
        Ok(Recovery {
            account,
            ended,
            devices: devices.len() as u64,
            tokens: with_token.count() as u64,
            issued,
        })
    }

    /// A password from an earlier backend would work again once the account is a local one.
    async fn remove_stored_password(&self, jid: &BareJid) -> Result<(), AccountError> {
        let stored = self.router()?.store().secrets(jid).await?;
        if stored.is_some_and(|it| !it.by_hash.is_empty()) {
            self.directory.set_secrets(jid, Vec::new()).await?;
        }
        Ok(())
    }

    /// Counts a recovery for the sessions that depend on the count.
    async fn record_recovery(&self, account: &Account) -> Result<(), StoreError> {
        // It is always counted, because another node may accept client certificates.
        let router = self.router()?;
        let count = |count: &mut Option<u32>| *count = Some(count.unwrap_or(0).saturating_add(1));
        let items = collection(&router, account.number);
        items.update(check::RECOVERIES, count).await
    }

    /// Revokes a device's tokens and push registrations, and closes its sessions. Returns its
    /// previous record, or `None` if there is none.
    pub async fn revoke_device(
        &self,
        jid: &BareJid,
        owner: meerkat_storage::AccountNumber,
        mark: &str,
    ) -> Result<Option<Device>, StoreError> {
        let router = self.router()?;
        let Some(device) = self.devices.revoke(jid, owner, mark).await? else {
            return Ok(None);
        };
        let unregister = |record: &mut PushRecord| {
            record.remove(|known| device.owns(mark, &known.device.resource))
        };
        // As in `end_holdings`, push registrations end before and after the sessions.
        let unregistered = push::change(&router, jid, owner, &unregister).await;
        let is_own = |entry: &Entry| device.owns(mark, entry.jid.resource().unwrap_or_default());
        let closed = router.end_access(jid, Denial::DeviceRevoked, &is_own).await;
        if unregistered.is_err() || closed != ClosedSessions::default() {
            push::change(&router, jid, owner, &unregister).await?;
        }
        Ok(Some(device))
    }

    /// Stores a new password, unless `by` has lost its access while the password was hashed.
    async fn set_password(
        &self,
        jid: &BareJid,
        password: &str,
        by: Option<&Session>,
    ) -> Result<(), AccountError> {
        let router = self.router().map_err(AccountError::Store)?;
        let secrets = self.directory.derive_secrets(jid, password).await?;
        let salt = secrets.first().map(|secret| secret.salt.clone());
        let _turn = router.lock_accounts(std::slice::from_ref(jid)).await;
        if let Some(session) = by {
            let verified = router.verify_access(session, Stage::Established).await;
            if verified.map_err(AccountError::Store)?.is_some() || session.is_revoked() {
                return Err(AccountError::Missing(jid.clone()));
            }
        }
        self.directory.set_secrets(jid, secrets).await?;
        if let Some((session, salt)) = by.zip(salt) {
            session.set_credentials(Credentials {
                salt: Some(SaltDigest::of(&salt)),
                ..session.credentials()
            });
            self.devices.record_password(session, &salt).await;
        }
        Ok(())
    }

    async fn existing(&self, jid: &BareJid) -> Result<Account, AccountError> {
        let account = self.directory.find(jid).await?;
        account.ok_or_else(|| AccountError::Missing(jid.clone()))
    }

    fn router(&self) -> Result<Arc<Router>, StoreError> {
        self.router.upgrade().ok_or_else(StoreError::server_stopped)
    }
}

/// Runs an event in its own task, so that a caller that disconnects does not leave it half applied.
pub(crate) async fn uninterrupted<T: Send + 'static>(
    event: impl Future<Output = Result<T, AccountError>> + Send + 'static,
) -> Result<T, AccountError> {
    let stopped = |_| Err(AccountError::Store(StoreError::server_stopped()));
    Task::isolated("access change")
        .spawn(event)
        .await
        .unwrap_or_else(stopped)
}

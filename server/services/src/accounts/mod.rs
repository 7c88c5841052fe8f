//! Account management. Operator commands and in-band registration both create and delete accounts
//! through this module. Password changes and bans go through `access`.

mod bans;
pub mod bindings;
mod domain_admins;
pub mod external;
pub mod hashing;
mod home_domain;
mod import;
pub mod names;
mod outsiders;
mod recheck;
mod registration;
mod secrets;

use std::sync::{Arc, OnceLock, Weak};

use arc_swap::ArcSwap;
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::access::Denial;
use meerkat_storage::{Account, StoreError, Write};
use meerkat_telemetry::limit::LimitKind;
use tokio::sync::Notify;
use xmpp_core::BareJid;
use xmpp_core::sasl::{BadPassword, PreparedPassword, ScramSecret};

use crate::groups::Groups;
pub use bans::AccountBan;
use hashing::{HashingPool, HashingQueueFull};
use import::ImportThreads;
pub use import::table::{AccountList, TableError};
pub use import::{ImportReport, ListedRow, RejectedRow, RowError, credentials};
pub use outsiders::Outsider;
pub use secrets::KeyPolicy;

/// The account manager, for both internal accounts and those of external authentication backends.
pub struct AccountManager {
    /// A weak reference, because the router's modules hold this manager.
    router: Weak<Router>,
    /// The password hashing pool, shared with logins.
    pub passwords: Arc<HashingPool>,
    import_threads: ImportThreads,
    external: Vec<external::ExternalBackend>,
    config: Arc<ArcSwap<Config>>,
    /// Notified when an account is deleted, so that data it owned can be cleaned up.
    pub removals: Arc<Notify>,
    ban_ends: Arc<bans::BanEnds>,
    /// Set by the groups, which are built later.
    pub(crate) groups: OnceLock<Weak<Groups>>,
}

/// The maximum length of a new password. It is that up to which Unicode text is prepared.
pub const MAX_PASSWORD_BYTES: usize = 4_092;

/// The reason why an account operation failed. The `Display` output is meant for the operator.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AccountError {
    /// The JID is invalid or has no localpart.
    #[error("{0:?} is not the address of an account")]
    InvalidJid(String),
    /// This server does not serve the domain.
    #[error("this server does not serve the domain {0}")]
    NotServed(String),
    /// The password is empty, too long, or contains a disallowed character (RFC 8265 section 4.2).
    #[error("a password must have 1 to {MAX_PASSWORD_BYTES} bytes, and no control characters")]
    BadPassword,
    /// The account already exists.
    #[error("the account {0} exists already")]
    Exists(BareJid),
    /// The account does not exist.
    #[error("there is no account {0}")]
    Missing(BareJid),
    /// The account was deleted, and its ban prevents a new one.
    #[error("the account {0} was deleted and is banned")]
    Banned(BareJid),
    /// The secret is correct, but the backend has given the account's name to another person.
    #[error("the account {0} belongs to another person; see `meerkatctl account releaseSignIn`")]
    OtherPerson(BareJid),
    /// The credential has no domain, and another domain is the home of such names.
    #[error(
        "a name without a domain logs in only to {0}; put the domain into the token, the certificate or auth.ldap.filter, or run `meerkatctl domain setHome`"
    )]
    BareName(String),
    /// The secret is authentic, but no longer valid.
    #[error("the password or token has expired")]
    Expired,
    /// An external authentication backend manages the domain's passwords.
    #[error("the passwords of {0} are managed by an external backend and cannot be set here")]
    ExternallyManaged(String),
    /// The password hashing queue is full.
    #[error("the password hashing queue is full; try again")]
    Busy,
    /// The store or the authentication backend failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

type AccountResult = Result<(), AccountError>;

impl AccountManager {
    /// Creates a manager without external authentication backends.
    pub fn new(
        router: &Arc<Router>,
        passwords: Arc<HashingPool>,
        config: Arc<ArcSwap<Config>>,
    ) -> AccountManager {
        let ban_ends = bans::BanEnds::start(router);
        let router = Arc::downgrade(router);
        let import_threads = ImportThreads::new();
        AccountManager {
            router,
            passwords,
            import_threads,
            external: Vec::new(),
            config,
            removals: Arc::default(),
            ban_ends,
            groups: OnceLock::new(),
        }
    }

    /// Builds and validates an account JID on a served domain. The account need not exist.
    pub fn account_jid(&self, local: &str, domain: &str) -> Result<BareJid, AccountError> {
        let no_address = |_| AccountError::InvalidJid(format!("{local}@{domain}"));
        let jid = BareJid::new(Some(local), domain).map_err(no_address)?;
        self.check_address(&jid)?;
        Ok(jid)
    }

    /// Checks a name that an operator has chosen, and derives the credentials for its account.
    pub async fn prepare_assigned(
        &self,
        jid: &BareJid,
        password: &str,
    ) -> Result<Vec<ScramSecret>, AccountError> {
        let policy = self.check_new(jid).await?;
        self.secrets(policy, password).await
    }

    /// Derives the SCRAM credentials for an account's new password.
    pub(crate) async fn derive_secrets(
        &self,
        jid: &BareJid,
        password: &str,
    ) -> Result<Vec<ScramSecret>, AccountError> {
        self.secrets(self.policy(jid)?, password).await
    }

    /// Replaces an account's credentials. Only `Access` calls this, because it ends what depends on
    /// the former ones.
    pub(crate) async fn set_secrets(
        &self,
        jid: &BareJid,
        secrets: Vec<ScramSecret>,
    ) -> AccountResult {
        let write = Write::SetSecrets {
            jid: jid.clone(),
            secrets,
        };
        self.change(&self.router()?, jid, write).await?;
        tracing::info!(%jid, "a password was changed");
        Ok(())
    }

    /// Returns whether [`AccountManager::complete_secrets`] has nothing to add to these credentials.
    pub fn are_complete(&self, jid: &BareJid, secrets: &[ScramSecret], password: &str) -> bool {
        match (self.policy(jid), PreparedPassword::new(password)) {
            (Ok(policy), Ok(password)) => policy.is_complete(secrets, &password),
            _ => false,
        }
    }

    /// Adds the SCRAM credentials that an account lacks, using the password from a successful
    /// login.
    ///
    /// These are the credentials for the SASLprep form of the password, and for hashes that the
    /// domain did not offer when the password was set or that an import did not include. Imported
    /// credentials with too few iterations are replaced.
    pub async fn complete_secrets(&self, jid: &BareJid, password: &str) -> AccountResult {
        let router = self.router()?;
        let policy = self.policy(jid)?;
        let password =
            PreparedPassword::new(password).map_err(|BadPassword| AccountError::BadPassword)?;
        let secrets = router
            .store()
            .secrets(jid)
            .await
            .map_err(AccountError::Store)?;
        let secrets = secrets
            .ok_or_else(|| AccountError::Missing(jid.clone()))?
            .by_hash;
        if policy.is_complete(&secrets, &password) {
            return Ok(());
        }
        // The password may have changed since the login, and may change again before the write.
        let completed = self
            .hash(move || policy.complete(secrets, &password))
            .await?;
        let Some((expected, secrets)) = completed else {
            return Ok(());
        };
        // The account cache holds no credentials, so no invalidation is needed.
        match router
            .store()
            .write(Write::SwapSecrets {
                jid: jid.clone(),
                expected,
                secrets,
            })
            .await
        {
            Ok(_) => tracing::info!(%jid, "added missing SCRAM credentials to an account"),
            Err(StoreError::Conflict(_)) => {}
            Err(error) => return Err(AccountError::Store(error)),
        }
        Ok(())
    }

    /// Adds SCRAM credentials that a client has derived (XEP-0480). Fails if the password has
    /// changed since the login with `proved`.
    pub async fn add_secrets(
        &self,
        jid: &BareJid,
        proved: &ScramSecret,
        mut secrets: Vec<ScramSecret>,
    ) -> AccountResult {
        let router = self.router()?;
        let stored = router
            .store()
            .secrets(jid)
            .await
            .map_err(AccountError::Store)?
            .map(|stored| stored.by_hash)
            .unwrap_or_default();
        secrets.retain(|new| stored.iter().all(|old| old.hash != new.hash));
        secrets.extend(stored);
        let swap = Write::SwapSecrets {
            jid: jid.clone(),
            expected: proved.stored_key.clone(),
            secrets,
        };
        router
            .store()
            .write(swap)
            .await
            .map(drop)
            .map_err(AccountError::Store)
    }

    /// Returns true if `password` is the account's password.
    pub async fn check_password(
        &self,
        jid: &BareJid,
        password: &str,
    ) -> Result<bool, AccountError> {
        let router = self.router()?;
        if !self.is_internal(jid) {
            return Ok(self
                .verify(jid.local(), jid.domain(), password)
                .await?
                .is_some());
        }
        let secrets = router
            .store()
            .secrets(jid)
            .await
            .map_err(AccountError::Store)?;
        let secrets = secrets.ok_or_else(|| AccountError::Missing(jid.clone()))?;
        // All credentials derive from the same password, so check the cheapest.
        let Some(secret) = secrets.by_hash.into_iter().min_by_key(|secret| secret.hash) else {
            return Ok(false);
        };
        let password = password.to_owned();
        self.hash(move || secret.verify_password(&password)).await
    }

    /// Reads an account from the store. Returns `None` if it does not exist.
    pub async fn find(&self, jid: &BareJid) -> Result<Option<Account>, AccountError> {
        self.router()?
            .store()
            .account(jid)
            .await
            .map_err(AccountError::Store)
    }

    /// Deletes an account and all of its data, notifies its contacts, and closes its sessions.
    pub async fn remove(&self, jid: &BareJid) -> AccountResult {
        self.remove_and(jid, || {}).await
    }

    /// Deletes an account like `remove`, and calls `on_removed` after the deletion but before the
    /// sessions are closed.
    pub async fn remove_and(&self, jid: &BareJid, on_removed: impl FnOnce()) -> AccountResult {
        let router = self.router()?;
        for hook in &router.modules().account_removal {
            hook.on_account_removal(jid, &router)
                .await
                .map_err(AccountError::Store)?;
        }
        let kept = names::keep_deleted(&router, &self.config.load_full(), jid).await;
        kept.map_err(AccountError::Store)?;
        let outsider = Outsider::named(&router, jid).await?;
        names::end_signed_credentials(&router, &self.config.load_full(), jid).await?;
        let unkept_ban = self.keep_ban(jid).await?;
        let write = Write::RemoveAccount { jid: jid.clone() };
        // The sessions must still exist here, so that contacts receive unavailable presence for
        // each.
        let removed = router
            .change_rosters(std::slice::from_ref(jid), write)
            .await;
        router
            .modules()
            .account_removal
            .iter()
            .for_each(|hook| hook.on_account_removed(jid, &router));
        removed.map_err(|error| missing(jid, error))?;
        tracing::info!(%jid, "an account was removed");
        self.removals.notify_one();
        self.cancel_remaining_approvals(&router, jid).await;
        on_removed();
        router.end_access_in_background(jid, Denial::AccountDeleted);
        self.forget_ban_end(&router, jid).await;
        if let Some(mark) = outsider
            && let Err(error) = mark.remove(&router, jid).await
        {
            tracing::debug!(%jid, %error, "failed to delete the mark of a deleted account");
        }
        match unkept_ban {
            Some(reason) => self.keep_ban_in_row(jid, reason).await,
            None => Ok(()),
        }
    }

    /// Returns up to `limit` accounts of a domain, ordered by JID and starting after `after`.
    pub async fn list(
        &self,
        domain: &str,
        after: Option<&BareJid>,
        limit: usize,
    ) -> Result<Vec<Account>, AccountError> {
        let router = self.router()?;
        served(&router, domain)?;
        router
            .store()
            .accounts(domain, after, limit)
            .await
            .map_err(AccountError::Store)
    }

    /// Returns the number of accounts in a served domain.
    pub async fn count(&self, domain: &str) -> Result<u64, AccountError> {
        let router = self.router()?;
        served(&router, domain)?;
        router
            .store()
            .count_accounts(domain)
            .await
            .map_err(AccountError::Store)
    }
}

/// Helpers shared by the operations above.
impl AccountManager {
    fn router(&self) -> Result<Arc<Router>, AccountError> {
        let stopped = || AccountError::Store(StoreError::server_stopped());
        self.router.upgrade().ok_or_else(stopped)
    }

    pub(crate) fn check_address(&self, jid: &BareJid) -> AccountResult {
        if jid.local().is_none() || !jid.is_strict() {
            return Err(AccountError::InvalidJid(jid.to_string()));
        }
        served(&*self.router()?, jid.domain())
    }

    /// Applies a write to an account that must exist, and refreshes the account cache.
    async fn change(&self, router: &Arc<Router>, jid: &BareJid, write: Write) -> AccountResult {
        let change = router.accounts().begin(std::slice::from_ref(jid)).await;
        let written = router.store().write(write).await;
        change.end(&written, &[]).await;
        written.map_err(|error| missing(jid, error))?;
        router.refresh_account(jid).await;
        Ok(())
    }

    /// Validates the JID of a new account, and returns the credential policy of its domain.
    async fn check_new(&self, jid: &BareJid) -> Result<KeyPolicy, AccountError> {
        self.check_unused(jid).await?;
        self.policy(jid)
    }

    async fn check_unused(&self, jid: &BareJid) -> AccountResult {
        self.check_address(jid)?;
        // This check only avoids needless hashing. The write detects duplicates authoritatively.
        if self.find(jid).await?.is_some() {
            return Err(AccountError::Exists(jid.clone()));
        }
        Ok(())
    }

    fn policy(&self, jid: &BareJid) -> Result<KeyPolicy, AccountError> {
        if !self.is_internal(jid) {
            return Err(AccountError::ExternallyManaged(jid.domain().to_owned()));
        }
        Ok(KeyPolicy::of(&self.config.load(), jid.domain()))
    }

    /// Creates an account whose name has been checked.
    pub async fn insert(&self, jid: &BareJid, secrets: Vec<ScramSecret>) -> AccountResult {
        self.insert_at(jid, secrets, self.router()?.now()).await
    }

    async fn insert_at(
        &self,
        jid: &BareJid,
        secrets: Vec<ScramSecret>,
        time: Millis,
    ) -> AccountResult {
        let router = self.router()?;
        let write = Write::CreateAccount {
            jid: jid.clone(),
            secrets,
            time,
            // A client's cached roster version from an earlier account with this name must not
            // match.
            roster_epoch: rand::random(),
        };
        // The cache also records missing accounts, so creation must invalidate it.
        let change = router.accounts().begin(std::slice::from_ref(jid)).await;
        let written = router.store().write(write).await;
        change.end(&written, &[]).await;
        written.map_err(|error| match error {
            StoreError::Conflict(_) => AccountError::Exists(jid.clone()),
            error => AccountError::Store(error),
        })?;
        router.metrics().accounts_created.add(1);
        for hook in &router.modules().account_creation {
            hook.on_account_created(jid);
        }
        tracing::info!(%jid, "an account was created");
        Ok(())
    }

    /// Derives the SCRAM credentials for a new password.
    async fn secrets(
        &self,
        policy: KeyPolicy,
        password: &str,
    ) -> Result<Vec<ScramSecret>, AccountError> {
        let password = prepare_new_password(password)?;
        self.hash(move || policy.derive(&password)).await
    }

    /// Runs CPU-intensive hashing on the password hashing pool.
    pub(crate) async fn hash<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, AccountError> {
        self.passwords.run(work).await.map_err(|HashingQueueFull| {
            _ = self
                .router()
                .map(|router| router.metrics().limit_reached(LimitKind::HashingQueue));
            AccountError::Busy
        })
    }
}

/// Converts the store error of a write to an account that must exist.
fn missing(jid: &BareJid, error: StoreError) -> AccountError {
    match error {
        StoreError::Conflict(_) => AccountError::Missing(jid.clone()),
        error => AccountError::Store(error),
    }
}

fn served(router: &Router, domain: &str) -> AccountResult {
    if router.is_served(domain) {
        Ok(())
    } else {
        Err(AccountError::NotServed(domain.to_owned()))
    }
}

fn prepare_new_password(password: &str) -> Result<PreparedPassword, AccountError> {
    if password.len() > MAX_PASSWORD_BYTES {
        return Err(AccountError::BadPassword);
    }
    PreparedPassword::new(password).map_err(|BadPassword| AccountError::BadPassword)
}

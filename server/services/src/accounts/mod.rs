//! The accounts as an operator and in-band registration manage them: made, changed, banned and removed
//! in one place, whoever asks.

pub mod external;
pub mod hashing;
mod import;
mod recheck;
mod secrets;

use std::sync::{Arc, Weak};
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::peers::SessionLocation;
use meerkat_router::session::End;
use meerkat_storage::{Account, StoreError, Write};
use meerkat_telemetry::limit::Bound;
use rand::RngCore;
use tokio::sync::Notify;
use xmpp_core::BareJid;
use xmpp_core::sasl::{BadPassword, PreparedPassword, ScramSecret};

use hashing::{Busy, Passwords};
use import::ImportThreads;
pub use import::rows::ListParts;
pub use import::table::{AccountList, cleaned};
pub use import::{Imported, ListPart, Refused, RowError};
use secrets::KeyPolicy;

pub struct Directory {
    /// Weak, because the router's modules hold the directory.
    router: Weak<Router>,
    /// Logins use the same threads.
    pub passwords: Arc<Passwords>,
    import_threads: ImportThreads,
    external: Vec<external::External>,
    config: Arc<ArcSwap<Config>>,
    /// Told of each account that is removed: something that it owned may have to be cleared away.
    pub removals: Arc<Notify>,
}

/// Why an account is not made, changed, found or removed. Each is a sentence for the operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum DirectoryError {
    /// It is no address of an account: without a local part, or not an address at all.
    NoAddress(String),
    /// The domain is none of this server's.
    NotServed(String),
    /// Empty, or with a character that no password has (RFC 8265 section 4.2).
    BadPassword,
    /// There is such an account already.
    Exists(BareJid),
    /// There is no such account.
    Missing(BareJid),
    /// The domain's passwords are kept elsewhere.
    KeptElsewhere(String),
    /// Too many passwords wait to be hashed.
    Busy,
    Store(StoreError),
}

/// How long the end of a session of another node may take.
const ELSEWHERE: Duration = Duration::from_secs(5);

type Done = Result<(), DirectoryError>;

impl Directory {
    pub fn new(
        router: &Arc<Router>,
        passwords: Arc<Passwords>,
        config: Arc<ArcSwap<Config>>,
    ) -> Directory {
        let (router, import_threads) = (Arc::downgrade(router), ImportThreads::new());
        Directory {
            router,
            passwords,
            import_threads,
            external: Vec::new(),
            config,
            removals: Arc::default(),
        }
    }

    /// The address of an account on a domain that is served, whether or not there is one.
    pub fn address(&self, local: &str, domain: &str) -> Result<BareJid, DirectoryError> {
        let no_address = |_| DirectoryError::NoAddress(format!("{local}@{domain}"));
        let jid = BareJid::new(Some(local), domain).map_err(no_address)?;
        self.check_address(&jid)?;
        Ok(jid)
    }

    pub async fn create(&self, jid: &BareJid, password: &str) -> Done {
        let policy = self.check_new(jid).await?;
        let secrets = self.secrets(policy, password).await?;
        self.insert(jid, secrets).await
    }

    pub async fn change_password(&self, jid: &BareJid, password: &str) -> Done {
        let router = self.router()?;
        if self.find(jid).await?.is_none() {
            return Err(DirectoryError::Missing(jid.clone()));
        }
        let secrets = self.secrets(self.policy(jid)?, password).await?;
        self.change(
            &router,
            jid,
            Write::SetSecrets {
                jid: jid.clone(),
                secrets,
            },
        )
        .await?;
        tracing::info!(%jid, "a password was changed");
        Ok(())
    }

    /// Adds the keys that the account lacks, now that its password was shown: of its other form, and of hashes that the
    /// domain did not offer when it was set, or that another server did not have.
    pub async fn complete_secrets(&self, jid: &BareJid, password: &str) -> Done {
        let (router, policy) = (self.router()?, self.policy(jid)?);
        let password =
            PreparedPassword::new(password).map_err(|BadPassword| DirectoryError::BadPassword)?;
        let secrets = router
            .store
            .secrets(jid)
            .await
            .map_err(DirectoryError::Store)?;
        let secrets = secrets
            .ok_or_else(|| DirectoryError::Missing(jid.clone()))?
            .by_hash;
        if policy.is_complete(&secrets, &password) {
            return Ok(());
        }
        // Another password may have been set since, and again until this is written.
        let completed = self
            .hash(move || policy.complete(secrets, &password))
            .await?;
        let Some((expected, secrets)) = completed else {
            return Ok(());
        };
        // What servers remember of accounts has no keys in it, so that none has to forget any.
        match router
            .store
            .write(Write::SwapSecrets {
                jid: jid.clone(),
                expected,
                secrets,
            })
            .await
        {
            Ok(_) => tracing::info!(%jid, "keys were added to those of a password"),
            Err(StoreError::Conflict(_)) => {}
            Err(error) => return Err(DirectoryError::Store(error)),
        }
        Ok(())
    }

    /// Adds keys that a client has made (XEP-0480), unless the password is no longer that of `proved`.
    pub async fn add_secrets(
        &self,
        jid: &BareJid,
        proved: &ScramSecret,
        mut secrets: Vec<ScramSecret>,
    ) -> Done {
        let router = self.router()?;
        let stored = router
            .store
            .secrets(jid)
            .await
            .map_err(DirectoryError::Store)?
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
            .store
            .write(swap)
            .await
            .map(drop)
            .map_err(DirectoryError::Store)
    }

    /// Is it the account's password?
    pub async fn check_password(
        &self,
        jid: &BareJid,
        password: &str,
    ) -> Result<bool, DirectoryError> {
        let router = self.router()?;
        if !self.is_internal(jid.domain()) {
            return Ok(self
                .verify(jid.local(), jid.domain(), password)
                .await?
                .is_some());
        }
        let secrets = router
            .store
            .secrets(jid)
            .await
            .map_err(DirectoryError::Store)?;
        let secrets = secrets.ok_or_else(|| DirectoryError::Missing(jid.clone()))?;
        // All of them are of one password: the one that is quickest to check will do.
        let Some(secret) = secrets.by_hash.into_iter().min_by_key(|secret| secret.hash) else {
            return Ok(false);
        };
        let password = password.to_owned();
        self.hash(move || secret.verify_password(&password)).await
    }

    pub async fn find(&self, jid: &BareJid) -> Result<Option<Account>, DirectoryError> {
        self.router()?
            .store
            .account(jid)
            .await
            .map_err(DirectoryError::Store)
    }

    /// Removes the account and all that it owns, tells its contacts, and ends its sessions.
    pub async fn remove(&self, jid: &BareJid) -> Done {
        self.remove_and(jid, || {}).await
    }

    /// As `remove`; calls `then` when it is done, before the sessions end.
    pub async fn remove_and(&self, jid: &BareJid, then: impl FnOnce()) -> Done {
        let router = self.router()?;
        for hook in &router.modules().account_removal {
            hook.on_account_removal(jid, &router)
                .await
                .map_err(DirectoryError::Store)?;
        }
        let write = Write::RemoveAccount { jid: jid.clone() };
        // While its sessions stand: contacts see each of them go.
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
        then();
        end_sessions(&router, jid, End::Removed);
        Ok(())
    }

    /// Refuses logins from now on and ends the sessions. What the account has is kept.
    pub async fn ban(&self, jid: &BareJid, reason: &str) -> Done {
        let router = self.router()?;
        let write = Write::SetBan {
            jid: jid.clone(),
            reason: Some(reason.to_owned()),
        };
        self.change(&router, jid, write).await?;
        tracing::info!(%jid, "an account was banned");
        end_sessions(&router, jid, End::Kicked);
        Ok(())
    }

    pub async fn unban(&self, jid: &BareJid) -> Done {
        let router = self.router()?;
        self.change(
            &router,
            jid,
            Write::SetBan {
                jid: jid.clone(),
                reason: None,
            },
        )
        .await?;
        tracing::info!(%jid, "a ban was lifted");
        Ok(())
    }

    /// Accounts of a domain in the order of their addresses, up to `limit` of those behind `after`.
    pub async fn list(
        &self,
        domain: &str,
        after: Option<&BareJid>,
        limit: usize,
    ) -> Result<Vec<Account>, DirectoryError> {
        let router = self.router()?;
        served(&router, domain)?;
        router
            .store
            .accounts(domain, after, limit)
            .await
            .map_err(DirectoryError::Store)
    }

    pub async fn count(&self, domain: &str) -> Result<u64, DirectoryError> {
        let router = self.router()?;
        served(&router, domain)?;
        router
            .store
            .count_accounts(domain)
            .await
            .map_err(DirectoryError::Store)
    }
}

/// What several of them do.
impl Directory {
    fn router(&self) -> Result<Arc<Router>, DirectoryError> {
        let stopped = || DirectoryError::Store(StoreError::server_stopped());
        self.router.upgrade().ok_or_else(stopped)
    }

    fn check_address(&self, jid: &BareJid) -> Done {
        if jid.local().is_none() || !jid.is_strict() {
            return Err(DirectoryError::NoAddress(jid.to_string()));
        }
        served(&*self.router()?, jid.domain())
    }

    /// A write to an account that must exist.
    async fn change(&self, router: &Router, jid: &BareJid, write: Write) -> Done {
        let change = router.accounts.begin(std::slice::from_ref(jid)).await;
        let written = router.store.write(write).await;
        change.end(&written, &[]).await;
        written.map_err(|error| missing(jid, error))?;
        router.refresh_account(jid).await;
        Ok(())
    }

    /// What is to be kept of the password of an account that is not there yet.
    async fn check_new(&self, jid: &BareJid) -> Result<KeyPolicy, DirectoryError> {
        self.check_address(jid)?;
        // Asked first only to save the work on the password: the write is what decides.
        if self.find(jid).await?.is_some() {
            return Err(DirectoryError::Exists(jid.clone()));
        }
        self.policy(jid)
    }

    fn policy(&self, jid: &BareJid) -> Result<KeyPolicy, DirectoryError> {
        if !self.is_internal(jid.domain()) {
            return Err(DirectoryError::KeptElsewhere(jid.domain().to_owned()));
        }
        Ok(KeyPolicy::of(&self.config.load(), jid.domain()))
    }

    async fn insert(&self, jid: &BareJid, secrets: Vec<ScramSecret>) -> Done {
        let router = self.router()?;
        let write = Write::CreateAccount {
            jid: jid.clone(),
            secrets,
            time: router.now(),
            // A roster version that a client kept of an earlier account of this name must not fit.
            roster_epoch: rand::rng().next_u64(),
        };
        // That there was none is remembered too.
        let change = router.accounts.begin(std::slice::from_ref(jid)).await;
        let written = router.store.write(write).await;
        change.end(&written, &[]).await;
        written.map_err(|error| match error {
            StoreError::Conflict(_) => DirectoryError::Exists(jid.clone()),
            error => DirectoryError::Store(error),
        })?;
        router.metrics.accounts_created.add(1);
        tracing::info!(%jid, "an account was made");
        Ok(())
    }

    /// The secrets of a new password.
    async fn secrets(
        &self,
        policy: KeyPolicy,
        password: &str,
    ) -> Result<Vec<ScramSecret>, DirectoryError> {
        let password =
            PreparedPassword::new(password).map_err(|BadPassword| DirectoryError::BadPassword)?;
        self.hash(move || policy.derive(&password)).await
    }

    /// Milliseconds of hashing, off the reactor's threads.
    async fn hash<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, DirectoryError> {
        self.passwords.run(work).await.map_err(|Busy| {
            _ = self
                .router()
                .map(|router| router.metrics.refused(Bound::HashingQueue));
            DirectoryError::Busy
        })
    }
}

/// What a store says of a write to an account that must exist.
fn missing(jid: &BareJid, error: StoreError) -> DirectoryError {
    match error {
        StoreError::Conflict(_) => DirectoryError::Missing(jid.clone()),
        error => DirectoryError::Store(error),
    }
}

fn served(router: &Router, domain: &str) -> Done {
    if router.is_served(domain) {
        Ok(())
    } else {
        Err(DirectoryError::NotServed(domain.to_owned()))
    }
}

fn end_sessions(router: &Arc<Router>, jid: &BareJid, end: End) {
    for entry in router.cluster.find(jid).iter() {
        match router.locate(entry.session) {
            SessionLocation::Local(session) => _ = session.end(end),
            SessionLocation::Remote(_) => {
                let (router, session) = (router.clone(), entry.session);
                tokio::spawn(async move { router.end_session(session, end, ELSEWHERE).await });
            }
            SessionLocation::Gone => {}
        }
    }
}

impl std::fmt::Display for DirectoryError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            DirectoryError::NoAddress(text) => {
                write!(f, "{text:?} is not the address of an account")
            }
            DirectoryError::NotServed(domain) => {
                write!(f, "this server does not serve the domain {domain}")
            }
            DirectoryError::BadPassword => {
                f.write_str("a password has at least one character, and no control characters")
            }
            DirectoryError::Exists(jid) => write!(f, "the account {jid} exists already"),
            DirectoryError::Missing(jid) => write!(f, "there is no account {jid}"),
            DirectoryError::KeptElsewhere(domain) => {
                write!(
                    f,
                    "the passwords of {domain} are kept elsewhere and cannot be set here"
                )
            }
            DirectoryError::Busy => f.write_str("too many passwords wait to be hashed; try again"),
            DirectoryError::Store(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for DirectoryError {}

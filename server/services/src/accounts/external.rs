//! Accounts whose passwords are checked by an external authentication backend.
//!
//! Each gets a local row without credentials at its first login, message or admin command, so that
//! bans, archives and offline messages work as for any other account.

use std::num::NonZeroUsize;
use std::sync::Weak;
use std::time::Duration;

use lru::LruCache;
use meerkat_base::refresh::{RefreshKind, RefreshTracker};
use meerkat_base::time::Millis;
use meerkat_config::AuthBackend;
use meerkat_storage::authenticator::{
    Authenticator, BackendLogin, BadSecret, Listing, PasswordStamp, UserStatus, VerifiedIdentity,
};
use meerkat_storage::openid::{OpenIdProvider, Subject};
use meerkat_storage::{StoreError, StoreFut};
use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};
use xmpp_core::BareJid;

use super::{AccountError, AccountManager, AccountResult, names};
use crate::access::sign_in::last_recovery;

/// The timeout of one request, including the time spent waiting for a permit.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The same for a sign-in at an OpenID provider, which takes several requests.
const PROVIDER_TIMEOUT: Duration = Duration::from_secs(20);
/// The maximum number of concurrent requests to one backend.
const MAX_CONCURRENT_REQUESTS: usize = 64;
/// The capacity and the entry lifetime of the negative cache, which holds JIDs that the backend did
/// not find.
const NEGATIVE_CACHE: (NonZeroUsize, Duration) =
    (NonZeroUsize::new(4_096).unwrap(), Duration::from_mins(1));

/// The treatment of a name whose backend cannot determine whether it exists, as with JWT.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IfUnverifiable {
    /// The account counts as missing.
    Skip,
    /// The account is created.
    Create,
}

/// The state of an account's user in its backend.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Standing {
    /// The user can log in, as far as the backend knows.
    Active(Option<PasswordStamp>),
    /// The user is deleted or disabled, or the name has another holder.
    Gone,
}

pub(super) struct ExternalBackend {
    kind: AuthBackend,
    authenticator: Box<dyn Authenticator>,
    permits: Semaphore,
    unknown: Mutex<LruCache<BareJid, Instant>>,
    /// The current error, so that it is logged only once.
    last_error: Mutex<Option<StoreError>>,
    tracker: RefreshTracker,
}

impl AccountManager {
    /// Sets the external authentication backends.
    pub fn with_authenticators(
        self,
        all: Vec<(AuthBackend, Box<dyn Authenticator>)>,
    ) -> AccountManager {
        let external = |(kind, authenticator)| ExternalBackend {
            kind,
            authenticator,
            permits: Semaphore::new(MAX_CONCURRENT_REQUESTS),
            unknown: Mutex::new(LruCache::new(NEGATIVE_CACHE.0)),
            last_error: Mutex::default(),
            tracker: RefreshTracker::new(RefreshKind::Authentication, format!("auth.{kind}")),
        };
        AccountManager {
            external: all.into_iter().map(external).collect(),
            ..self
        }
    }

    /// Returns true if any external authentication backend is configured.
    pub fn has_external(&self) -> bool {
        !self.external.is_empty()
    }

    /// Returns true if this server stores the account's password.
    pub fn is_internal(&self, account: &BareJid) -> bool {
        self.config.load().account_backend(account) == AuthBackend::Internal
    }

    /// Returns true if an external backend authenticates the account.
    pub fn is_external(&self, account: &BareJid) -> bool {
        self.external_for(account).is_some()
    }

    /// Reads the users and groups of a domain. Returns `None` if its backend has no list.
    pub(crate) fn list_directory<'a>(&'a self, domain: &'a str) -> Option<StoreFut<'a, Listing>> {
        self.external(domain)?.authenticator.list(domain)
    }

    /// Sends a query to a domain's OpenID provider, under the limits of its backend.
    pub(crate) async fn query_provider<'a, T>(
        &'a self,
        domain: &str,
        query: impl FnOnce(&'a dyn OpenIdProvider) -> StoreFut<'a, T>,
    ) -> Result<T, AccountError> {
        let missing = || AccountError::NotServed(domain.to_owned());
        let external = self.external(domain).ok_or_else(missing)?;
        let provider = external.authenticator.provider().ok_or_else(missing)?;
        external.request(query(provider)).await
    }

    /// Verifies a secret with the domain's backend, and creates the account's row if it is missing.
    /// Returns `None` if the secret is wrong.
    pub async fn verify(
        &self,
        user: Option<&str>,
        domain: &str,
        secret: &str,
    ) -> Result<Option<VerifiedIdentity>, AccountError> {
        let Some(external) = self.external(domain) else {
            return Ok(None);
        };
        let verified = external.request(external.authenticator.verify(user, domain, secret));
        let identified = match verified.await? {
            // A token can name any account.
            Ok(identified) if self.is_external(&identified.account) => identified,
            Ok(_) | Err(BadSecret::Wrong) => return Ok(None),
            Err(BadSecret::Expired) => return Err(AccountError::Expired),
        };
        let checked = self.check_domain(domain, identified.login.has_domain).await;
        checked.inspect_err(|reason| tracing::info!(user, domain, %reason, "login rejected"))?;
        let (account, issued) = (&identified.account, identified.issued);
        if self.is_of_deleted_account(account, issued).await? {
            tracing::info!(
                user,
                domain,
                reason = "the token was issued before the account's deletion",
                "JWT rejected"
            );
            return Err(AccountError::Expired);
        }
        if !self.ensure_row(account).await? {
            return Err(AccountError::Banned(identified.account));
        }
        // A token from before a release must not bind the account again.
        if !self.outlives_recovery(account, issued).await? {
            return Err(AccountError::Expired);
        }
        if !self.admit(account, identified.subject.as_ref()).await? {
            return Err(AccountError::OtherPerson(identified.account));
        }
        Ok(Some(identified))
    }

    /// Returns whether a JWT with this `iat` is older than the deletion of the name's last account.
    async fn is_of_deleted_account(
        &self,
        jid: &BareJid,
        issued: Option<Millis>,
    ) -> Result<bool, AccountError> {
        let is_jwt = self.config.load().account_backend(jid) == AuthBackend::Jwt;
        let Some(issued) = issued.filter(|_| is_jwt) else {
            return Ok(false);
        };
        let deleted = names::last_deletion(&*self.router()?, jid).await?;
        // `iat` usually has whole seconds, and the next holder may log in at once.
        Ok(deleted.is_some_and(|deleted| issued / 1000 < deleted / 1000))
    }

    /// Returns false if the account logs in with JWTs, and a recovery has ended one with this `iat`.
    pub(crate) async fn outlives_recovery(
        &self,
        jid: &BareJid,
        issued: Option<Millis>,
    ) -> Result<bool, AccountError> {
        if self.config.load().account_backend(jid) != AuthBackend::Jwt {
            return Ok(true);
        }
        let router = self.router()?;
        let Some(account) = router.accounts().find(jid).get().await? else {
            return Ok(true);
        };
        let reason = match (last_recovery(&router, account.number).await?, issued) {
            (Some(_), None) => "the account was recovered, and iat is missing or in the future",
            (Some(recovered), Some(issued)) if issued < recovered => {
                "the token was issued before the account's recovery"
            }
            _ => return Ok(true),
        };
        let (user, domain) = (jid.local(), jid.domain());
        tracing::info!(user, domain, %reason, "JWT rejected");
        Ok(false)
    }

    /// Returns true if the authentication backend has deleted or disabled the account's user, or has
    /// given the name to another person.
    pub async fn is_deleted_or_disabled(&self, jid: &BareJid) -> Result<bool, AccountError> {
        Ok(self.standing(jid).await? == Standing::Gone)
    }

    /// Returns true if a token or a browser session ends with the login on which it is based.
    pub(crate) async fn has_login_ended(
        &self,
        jid: &BareJid,
        login: &BackendLogin,
    ) -> Result<bool, AccountError> {
        if self.is_external(jid) && self.is_other_domain(jid.domain(), login.has_domain).await? {
            return Ok(true);
        }
        Ok(match self.standing(jid).await? {
            Standing::Active(now) => now
                .zip(login.password_stamp)
                .is_some_and(|(now, own)| now.digest != own),
            Standing::Gone => true,
        })
    }

    pub(super) async fn standing(&self, jid: &BareJid) -> Result<Standing, AccountError> {
        let Some(external) = self.with_user_lookup(jid) else {
            return Ok(Standing::Active(None));
        };
        let user = jid.local().unwrap_or_default();
        let status = external.request(external.authenticator.recheck(user, jid.domain()));
        let (subject, standing) = match status.await? {
            UserStatus::Active(subject, stamp) => (subject, Standing::Active(stamp)),
            UserStatus::Disabled(subject) => (subject, Standing::Gone),
            UserStatus::Unknown => (None, Standing::Gone),
            UserStatus::Unverifiable => (None, Standing::Active(None)),
        };
        let is_holder = self.admit(jid, subject.as_ref()).await?;
        Ok(if is_holder { standing } else { Standing::Gone })
    }

    /// Creates the row for a JID if the account exists in its authentication backend.
    pub async fn look_up(&self, jid: &BareJid) -> AccountResult {
        let Some(external) = self.with_user_lookup(jid).filter(|_| jid.is_strict()) else {
            return Ok(());
        };
        if external
            .unknown
            .lock()
            .get(jid)
            .is_some_and(|queried_at| queried_at.elapsed() < NEGATIVE_CACHE.1)
        {
            return Ok(());
        }
        if let UserStatus::Active(subject, _) | UserStatus::Disabled(subject) =
            external.look_up(jid).await?
        {
            return self.ensure_bound(jid, subject.as_ref()).await.map(drop);
        }
        external.unknown.lock().put(jid.clone(), Instant::now());
        Ok(())
    }

    /// Like `look_up`, for an operator, and returns whether the account exists. It bypasses the
    /// negative cache, because the operator may have just added the user to the backend.
    pub async fn provision(
        &self,
        jid: &BareJid,
        unverifiable: IfUnverifiable,
    ) -> Result<bool, AccountError> {
        let Some(external) = self.with_user_lookup(jid).filter(|_| jid.is_strict()) else {
            return Ok(false);
        };
        match external.look_up(jid).await? {
            UserStatus::Active(subject, _) | UserStatus::Disabled(subject) => {
                self.ensure_bound(jid, subject.as_ref()).await
            }
            UserStatus::Unverifiable if unverifiable == IfUnverifiable::Create => {
                self.ensure_row(jid).await
            }
            UserStatus::Unverifiable | UserStatus::Unknown => Ok(false),
        }
    }

    /// Like `ensure_row`, and binds the account at once: messages can arrive before the first login.
    pub(crate) async fn ensure_bound(
        &self,
        jid: &BareJid,
        subject: Option<&Subject>,
    ) -> Result<bool, AccountError> {
        let has_row = self.ensure_row(jid).await?;
        self.admit(jid, subject).await.map(|_| has_row)
    }

    /// Returns false if the account was deleted during a ban that still lasts, and so gets no row.
    pub(crate) async fn ensure_row(&self, jid: &BareJid) -> Result<bool, AccountError> {
        if self
            .router()?
            .accounts()
            .find(jid)
            .get()
            .await
            .map_err(AccountError::Store)?
            .is_some()
        {
            return Ok(true);
        }
        if self.is_deleted_and_banned(jid).await? {
            return Ok(false);
        }
        if let Some(groups) = self.groups.get().and_then(Weak::upgrade) {
            groups.reserve_for_directory(self, jid).await?;
        }
        self.insert_row(jid).await
    }

    /// Like `ensure_row`, but consults neither the bans nor the groups.
    pub(crate) async fn insert_row(&self, jid: &BareJid) -> Result<bool, AccountError> {
        match self.insert(jid, Vec::new()).await {
            Ok(()) | Err(AccountError::Exists(_)) => Ok(true),
            Err(error) => Err(error),
        }
    }

    /// Returns whether a name that has no account is banned.
    pub(crate) async fn is_deleted_and_banned(&self, jid: &BareJid) -> Result<bool, AccountError> {
        Ok(self.kept_ban(jid).await?.is_some())
    }

    /// Returns the backend to ask whether a user exists. An OpenID provider cannot be asked, and an
    /// account that a command had created would refuse its user's first sign-in.
    fn with_user_lookup(&self, account: &BareJid) -> Option<&ExternalBackend> {
        (self.external_for(account)).filter(|backend| backend.kind != AuthBackend::Oidc)
    }

    fn external_for(&self, account: &BareJid) -> Option<&ExternalBackend> {
        let backend = self.external(account.domain());
        backend.filter(|_| !self.is_internal(account))
    }

    fn external(&self, domain: &str) -> Option<&ExternalBackend> {
        self.external
            .iter()
            .find(|external| external.kind == self.config.load().auth_backend(domain))
    }
}

impl ExternalBackend {
    async fn look_up(&self, jid: &BareJid) -> Result<UserStatus, AccountError> {
        let user = jid.local().unwrap_or_default();
        let status = self.authenticator.look_up(user, jid.domain());
        self.request(status).await
    }

    async fn request<T>(&self, question: StoreFut<'_, T>) -> Result<T, AccountError> {
        let limit = match self.kind {
            AuthBackend::Oidc => PROVIDER_TIMEOUT,
            _ => REQUEST_TIMEOUT,
        };
        let sequentially = async {
            let _permit = self.permits.acquire().await;
            question.await
        };
        let silent = |_| {
            Err(StoreError::Unavailable(format!(
                "auth.{}: no answer within {} s",
                self.kind,
                limit.as_secs()
            )))
        };
        let answer = timeout(limit, sequentially).await.unwrap_or_else(silent);
        let failure = answer.as_ref().err();
        self.tracker.record(failure.is_some());
        if std::mem::replace(&mut *self.last_error.lock(), failure.cloned()).as_ref() != failure {
            match failure {
                Some(error) => tracing::warn!(%error, "authentication backend unavailable"),
                None => {
                    tracing::info!(directory = %self.kind, "authentication backend available again")
                }
            }
        }
        answer.map_err(AccountError::Store)
    }
}

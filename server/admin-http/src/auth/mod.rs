//! Identifies the caller of an HTTP request. There is no default password, and wrong credentials
//! count towards the limits on failed logins.

mod credentials;
mod remembered;

use std::net::IpAddr;
use std::sync::Arc;

use axum::http::StatusCode;
use axum::http::header::{AUTHORIZATION, ORIGIN};
use axum::http::request::Parts;
use meerkat_admin::password::Password;
use meerkat_admin::{Caller, HttpLogin, IdempotencyKey, Interface, Refusal};
use meerkat_services::accounts::AccountError;
use meerkat_services::admin_tokens;
use meerkat_transport::http::{client_address, may_carry_admin_credentials};
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;

pub use self::credentials::Credentials;
pub use self::remembered::RememberedPasswords;
use super::AdminSite;

/// The headers that show that a request has passed a reverse proxy.
const FORWARDING_HEADERS: [&str; 3] = ["forwarded", "x-forwarded-for", "x-real-ip"];

/// The reason why a request has no caller.
#[derive(Debug, thiserror::Error)]
pub enum AuthFailure {
    /// The request has no credentials.
    #[error(
        "the request needs the header `Authorization: Bearer TOKEN`; create a token with `meerkatctl token create`"
    )]
    Missing,
    /// The credentials are not valid.
    #[error("the credentials are wrong, expired or revoked")]
    Wrong,
    /// The token may have been revoked after the backup that was restored.
    #[error(
        "a restore has suspended the token; check `meerkatctl token list`, and run `meerkatctl token resume`"
    )]
    Suspended,
    /// The credentials have crossed a network in plain text.
    #[error(
        "credentials are accepted only over HTTPS: set tls = \"direct\" on this listener, or list its proxy in trusted_proxies"
    )]
    Unencrypted,
    /// The client's address has reached a limit on failed logins.
    #[error("too many failed logins from this address; try again later")]
    TooManyAttempts,
    /// The credentials could not be checked.
    #[error("failed to check the credentials: {0}")]
    Unavailable(Refusal),
}

impl AuthFailure {
    /// Returns the HTTP status for this failure.
    pub fn status(&self) -> StatusCode {
        match self {
            AuthFailure::Missing | AuthFailure::Wrong | AuthFailure::Suspended => {
                StatusCode::UNAUTHORIZED
            }
            AuthFailure::Unencrypted => StatusCode::FORBIDDEN,
            AuthFailure::TooManyAttempts => StatusCode::TOO_MANY_REQUESTS,
            AuthFailure::Unavailable(_) => StatusCode::SERVICE_UNAVAILABLE,
        }
    }

    /// Wraps the error of a store or an authentication backend.
    pub fn unavailable(error: impl Into<Refusal>) -> AuthFailure {
        AuthFailure::Unavailable(error.into())
    }
}

impl AdminSite {
    /// Identifies a caller by a token, a user of `[[admin.users]]`, or `without_password_from`.
    pub async fn authenticate(
        &self,
        request: &Parts,
        interface: Interface,
    ) -> Result<Caller, AuthFailure> {
        let address = client_address(request);
        self.require_tls(request)?;
        let caller = match Credentials::of(&request.headers) {
            Credentials::Bearer(token) => self.by_token(address, &token, interface).await?,
            Credentials::Basic(name, password) => {
                self.by_user(address, &name, &password, interface).await?
            }
            Credentials::None if self.is_trusted(address, request) => {
                Caller::unrestricted("anonymous", interface)
            }
            Credentials::None => return Err(AuthFailure::Missing),
            Credentials::Invalid => return Err(AuthFailure::Wrong),
        };
        Ok(Caller {
            address: Some(address),
            idempotency_key: idempotency_key(request),
            ..caller
        })
    }

    /// Refuses a request whose credentials have crossed the internet in plain text.
    pub fn require_tls(&self, request: &Parts) -> Result<(), AuthFailure> {
        if request.headers.contains_key(AUTHORIZATION)
            && !may_carry_admin_credentials(request, &self.admin.node.config())
        {
            return Err(AuthFailure::Unencrypted);
        }
        Ok(())
    }

    /// Checks the password of an XMPP account. Failures count as those of its XMPP logins do.
    pub async fn check_account(
        &self,
        request: &Parts,
        jid: &BareJid,
        password: &Password,
    ) -> Result<HttpLogin, AuthFailure> {
        let node = &self.admin.node;
        let (address, admission) = (client_address(request), &node.c2s.admission);
        let may_log_in = admission.may_log_in(address, jid).await;
        may_log_in.map_err(|_| AuthFailure::TooManyAttempts)?;
        // The stored keys are part of the entry, so that a change of the password applies at once.
        // An external backend has none, and its changes apply when the entry expires or the account
        // is recovered.
        let secrets = node.router.store().secrets(jid).await;
        let secrets = secrets.map_err(AuthFailure::unavailable)?;
        let stored_keys: String = (secrets.iter().flat_map(|all| &all.by_hash))
            .map(|secret| hex::encode(&secret.stored_key))
            .collect();
        let secret = secrets.as_ref().and_then(|all| all.by_hash.first());
        let salt = secret.map(|secret| secret.salt.as_slice());
        let mut proved = node.access.credentials(jid, salt).await;
        let state = format!("{stored_keys} {:?}", proved.recoveries);
        let credentials = ["account", jid.as_str(), &state, password.as_str()];
        if !self.passwords.contains(&credentials) {
            let checked = node.directory.check_password(jid, password.as_str()).await;
            if checked == Err(AccountError::Expired) {
                return Err(AuthFailure::Wrong);
            }
            match checked.map_err(Refusal::from) {
                Ok(true) => self.passwords.insert(&credentials),
                Err(refusal) if refusal.is_temporary() => {
                    return Err(AuthFailure::Unavailable(refusal));
                }
                Ok(false) | Err(_) => {
                    admission.failed_login(address, Some(jid)).await;
                    return Err(AuthFailure::Wrong);
                }
            }
        }
        match node
            .directory
            .find(jid)
            .await
            .map_err(AuthFailure::unavailable)?
        {
            Some(account) if account.banned.is_none() && node.router.is_served(jid.domain()) => {
                proved.account = Some(account.number);
                Ok(HttpLogin::Account(jid.clone(), Arc::new(proved.into())))
            }
            _ => Err(AuthFailure::Wrong),
        }
    }

    /// Checks the credentials of `name` with `verify`, unless the address has failed too often.
    pub async fn limit_attempts<T>(
        &self,
        address: IpAddr,
        name: &str,
        verify: impl Future<Output = Result<Option<T>, AuthFailure>>,
    ) -> Result<T, AuthFailure> {
        let admission = self.admin.node.admin_admission();
        // The limits count by JID, and a name may have any characters.
        let hash = hex::encode(&Sha256::digest(name)[..16]);
        let key =
            BareJid::new(Some(&hash), cluster::RESERVED_DOMAIN).map_err(|_| AuthFailure::Wrong)?;
        if let Err(limit) = admission.may_log_in(address, &key).await {
            self.admin.node.metrics.limit_reached(limit);
            return Err(AuthFailure::TooManyAttempts);
        }
        if let Some(verified) = verify.await? {
            return Ok(verified);
        }
        admission.failed_login(address, Some(&key)).await;
        tracing::info!(%address, "admin authentication failed");
        Err(AuthFailure::Wrong)
    }

    async fn by_token(
        &self,
        address: IpAddr,
        token: &Password,
        interface: Interface,
    ) -> Result<Caller, AuthFailure> {
        let (tokens, router) = (&self.admin.node.tokens, &self.admin.node.router);
        let hash = admin_tokens::hash(token.as_str());
        // Tokens cannot be guessed, so a valid one is accepted from an address that is locked out.
        // The limit keeps a flood of wrong ones away from the store.
        let known = tokens.find(&hash).await;
        let found = match known.map_err(AuthFailure::unavailable)? {
            Some(found) => found,
            None => {
                let find = async {
                    tokens
                        .find_new(&hash)
                        .await
                        .map_err(AuthFailure::unavailable)
                };
                self.limit_attempts(address, ":token", find).await?
            }
        };
        let (name, token) = &*found;
        if token.has_expired(router.now()) {
            return Err(AuthFailure::Wrong);
        } else if token.suspended {
            return Err(AuthFailure::Suspended);
        }
        Ok(Caller {
            role: token.role.parse().map_err(|()| AuthFailure::Wrong)?,
            domains: token.domains.clone(),
            login: Some(HttpLogin::Token(hash.clone())),
            ..Caller::unrestricted(format!("token:{name}"), interface)
        })
    }

    async fn by_user(
        &self,
        address: IpAddr,
        name: &str,
        password: &Password,
        interface: Interface,
    ) -> Result<Caller, AuthFailure> {
        let config = self.admin.node.config();
        // Comparing hashes makes the time independent of how much of the password is right.
        let sent = Sha256::digest(password.as_str());
        let mut users = config.admin.users.iter();
        let user =
            users.find(|user| user.name == name && Sha256::digest(user.password.reveal()) == sent);
        let user = self
            .limit_attempts(address, name, async { Ok(user) })
            .await?;
        Ok(Caller {
            role: user.role,
            domains: user.domain_names(),
            login: Some(HttpLogin::User(user.name.clone(), user.password.clone())),
            ..Caller::unrestricted(format!("user:{name}"), interface)
        })
    }

    /// Returns whether a request needs no credentials. A web page could make a browser inside the
    /// trusted network send it, so a request with a browser's headers is never trusted.
    fn is_trusted(&self, address: IpAddr, request: &Parts) -> bool {
        let has = |name: &str| request.headers.contains_key(name);
        let networks = &self.listener.without_password_from;
        if has(ORIGIN.as_str()) || has("sec-fetch-site") {
            return false;
        }
        // The address is a proxy's own if its headers are missing, invalid or contradictory, which
        // any client of the proxy can cause.
        if self.is_proxy(address) || !networks.iter().any(|network| network.contains(address)) {
            return false;
        }
        // A proxy that is not listed would lend its address to all its clients.
        !FORWARDING_HEADERS.into_iter().any(has) || self.is_proxy(peer_address(request))
    }

    fn is_proxy(&self, address: IpAddr) -> bool {
        let proxies = &self.listener.trusted_proxies;
        proxies.iter().any(|network| network.contains(address))
    }
}

/// Returns the address of the connection's peer, whatever the request's headers report.
fn peer_address(request: &Parts) -> IpAddr {
    let mut direct = request.clone();
    direct.headers.clear();
    client_address(&direct)
}

/// Returns the value of the header `Idempotency-Key`.
pub fn idempotency_key(request: &Parts) -> Option<IdempotencyKey> {
    let value = request.headers.get("idempotency-key")?;
    Some(IdempotencyKey::new(value.as_bytes()))
}

//! The credentials of an HTTP request, which are checked again before each of its commands. Its
//! body can arrive long after its headers, and can contain many commands.

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_config::Secret;
use meerkat_router::access::{Credentials, SaltDigest, Stage};
use meerkat_services::access::sign_in::SignInError;
use meerkat_services::admin_tokens::TOKENS;
use meerkat_services::api_credentials::password_digest;
use meerkat_storage::invites::ApiCredential;
use parking_lot::Mutex;
use xmpp_core::BareJid;

use super::commands::token::is_console_link;
use super::{Admin, Caller, Code, Refusal};

/// The credentials that a caller has proved.
#[derive(Debug, Clone)]
pub enum HttpLogin {
    /// The password of an XMPP account. The request itself may replace it.
    Account(BareJid, Arc<Mutex<Credentials>>),
    /// A browser session of an administrator, by the value of its cookie.
    Browser(Secret),
    /// An API token, by its hash.
    Token(String),
    /// The name and the password of a user in `[[admin.users]]`.
    User(String, Secret),
    /// The admin password of a domain, by its salt.
    Domain(String, Vec<u8>),
}

impl Admin {
    /// Fails with `Code::Forbidden` if the caller's credentials are no longer valid, or now have
    /// other rights.
    pub fn check_login<'a>(&'a self, caller: &'a Caller) -> Fut<'a, Result<(), Refusal>> {
        Box::pin(self.verify_login(caller))
    }

    async fn verify_login(&self, caller: &Caller) -> Result<(), Refusal> {
        let router = &self.node.router;
        let is_valid = match &caller.login {
            None => true,
            Some(HttpLogin::Account(jid, credentials)) => {
                let has_role =
                    caller.account.is_some() || self.node.config().general.admins.contains(jid);
                let credentials = credentials.lock().clone();
                let denial = self
                    .node
                    .access
                    .denial(jid, &credentials, Stage::Established);
                has_role && Box::pin(denial).await?.is_none()
            }
            Some(HttpLogin::Browser(cookie)) => {
                match self.node.access.browser_session(cookie.reveal()).await {
                    Ok(session) => self.node.config().may_use_admin_site(&session.jid),
                    Err(SignInError::Account(error)) => return Err(error.into()),
                    Err(_) => false,
                }
            }
            Some(HttpLogin::Token(hash)) => {
                let found = self.node.tokens.find(hash).await?;
                let now = router.now();
                found
                    .filter(|named| !named.1.has_expired(now) && !named.1.suspended)
                    .filter(|named| named.1.domains == caller.domains)
                    .inspect(|named| self.token_uses.record(named, now))
                    .is_some()
            }
            Some(HttpLogin::User(name, password)) => {
                let config = self.node.config();
                config.admin.users.iter().any(|user| {
                    user.name == *name
                        && user.password.reveal() == password.reveal()
                        && user.role == caller.role
                        && user.domain_names() == caller.domains
                })
            }
            Some(HttpLogin::Domain(domain, salt)) => {
                let secret = meerkat_services::domains::ADMIN_SECRETS.read(router.store(), domain);
                router.is_served(domain) && secret.await?.is_some_and(|now| now.salt == *salt)
            }
        };
        is_valid.then_some(()).ok_or_else(ended)
    }

    /// Returns the credential with which a link or a token of the current command must end.
    pub(super) async fn api_credential(&self) -> Result<Option<ApiCredential>, Refusal> {
        Ok(match &self.caller_login {
            Some(HttpLogin::Token(hash)) => {
                let named = self.node.tokens.find(hash).await?.ok_or_else(ended)?;
                let (name, token) = &*named;
                Some(ApiCredential::Token {
                    name: name.clone(),
                    hash: hash.clone(),
                    until: token.expires.filter(|_| !is_console_link(name, token)),
                })
            }
            Some(HttpLogin::User(name, password)) => Some(ApiCredential::User {
                name: name.clone(),
                digest: password_digest(name, password.reveal()),
            }),
            _ => None,
        })
    }

    /// Fails if the token is revoked by now. A command calls this before it reveals a new secret,
    /// which a concurrent revocation may have missed.
    pub(super) async fn confirm(&self, credential: &Option<ApiCredential>) -> Result<(), Refusal> {
        if let Some(ApiCredential::Token { name, hash, .. }) = credential {
            let stored = TOKENS.read(self.node.router.store(), name).await?;
            stored.filter(|it| it.hash == *hash).ok_or_else(ended)?;
        }
        Ok(())
    }

    /// Lets a request go on after it has changed the password of its own account.
    pub(super) async fn renew_login(&self, jid: &BareJid, password: &str) {
        // The salt is read before the password is checked, so that it is not that of a later reset.
        if let Some(HttpLogin::Account(own, credentials)) = &self.caller_login
            && own == jid
            && let Ok(Some(secrets)) = self.node.router.store().secrets(jid).await
            && let Some(secret) = secrets.by_hash.first()
            && let Ok(true) = self.node.directory.check_password(jid, password).await
        {
            credentials.lock().salt = Some(SaltDigest::of(&secret.salt));
        }
    }
}

fn ended() -> Refusal {
    let why = "the credentials of this request are no longer valid";
    Refusal::new(Code::Forbidden, why)
}

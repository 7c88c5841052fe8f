//! The sessions of the account page. A browser holds a random secret, and the store its hash.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::future::Fut;
use meerkat_base::random::random_id;
use meerkat_base::time::{DAY, Millis};
use meerkat_router::access::{Credentials, SaltDigest, Stage};
use meerkat_storage::AccountNumber;
use meerkat_storage::openid::{Flow, ProviderUser};
use meerkat_storage::records::decode;
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;
use xmpp_core::sasl::{ScramHash, fake_secret};

use super::binding::log_rejection;
use super::record::{BROWSER, SignIns, StoredBrowser, new_id};
use super::{COLLECTION, KEY, SignInError, update};
use crate::access::Access;
use crate::accounts::AccountError;

/// The lifetime of a browser session.
pub const BROWSER_LIFETIME: Millis = DAY / 2;
/// The time that a user has to sign in at the provider.
pub const FLOW_LIFETIME: Millis = 15 * 60 * 1000;
const MAX_BROWSERS: usize = 16;
const MAX_RECENT_SIGN_INS: usize = 128;

/// A valid session of the account page.
pub struct BrowserSession {
    /// The account.
    pub jid: BareJid,
    /// The account's number.
    pub owner: AccountNumber,
    /// The session's ID.
    pub id: String,
}

impl Access {
    /// Returns the URL at which the user signs in.
    pub async fn begin_sign_in(&self, flow: &Flow) -> Result<String, SignInError> {
        let url = (self.directory).query_provider(&flow.domain, |it| it.authorization_url(flow));
        Ok(url.await?)
    }

    /// Completes a sign-in at the provider, which also extends the account's app passwords. Returns
    /// the value for the browser's cookie.
    pub fn sign_in_with_code<'a>(
        &'a self,
        flow: &'a Flow,
        code: &'a str,
        browser: &'a str,
    ) -> Fut<'a, Result<String, SignInError>> {
        Box::pin(async move {
            let redeemed =
                (self.directory).query_provider(&flow.domain, |it| it.redeem(flow, code));
            let user = redeemed.await??.ok_or(SignInError::NoOfflineAccess)?;
            // This token was issued just now, whatever the provider's clock shows.
            let user = ProviderUser {
                issued: None,
                ..user
            };
            let signed_in = self.sign_in_as(&user, &flow.nonce, browser).await;
            signed_in.inspect_err(|reason| log_rejection(&user, reason))
        })
    }

    /// Like [`Access::sign_in_with_code`], for a user whose ID token has been verified.
    pub async fn sign_in_as(
        &self,
        user: &ProviderUser,
        nonce: &str,
        browser: &str,
    ) -> Result<String, SignInError> {
        let (router, account) = (self.router()?, self.admit(user).await?);
        let now = router.now();
        // An expired password must not become valid again.
        self.end_if_expired(&account.jid, account.number, now)
            .await?;
        let (mut session, cookie) = self.new_browser(&account.jid, browser, now);
        session.login.has_domain = user.has_domain;
        let config = self.config.load_full();
        let iterations = config.auth.scram_iterations;
        let recheck = self.recheck_with(&account.jid, user.offline_token.as_deref(), now);
        let add = |all: &mut SignIns| {
            all.admit(user, now)?;
            all.forget_nonces(now);
            if all.used_nonces.iter().any(|(used, _)| used == nonce) {
                return Err(SignInError::Replayed);
            }
            if all.used_nonces.len() >= MAX_RECENT_SIGN_INS {
                return Err(SignInError::TooManySignIns);
            }
            all.used_nonces.push((nonce.to_owned(), now));
            if all.salt.is_empty() {
                (all.salt, all.iterations) = (random_id(), iterations);
            }
            all.extend(recheck.clone(), &config, now);
            all.has_domain = user.has_domain;
            all.browsers.push(session.clone());
            all.trim_browsers(MAX_BROWSERS, now);
            Ok(())
        };
        update(&router, account.number, add).await??;
        tracing::info!(jid = %account.jid, id = session.id, "a user signed in");
        Ok(cookie)
    }

    /// Like [`Access::sign_in_with_code`], with the password of any other backend.
    pub fn sign_in_with_password<'a>(
        &'a self,
        jid: &'a BareJid,
        password: &'a str,
        browser: &'a str,
    ) -> Fut<'a, Result<String, SignInError>> {
        Box::pin(async move {
            let router = self.router()?;
            (self.directory.check_address(jid)).map_err(|_| SignInError::Wrong)?;
            let (mut session, cookie) = self.new_browser(jid, browser, router.now());
            // The count is read first, so that a recovery during the check ends the session.
            session.recoveries = self.credentials(jid, None).await.recoveries;
            if self.directory.is_internal(jid) {
                session.salt = Some(self.check_local_password(jid, password).await?);
            } else {
                let identity = match self
                    .directory
                    .verify(jid.local(), jid.domain(), password)
                    .await
                {
                    Err(AccountError::BareName(_)) => return Err(SignInError::Wrong),
                    Err(AccountError::Banned(_)) => return Err(SignInError::Banned),
                    Err(AccountError::OtherPerson(_)) => return Err(SignInError::OtherSubject),
                    verified => verified?.ok_or(SignInError::Wrong)?,
                };
                session.login = identity.login;
                session.expires = session.expires.min(identity.expires.unwrap_or(Millis::MAX));
            }
            let account = self.existing(jid).await?;
            if account.banned.is_some() {
                return Err(SignInError::Banned);
            }
            let add = |all: &mut SignIns| {
                all.browsers.push(session.clone());
                all.trim_browsers(MAX_BROWSERS, session.created);
            };
            update(&router, account.number, add).await?;
            tracing::info!(%jid, id = session.id, "a user signed in");
            Ok(cookie)
        })
    }

    /// Returns the session for the value of a browser's cookie. It reads the store each time, so a
    /// revocation applies at once on every node.
    pub fn browser_session<'a>(
        &'a self,
        cookie: &'a str,
    ) -> Fut<'a, Result<BrowserSession, SignInError>> {
        Box::pin(async move {
            let router = self.router()?;
            let (jid, secret) = parse_cookie(cookie).ok_or(SignInError::SignedOut)?;
            let item = router.store().login_item(&jid, COLLECTION, KEY).await?;
            let item = item.ok_or(SignInError::SignedOut)?;
            let (all, secret_hash) = (decode::<SignIns>(&item.value)?, hash(secret));
            let found = (all.browsers.into_iter()).find(|it| it.secret_hash == secret_hash);
            let browser = found.ok_or(SignInError::SignedOut)?;
            let credentials = Credentials {
                account: Some(item.owner),
                salt: browser.salt.as_deref().map(SaltDigest::of),
                recoveries: browser.recoveries,
                issued: Some(browser.id.as_str().into()),
                ..Credentials::default()
            };
            let denial = self.denial(&jid, &credentials, Stage::Established).await?;
            if denial.is_some() || self.directory.has_login_ended(&jid, &browser.login).await? {
                return Err(SignInError::SignedOut);
            }
            let (owner, id) = (item.owner, browser.id);
            Ok(BrowserSession { jid, owner, id })
        })
    }

    /// Returns the password's salt. A missing account takes as long as a wrong password.
    pub(super) async fn check_local_password(
        &self,
        jid: &BareJid,
        password: &str,
    ) -> Result<Vec<u8>, SignInError> {
        let secrets = self.router()?.store().secrets(jid).await?;
        let secrets = secrets.into_iter().flat_map(|secrets| secrets.by_hash);
        let (usual, iterations) = (ScramHash::Sha256, self.config.load().auth.scram_iterations);
        let secret = (secrets.max_by_key(|secret| secret.hash == usual))
            .unwrap_or_else(|| fake_secret(&rand::random(), "", usual, iterations));
        let password = password.to_owned();
        let check = move || secret.verify_password(&password).then_some(secret.salt);
        self.directory.hash(check).await?.ok_or(SignInError::Wrong)
    }

    /// Returns a new session, and the value for its cookie.
    fn new_browser(&self, jid: &BareJid, name: &str, now: Millis) -> (StoredBrowser, String) {
        let (config, secret) = (self.config.load(), random_id());
        let name = config.modules.devices.keep_names.then_some(name);
        let session = StoredBrowser {
            id: new_id(BROWSER),
            secret_hash: hash(&secret),
            name: name.unwrap_or_default().to_owned(),
            created: now,
            expires: now + BROWSER_LIFETIME,
            backend: config.account_backend(jid).to_string(),
            ..StoredBrowser::default()
        };
        let account = URL_SAFE_NO_PAD.encode(jid.as_str());
        (session, format!("{account}.{secret}"))
    }
}

impl SignIns {
    /// Removes the nonces whose flows no node accepts any longer, even if its clock is wrong.
    pub(super) fn forget_nonces(&mut self, now: Millis) {
        (self.used_nonces).retain(|(_, time)| now <= time + 2 * FLOW_LIFETIME);
    }
}

fn parse_cookie(cookie: &str) -> Option<(BareJid, &str)> {
    let (account, secret) = cookie.split_once('.')?;
    let account = String::from_utf8(URL_SAFE_NO_PAD.decode(account).ok()?).ok()?;
    Some((BareJid::parse(&account).ok()?, secret))
}

fn hash(secret: &str) -> String {
    hex::encode(Sha256::digest(secret))
}

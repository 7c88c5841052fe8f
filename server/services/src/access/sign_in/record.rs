//! The item with an account's sign-ins. It is one item, so that no password can be created by a
//! browser session that a concurrent recovery has ended. Its only secret is sealed.

use meerkat_base::time::{DAY, Millis};
use meerkat_config::{AuthBackend, Config};
use meerkat_storage::authenticator::BackendLogin;
use meerkat_storage::openid::Subject;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::accounts::bindings::Rebinding;
use crate::sealed::Sealed;

/// The prefixes of the IDs of issued credentials.
pub const PASSWORD: &str = "password/";
pub const BROWSER: &str = meerkat_router::access::BROWSER_SESSION;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct SignIns {
    pub binding: Binding,
    #[serde(skip_serializing_if = "Rebinding::is_unset")]
    pub rebinding: Rebinding,
    /// The last sign-in at the provider. `None` once everything that it granted has expired.
    pub signed_in: Option<Millis>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recheck: Option<Recheck>,
    /// Whether the last sign-in has named the account's domain.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_domain: bool,
    /// Whether the user has been notified that the app passwords are about to expire.
    pub warned: bool,
    /// The last recovery. The provider's tokens, JWTs and certificates from before it are refused.
    pub recovered: Millis,
    /// The nonces of the recent sign-ins, each with its time.
    pub used_nonces: Vec<(String, Millis)>,
    /// The SCRAM parameters of all passwords, which the server announces before it knows which of
    /// them the client has.
    pub salt: String,
    pub iterations: u32,
    /// The app passwords and those of the web client, oldest first.
    pub passwords: Vec<StoredPassword>,
    /// The passwords that ended last. An app that still has one is not guessing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub expired: Vec<StoredPassword>,
    /// The browser sessions, oldest first.
    pub browsers: Vec<StoredBrowser>,
}

/// The means of learning that the provider has disabled the user. A sign-in at an earlier release
/// has no entry.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Recheck {
    OfflineToken(Sealed),
    /// The provider cannot be asked, so the user must soon sign in again.
    ImpossibleSince(Millis),
}

/// The provider's user to whom an account belongs.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Binding {
    /// No user can sign in.
    #[default]
    Unbound,
    /// The next user who signs in under the account's name gets it.
    Approved,
    Bound(Subject),
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct StoredPassword {
    /// For a password of the web client, the ID of the browser session with which it ends.
    pub id: String,
    pub name: String,
    pub created: Millis,
    /// The name of each hash function, with StoredKey and ServerKey in base64.
    pub keys: Vec<(String, String, String)>,
    /// The expiry that an earlier release has given it, which no sign-in shortens.
    #[serde(default, rename = "keptUntil", skip_serializing_if = "Option::is_none")]
    pub kept_until: Option<Millis>,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoredBrowser {
    pub id: String,
    /// The SHA-256 hash of the secret in the browser's cookie.
    pub secret_hash: String,
    /// The browser and its operating system.
    pub name: String,
    pub created: Millis,
    pub expires: Millis,
    /// The backend that has authenticated the user. The session ends if the account gets another.
    pub backend: String,
    /// The state of the account at a sign-in with its password, as in `Credentials`.
    pub salt: Option<Vec<u8>>,
    pub recoveries: Option<u32>,
    #[serde(default, skip_serializing_if = "BackendLogin::is_empty")]
    pub login: BackendLogin,
}

impl SignIns {
    /// Returns the time at which the last sign-in expires.
    fn expiry(&self, config: &Config) -> Option<Millis> {
        let latest = self.signed_in? + Millis::from(config.auth.oidc.app_password_days) * DAY;
        let days = config.auth.fast.reauthenticate_days.at_most();
        Some(match (&self.recheck, days) {
            (Some(Recheck::ImpossibleSince(time)), Some(days)) => latest.min(time + days * DAY),
            _ => latest,
        })
    }

    pub fn expiry_of(&self, password: &StoredPassword, config: &Config) -> Millis {
        self.expiry(config).max(password.kept_until).unwrap_or(0)
    }

    /// Records a sign-in at the provider, which extends the passwords.
    pub fn extend(&mut self, recheck: Recheck, config: &Config, now: Millis) {
        let earlier = self.expiry(config).filter(|_| self.recheck.is_none());
        for password in &mut self.passwords {
            password.kept_until = password.kept_until.or(earlier);
        }
        (self.signed_in, self.recheck, self.warned) = (Some(now), Some(recheck), false);
    }

    /// Ends the passwords and the sign-in, as far as they have expired at this time.
    pub fn expire(&mut self, config: &Config, now: Millis) {
        let all = std::mem::take(&mut self.passwords).into_iter();
        let (ended, kept): (Vec<_>, Vec<_>) = all.partition(|it| self.expiry_of(it, config) <= now);
        self.passwords = kept;
        if !ended.is_empty() {
            (self.expired, self.warned) = (ended, false);
            self.expired.iter_mut().for_each(|it| it.name.clear());
        }
        if self.expiry(config).is_some_and(|time| time <= now) {
            (self.signed_in, self.recheck) = (None, None);
        }
    }

    /// Returns whether an app password or a browser session is valid.
    pub fn is_active(&self, id: &str, jid: &BareJid, config: &Config, now: Millis) -> bool {
        let backend = config.account_backend(jid);
        if id.starts_with(BROWSER) {
            let mut all = self.browsers.iter();
            return all.any(|it| it.id == id && now < it.expires && it.backend == backend.as_str());
        }
        backend == AuthBackend::Oidc
            && (self.passwords.iter()).any(|it| it.id == id && now < self.expiry_of(it, config))
    }

    /// Removes the app passwords and browser sessions with these IDs.
    pub fn remove(&mut self, is_selected: impl Fn(&str) -> bool) {
        self.browsers.retain(|browser| !is_selected(&browser.id));
        self.passwords.retain(|password| !is_selected(&password.id));
    }

    /// Removes the expired browser sessions, and all but the newest `limit`.
    pub fn trim_browsers(&mut self, limit: usize, now: Millis) {
        let current = self.browsers.iter().filter(|browser| now < browser.expires);
        let kept = Vec::from_iter(current.rev().take(limit).map(|it| it.id.clone()));
        self.remove(|id| id.starts_with(BROWSER) && kept.iter().all(|kept| kept != id));
    }

    pub fn app_passwords(&self) -> impl Iterator<Item = &StoredPassword> {
        let all = self.passwords.iter();
        all.filter(|password| password.id.starts_with(PASSWORD))
    }
}

pub fn new_id(prefix: &str) -> String {
    format!("{prefix}{}", hex::encode(rand::random::<[u8; 6]>()))
}

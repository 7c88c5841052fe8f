//! The credentials that this server issues to a user who signs in with a browser: the browser
//! session, and with OpenID Connect also app passwords (docs/configure/single-sign-on.md).
//!
//! Each has an ID, which its XMPP sessions, tokens and push registrations record. They end with it.

mod app_passwords;
mod binding;
mod browsers;
mod expiry;
mod local_password;
mod offline;
mod rebinding;
mod record;

use bytes::Bytes;
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_storage::authenticator::BadSecret;
use meerkat_storage::push::PushRecord;
use meerkat_storage::records::{Collection, decode, encode};
use meerkat_storage::{Account, AccountNumber, StoreError};
use xmpp_core::BareJid;

use super::Access;
use crate::accounts::AccountError;
use crate::devices::push;
pub use app_passwords::AppPasswords;
pub use browsers::{BROWSER_LIFETIME, BrowserSession, FLOW_LIFETIME};
pub use local_password::ScramParameters;
use record::{BROWSER, Binding, SignIns};

/// The collection with an account's sign-ins.
pub const COLLECTION: &str = "sign-in";
const KEY: &str = "sign-ins";

/// The reason why a user cannot sign in, or cannot get a password.
#[derive(Debug, thiserror::Error)]
pub enum SignInError {
    /// The password, the code or the token is not valid.
    #[error("the credentials are wrong")]
    Wrong,
    /// The sign-in must be repeated without the request for offline access.
    #[error("the provider refuses offline access")]
    NoOfflineAccess,
    /// The name has had another holder, or has rights.
    #[error(
        "the account exists already, or its name is protected, reserved or deleted; run `meerkatctl account approveSignIn`"
    )]
    NeedsApproval,
    /// The backend has given the name to another user.
    #[error(
        "the account is bound to another user (iss, sub) of the provider; see `meerkatctl account releaseSignIn`"
    )]
    OtherSubject,
    /// The account has another backend.
    #[error("the account does not use single sign-on")]
    OtherBackend,
    /// The backend identifies its users only by their names.
    #[error("only the authentication backends ldap, jwt and oidc bind accounts to IDs")]
    NoBindings,
    /// The sign-in was completed before.
    #[error("the state was used before")]
    Replayed,
    /// The account has had too many sign-ins within a few minutes.
    #[error("the account has too many recent sign-ins")]
    TooManySignIns,
    /// The token may be that of an intruder.
    #[error("the token was issued before the account's recovery")]
    Recovered,
    /// The account is banned.
    #[error("the account is banned")]
    Banned,
    /// The browser session has expired or was revoked.
    #[error("the browser session has ended")]
    SignedOut,
    /// The account has the maximum number of app passwords.
    #[error("the account has too many app passwords")]
    TooManyPasswords,
    /// The name of an app password is empty or too long, or has control characters.
    #[error("the name of the app password is not valid")]
    BadName,
    /// The store or the backend failed.
    #[error(transparent)]
    Account(#[from] AccountError),
}

impl From<StoreError> for SignInError {
    fn from(error: StoreError) -> SignInError {
        SignInError::Account(error.into())
    }
}

impl From<BadSecret> for SignInError {
    fn from(reason: BadSecret) -> SignInError {
        match reason {
            BadSecret::Wrong => SignInError::Wrong,
            BadSecret::Expired => SignInError::Account(AccountError::Expired),
        }
    }
}

/// An app password or a browser session, as its user and the operator see it.
pub struct IssuedCredential {
    /// The ID with which it is revoked.
    pub id: String,
    /// The user's name for the password, or the kind of browser.
    pub name: String,
    /// The time of its creation.
    pub created: Millis,
    /// The time at which it expires.
    pub expires: Millis,
}

impl IssuedCredential {
    /// Returns whether this is a browser session.
    pub fn is_browser(&self) -> bool {
        self.id.starts_with(BROWSER)
    }
}

impl Access {
    /// Lists an account's valid app passwords and browser sessions.
    pub async fn issued(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
    ) -> Result<Vec<IssuedCredential>, StoreError> {
        list(&*self.router()?, &self.config.load_full(), jid, owner).await
    }

    /// Returns whether the account has a valid app password or browser session with this ID.
    pub(super) async fn is_issued(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
        id: &str,
    ) -> Result<bool, StoreError> {
        let router = self.router()?;
        let all = read(&router, owner).await?;
        let config = self.config.load_full();
        let is_foreign = config.uses_single_sign_on(jid)
            && self
                .directory
                .is_other_domain(jid.domain(), all.has_domain)
                .await?;
        Ok(!is_foreign && all.is_active(id, jid, &config, router.now()))
    }

    /// Revokes an app password or a browser session, with its tokens, push registrations and
    /// sessions. Returns false if the account has none with this ID.
    pub async fn revoke_issued(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
        id: &str,
    ) -> Result<bool, StoreError> {
        if self.issued(jid, owner).await?.iter().all(|it| it.id != id) {
            return Ok(false);
        }
        let (router, is_revoked) = (self.router()?, |known: &str| known == id);
        update(&router, owner, |all| all.remove(is_revoked)).await?;
        router.verify_sessions(jid).await;
        tracing::info!(%jid, id, "an app password or a browser session was revoked");
        self.unregister_issued(jid, owner, &is_revoked).await?;
        Ok(true)
    }

    /// Ends an account's browser sessions. The caller closes its XMPP sessions.
    pub(super) async fn end_browsers(&self, owner: AccountNumber) -> Result<(), StoreError> {
        let end = |all: &mut SignIns| all.remove(|id| id.starts_with(BROWSER));
        update(&*self.router()?, owner, end).await
    }

    /// Ends all issued credentials, an unused approval, and the present tokens and client
    /// certificates. The caller ends what they have obtained.
    pub(super) async fn end_sign_ins(&self, account: &Account) -> Result<(), StoreError> {
        let router = self.router()?;
        let end = |all: &mut SignIns| {
            all.remove(|_| true);
            if all.binding == Binding::Approved {
                all.binding = Binding::Unbound;
            }
            all.recovered = all.recovered.max(router.now());
        };
        update(&router, account.number, end).await
    }

    /// Removes the push registrations that were enabled with the selected credentials. They no
    /// longer get notifications, but would stay in the list of devices.
    async fn unregister_issued(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
        is_selected: &(dyn Fn(&str) -> bool + Sync),
    ) -> Result<(), StoreError> {
        let unregister = |record: &mut PushRecord| {
            record.remove(|known| known.credential.as_deref().is_some_and(is_selected))
        };
        push::change(&self.router()?, jid, owner, &unregister).await
    }
}

/// Returns an item of [`COLLECTION`] without the keys of its credentials, for an export.
pub fn without_keys(item: &[u8]) -> Result<Bytes, StoreError> {
    let mut all: SignIns = decode(item)?;
    (all.recheck, all.expired) = (None, Vec::new());
    all.passwords.iter_mut().for_each(|it| it.keys.clear());
    all.browsers
        .iter_mut()
        .for_each(|it| it.secret_hash.clear());
    Ok(encode(&all))
}

/// Implements [`Access::issued`], also for the services that `Access` depends on.
pub(crate) async fn list(
    router: &Router,
    config: &Config,
    jid: &BareJid,
    owner: AccountNumber,
) -> Result<Vec<IssuedCredential>, StoreError> {
    let all = read(router, owner).await?;
    let passwords =
        (all.app_passwords()).map(|it| (&it.id, &it.name, it.created, all.expiry_of(it, config)));
    let browsers = (all.browsers.iter()).map(|it| (&it.id, &it.name, it.created, it.expires));
    let active = passwords
        .chain(browsers)
        .filter(|(id, ..)| all.is_active(id, jid, config, router.now()))
        .map(|(id, name, created, expires)| IssuedCredential {
            id: id.clone(),
            name: name.clone(),
            created,
            expires,
        });
    Ok(active.collect())
}

/// Returns the time before which the account's tokens and certificates are refused, if it was ever
/// recovered.
pub(crate) async fn last_recovery(
    router: &Router,
    owner: AccountNumber,
) -> Result<Option<Millis>, StoreError> {
    Ok(Some(read(router, owner).await?.recovered).filter(|time| *time > 0))
}

async fn read(router: &Router, owner: AccountNumber) -> Result<SignIns, StoreError> {
    let stored = collection(router, owner).read(KEY).await?;
    Ok(stored.unwrap_or_default())
}

/// Changes the record atomically. An empty one is not stored.
async fn update<R>(
    router: &Router,
    owner: AccountNumber,
    change: impl Fn(&mut SignIns) -> R,
) -> Result<R, StoreError> {
    collection(router, owner)
        .update_or_default(KEY, change)
        .await
}

fn collection(router: &Router, owner: AccountNumber) -> Collection<'_> {
    Collection::new(router.store(), owner, COLLECTION)
}

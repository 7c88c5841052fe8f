//! An account's devices and their tokens (XEP-0484; docs/development/design/clients.md).
//!
//! A device's item contains no secret. A token is an HMAC of the item's nonce, under a key that is
//! not in the database.
//!
//! A push registration of a client without SASL2 is listed and revoked like a device, with an ID
//! that starts with `push/`. If two devices have chosen the same resource, revoking either one ends
//! that resource's session and push registration.

pub mod push;
mod record;
mod token_key;

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use arc_swap::ArcSwap;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::time::{DAY, Millis};
use meerkat_config::{AuthBackend, Config};
use meerkat_router::Router;
use meerkat_router::access::DeviceLogin;
use meerkat_router::session::Session;
use meerkat_storage::device_mark::{MARK_CHARACTERS, mark_in};
use meerkat_storage::records::{Collection, decode};
use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::sasl::{AuthError, Mechanism, TokenProof};
use xmpp_core::stream::{Inline, UserAgent};
use xmpp_core::{BareJid, Element, date, ns};

use crate::access::sign_in::{self, IssuedCredential};
use crate::accounts::AccountManager;
use record::Token;
pub use record::{Device, Grant};
pub use token_key::{GeneratedKey, TokenKey};

const COLLECTION: &str = "device";
/// The number of accounts read per query.
const PAGE: usize = 256;

/// The service that records devices and issues, verifies and revokes their FAST tokens.
pub struct Devices {
    router: Weak<Router>,
    directory: Arc<AccountManager>,
    config: Arc<ArcSwap<Config>>,
    token_key: TokenKey,
}

/// The credential with which a client has authenticated.
pub enum Proof {
    /// A password or a JWT.
    Secret(Grant),
    /// A FAST token: its nonce, and the device record as read during verification.
    Token(String, Box<Device>),
}

impl Proof {
    /// Returns the salt of the local password on which the login is based.
    pub fn salt(&self) -> Option<Vec<u8>> {
        hex::decode(self.grant()?.salt.as_ref()?).ok()
    }

    /// Returns the credential on which the login is based.
    pub fn grant(&self) -> Option<&Grant> {
        match self {
            Proof::Secret(grant) => Some(grant),
            Proof::Token(nonce, device) => {
                let mut tokens = device.next.iter().chain(&device.current);
                Some(&tokens.find(|token| token.nonce == *nonce)?.grant)
            }
        }
    }

    /// Returns the state of the device whose token was used.
    pub fn device_login(&self, mark: &str) -> Option<DeviceLogin> {
        match self {
            Proof::Secret(_) => None,
            Proof::Token(_, device) => Some(device.login(mark, true)),
        }
    }
}

/// The outcome of [`Devices::record_login`].
#[derive(Default)]
pub struct RecordedLogin {
    /// The `<token/>` element, if the device gets a new token.
    pub token: Option<Element>,
    /// The state of the device after a login without a token.
    pub device: Option<DeviceLogin>,
}

impl Devices {
    /// Creates the service.
    pub fn new(
        router: &Arc<Router>,
        directory: Arc<AccountManager>,
        config: Arc<ArcSwap<Config>>,
        token_key: TokenKey,
    ) -> Devices {
        Devices {
            router: Arc::downgrade(router),
            directory,
            config,
            token_key,
        }
    }

    /// Returns the key of this node's tokens.
    pub fn token_key(&self) -> &TokenKey {
        &self.token_key
    }

    /// Returns a device's id, which is the suffix of its resource. It does not reveal the user
    /// agent's id.
    pub fn mark(&self, account: &BareJid, agent: &UserAgent) -> String {
        let device = format!("{account}\0{}", agent.id);
        let mark = self.token_key.sign_with_stored(device.as_bytes());
        hex::encode(&mark.as_ref()[..MARK_CHARACTERS / 2])
    }

    /// Verifies a token, and also returns the server's proof. It always takes one read and two
    /// comparisons, even for an unknown device. Only an authentic token counts as expired.
    pub async fn verify(
        &self,
        account: &BareJid,
        mark: &str,
        mechanism: Mechanism,
        proof: &TokenProof,
    ) -> Result<(Proof, Vec<u8>), AuthError> {
        let router = self.router().map_err(|_| AuthError::Unavailable)?;
        let proves =
            |nonce: &str| proof.verify(&self.token(account, mark, mechanism.name(), nonce));
        if self.config.load().allows_anonymous(account.domain()) {
            let answer = proves("").ok_or(AuthError::WrongPassword)?;
            if router.cluster().find(account).is_empty() {
                return Err(AuthError::CredentialsExpired);
            }
            return Ok((Proof::Secret(Grant::default()), answer));
        }
        let item = router
            .store()
            .login_item(account, COLLECTION, mark)
            .await
            .map_err(|_| AuthError::Unavailable)?;
        let device: Device = item
            .as_ref()
            .and_then(|item| decode(&item.value).ok())
            .unwrap_or_default();
        let [next, current] = [&device.next, &device.current].map(|token| {
            token
                .clone()
                .zip(proves(token.as_ref().map_or("", |token| &token.nonce)))
        });
        let (item, (token, answer)) = item.zip(next.or(current)).ok_or(AuthError::WrongPassword)?;
        let backend = self.config.load().account_backend(account);
        let issued = self.issued(account, item.owner, backend).await;
        let issued = issued.map_err(|_| AuthError::Unavailable)?;
        if token.expires <= router.now() || !token.grant.is_valid(backend, &item.salts, &issued) {
            return Err(AuthError::CredentialsExpired);
        }
        // Without this check, a user who was disabled in the backend could log in for another
        // month.
        match Box::pin(self.directory.has_login_ended(account, &token.grant.login)).await {
            Ok(true) => Err(AuthError::CredentialsExpired),
            Ok(false) if item.banned => Err(AuthError::AccountDisabled),
            Ok(false) => Ok((Proof::Token(token.nonce, Box::new(device)), answer)),
            Err(_) => Err(AuthError::Unavailable),
        }
    }

    /// Records a login. Most token logins change nothing and do not access the store here.
    pub async fn record_login(
        &self,
        jid: &BareJid,
        mark: Option<&str>,
        proof: &Proof,
        inline: &Inline,
    ) -> Result<RecordedLogin, StoreError> {
        let router = self.router()?;
        let config = self.config.load_full();
        let Some(mark) = mark else {
            return Ok(RecordedLogin::default());
        };
        let account = router
            .accounts()
            .find(jid)
            .get()
            .await?
            .ok_or_else(|| StoreError::no_account(jid))?;
        let now = router.now();
        let devices = collection(&router, account.number);
        let element = |mechanism: &str, nonce: &str, expires| {
            Element::new("token", ns::FAST)
                .attr("expiry", date::format_utc(expires))
                .attr("token", self.token(jid, mark, mechanism, nonce))
        };
        let issued = |token: Option<Token>| {
            token.map(|token| element(&token.mechanism, &token.nonce, token.expires))
        };
        if account.is_guest() {
            let expires = now + Millis::from(config.auth.fast.days) * DAY;
            let token = inline
                .token
                .map(|mechanism| element(mechanism.name(), "", expires));
            return Ok(RecordedLogin {
                token,
                device: None,
            });
        }
        if let Proof::Token(_, read) = proof {
            let mut device = read.clone();
            let token = device.log_in(proof, inline, &config, now);
            if device == *read {
                return Ok(RecordedLogin {
                    token: issued(token),
                    device: None,
                });
            }
        }
        let is_by_token = matches!(proof, Proof::Token(..));
        let log_in = |stored: &mut Option<Device>| {
            let is_new = stored.is_none();
            if is_new && is_by_token {
                return (false, None, None);
            }
            let device = stored.get_or_insert_default();
            let token = device.log_in(proof, inline, &config, now);
            (
                is_new,
                token,
                (!is_by_token).then(|| device.login(mark, false)),
            )
        };
        let (is_new, token, device) = devices.update(mark, log_in).await?;
        if is_new {
            self.evict(jid, devices, Some(mark), now).await?;
        }
        Ok(RecordedLogin {
            token: issued(token),
            device,
        })
    }

    /// Records the resource of a session, if it lacks the mark of the session's device.
    pub async fn record_resource(&self, session: &Session) {
        let resource = session.jid.resource().unwrap_or_default();
        let login = session.credentials().device;
        if login.is_some_and(|login| mark_in(resource) != Some(login.mark.as_str())) {
            self.update_own(session, |device| device.add_resource(resource))
                .await;
        }
    }

    /// Records that a session's device knows the password with this salt, because it has set it.
    pub(crate) async fn record_password(&self, session: &Session, salt: &[u8]) {
        let grant = Grant {
            salt: Some(hex::encode(salt)),
            ..Grant::default()
        };
        self.update_own(session, |device| device.password = Some(grant.clone()))
            .await;
    }

    /// Changes the record of a session's device, if there is one. A failure must not cost the client
    /// its login or its new password.
    async fn update_own(&self, session: &Session, change: impl Fn(&mut Device)) {
        let (Some(login), Ok(router)) = (session.credentials().device, self.router()) else {
            return;
        };
        let change = |stored: &mut Option<Device>| stored.iter_mut().for_each(&change);
        let devices = collection(&router, session.account);
        if let Err(error) = devices.update(&login.mark, change).await {
            tracing::warn!(jid = %session.jid, %error, "failed to update a device");
        }
    }

    /// Returns the account's devices with their ids, omitting tokens and passwords that have become
    /// invalid.
    pub async fn list(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
    ) -> Result<Vec<(String, Device)>, StoreError> {
        let router = self.router()?;
        let secrets = router
            .store()
            .secrets(jid)
            .await?
            .into_iter()
            .flat_map(|secrets| secrets.by_hash);
        let salts: Vec<_> = secrets.map(|secret| secret.salt).collect();
        let backend = self.config.load().account_backend(jid);
        let issued = self.issued(jid, owner, backend).await?;
        let holds = |grant: &Grant| grant.is_valid(backend, &salts, &issued);
        let mut all = collection(&router, owner).read_all::<Device>().await?;
        for (_, device) in &mut all {
            device.password.take_if(|grant| !holds(grant));
            for slot in [&mut device.current, &mut device.next] {
                slot.take_if(|token| token.expires <= router.now() || !holds(&token.grant));
            }
        }
        all.sort_by_key(|(_, device)| device.first_seen);
        Ok(all)
    }

    /// Returns those of the accounts that have a device that was seen at or after `time`.
    pub async fn seen_since(
        &self,
        owners: &[AccountNumber],
        time: Millis,
    ) -> Result<BTreeSet<AccountNumber>, StoreError> {
        let router = self.router()?;
        let mut seen = BTreeSet::new();
        for page in owners.chunks(PAGE) {
            for (owner, value) in router.store().values_of(page, COLLECTION).await? {
                if decode::<Device>(&value)?.last_seen >= time {
                    seen.insert(owner);
                }
            }
        }
        Ok(seen)
    }

    /// Revokes a device's tokens, and returns its previous record. A device that has used the
    /// current password stays listed.
    pub(crate) async fn revoke(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
        mark: &str,
    ) -> Result<Option<Device>, StoreError> {
        let router = self.router()?;
        let mut all = self.list(jid, owner).await?.into_iter();
        let Some((_, device)) = all.find(|(known, _)| known == mark) else {
            return Ok(None);
        };
        let left = device.password.is_some().then(|| Device {
            current: None,
            next: None,
            revocations: device.revocations.saturating_add(1),
            ..device.clone()
        });
        collection(&router, owner)
            .update(mark, |stored| stored.clone_from(&left))
            .await?;
        tracing::info!(%jid, device = mark, "a device was revoked");
        Ok(Some(device))
    }

    /// Removes all devices of an account, with their tokens.
    pub(crate) async fn remove_all(&self, owner: AccountNumber) -> Result<(), StoreError> {
        let router = self.router()?;
        for (mark, _) in router.store().items(owner, COLLECTION).await? {
            collection(&router, owner).remove(&mark).await?;
        }
        Ok(())
    }

    /// Returns a device's record and the salts of its account's password, with a single read.
    pub(crate) async fn read_for_login(
        router: &Router,
        jid: &BareJid,
        mark: &str,
    ) -> Result<Option<(Device, Vec<Vec<u8>>)>, StoreError> {
        let item = router.store().login_item(jid, COLLECTION, mark).await?;
        item.map(|item| Ok((decode(&item.value)?, item.salts)))
            .transpose()
    }

    /// Removes the expired devices of the next page of accounts. Returns its last account; `None`
    /// at the end.
    pub async fn remove_expired(
        &self,
        now: Millis,
        after: AccountNumber,
    ) -> Result<Option<AccountNumber>, StoreError> {
        let router = self.router()?;
        let page = router.store().owners(COLLECTION, after, PAGE).await?;
        for (owner, jid) in &page {
            self.evict(jid, collection(&router, *owner), None, now)
                .await?;
        }
        Ok(page.last().map(|(last, _)| *last))
    }

    /// Removes expired devices and those over the limit. Devices without a token are evicted first,
    /// so that a script with a new id for each login cannot displace a phone.
    ///
    /// A connected device does not expire. Without a password it is not evicted either, because its
    /// session would take the missing record for a revocation. The limit of sessions covers these.
    async fn evict(
        &self,
        jid: &BareJid,
        devices: Collection<'_>,
        newcomer: Option<&str>,
        now: Millis,
    ) -> Result<(), StoreError> {
        let settings = self.config.load().modules.devices.clone();
        let mut all = devices.read_all::<Device>().await?;
        let router = self.router()?;
        all.sort_by_cached_key(|(mark, device)| {
            (
                Some(mark.as_str()) == newcomer,
                device.current.is_some(),
                device.is_connected(&router, jid, mark),
                device.last_seen,
            )
        });
        for (index, (mark, device)) in all.iter().rev().enumerate() {
            let is_surplus = index >= settings.per_account as usize;
            let has_expired = device.last_seen + Millis::from(settings.forget_days) * DAY < now;
            if (is_surplus && device.password.is_some())
                || ((is_surplus || has_expired) && !device.is_connected(&router, jid, mark))
            {
                devices.remove(mark).await?;
            }
        }
        Ok(())
    }

    /// Returns the app passwords and browser sessions from which the account's tokens can derive.
    async fn issued(
        &self,
        jid: &BareJid,
        owner: AccountNumber,
        backend: AuthBackend,
    ) -> Result<Vec<IssuedCredential>, StoreError> {
        if backend != AuthBackend::Oidc {
            return Ok(Vec::new());
        }
        let (router, config) = (self.router()?, self.config.load_full());
        Box::pin(sign_in::list(&router, &config, jid, owner)).await
    }

    fn token(&self, account: &BareJid, mark: &str, mechanism: &str, nonce: &str) -> String {
        let signed = [account.as_str(), mark, mechanism, nonce].join("\0");
        URL_SAFE_NO_PAD.encode(self.token_key.sign(signed.as_bytes()))
    }

    fn router(&self) -> Result<Arc<Router>, StoreError> {
        self.router.upgrade().ok_or_else(StoreError::server_stopped)
    }
}

fn collection(router: &Router, owner: AccountNumber) -> Collection<'_> {
    Collection::new(router.store(), owner, COLLECTION)
}

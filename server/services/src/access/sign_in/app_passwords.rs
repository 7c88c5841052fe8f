//! Random passwords with which apps log in to an account that has none of its own. They share one
//! salt, so SCRAM works with each of them.

use aws_lc_rs::constant_time::verify_slices_are_equal;
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_base::future::Fut;
use meerkat_storage::StoreError;
use meerkat_storage::records::decode;
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;
use xmpp_core::sasl::{AuthError, SALT_BYTES, ScramHash, ScramSecret};

use super::record::{BROWSER, PASSWORD, SignIns, StoredPassword, new_id};
use super::{BrowserSession, COLLECTION, KEY, SignInError, read, update};
use crate::access::Access;

const MAX_APP_PASSWORDS: usize = 32;
/// The web client fetches a password for each connection.
const MAX_WEB_PASSWORDS: usize = 8;
const NAME_CHARACTERS: usize = 64;
/// Characters that are easy to type on a phone, without those that look alike.
const ALPHABET: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";

/// The valid passwords of an account, or else its expired ones, for one hash function.
#[derive(Clone, Default)]
pub struct AppPasswords {
    /// The SCRAM credentials of each, with the same salt and iteration count.
    pub secrets: Vec<ScramSecret>,
    /// The ID of each.
    pub ids: Vec<String>,
    /// The reason why even a correct one is refused.
    pub refusal: Option<AuthError>,
    /// Whether the user's last sign-in has named the account's domain.
    pub has_domain: bool,
}

impl AppPasswords {
    /// Returns the position of a password. It takes as long as checking a single one.
    pub fn position(&self, password: &str) -> Option<usize> {
        let first = self.secrets.first()?;
        let sent = ScramSecret::derive(first.hash, password, &first.salt, first.iterations).ok()?;
        let mut keys = self.secrets.iter().map(|secret| &secret.stored_key);
        keys.position(|key| verify_slices_are_equal(key, &sent.stored_key).is_ok())
    }
}

impl Access {
    /// Returns an account's valid passwords, with one read whether or not the account exists.
    pub fn app_passwords<'a>(
        &'a self,
        jid: &'a BareJid,
        hash: ScramHash,
    ) -> Fut<'a, Result<AppPasswords, StoreError>> {
        Box::pin(async move {
            let router = self.router()?;
            let needs_domain = self.directory.is_other_domain(jid.domain(), false).await?;
            let Some(item) = router.store().login_item(jid, COLLECTION, KEY).await? else {
                return Ok(AppPasswords::default());
            };
            let (all, config) = (decode::<SignIns>(&item.value)?, self.config.load());
            let is_active =
                |it: &&StoredPassword| all.is_active(&it.id, jid, &config, router.now());
            let mut passwords = Vec::from_iter(all.passwords.iter().filter(is_active));
            let mut refusal = item.banned.then_some(AuthError::AccountDisabled);
            if needs_domain && !all.has_domain {
                passwords.clear();
            }
            if passwords.is_empty() {
                passwords.extend(all.passwords.iter().chain(&all.expired));
                refusal = Some(AuthError::CredentialsExpired);
            }
            let (secrets, ids) = (passwords.into_iter())
                .filter_map(|it| Some((all.secret(it, hash)?, it.id.clone())))
                .unzip();
            Ok(AppPasswords {
                secrets,
                ids,
                refusal,
                has_domain: all.has_domain,
            })
        })
    }

    /// Creates an app password. Returns its ID and the password, which is not stored.
    pub async fn create_app_password(
        &self,
        browser: &BrowserSession,
        name: &str,
    ) -> Result<(String, String), SignInError> {
        let name = name.trim();
        let length = name.chars().count();
        if !(1..=NAME_CHARACTERS).contains(&length) || name.contains(char::is_control) {
            return Err(SignInError::BadName);
        }
        let id = new_id(PASSWORD);
        let password = self.add_password(browser, &id, name).await?;
        tracing::info!(jid = %browser.jid, id, "an app password was created");
        Ok((id, password))
    }

    /// Creates a password for the web client, which ends with the browser session.
    pub async fn create_web_password(
        &self,
        browser: &BrowserSession,
    ) -> Result<String, SignInError> {
        self.add_password(browser, &browser.id, "").await
    }

    fn add_password<'a>(
        &'a self,
        browser: &'a BrowserSession,
        id: &'a str,
        name: &'a str,
    ) -> Fut<'a, Result<String, SignInError>> {
        Box::pin(async move {
            let (router, config) = (self.router()?, self.config.load_full());
            if !config.uses_single_sign_on(&browser.jid) {
                return Err(SignInError::OtherBackend);
            }
            let (stored, password) = (read(&router, browser.owner).await?, generate());
            let derive = move || (stored.derive_keys(&password), password);
            let (keys, password) = self.directory.hash(derive).await?;
            let new = StoredPassword {
                id: id.to_owned(),
                name: name.to_owned(),
                created: router.now(),
                keys,
                kept_until: None,
            };
            let add = |all: &mut SignIns| {
                if !all.is_active(&browser.id, &browser.jid, &config, new.created) {
                    return Err(SignInError::SignedOut);
                }
                all.insert(new.clone())
            };
            update(&router, browser.owner, add).await??;
            Ok(password)
        })
    }
}

impl SignIns {
    fn insert(&mut self, new: StoredPassword) -> Result<(), SignInError> {
        if new.id.starts_with(PASSWORD) && self.app_passwords().count() >= MAX_APP_PASSWORDS {
            return Err(SignInError::TooManyPasswords);
        }
        self.passwords.push(new);
        if self.passwords.len() - self.app_passwords().count() > MAX_WEB_PASSWORDS
            && let Some(oldest) = (self.passwords.iter()).position(|it| it.id.starts_with(BROWSER))
        {
            self.passwords.remove(oldest);
        }
        Ok(())
    }

    /// Derives keys for every hash function, because `auth.mechanisms` can change.
    fn derive_keys(&self, password: &str) -> Vec<(String, String, String)> {
        let keys = |hash: ScramHash| {
            let secret = ScramSecret::derive(hash, password, &self.salt_for(hash), self.iterations);
            let keys = secret.ok().map(|it| [it.stored_key, it.server_key])?;
            let [stored, server] = keys.map(|key| BASE64.encode(key));
            Some((hash.name().to_owned(), stored, server))
        };
        ScramHash::ALL.into_iter().filter_map(keys).collect()
    }

    fn secret(&self, password: &StoredPassword, hash: ScramHash) -> Option<ScramSecret> {
        let (_, stored, server) = password.keys.iter().find(|it| it.0 == hash.name())?;
        Some(ScramSecret {
            hash,
            salt: self.salt_for(hash),
            iterations: self.iterations,
            stored_key: BASE64.decode(stored).ok()?,
            server_key: BASE64.decode(server).ok()?,
            saslprep: None,
        })
    }

    /// The salts differ between hash functions, as the fake ones of missing accounts do.
    fn salt_for(&self, hash: ScramHash) -> Vec<u8> {
        Sha256::digest([hash.name(), &self.salt].concat())[..SALT_BYTES].to_vec()
    }
}

/// Returns 120 random bits, in groups of four characters.
fn generate() -> String {
    let character = |byte: u8| char::from(ALPHABET[usize::from(byte) % ALPHABET.len()]);
    let groups = rand::random::<[[u8; 4]; 6]>();
    (groups.map(|group| String::from_iter(group.map(character)))).join("-")
}

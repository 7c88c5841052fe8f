//! The tokens of the admin API. Each is an item of an internal account, so that backups and
//! `db copy` include them. Only the hash of a token is stored.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, Store, StoreError};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;

const COLLECTION: &str = "admin tokens";
/// The start of every token, by which secret scanners recognize one.
const PREFIX: &str = "meerkat_";

/// The record of a token, whose name is the item's key.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoredToken {
    /// The result of [`hash`].
    pub hash: String,
    /// The name of the token's role. A token with an unknown role is not accepted.
    pub role: String,
    /// The domains to which the role is limited, or `None` if it is not limited.
    pub domains: Option<Vec<String>>,
    /// The time of creation.
    pub created: Millis,
    /// The time from which the token is no longer valid.
    pub expires: Option<Millis>,
    /// The time of the last recorded command.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_used: Option<Millis>,
}

impl StoredToken {
    /// Returns whether the token is no longer valid.
    pub fn has_expired(&self, now: Millis) -> bool {
        self.expires.is_some_and(|expires| expires <= now)
    }
}

/// Generates a token of 256 random bits.
pub fn generate() -> String {
    let random: [u8; 32] = rand::random();
    format!("{PREFIX}{}", URL_SAFE_NO_PAD.encode(random))
}

/// Returns the SHA-256 of a token in hexadecimal. A random token needs no salt or slow hash.
pub fn hash(token: &str) -> String {
    hex::encode(Sha256::digest(token))
}

/// Reads all tokens with their names, including expired ones.
pub async fn read(store: &dyn Store) -> Result<Vec<(String, StoredToken)>, StoreError> {
    match store.account(&account()).await? {
        Some(account) => collection(store, account.number).read_all().await,
        None => Ok(Vec::new()),
    }
}

/// Changes the token with this name by compare-and-swap. `None` is a token that does not exist.
pub async fn update<R>(
    router: &Router,
    name: &str,
    change: impl Fn(&mut Option<StoredToken>) -> R,
) -> Result<R, StoreError> {
    let owner = router.reserved_account(&account()).await?;
    collection(router.store(), owner).update(name, change).await
}

/// Stores the time of a token's use, unless the token was revoked or replaced since.
pub async fn record_use(
    store: &dyn Store,
    name: &str,
    hash: &str,
    time: Millis,
) -> Result<(), StoreError> {
    let Some(owner) = store.account(&account()).await? else {
        return Ok(());
    };
    let record = |stored: &mut Option<StoredToken>| {
        if let Some(token) = stored.as_mut().filter(|token| token.hash == hash) {
            token.last_used = token.last_used.max(Some(time));
        }
    };
    collection(store, owner.number).update(name, record).await
}

/// Removes a domain from all tokens, and deletes those that have no other domain.
pub async fn remove_domain(router: &Router, domain: &str) -> Result<(), StoreError> {
    let remove = |stored: &mut Option<StoredToken>| {
        let Some(domains) = stored.as_mut().and_then(|token| token.domains.as_mut()) else {
            return;
        };
        domains.retain(|own| own != domain);
        if domains.is_empty() {
            *stored = None;
        }
    };
    for (name, token) in read(router.store()).await? {
        if token.domains.iter().flatten().any(|own| own == domain) {
            update(router, &name, remove).await?;
            tracing::info!(
                name,
                domain,
                "revoked a token's rights for a removed domain"
            );
        }
    }
    Ok(())
}

fn collection(store: &dyn Store, owner: AccountNumber) -> Collection<'_> {
    Collection {
        store,
        owner,
        name: COLLECTION,
    }
}

fn account() -> BareJid {
    BareJid::new(Some("admin-tokens"), cluster::RESERVED_DOMAIN).expect("the constant JID is valid")
}

//! The tokens of the admin API. Only the hash of a token is stored.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_base::expiry::{Expiry, ExpiryKind};
use meerkat_base::time::{DAY, Millis};
use meerkat_router::Router;
use meerkat_router::shared::{Mirror, MirrorSource, Table};
use meerkat_storage::StoreError;
use meerkat_storage::invites::ApiCredential;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};

/// The tokens, including expired ones, by name.
pub static TOKENS: Table<StoredToken> = Table::new("admin-tokens", "admin tokens");
/// The start of every token, by which secret scanners recognize one.
const PREFIX: &str = "meerkat_";

/// How long a node that cannot read the tokens still accepts them, although one may be revoked.
const MAX_AGE: Duration = Duration::from_secs(5);
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(1);
/// A token with a shorter life is issued for one task, and is meant to expire.
const RENEWED_LIFETIME: Millis = 7 * DAY;

/// A token's name and record.
pub type NamedToken = Arc<(String, StoredToken)>;
type TokensByHash = HashMap<String, NamedToken>;

/// A node's copy of the tokens, so that a request needs no read from the store.
pub struct AdminTokens(Mirror<TokensByHash>);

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
    /// The credential with which a caller of the HTTP API created the token.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credential: Option<ApiCredential>,
    /// True from a restore that could not tell whether the token was revoked, until `token resume`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub suspended: bool,
}

impl StoredToken {
    /// Returns whether the token is no longer valid.
    pub fn has_expired(&self, now: Millis) -> bool {
        self.expires.is_some_and(|expires| expires <= now)
    }
}

impl AdminTokens {
    /// Creates the copy, and keeps it current.
    pub fn start(router: &Arc<Router>) -> Arc<AdminTokens> {
        let tokens = Arc::new(AdminTokens(Mirror::new("readTokens", ANNOUNCE_TIMEOUT)));
        tokens.0.start(router, &tokens);
        tokens
    }

    /// Looks a token up in a recent copy.
    pub async fn find(&self, hash: &str) -> Result<Option<NamedToken>, StoreError> {
        Ok(self.0.recent(MAX_AGE).await?.get(hash).cloned())
    }

    /// Looks a token up in the store, because this node may have missed its announcement.
    pub async fn find_new(&self, hash: &str) -> Result<Option<NamedToken>, StoreError> {
        Ok(self.0.load().await?.get(hash).cloned())
    }

    /// Returns the tokens in this node's copy that may need a successor before they expire.
    pub fn expiries(&self, now: Millis) -> Vec<Expiry> {
        let seconds = |time: Millis| (time / 1_000) as i64;
        let expiry = |named: &NamedToken| {
            let (name, token) = &**named;
            let expires = token.expires.filter(|_| !token.has_expired(now))?;
            (expires.saturating_sub(token.created) >= RENEWED_LIFETIME).then(|| Expiry {
                kind: ExpiryKind::Token,
                name: name.clone(),
                validity: seconds(token.created)..seconds(expires),
            })
        };
        self.0.get().values().filter_map(expiry).collect()
    }

    /// Has all nodes read the tokens, after a change of their rights.
    pub async fn announce(&self) {
        self.0.announce().await;
    }

    /// Removes a domain from all tokens, and deletes those that have no other domain.
    pub async fn remove_domain(&self, router: &Router, domain: &str) -> Result<(), StoreError> {
        let remove = |stored: &mut Option<StoredToken>| {
            let Some(domains) = stored.as_mut().and_then(|token| token.domains.as_mut()) else {
                return;
            };
            domains.retain(|own| own != domain);
            if domains.is_empty() {
                *stored = None;
            }
        };
        for (name, token) in TOKENS.read_all(router.store()).await? {
            if token.domains.iter().flatten().any(|own| own == domain) {
                TOKENS.update(router, &name, remove).await?;
                tracing::info!(
                    name,
                    domain,
                    "revoked a token's rights for a removed domain"
                );
            }
        }
        self.announce().await;
        Ok(())
    }
}

impl MirrorSource<TokensByHash> for AdminTokens {
    const IS_REQUIRED: bool = false;

    async fn read_copy(
        self: Arc<Self>,
        router: &Arc<Router>,
        _: &Value,
    ) -> Result<TokensByHash, StoreError> {
        let all = TOKENS.read_all(router.store()).await?.into_iter();
        Ok(all.map(|it| (it.1.hash.clone(), Arc::new(it))).collect())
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

/// Stores the time of a token's use, unless the token was revoked or replaced since.
pub async fn record_use(
    router: &Router,
    name: &str,
    hash: &str,
    time: Millis,
) -> Result<(), StoreError> {
    let record = |stored: &mut Option<StoredToken>| {
        if let Some(token) = stored.as_mut().filter(|token| token.hash == hash) {
            token.last_used = token.last_used.max(Some(time));
        }
    };
    TOKENS.update(router, name, record).await
}

//! The secret from which tokens derive. It is not in the database, so a backup gives no token.
//!
//! Without a configured secret, each node generates a key. The nodes of a cluster then exchange
//! their keys and adopt the oldest, so that a token is valid on all of them.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use arc_swap::ArcSwap;
use aws_lc_rs::hmac;
use meerkat_base::key_file;
use meerkat_base::time::Millis;
use meerkat_config::Secret;
use serde::{Deserialize, Serialize};
use tokio::sync::Mutex;

/// The key of this node's tokens.
pub struct TokenKey {
    /// The database's part of the key.
    stored: hmac::Key,
    /// The combination of `stored` and the secret in use.
    combined: ArcSwap<hmac::Key>,
    /// The generated secret and its file, whose modification time is the secret's creation time.
    generated: Option<(Mutex<GeneratedKey>, PathBuf)>,
}

/// A secret that a node has generated. Keys are ordered by their creation time.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct GeneratedKey {
    created: Millis,
    secret: String,
}

impl TokenKey {
    /// Uses a secret from the configuration, which is never sent to another node.
    pub fn configured(stored: &[u8], secret: &str) -> TokenKey {
        let stored = hmac::Key::new(hmac::HMAC_SHA256, stored);
        TokenKey {
            combined: ArcSwap::new(combine(&stored, secret)),
            stored,
            generated: None,
        }
    }

    /// Reads the secret from a file, or generates it.
    pub fn generated(stored: &[u8], file: &Path) -> io::Result<TokenKey> {
        let secret = key_file::read_or_create(file)?;
        let age = file.metadata()?.modified()?.duration_since(UNIX_EPOCH);
        let created = age.unwrap_or_default().as_millis() as Millis;
        let mut key = TokenKey::configured(stored, &secret);
        let generated = Mutex::new(GeneratedKey { created, secret });
        key.generated = Some((generated, file.to_owned()));
        Ok(key)
    }

    /// Returns true unless the secret is configured.
    pub fn is_generated(&self) -> bool {
        self.generated.is_some()
    }

    /// Uses the older of the generated key and that of another node, and returns it. Returns `None`
    /// if the secret is configured.
    pub async fn share(&self, other: Option<GeneratedKey>) -> Option<GeneratedKey> {
        let (key, file) = self.generated.as_ref()?;
        // The lock covers the write, so that the file ends up with the oldest of concurrent keys.
        let mut key = key.lock().await;
        if let Some(older) = other.filter(|other| *other < *key) {
            *key = older.clone();
            // Logins must not fail while a slow disk stores the key.
            self.combined.store(combine(&self.stored, &key.secret));
            if let Err(error) = store(file.clone(), older).await {
                tracing::warn!(file = %file.display(), %error, "failed to store the cluster's token key");
            }
        }
        Some(key.clone())
    }

    /// Returns a secret for another purpose than tokens, whose signed data begins with a JID.
    pub(crate) fn derive(&self, purpose: &str) -> Secret {
        Secret::new(hex::encode(self.sign(format!("\0{purpose}").as_bytes())))
    }

    pub(super) fn sign(&self, data: &[u8]) -> hmac::Tag {
        hmac::sign(&self.combined.load(), data)
    }

    /// Signs with the database's part alone, which a change of the secret does not affect.
    pub(super) fn sign_with_stored(&self, data: &[u8]) -> hmac::Tag {
        hmac::sign(&self.stored, data)
    }
}

fn combine(stored: &hmac::Key, secret: &str) -> Arc<hmac::Key> {
    let key = hmac::sign(stored, secret.as_bytes());
    Arc::new(hmac::Key::new(hmac::HMAC_SHA256, key.as_ref()))
}

async fn store(file: PathBuf, key: GeneratedKey) -> io::Result<()> {
    let created = UNIX_EPOCH + Duration::from_millis(key.created);
    tokio::task::spawn_blocking(move || key_file::replace(&file, &key.secret, created)).await?
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    const STORED: &[u8] = b"stored";

    fn key(created: Millis, secret: &str) -> Option<GeneratedKey> {
        let secret = secret.to_owned();
        Some(GeneratedKey { created, secret })
    }

    fn uses(key: &TokenKey, secret: &str) -> bool {
        key.sign(b"token").as_ref() == TokenKey::configured(STORED, secret).sign(b"token").as_ref()
    }

    #[tokio::test]
    async fn oldest_key_is_adopted_and_survives_a_restart() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("fast.key");
        let own = TokenKey::generated(STORED, &file).unwrap();
        own.share(key(2_000, "older")).await;
        own.share(key(3_000, "newer")).await;
        assert!(uses(&own, "older"));
        let restarted = TokenKey::generated(STORED, &file).unwrap();
        assert!(uses(&restarted, "older"));
        assert!(restarted.share(None).await == key(2_000, "older"));
    }

    #[tokio::test]
    async fn adopted_key_is_used_before_it_is_stored() {
        let directory = tempfile::tempdir().unwrap();
        let own = TokenKey::generated(STORED, &directory.path().join("fast.key")).unwrap();
        own.share(key(2_000, "older")).now_or_never();
        assert!(uses(&own, "older"));
    }

    #[tokio::test]
    async fn configured_key_is_neither_shared_nor_replaced() {
        let own = TokenKey::configured(STORED, "configured");
        assert!(own.share(key(0, "generated")).await.is_none());
        assert!(uses(&own, "configured"));
    }
}

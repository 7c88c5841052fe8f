//! The secret from which tokens derive. It is not in the database, so a backup gives no token.
//!
//! Without a configured secret, each node generates a key. The nodes of a cluster then exchange
//! their keys and adopt the oldest, so that a token is valid on all of them.

use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use meerkat_base::key_file;
use meerkat_base::time::Millis;
use meerkat_router::peers::GeneratedKey;
use parking_lot::Mutex;

/// The key of this node's tokens.
pub enum TokenKey {
    /// A secret from the configuration, which is never sent to another node.
    Configured(String),
    /// A generated key, and its file. The file's modification time is the key's creation time.
    Generated(Mutex<GeneratedKey>, PathBuf),
}

impl TokenKey {
    /// Reads the key from a file, or generates it.
    pub fn generated(file: &Path) -> io::Result<TokenKey> {
        let secret = key_file::read_or_create(file)?;
        let age = file.metadata()?.modified()?.duration_since(UNIX_EPOCH);
        let created = age.unwrap_or_default().as_millis() as Millis;
        let key = GeneratedKey { created, secret };
        Ok(TokenKey::Generated(Mutex::new(key), file.to_owned()))
    }

    /// Returns the key for other nodes, or `None` if it is configured.
    pub fn shared(&self) -> Option<GeneratedKey> {
        match self {
            TokenKey::Configured(_) => None,
            TokenKey::Generated(key, _) => Some(key.lock().clone()),
        }
    }

    /// Replaces a generated key with that of another node, if that is older.
    pub fn adopt(&self, other: GeneratedKey) {
        let TokenKey::Generated(key, file) = self else {
            return;
        };
        // The lock covers the write, so that the file ends up with the oldest of concurrent keys.
        let mut key = key.lock();
        if other >= *key {
            return;
        }
        let created = UNIX_EPOCH + Duration::from_millis(other.created);
        if let Err(error) = key_file::replace(file, &other.secret, created) {
            tracing::warn!(file = %file.display(), %error, "failed to store the cluster's token key");
        }
        *key = other;
    }

    pub(super) fn secret(&self) -> String {
        match self {
            TokenKey::Configured(secret) => secret.clone(),
            TokenKey::Generated(key, _) => key.lock().secret.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(created: Millis, secret: &str) -> GeneratedKey {
        let secret = secret.to_owned();
        GeneratedKey { created, secret }
    }

    #[test]
    fn oldest_key_is_adopted_and_survives_a_restart() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("fast.key");
        let own = TokenKey::generated(&file).unwrap();
        own.adopt(key(2_000, "older"));
        own.adopt(key(3_000, "newer"));
        assert_eq!(own.secret(), "older");
        let restarted = TokenKey::generated(&file).unwrap();
        assert!(restarted.shared() == Some(key(2_000, "older")));
    }

    #[test]
    fn configured_key_is_neither_shared_nor_replaced() {
        let own = TokenKey::Configured("configured".to_owned());
        own.adopt(key(0, "generated"));
        assert!(own.shared().is_none());
        assert_eq!(own.secret(), "configured");
    }
}

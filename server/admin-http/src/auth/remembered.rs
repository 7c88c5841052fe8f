//! Remembers correct passwords for a minute, because a caller sends its password with each request
//! and checking one costs PBKDF2.

use std::collections::HashMap;
use std::time::Duration;

use sha2::{Digest, Sha256};
use tokio::time::Instant;

const LIFETIME: Duration = Duration::from_mins(1);
const MAX_ENTRIES: usize = 10_000;

/// The salted hashes of recently checked credentials.
pub struct RememberedPasswords {
    salt: [u8; 16],
    expiries: parking_lot::Mutex<HashMap<[u8; 32], Instant>>,
}

impl Default for RememberedPasswords {
    fn default() -> RememberedPasswords {
        RememberedPasswords {
            salt: rand::random(),
            expiries: parking_lot::Mutex::default(),
        }
    }
}

impl RememberedPasswords {
    /// Returns whether these credentials were added within the last minute.
    pub fn contains(&self, credentials: &[&str]) -> bool {
        let expiry = self.expiries.lock().get(&self.key(credentials)).copied();
        expiry.is_some_and(|expiry| Instant::now() < expiry)
    }

    /// Adds credentials that are correct.
    pub fn insert(&self, credentials: &[&str]) {
        let key = self.key(credentials);
        let mut expiries = self.expiries.lock();
        if expiries.len() >= MAX_ENTRIES {
            expiries.clear();
        }
        expiries.insert(key, Instant::now() + LIFETIME);
    }

    fn key(&self, credentials: &[&str]) -> [u8; 32] {
        let mut hash = Sha256::new_with_prefix(self.salt);
        for part in credentials {
            hash.update(part.len().to_le_bytes());
            hash.update(part);
        }
        hash.finalize().into()
    }
}

//! The hashes of a key and of its request. Both are stored, so their functions must never change.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use meerkat_services::accounts::AccountError;
use meerkat_services::accounts::hashing::HashingPool;
use meerkat_storage::idempotency::KeyHash;
use serde_json::Value;
use sha2::{Digest, Sha256};
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::invocation::Invocation;
use crate::{Code, Refusal};

const MAX_KEY_BYTES: usize = 255;
/// PBKDF2 iterations for a request that contains a password.
const ITERATIONS: u32 = 10_000;

/// The key of a request, as its caller has sent it.
#[derive(Debug, Clone)]
pub struct IdempotencyKey {
    bytes: Vec<u8>,
    /// A request of GraphQL or of another server's API can run several commands.
    commands: Arc<AtomicU32>,
}

impl IdempotencyKey {
    /// Wraps a key, which is validated when a command uses it.
    pub fn new(bytes: impl Into<Vec<u8>>) -> IdempotencyKey {
        IdempotencyKey {
            bytes: bytes.into(),
            commands: Arc::default(),
        }
    }

    /// Returns the hash for the request's next command.
    pub(super) fn next_hash(&self, caller: &str) -> Result<KeyHash, Refusal> {
        let length = self.bytes.len();
        if !(1..=MAX_KEY_BYTES).contains(&length) {
            let why =
                format!("an idempotency key must have 1 to {MAX_KEY_BYTES} bytes, not {length}");
            return Err(Refusal::new(Code::BadRequest, why));
        }
        let mut hasher = Sha256::new();
        add_text(&mut hasher, caller);
        hasher.update(self.commands.fetch_add(1, Ordering::Relaxed).to_be_bytes());
        hasher.update(&self.bytes);
        Ok(KeyHash(first_bits(&hasher.finalize()) >> 1))
    }
}

/// Returns the hash of a command with its arguments. A fast hash of a password would let a reader
/// of the database guess it, so that case uses PBKDF2.
pub(super) async fn fingerprint(
    key: KeyHash,
    call: &Invocation,
    pool: &HashingPool,
) -> Result<u64, Refusal> {
    let salt = key.0.to_be_bytes();
    let mut hasher = Sha256::new_with_prefix(salt);
    add_text(&mut hasher, &call.name);
    add_value(&mut hasher, &call.arguments);
    let hash = first_bits(&hasher.finalize());
    let mut passwords = call.texts("password").chain(call.texts("newPassword"));
    if passwords.next().is_none() && !call.texts("stanza").any(|xml| xml.contains("password")) {
        return Ok(hash);
    }
    let derive =
        move || ScramSecret::derive(ScramHash::Sha256, &hash.to_string(), &salt, ITERATIONS);
    match Box::pin(pool.run(derive)).await {
        Ok(Ok(secret)) => Ok(first_bits(&secret.stored_key)),
        _ => Err(AccountError::Busy.into()),
    }
}

/// Omits unset arguments, so that a release can add optional ones between a request and its retry.
fn add_value(hasher: &mut Sha256, value: &Value) {
    match value {
        Value::Object(fields) => {
            hasher.update(b"{");
            for (name, value) in fields {
                if !value.is_null() && !value.as_array().is_some_and(Vec::is_empty) {
                    add_text(hasher, name);
                    add_value(hasher, value);
                }
            }
        }
        Value::Array(items) => {
            hasher.update(b"[");
            items.iter().for_each(|item| add_value(hasher, item));
        }
        Value::String(text) => return add_text(hasher, text),
        scalar => hasher.update(scalar.to_string()),
    }
    hasher.update(b";");
}

fn add_text(hasher: &mut Sha256, text: &str) {
    hasher.update((text.len() as u32).to_be_bytes());
    hasher.update(text);
}

fn first_bits(digest: &[u8]) -> u64 {
    u64::from_be_bytes(digest.first_chunk().copied().unwrap_or_default())
}

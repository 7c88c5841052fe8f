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
const TYPICAL_INPUT_BYTES: usize = 512;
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
    pub fn next_hash(&self, caller: &str) -> Result<KeyHash, Refusal> {
        let length = self.bytes.len();
        if !(1..=MAX_KEY_BYTES).contains(&length) {
            let why =
                format!("an idempotency key must have 1 to {MAX_KEY_BYTES} bytes, not {length}");
            return Err(Refusal::new(Code::BadRequest, why));
        }
        let mut input = Vec::with_capacity(TYPICAL_INPUT_BYTES);
        add_text(&mut input, caller);
        input.extend_from_slice(&self.commands.fetch_add(1, Ordering::Relaxed).to_be_bytes());
        input.extend_from_slice(&self.bytes);
        Ok(KeyHash(short_hash(&input) >> 1))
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
    let hash = fast_fingerprint(key, call);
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

/// Returns the hash of a command whose arguments have no password.
pub fn fast_fingerprint(key: KeyHash, call: &Invocation) -> u64 {
    let mut input = Vec::with_capacity(TYPICAL_INPUT_BYTES);
    input.extend_from_slice(&key.0.to_be_bytes());
    add_text(&mut input, &call.name);
    add_value(&mut input, &call.arguments);
    short_hash(&input)
}

/// Omits unset arguments, so that a release can add optional ones between a request and its retry.
fn add_value(input: &mut Vec<u8>, value: &Value) {
    match value {
        Value::Object(fields) => {
            input.extend_from_slice(b"{");
            for (name, value) in fields {
                if !value.is_null() && !value.as_array().is_some_and(Vec::is_empty) {
                    add_text(input, name);
                    add_value(input, value);
                }
            }
        }
        Value::Array(items) => {
            input.extend_from_slice(b"[");
            items.iter().for_each(|item| add_value(input, item));
        }
        Value::String(text) => return add_text(input, text),
        scalar => input.extend_from_slice(scalar.to_string().as_bytes()),
    }
    input.extend_from_slice(b";");
}

fn add_text(input: &mut Vec<u8>, text: &str) {
    input.extend_from_slice(&(text.len() as u32).to_be_bytes());
    input.extend_from_slice(text.as_bytes());
}

fn short_hash(input: &[u8]) -> u64 {
    first_bits(&Sha256::digest(input))
}

fn first_bits(digest: &[u8]) -> u64 {
    u64::from_be_bytes(digest.first_chunk().copied().unwrap_or_default())
}

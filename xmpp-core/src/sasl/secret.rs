//! Stored SCRAM credentials, which can verify a proof but cannot be used to log in.

use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq;

use crate::sasl::{BadPassword, PreparedPassword, ScramHash};

/// Salt length in bytes. It is fixed so that fake salts look like real ones. Only credentials
/// imported from another server may differ.
pub const SALT_BYTES: usize = 16;

/// The minimum iteration count that a server should announce (RFC 5802 section 5.1, RFC 7677
/// section 3).
pub const MIN_ITERATIONS: u32 = 4096;

/// SCRAM credentials: StoredKey and ServerKey (RFC 5802 section 3), with their salt and iteration
/// count.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScramSecret {
    /// The hash function that the keys were derived with.
    pub hash: ScramHash,
    /// The PBKDF2 salt.
    pub salt: Vec<u8>,
    /// The PBKDF2 iteration count.
    pub iterations: u32,
    /// StoredKey, which verifies the client's proof.
    pub stored_key: Vec<u8>,
    /// ServerKey, which signs the server's final message.
    pub server_key: Vec<u8>,
    /// The keys for the SASLprep form of the password, if that form differs. They share the salt
    /// and iteration count, which the server announces before it can know which form the client
    /// uses.
    #[serde(default)]
    pub saslprep: Option<ScramKeys>,
}

/// The keys derived from one form of a password.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScramKeys {
    /// StoredKey, which verifies the client's proof.
    pub stored_key: Vec<u8>,
    /// ServerKey, which signs the server's final message.
    pub server_key: Vec<u8>,
}

impl ScramSecret {
    /// Derives the secret of a new password. It takes milliseconds: run it on a bounded pool.
    pub fn derive(
        hash: ScramHash,
        password: &str,
        salt: &[u8],
        iterations: u32,
    ) -> Result<ScramSecret, BadPassword> {
        Ok(ScramSecret::derive_prepared(
            hash,
            &PreparedPassword::new(password)?,
            salt,
            iterations,
        ))
    }

    /// Like [`ScramSecret::derive`], for a password that is already prepared.
    pub fn derive_prepared(
        hash: ScramHash,
        password: &PreparedPassword,
        salt: &[u8],
        iterations: u32,
    ) -> ScramSecret {
        let iterations = iterations.max(1);
        let keys = |form| ScramKeys::derive(hash, form, salt, iterations);
        ScramSecret::new(
            hash,
            salt,
            iterations,
            keys(password.opaque()),
            password.saslprep().map(keys),
        )
    }

    /// Creates a secret from a SaltedPassword that the client computed (XEP-0480).
    pub(crate) fn from_salted_password(
        hash: ScramHash,
        salted: &[u8],
        salt: &[u8],
        iterations: u32,
    ) -> ScramSecret {
        ScramSecret::new(
            hash,
            salt,
            iterations,
            ScramKeys::from_salted_password(hash, salted),
            None,
        )
    }

    fn new(
        hash: ScramHash,
        salt: &[u8],
        iterations: u32,
        keys: ScramKeys,
        saslprep: Option<ScramKeys>,
    ) -> ScramSecret {
        ScramSecret {
            hash,
            salt: salt.to_vec(),
            iterations,
            stored_key: keys.stored_key,
            server_key: keys.server_key,
            saslprep,
        }
    }

    /// Returns whether the password is correct, in either of its forms. The time to reject a
    /// password does not depend on the secret.
    pub fn verify_password(&self, password: &str) -> bool {
        PreparedPassword::new(password).is_ok_and(|password| self.verify_prepared(&password))
    }

    /// Like [`ScramSecret::verify_password`], for a password that is already prepared.
    pub fn verify_prepared(&self, password: &PreparedPassword) -> bool {
        // A client that applies SASLprep does so for PLAIN too, and imported keys often exist only
        // for that form. So compare each form with each key.
        let fits = |form: &str| {
            let derived =
                ScramKeys::derive(self.hash, form, &self.salt, self.iterations).stored_key;
            let second = self
                .saslprep
                .as_ref()
                .map_or(&self.stored_key, |keys| &keys.stored_key);
            bool::from(self.stored_key.ct_eq(&derived) | second.ct_eq(&derived))
        };
        fits(password.opaque()) || password.saslprep().is_some_and(fits)
    }
}

impl ScramKeys {
    fn derive(hash: ScramHash, password: &str, salt: &[u8], iterations: u32) -> ScramKeys {
        ScramKeys::from_salted_password(
            hash,
            &hash.salted_password(password.as_bytes(), salt, iterations),
        )
    }

    fn from_salted_password(hash: ScramHash, salted: &[u8]) -> ScramKeys {
        let client_key = hash.hmac(salted, b"Client Key");
        ScramKeys {
            stored_key: hash.digest(&client_key),
            server_key: hash.hmac(salted, b"Server Key"),
        }
    }
}

/// Omits the keys, to keep them out of logs.
impl std::fmt::Debug for ScramSecret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "ScramSecret({}, {} iterations)",
            self.hash.name(),
            self.iterations
        )
    }
}

impl std::fmt::Debug for ScramKeys {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ScramKeys(..)")
    }
}

/// Returns a fake secret for a nonexistent account, so that neither the challenge nor the timing
/// reveals that the account does not exist (RFC 5802 section 9). The salt is the same on every
/// attempt and on every node that shares `server_key`. No password matches the keys.
///
/// `account` is the normalised bare JID. `iterations` is the iteration count of real accounts.
pub fn fake_secret(
    server_key: &[u8; 32],
    account: &str,
    hash: ScramHash,
    iterations: u32,
) -> ScramSecret {
    let part = |label: &str| {
        let text = format!("{label}\0{}\0{account}", hash.name());
        // One HMAC with SHA-512 is long enough for every field, whatever the mechanism's hash is.
        ScramHash::Sha512.hmac(server_key, text.as_bytes())
    };
    let cut = |mut bytes: Vec<u8>, length: usize| {
        bytes.truncate(length);
        bytes
    };
    ScramSecret {
        hash,
        salt: cut(part("salt"), SALT_BYTES),
        iterations: iterations.max(1),
        stored_key: cut(part("stored key"), hash.output_bytes()),
        server_key: cut(part("server key"), hash.output_bytes()),
        saslprep: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secret(password: &str) -> ScramSecret {
        ScramSecret::derive(ScramHash::Sha256, password, b"salt", 1).expect("a valid password")
    }

    #[test]
    fn only_the_correct_password_verifies() {
        for hash in ScramHash::ALL {
            let secret =
                ScramSecret::derive(hash, "pencil", b"0123456789abcdef", 10).expect("derives");
            assert!(secret.verify_password("pencil"), "{hash:?}");
            assert!(!secret.verify_password("Pencil"), "{hash:?}");
            assert!(!secret.verify_password(""), "{hash:?}");
            assert_eq!(secret.stored_key.len(), hash.output_bytes());
        }
    }

    /// RFC 8265 section 4.2.2: non-ASCII spaces map to the ASCII space, and the text is normalised
    /// to NFC. SASLprep and OpaqueString agree on this.
    #[test]
    fn equivalent_unicode_forms_verify() {
        assert!(secret("caf\u{e9} noir").verify_password("cafe\u{301}\u{a0}noir"));
        assert!(!secret("caf\u{e9} noir").verify_password("cafe noir"));
    }

    #[test]
    fn invalid_password_is_rejected() {
        assert_eq!(
            ScramSecret::derive(ScramHash::Sha1, "a\u{7}b", b"salt", 1),
            Err(BadPassword)
        );
        assert!(!secret("pencil").verify_password("a\u{7}b"));
    }

    #[test]
    fn a_password_with_two_forms_has_two_pairs_of_keys() {
        for hash in ScramHash::ALL {
            let secret = ScramSecret::derive(hash, "m²", b"salt", 3).expect("a valid password");
            let second = secret.saslprep.as_ref().expect("the SASLprep form differs");
            let of_other_form =
                ScramSecret::derive(hash, "m2", b"salt", 3).expect("a valid password");
            assert_eq!(second.stored_key, of_other_form.stored_key);
            assert_eq!(second.server_key, of_other_form.server_key);
            assert_eq!(of_other_form.saslprep, None);
            for (password, is_right) in
                [("m²", true), ("m2", true), ("m\u{b3}", false), ("m", false)]
            {
                assert_eq!(
                    secret.verify_password(password),
                    is_right,
                    "{hash:?} {password}"
                );
            }
            // Keys imported from another server may have only this form.
            assert!(of_other_form.verify_password("m²"));
        }
    }

    #[test]
    fn a_damaged_secret_matches_nothing() {
        let mut damaged = secret("pencil");
        damaged.stored_key.truncate(3);
        assert!(!damaged.verify_password("pencil"));
    }

    #[test]
    fn fake_secret_is_stable_and_unique_per_account() {
        let key = [7; 32];
        for hash in ScramHash::ALL {
            let fake = fake_secret(&key, "nobody@localhost", hash, 4096);
            assert_eq!(fake, fake_secret(&key, "nobody@localhost", hash, 4096));
            assert_ne!(
                fake.salt,
                fake_secret(&key, "noone@localhost", hash, 4096).salt
            );
            assert_ne!(
                fake.salt,
                fake_secret(&[8; 32], "nobody@localhost", hash, 4096).salt
            );
            assert_eq!(fake.salt.len(), SALT_BYTES);
            assert_eq!(fake.stored_key.len(), hash.output_bytes());
        }
        let salts =
            ScramHash::ALL.map(|hash| fake_secret(&key, "nobody@localhost", hash, 4096).salt);
        assert!(salts[0] != salts[1] && salts[1] != salts[2] && salts[0] != salts[2]);
    }

    #[test]
    fn no_key_is_printed() {
        assert_eq!(
            format!("{:?}", secret("pencil")),
            "ScramSecret(SHA-256, 1 iterations)"
        );
    }
}

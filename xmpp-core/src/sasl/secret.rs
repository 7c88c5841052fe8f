//! What the server keeps of a password: enough to check a proof, not enough to log in with.

use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq;

use crate::sasl::{BadPassword, PreparedPassword, ScramHash};

/// Length of a salt in bytes. All salts have it, so that a fake one looks like the others; but those of accounts that came
/// with keys of another server.
pub const SALT_BYTES: usize = 16;

/// The fewest iterations that a server should announce (RFC 5802 section 5.1, RFC 7677 section 3).
pub const MIN_ITERATIONS: u32 = 4096;

/// StoredKey and ServerKey of RFC 5802 section 3, with the salt and the count they were made with.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScramSecret {
    pub hash: ScramHash,
    pub salt: Vec<u8>,
    pub iterations: u32,
    pub stored_key: Vec<u8>,
    pub server_key: Vec<u8>,
    /// Those of the password as SASLprep writes it, where that is another text. Salt and count are the same: the server
    /// announces them before it can know which form the client takes.
    #[serde(default)]
    pub saslprep: Option<ScramKeys>,
}

/// What a password comes to with a salt and a count.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScramKeys {
    pub stored_key: Vec<u8>,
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

    /// As `derive`.
    pub fn derive_prepared(
        hash: ScramHash,
        password: &PreparedPassword,
        salt: &[u8],
        iterations: u32,
    ) -> ScramSecret {
        let iterations = iterations.max(1);
        let keys = |form| ScramKeys::derive(hash, form, salt, iterations);
        ScramSecret::new(
            (hash, salt, iterations),
            keys(password.opaque()),
            password.saslprep().map(keys),
        )
    }

    /// As `derive_prepared`, of several passwords, each with its salt: together they take less time.
    pub fn derive_all(
        hash: ScramHash,
        passwords: &[(&PreparedPassword, &[u8])],
        iterations: u32,
    ) -> Vec<ScramSecret> {
        let iterations = iterations.max(1);
        let mut inputs: Vec<(&[u8], &[u8])> = Vec::with_capacity(passwords.len());
        for (password, salt) in passwords {
            let forms = std::iter::once(password.opaque()).chain(password.saslprep());
            inputs.extend(forms.map(|form| (form.as_bytes(), *salt)));
        }
        let salted = hash.salted_passwords(&inputs, iterations).into_iter();
        let mut keys = salted.map(|salted| ScramKeys::of(hash, &salted));
        let secret = |(password, salt): &(&PreparedPassword, &[u8])| {
            let first = keys.next()?;
            let saslprep = password.saslprep().and_then(|_| keys.next());
            Some(ScramSecret::new((hash, *salt, iterations), first, saslprep))
        };
        // There are as many keys as forms.
        passwords.iter().filter_map(secret).collect()
    }

    /// Of the SaltedPassword that a client has made (XEP-0480).
    pub(crate) fn of_salted(
        hash: ScramHash,
        salted: &[u8],
        salt: &[u8],
        iterations: u32,
    ) -> ScramSecret {
        ScramSecret::new((hash, salt, iterations), ScramKeys::of(hash, salted), None)
    }

    fn new(
        (hash, salt, iterations): (ScramHash, &[u8], u32),
        ScramKeys {
            stored_key,
            server_key,
        }: ScramKeys,
        saslprep: Option<ScramKeys>,
    ) -> ScramSecret {
        ScramSecret {
            hash,
            salt: salt.to_vec(),
            iterations,
            stored_key,
            server_key,
            saslprep,
        }
    }

    /// Is this the password, in either of its forms? Wrong ones take the same time, whatever the secret.
    pub fn verify_password(&self, password: &str) -> bool {
        PreparedPassword::new(password).is_ok_and(|password| self.verify_prepared(&password))
    }

    /// As `verify_password`.
    pub fn verify_prepared(&self, password: &PreparedPassword) -> bool {
        // A client that prepares passwords does so for PLAIN too, and keys that came from another server are often of that
        // form alone. So each form may fit each of the keys.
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
        ScramKeys::of(
            hash,
            &hash.salted_password(password.as_bytes(), salt, iterations),
        )
    }

    fn of(hash: ScramHash, salted: &[u8]) -> ScramKeys {
        let client_key = hash.hmac(salted, b"Client Key");
        ScramKeys {
            stored_key: hash.digest(&client_key),
            server_key: hash.hmac(salted, b"Server Key"),
        }
    }
}

/// No key in a log line.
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

/// What an account that does not exist answers with: the same salt each time and on each node that
/// shares `server_key`, and keys that no password has, so that neither the challenge nor the work
/// tells that nobody is there (RFC 5802 section 9).
///
/// `account` is the prepared bare JID; `iterations` what existing accounts have.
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
        ScramSecret::derive(ScramHash::Sha256, password, b"salt", 1).expect("a fair password")
    }

    #[test]
    fn the_right_password_alone_is_right() {
        for hash in ScramHash::ALL {
            let secret =
                ScramSecret::derive(hash, "pencil", b"0123456789abcdef", 10).expect("derives");
            assert!(secret.verify_password("pencil"), "{hash:?}");
            assert!(!secret.verify_password("Pencil"), "{hash:?}");
            assert!(!secret.verify_password(""), "{hash:?}");
            assert_eq!(secret.stored_key.len(), hash.output_bytes());
        }
    }

    /// RFC 8265 section 4.2.2: other spaces become the ASCII space, the rest is NFC; both SASLprep
    /// and OpaqueString say so.
    #[test]
    fn spellings_of_one_password_are_one() {
        assert!(secret("caf\u{e9} noir").verify_password("cafe\u{301}\u{a0}noir"));
        assert!(!secret("caf\u{e9} noir").verify_password("cafe noir"));
    }

    #[test]
    fn what_is_no_password_has_no_secret() {
        assert_eq!(
            ScramSecret::derive(ScramHash::Sha1, "a\u{7}b", b"salt", 1),
            Err(BadPassword)
        );
        assert!(!secret("pencil").verify_password("a\u{7}b"));
    }

    #[test]
    fn a_password_with_two_forms_has_two_pairs_of_keys() {
        for hash in ScramHash::ALL {
            let secret = ScramSecret::derive(hash, "m²", b"salt", 3).expect("a fair password");
            let second = secret
                .saslprep
                .as_ref()
                .expect("SASLprep makes another text of it");
            let of_other_form =
                ScramSecret::derive(hash, "m2", b"salt", 3).expect("a fair password");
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
            // As another server may have made it.
            assert!(of_other_form.verify_password("m²"));
        }
    }

    /// As many as do not fill their lanes, and texts on either side of a hash's block.
    #[test]
    fn several_are_derived_as_one_is() {
        let lengths = [1, 55, 56, 63, 64, 65, 111, 127, 128, 129, 300];
        let texts = ["pencil", "m²", "´", "art thou"]
            .map(str::to_owned)
            .into_iter();
        let texts =
            texts.chain(lengths.map(|length| "romeo".chars().cycle().take(length).collect()));
        let passwords: Vec<(PreparedPassword, String)> = texts
            .enumerate()
            .map(|(at, text)| {
                (
                    PreparedPassword::new(&text).expect("fair"),
                    "salt".repeat(at),
                )
            })
            .collect();
        let inputs: Vec<(&PreparedPassword, &[u8])> = passwords
            .iter()
            .map(|(password, salt)| (password, salt.as_bytes()))
            .collect();
        for hash in ScramHash::ALL {
            for iterations in [1, 2, 5] {
                let one = |(password, salt): &(&PreparedPassword, &[u8])| {
                    ScramSecret::derive_prepared(hash, password, salt, iterations)
                };
                let one_by_one: Vec<ScramSecret> = inputs.iter().map(one).collect();
                assert!(
                    ScramSecret::derive_all(hash, &inputs, iterations) == one_by_one,
                    "{hash:?}"
                );
            }
        }
    }

    #[test]
    fn a_damaged_secret_matches_nothing() {
        let mut damaged = secret("pencil");
        damaged.stored_key.truncate(3);
        assert!(!damaged.verify_password("pencil"));
    }

    #[test]
    fn a_fake_is_stable_and_of_one_account() {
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

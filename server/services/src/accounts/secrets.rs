//! The SCRAM credentials that an account needs, and their derivation from its password. Each
//! derivation takes milliseconds.

use meerkat_base::random::random_bytes;
use meerkat_config::Config;
use xmpp_core::sasl::{Mechanism, PreparedPassword, SALT_BYTES, ScramHash, ScramSecret};

use super::credentials::is_weak;

/// The set of SCRAM credentials that is stored for the passwords of a domain.
#[derive(Clone)]
pub struct KeyPolicy {
    /// The hashes of the SCRAM mechanisms that the domain offers.
    offered: Vec<ScramHash>,
    /// The hashes for which a credential is stored.
    hashes: Vec<ScramHash>,
    iterations: u32,
}

impl KeyPolicy {
    /// Returns the policy of a served domain.
    pub fn of(config: &Config, domain: &str) -> KeyPolicy {
        let mechanisms = config.mechanisms(domain);
        let mechanisms: Vec<Mechanism> = mechanisms
            .iter()
            .filter_map(|mechanism| Mechanism::from_name(mechanism.as_str()))
            .collect();
        let all = ScramHash::ALL.into_iter();
        let offered: Vec<ScramHash> = all
            .filter(|hash| {
                mechanisms
                    .iter()
                    .any(|mechanism| mechanism.hash() == Some(*hash))
            })
            .collect();
        let mut hashes = offered.clone();
        // Any credential can verify PLAIN, but it needs one.
        if hashes.is_empty() && mechanisms.contains(&Mechanism::Plain) {
            hashes.push(ScramHash::Sha256);
        }
        KeyPolicy {
            offered,
            hashes,
            iterations: config.auth.scram_iterations,
        }
    }

    /// Derives the credentials for a new password.
    pub fn derive(&self, password: &PreparedPassword) -> Vec<ScramSecret> {
        let hashes = ScramHash::ALL.into_iter();
        let hashes = hashes.filter(|hash| self.hashes.contains(hash));
        let derive = |hash| {
            let mut salt = [0; SALT_BYTES];
            random_bytes(&mut salt);
            ScramSecret::derive_prepared(hash, password, &salt, self.iterations)
        };
        hashes.map(derive).collect()
    }

    /// Returns true if these credentials support every offered mechanism, with both forms of the
    /// password, and none is weak.
    pub fn is_complete(&self, secrets: &[ScramSecret], password: &PreparedPassword) -> bool {
        self.hashes
            .iter()
            .all(|hash| secrets.iter().any(|secret| secret.hash == *hash))
            && secrets
                .iter()
                .all(|secret| self.is_adequate(secret, password))
    }

    /// Returns the StoredKey of an existing credential, and `secrets` with the missing credentials
    /// added and the weak ones replaced. Returns `None` if they do not match `password`.
    pub fn complete(
        &self,
        secrets: Vec<ScramSecret>,
        password: &PreparedPassword,
    ) -> Option<(Vec<u8>, Vec<ScramSecret>)> {
        let known = secrets
            .iter()
            .find(|secret| secret.verify_prepared(password))?
            .stored_key
            .clone();
        let missing: Vec<ScramHash> = self
            .hashes
            .iter()
            .copied()
            .filter(|hash| secrets.iter().all(|secret| secret.hash != *hash))
            .collect();
        let mut completed: Vec<ScramSecret> = secrets
            .into_iter()
            .map(|secret| {
                if self.is_adequate(&secret, password) {
                    return secret;
                }
                // Keep the salt, because FAST tokens are valid only while it exists, and clients
                // may cache keys that they derived with it.
                ScramSecret::derive_prepared(
                    secret.hash,
                    password,
                    &secret.salt,
                    self.iterations_for(&secret),
                )
            })
            .collect();
        completed.extend(
            KeyPolicy {
                hashes: missing,
                ..self.clone()
            }
            .derive(password),
        );
        Some((known, completed))
    }

    /// Returns the offered hashes for which `secrets` has no credential.
    pub fn without_keys(&self, secrets: &[ScramSecret]) -> Vec<ScramHash> {
        self.offered
            .iter()
            .copied()
            .filter(|hash| secrets.iter().all(|secret| secret.hash != *hash))
            .collect()
    }

    fn is_adequate(&self, secret: &ScramSecret, password: &PreparedPassword) -> bool {
        has_all_forms(secret, password) && secret.iterations >= self.iterations_for(secret)
    }

    /// Returns the iteration count that an existing credential should have.
    fn iterations_for(&self, secret: &ScramSecret) -> u32 {
        if is_weak(secret) {
            self.iterations.max(secret.iterations)
        } else {
            secret.iterations
        }
    }
}

fn has_all_forms(secret: &ScramSecret, password: &PreparedPassword) -> bool {
    secret.saslprep.is_some() || password.saslprep().is_none()
}

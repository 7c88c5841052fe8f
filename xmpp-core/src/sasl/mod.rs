//! The server's side of SASL (RFC 6120 section 6): SCRAM with its `-PLUS` variants, PLAIN, hashed
//! tokens, OAUTHBEARER and ANONYMOUS.
//!
//! An [`Exchange`] takes the client's messages and returns a [`Step`]: a request for the account's
//! secret, a challenge, success or failure. The caller performs lookups and supplies randomness. An
//! [`Offer`] lists the mechanisms available on a stream.

mod channel;
mod error;
mod exchange;
mod hash;
mod hashed_token;
mod mechanism_adapter;
pub(crate) mod oauthbearer;
mod offer;
mod plain;
mod prepared;
mod scram;
mod scram_message;
mod secret;

pub use channel::{BindingType, TlsInfo};
pub use error::{AuthError, SaslFailure};
pub use exchange::{Exchange, PasswordCheck, Step};
pub use hash::ScramHash;
pub use hashed_token::TokenProof;
pub use mechanism_adapter::MechanismAdapter;
pub use offer::{Channel, Credentials, Offer};
pub use plain::Password;
pub use prepared::{BadPassword, PreparedPassword};
pub use secret::{MIN_ITERATIONS, SALT_BYTES, ScramKeys, ScramSecret, fake_secret};

/// A supported SASL mechanism.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Mechanism {
    /// SCRAM (RFC 5802, RFC 7677).
    Scram {
        /// The hash function.
        hash: ScramHash,
        /// Whether the login is bound to the TLS channel (`-PLUS`).
        plus: bool,
    },
    /// PLAIN (RFC 4616).
    Plain,
    /// A device's hashed token (XEP-0484), with optional channel binding.
    Token(Option<BindingType>),
    /// OAUTHBEARER (RFC 7628).
    OAuthBearer,
    /// ANONYMOUS (RFC 4505, XEP-0175).
    Anonymous,
}

impl Mechanism {
    /// All password-based mechanisms, in order of preference.
    pub const ALL: [Mechanism; 7] = [
        Mechanism::Scram {
            hash: ScramHash::Sha512,
            plus: true,
        },
        Mechanism::Scram {
            hash: ScramHash::Sha256,
            plus: true,
        },
        Mechanism::Scram {
            hash: ScramHash::Sha1,
            plus: true,
        },
        Mechanism::Scram {
            hash: ScramHash::Sha512,
            plus: false,
        },
        Mechanism::Scram {
            hash: ScramHash::Sha256,
            plus: false,
        },
        Mechanism::Scram {
            hash: ScramHash::Sha1,
            plus: false,
        },
        Mechanism::Plain,
    ];

    /// Returns the registered name, as used in `<mechanism/>` and in the configuration.
    pub fn name(self) -> &'static str {
        match self {
            Mechanism::Scram {
                hash: ScramHash::Sha512,
                plus: true,
            } => "SCRAM-SHA-512-PLUS",
            Mechanism::Scram {
                hash: ScramHash::Sha256,
                plus: true,
            } => "SCRAM-SHA-256-PLUS",
            Mechanism::Scram {
                hash: ScramHash::Sha1,
                plus: true,
            } => "SCRAM-SHA-1-PLUS",
            Mechanism::Scram {
                hash: ScramHash::Sha512,
                plus: false,
            } => "SCRAM-SHA-512",
            Mechanism::Scram {
                hash: ScramHash::Sha256,
                plus: false,
            } => "SCRAM-SHA-256",
            Mechanism::Scram {
                hash: ScramHash::Sha1,
                plus: false,
            } => "SCRAM-SHA-1",
            Mechanism::Plain => "PLAIN",
            Mechanism::Token(Some(BindingType::TlsExporter)) => "HT-SHA-256-EXPR",
            Mechanism::Token(Some(BindingType::TlsServerEndPoint)) => "HT-SHA-256-ENDP",
            Mechanism::Token(None) => "HT-SHA-256-NONE",
            Mechanism::OAuthBearer => "OAUTHBEARER",
            Mechanism::Anonymous => "ANONYMOUS",
        }
    }

    /// Finds a mechanism of [`Mechanism::ALL`] by its case-sensitive name.
    pub fn from_name(name: &str) -> Option<Mechanism> {
        Mechanism::ALL
            .into_iter()
            .find(|mechanism| mechanism.name() == name)
    }

    /// Returns the hash that the account's secret must use, or `None` if the mechanism is not
    /// SCRAM.
    pub fn hash(self) -> Option<ScramHash> {
        match self {
            Mechanism::Scram { hash, .. } => Some(hash),
            _ => None,
        }
    }

    /// Returns whether this is a hashed token mechanism (XEP-0484).
    pub fn is_token(self) -> bool {
        matches!(self, Mechanism::Token(_))
    }

    /// Returns whether this is SCRAM with channel binding.
    pub fn is_plus(self) -> bool {
        matches!(self, Mechanism::Scram { plus: true, .. })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mechanism_names_round_trip() {
        for mechanism in Mechanism::ALL {
            assert_eq!(Mechanism::from_name(mechanism.name()), Some(mechanism));
            assert_eq!(mechanism.name().ends_with("-PLUS"), mechanism.is_plus());
            assert!(
                mechanism
                    .hash()
                    .is_none_or(|hash| mechanism.name().contains(hash.name()))
            );
        }
        assert_eq!(Mechanism::from_name("scram-sha-1"), None);
        assert_eq!(Mechanism::from_name("DIGEST-MD5"), None);
    }
}

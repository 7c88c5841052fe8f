//! The server's side of SASL (RFC 6120 section 6): SCRAM with its `-PLUS` variants, PLAIN, hashed tokens, OAUTHBEARER
//! and ANONYMOUS.
//!
//! An [`Exchange`] takes what the client says and answers with a [`Step`]: it asks for the account's
//! secret, challenges, is done, or has failed. It looks nothing up, and nonces are given to it. What
//! may be offered on a stream is an [`Offer`].

mod channel;
mod error;
mod exchange;
mod hash;
mod hashed_token;
#[cfg(target_arch = "x86_64")]
mod lanes;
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
pub use mechanism_adapter::InHand;
pub use offer::{Channel, Credentials, Offer};
pub use plain::Password;
pub use prepared::{BadPassword, PreparedPassword};
pub use secret::{MIN_ITERATIONS, SALT_BYTES, ScramKeys, ScramSecret, fake_secret};

/// A SASL mechanism that this server can speak.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Mechanism {
    /// RFC 5802, RFC 7677; `plus` binds the login to the TLS channel.
    Scram { hash: ScramHash, plus: bool },
    /// RFC 4616.
    Plain,
    /// The hashed token of a device (XEP-0484), bound to the channel or not.
    Token(Option<BindingType>),
    /// RFC 7628.
    OAuthBearer,
    /// RFC 4505, XEP-0175.
    Anonymous,
}

impl Mechanism {
    /// All of those that prove a password, in the order in which a server prefers them.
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

    /// The registered name, as in `<mechanism/>` and in the configuration.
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

    pub fn from_name(name: &str) -> Option<Mechanism> {
        Mechanism::ALL
            .into_iter()
            .find(|mechanism| mechanism.name() == name)
    }

    /// The hash that the account's secret must have; `None` where any secret serves.
    pub fn hash(self) -> Option<ScramHash> {
        match self {
            Mechanism::Scram { hash, .. } => Some(hash),
            _ => None,
        }
    }

    pub fn is_token(self) -> bool {
        matches!(self, Mechanism::Token(_))
    }

    pub fn is_plus(self) -> bool {
        matches!(self, Mechanism::Scram { plus: true, .. })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_lead_back_to_their_mechanisms() {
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

//! Temporary TURN credentials, which no node has to store.
//!
//! | Part | Content |
//! |---|---|
//! | Username | `EXPIRY:SEALED`, with the expiry in Unix seconds |
//! | `SEALED` | The holder's number (8 bytes) and JID, padded with zeros, and a [`Stamp`], encrypted |
//! | Password | The HMAC of the username |
//!
//! TURN sends the username in cleartext, so it must not reveal the holder.

use std::sync::Arc;

use aws_lc_rs::hmac;
use meerkat_config::Secret;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::StoreError;
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;

use super::revocation::{Stamp, is_revoked};
use crate::sealed::Sealed;

/// Marks the number of a holder without an account. No account has such a high number.
const WITHOUT_ACCOUNT: u64 = 1 << 63;
/// Hides the length of the JID.
const PADDING_BYTES: usize = 64;
/// Keeps the username below the 509 bytes of RFC 8489 section 14.3.
const MAX_HOLDER_BYTES: usize = 5 * PADDING_BYTES;

/// The party to which credentials were issued.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Holder {
    /// Identifies the holder for its quota.
    pub number: u64,
    /// An account, an anonymous user, or a served domain.
    pub jid: BareJid,
    /// The request of an account, which a later password ends.
    requested: Stamp,
}

/// Long-term credentials (RFC 8489 section 9.2).
pub struct Credentials {
    /// The username.
    pub username: String,
    /// The password.
    pub password: String,
    /// The time after which they create no allocation, in Unix seconds.
    pub expires_seconds: u64,
}

/// The cluster's key for credentials.
pub struct CredentialKey {
    sealing: Secret,
    signing: hmac::Key,
}

impl Holder {
    /// Returns the holder that stands for an account.
    pub fn account(account: &AccountInfo, requested: Stamp) -> Holder {
        Holder {
            number: account.number.0,
            jid: account.jid.clone(),
            requested,
        }
    }

    /// Returns the holder that stands for an anonymous user.
    pub fn anonymous(jid: BareJid) -> Holder {
        let number = number_without_account(jid.as_str());
        Holder {
            number,
            jid,
            requested: Stamp::default(),
        }
    }

    /// Returns a holder for whom the operator vouches. Each name has its own quota.
    pub fn without_account(domain: &str, name: &str) -> Option<Holder> {
        Some(Holder {
            number: number_without_account(name),
            jid: BareJid::new(None, domain).ok()?,
            requested: Stamp::default(),
        })
    }

    /// Returns whether this is an anonymous user.
    pub fn is_anonymous(&self) -> bool {
        self.number & WITHOUT_ACCOUNT != 0 && self.jid.local().is_some()
    }

    /// Returns whether the holder may still use the relay.
    pub async fn is_active(&self, router: &Arc<Router>) -> Result<bool, StoreError> {
        let is_served = router.is_served(self.jid.domain());
        if !is_served || self.jid.local().is_none() {
            return Ok(is_served);
        }
        if self.is_anonymous() {
            let is_allowed = router
                .federation()
                .config()
                .modules
                .external_services
                .anonymous;
            return Ok(is_allowed && !router.cluster().find(&self.jid).is_empty());
        }
        let account = router.accounts().find(&self.jid).get().await?;
        match account.filter(|account| account.number.0 == self.number && !account.banned) {
            Some(account) => Ok(!is_revoked(router, account.number, self.requested).await?),
            None => Ok(false),
        }
    }
}

fn number_without_account(name: &str) -> u64 {
    let start = Sha256::digest(name).first_chunk().copied();
    u64::from_be_bytes(start.unwrap_or_default()) | WITHOUT_ACCOUNT
}

impl CredentialKey {
    pub(super) fn new(key: &[u8; 32]) -> CredentialKey {
        CredentialKey {
            sealing: Secret::new(hex::encode(key)),
            signing: hmac::Key::new(hmac::HMAC_SHA256, key),
        }
    }

    /// Issues credentials. Returns `None` if the holder's JID does not fit into a username.
    pub fn issue(&self, holder: &Holder, expires_seconds: u64) -> Option<Credentials> {
        let mut plaintext = holder.number.to_be_bytes().to_vec();
        plaintext.extend(holder.jid.to_string().bytes());
        plaintext.resize(plaintext.len().next_multiple_of(PADDING_BYTES), 0);
        if plaintext.len() > MAX_HOLDER_BYTES {
            return None;
        }
        plaintext.extend(holder.requested.encode());
        let sealed = Sealed::new(&plaintext, &self.sealing)?;
        let username = format!("{expires_seconds}:{}", sealed.0);
        Some(Credentials {
            password: self.password(&username),
            username,
            expires_seconds,
        })
    }

    /// Returns the holder that a username names, and the credentials that prove it. The expiry is
    /// trustworthy only after that proof.
    pub fn open(&self, username: &str) -> Option<(Holder, Credentials)> {
        let (expiry, sealed) = username.split_once(':')?;
        let plaintext = Sealed(sealed.to_owned()).open(&self.sealing)?;
        let (padded, stamp) = plaintext.as_chunks::<PADDING_BYTES>();
        let (number, jid) = padded.as_flattened().split_first_chunk()?;
        let holder = Holder {
            number: u64::from_be_bytes(*number),
            jid: str::from_utf8(jid)
                .ok()?
                .trim_end_matches('\0')
                .parse()
                .ok()?,
            requested: Stamp::decode(stamp).unwrap_or_default(),
        };
        let credentials = Credentials {
            username: username.to_owned(),
            password: self.password(username),
            expires_seconds: expiry.parse().ok()?,
        };
        Some((holder, credentials))
    }

    fn password(&self, username: &str) -> String {
        hex::encode(&hmac::sign(&self.signing, username.as_bytes()).as_ref()[..16])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn holder(name: &str) -> Holder {
        let jid = format!("{name}@example.org").parse().expect("a JID");
        let requested = Stamp::decode(&[3; 12]).expect("a stamp");
        Holder {
            number: 7,
            jid,
            requested,
        }
    }

    #[test]
    fn only_the_same_key_and_username_give_the_password() {
        let key = CredentialKey::new(&[1; 32]);
        let issued = key.issue(&holder("juliet"), 1_000).expect("credentials");
        let (opened, credentials) = key.open(&issued.username).expect("a holder");
        assert_eq!(opened, holder("juliet"));
        assert_eq!(credentials.password, issued.password);

        let extended = issued.username.replacen("1000:", "9000:", 1);
        let (_, forged) = key.open(&extended).expect("a holder");
        assert_ne!(forged.password, issued.password);
        assert!(
            CredentialKey::new(&[2; 32])
                .open(&issued.username)
                .is_none()
        );
    }

    #[test]
    fn usernames_differ_hide_the_length_and_fit_into_stun() {
        let key = CredentialKey::new(&[1; 32]);
        let username = |name: &str| Some(key.issue(&holder(name), u64::MAX)?.username);
        let length = |name: &str| username(name).map(|username| username.len());
        assert_ne!(username("juliet"), username("juliet"));
        assert_eq!(length("a"), length("mercutio.of.verona"));
        assert!(length(&"a".repeat(300)).is_some_and(|length| length < 509));
        assert_eq!(length(&"a".repeat(301)), None);
    }
}

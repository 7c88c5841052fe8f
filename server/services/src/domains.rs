//! Domains added at run time.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_config::Secret;
use meerkat_router::shared::Table;
use serde::{Deserialize, Serialize};
use xmpp_core::sasl::ScramSecret;

use crate::sealed::Sealed;

/// The domains, by name. Their certificates count towards the limit.
pub static DOMAINS: Table<StoredDomain> = Table::new("domains", "domain").limited_to(256 << 20);
/// The credentials of domain admins. They are separate because configured domains have them too.
pub static ADMIN_SECRETS: Table<ScramSecret> = Table::new("domains", "domain admin");

/// The stored domains, by name.
pub type StoredDomains = BTreeMap<String, StoredDomain>;

/// The record of a domain that was added at run time.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoredDomain {
    /// Whether the domain is served.
    pub state: DomainState,
    /// The domain's own certificate, if it has one.
    pub certificate: Option<SealedPair>,
    /// The time of the last change.
    pub changed: Millis,
    /// The label that MongooseIM's API calls the host type. It selects no settings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub host_type: Option<String>,
}

/// The state of a stored domain.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DomainState {
    /// The domain is served.
    Enabled,
    /// The domain is not served, but its data is kept.
    Disabled,
    /// The domain's accounts are being deleted, after which the domain is deleted.
    Removing,
}

/// A certificate chain and its sealed private key, both in PEM.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SealedPair {
    /// The certificate chain, unencrypted.
    pub chain: String,
    sealed_key: Sealed,
}

impl SealedPair {
    /// Seals `key` with `secret`. `chain` is stored unencrypted, so it must hold only certificates.
    pub fn seal(chain: &str, key: &str, secret: &Secret) -> Option<SealedPair> {
        Some(SealedPair {
            chain: chain.to_owned(),
            sealed_key: Sealed::new(key.as_bytes(), secret)?,
        })
    }

    /// Unseals the private key. Returns `None` if it was sealed with another secret.
    pub fn key(&self, secret: &Secret) -> Option<Vec<u8>> {
        self.sealed_key.open(secret)
    }
}

//! Domains added at run time. Each is an item of an internal account, so that backups and `db copy`
//! include them and all nodes read the same list.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_config::Secret;
use meerkat_router::Router;
use meerkat_storage::{Store, StoreError, Write};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::sealed::Sealed;

const COLLECTION: &str = "domain";
/// The maximum total size of all stored domains, including their certificates.
const MAX_BYTES: u64 = 256 << 20;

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

/// Reads all stored domains.
pub async fn read(store: &dyn Store) -> Result<StoredDomains, StoreError> {
    let Some(account) = store.account(&account()).await? else {
        return Ok(StoredDomains::new());
    };
    let parse = |(name, value): (String, bytes::Bytes)| match serde_json::from_slice(&value) {
        Ok(domain) => Ok((name, domain)),
        Err(error) => Err(StoreError::Corrupt(format!(
            "failed to parse the stored domain {name}: {error}"
        ))),
    };
    store
        .items(account.number, COLLECTION)
        .await?
        .into_iter()
        .map(parse)
        .collect()
}

/// Stores a domain, or deletes it if `domain` is `None`.
pub async fn write(
    router: &Router,
    name: &str,
    domain: Option<&StoredDomain>,
) -> Result<(), StoreError> {
    let owner = router.reserved_account(&account()).await?;
    let collection = COLLECTION.to_owned();
    let key = name.to_owned();
    let write = match domain.map(|domain| serde_json::json!(domain).to_string()) {
        Some(value) => Write::SetItem {
            owner,
            collection,
            key,
            value: value.into(),
            limit_bytes: MAX_BYTES,
        },
        None => Write::RemoveItem {
            owner,
            collection,
            key,
        },
    };
    router.store().write(write).await.map(drop)
}

fn account() -> BareJid {
    BareJid::new(Some("domains"), cluster::RESERVED_DOMAIN).expect("the constant JID is valid")
}

impl SealedPair {
    /// Seals `key` with `secret`. Only the certificates in `pem` are kept, because many files also
    /// contain the key.
    pub fn seal(pem: &str, key: &str, secret: &Secret) -> Option<SealedPair> {
        const END: &str = "-----END CERTIFICATE-----";
        let sections = pem
            .split_inclusive(END)
            .filter(|section| section.ends_with(END));
        let chain = sections
            .filter_map(|section| {
                Some(format!(
                    "{}\n",
                    &section[section.rfind("-----BEGIN CERTIFICATE")?..]
                ))
            })
            .collect();
        Some(SealedPair {
            chain,
            sealed_key: Sealed::new(key.as_bytes(), secret)?,
        })
    }

    /// Unseals the private key. Returns `None` if it was sealed with another secret.
    pub fn key(&self, secret: &Secret) -> Option<Vec<u8>> {
        self.sealed_key.open(secret)
    }
}

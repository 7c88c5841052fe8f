//! Domains that were added while the server runs. Each is an item of an account of the server's own, so that backups and
//! `db copy` have them, and all nodes read the same.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_config::Secret;
use meerkat_router::Router;
use meerkat_storage::{Store, StoreError, Write};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::sealed::Sealed;

const COLLECTION: &str = "domain";
/// All of them together, with their certificates.
const MAX_BYTES: u64 = 256 << 20;

pub type StoredDomains = BTreeMap<String, StoredDomain>;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StoredDomain {
    pub state: DomainState,
    pub certificate: Option<SealedPair>,
    pub changed: Millis,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum DomainState {
    Enabled,
    Disabled,
    /// Its accounts are being deleted, and then it is.
    Removing,
}

/// A chain and its sealed key, both PEM.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SealedPair {
    pub chain: String,
    sealed_key: Sealed,
}

pub async fn read(store: &dyn Store) -> Result<StoredDomains, StoreError> {
    let Some(account) = store.account(&account()).await? else {
        return Ok(StoredDomains::new());
    };
    let parse = |(name, value): (String, bytes::Bytes)| match serde_json::from_slice(&value) {
        Ok(domain) => Ok((name, domain)),
        Err(error) => Err(StoreError::Damaged(format!(
            "the domain {name} cannot be read: {error}"
        ))),
    };
    store
        .items(account.number, COLLECTION)
        .await?
        .into_iter()
        .map(parse)
        .collect()
}

/// Stores a domain, or with `None` forgets it.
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
    router.store.write(write).await.map(drop)
}

fn account() -> BareJid {
    BareJid::new(Some("domains"), cluster::RESERVED_DOMAIN).expect("a constant address")
}

impl SealedPair {
    /// Of `pem` only the certificates are kept: many files have the key in them too.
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

    /// `None`: it was sealed with another secret.
    pub fn key(&self, secret: &Secret) -> Option<Vec<u8>> {
        self.sealed_key.open(secret)
    }
}

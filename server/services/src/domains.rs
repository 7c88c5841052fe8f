//! Domains added at run time. Each is an item of an internal account, so that backups and `db copy`
//! include them and all nodes read the same list.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_config::Secret;
use meerkat_router::Router;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, Store, StoreError, Write};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use crate::sealed::Sealed;

/// The collection of the [`StoredDomain`] records, by name.
pub const COLLECTION: &str = "domain";
/// The credentials of domain admins. They are separate because configured domains have them too.
pub const ADMIN_SECRETS: &str = "domain admin";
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

/// Reads the credentials of a domain's admin.
pub async fn read_admin_secret(
    store: &dyn Store,
    domain: &str,
) -> Result<Option<ScramSecret>, StoreError> {
    match store.account(&account()).await? {
        Some(account) => admin_secrets(store, account.number).read(domain).await,
        None => Ok(None),
    }
}

/// Stores the credentials of a domain's admin, or deletes them. Returns whether it had any.
pub async fn write_admin_secret(
    router: &Router,
    domain: &str,
    secret: Option<ScramSecret>,
) -> Result<bool, StoreError> {
    let owner = router.reserved_account(&account()).await?;
    let replace = |stored: &mut Option<_>| std::mem::replace(stored, secret.clone()).is_some();
    let secrets = admin_secrets(router.store(), owner);
    secrets.update(domain, replace).await
}

fn admin_secrets(store: &dyn Store, owner: AccountNumber) -> Collection<'_> {
    Collection {
        store,
        owner,
        name: ADMIN_SECRETS,
    }
}

/// Returns the internal account that owns the domains' items.
pub fn account() -> BareJid {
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

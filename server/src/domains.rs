//! Domains that were added while the server runs. Each is an item of an account of the server's own, so that backups and
//! `db copy` have them, and all nodes read the same.

use std::collections::BTreeMap;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;

use crate::config::Secret;
use crate::router::Router;
use crate::storage::{Millis, Store, StoreError, Write};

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

/// A chain in PEM, and its key under AES-256-GCM: the nonce and the sealed PEM, in base64.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SealedPair {
    pub chain: String,
    sealed_key: String,
}

pub async fn read(store: &dyn Store) -> Result<StoredDomains, StoreError> {
    let Some(account) = store.account(&account()).await? else { return Ok(StoredDomains::new()) };
    let parse = |(name, value): (String, bytes::Bytes)| match serde_json::from_slice(&value) {
        Ok(domain) => Ok((name, domain)),
        Err(error) => Err(StoreError::Damaged(format!("the domain {name} cannot be read: {error}"))),
    };
    store.items(account.number, COLLECTION).await?.into_iter().map(parse).collect()
}

/// Stores a domain, or with `None` forgets it.
pub async fn write(router: &Router, name: &str, domain: Option<&StoredDomain>) -> Result<(), StoreError> {
    let owner = router.reserved_account(&account()).await?;
    let collection = COLLECTION.to_owned();
    let key = name.to_owned();
    let write = match domain.map(|domain| serde_json::json!(domain).to_string()) {
        Some(value) => Write::SetItem { owner, collection, key, value: value.into(), limit_bytes: MAX_BYTES },
        None => Write::RemoveItem { owner, collection, key },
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
        let sections = pem.split_inclusive(END).filter(|section| section.ends_with(END));
        let chain = sections
            .filter_map(|section| Some(format!("{}\n", &section[section.rfind("-----BEGIN CERTIFICATE")?..])))
            .collect();
        let nonce = rand::random::<[u8; NONCE_LEN]>();
        let mut sealed = key.as_bytes().to_vec();
        cipher(secret)?.seal_in_place_append_tag(Nonce::from(&nonce), Aad::empty(), &mut sealed).ok()?;
        Some(SealedPair { chain, sealed_key: STANDARD.encode([&nonce[..], &sealed].concat()) })
    }

    /// `None`: it was sealed with another secret.
    pub fn key(&self, secret: &Secret) -> Option<Vec<u8>> {
        let mut bytes = STANDARD.decode(&self.sealed_key).ok()?;
        let (nonce, sealed) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        Some(cipher(secret)?.open_in_place(Nonce::from(&*nonce), Aad::empty(), sealed).ok()?.to_vec())
    }
}

fn cipher(secret: &Secret) -> Option<LessSafeKey> {
    UnboundKey::new(&AES_256_GCM, &Sha256::digest(secret.reveal())).ok().map(LessSafeKey::new)
}

//! Files that a backend uploads for a domain. An internal account owns them, so that they count
//! against no user's quota and outlive every user.

use meerkat_router::Router;
use meerkat_storage::{AccountNumber, StoreError};
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;

use super::{Slot, SlotError, SlotLimits, SlotRequest, Uploads};

/// The number of files read from the store per query.
const PAGE_SIZE: usize = 200;
/// The daily quota of a domain. A backend uploads for all of its users, so their quota cannot apply.
const FILES_PER_DAY: u64 = 1_000_000;

impl Uploads {
    /// Grants a slot for a file of the domain itself. The upload must start within `slot_seconds`.
    pub async fn grant_to_domain(
        &self,
        domain: &str,
        request: SlotRequest,
        slot_seconds: u32,
        router: &Router,
    ) -> Result<Slot, SlotError> {
        let terms = SlotLimits {
            files_per_day: FILES_PER_DAY,
            bytes_per_day: i64::MAX as u64,
            slot_seconds,
            ..SlotLimits::of(&self.config.load().modules.upload)
        };
        let owner = router.reserved_account(&domain_owner_jid(domain)).await;
        self.grant(owner.map_err(SlotError::Store)?, domain, request, terms)
            .await
    }

    /// Returns the owner of a domain's files, or `None` if it never had any.
    pub async fn find_domain_owner(
        &self,
        domain: &str,
    ) -> Result<Option<AccountNumber>, StoreError> {
        let account = self.store.account(&domain_owner_jid(domain)).await?;
        Ok(account.map(|account| account.number))
    }

    /// Deletes all files of the domain itself.
    pub async fn remove_domain_files(&self, domain: &str) -> Result<(), StoreError> {
        let Some(owner) = self.find_domain_owner(domain).await? else {
            return Ok(());
        };
        loop {
            let page = self.store.files(Some(owner), "", PAGE_SIZE).await?;
            for file in &page {
                self.remove_file(&file.name).await?;
            }
            if page.len() < PAGE_SIZE {
                return Ok(());
            }
        }
    }
}

/// Returns the internal account that owns a domain's files. The domain is hashed, because not every
/// domain name is a valid local part.
pub fn domain_owner_jid(domain: &str) -> BareJid {
    let name = format!("domain-uploads-{}", hex::encode(Sha256::digest(domain)));
    BareJid::new(Some(&name), cluster::RESERVED_DOMAIN).expect("hexadecimal digits are valid")
}

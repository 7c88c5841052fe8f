//! Files with the purpose `profile` (XEP-0363 section 5), such as avatars. They do not expire.
//! Instead they are small, and an account keeps only its newest.

use meerkat_config::Limit;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, StoreError};

use super::{Slot, SlotError, SlotLimits, SlotRequest, Uploads};

const FILE_MAX_BYTES: u64 = 4 << 20;
/// The number of files kept per account. Conversations uploads each avatar in up to three formats.
const KEPT_FILES: usize = 9;
/// One item: the names of an account's profile files as a JSON array, oldest first.
const COLLECTION: &str = "profile uploads";

impl Uploads {
    /// Grants a slot for a profile file, like [`Uploads::grant`].
    pub async fn grant_profile(
        &self,
        owner: AccountNumber,
        domain: &str,
        request: SlotRequest,
        terms: SlotLimits,
    ) -> Result<Slot, SlotError> {
        let max_file_bytes = terms.max_file_bytes.min(FILE_MAX_BYTES);
        let terms = SlotLimits {
            max_file_bytes,
            expire_after_days: Limit::None,
            ..terms
        };
        let slot = self.grant(owner, domain, request, terms).await?;
        // After an error the client never learns the URL, and the unused slot expires.
        self.add_profile_file(owner, slot.name.as_str())
            .await
            .map_err(SlotError::Store)?;
        Ok(slot)
    }

    /// Records a new profile file and removes the oldest ones.
    ///
    /// Unused slots are counted separately, so that failed uploads cannot evict the current avatar.
    /// A name leaves the list only after its file is removed, so that a non-expiring file is never
    /// leaked.
    async fn add_profile_file(&self, owner: AccountNumber, name: &str) -> Result<(), StoreError> {
        let list = Collection::new(&*self.store, owner, COLLECTION);
        let add = |names: &mut Option<Vec<String>>| {
            let names = names.get_or_insert_default();
            names.push(name.to_owned());
            names.clone()
        };
        let mut stored = 0;
        let mut unused = 0;
        let mut removed = Vec::new();
        for name in list.update("", add).await?.into_iter().rev() {
            if let Some(file) = self.store.file(&name).await? {
                let count = if file.stored {
                    &mut stored
                } else {
                    &mut unused
                };
                *count += 1;
                if *count <= KEPT_FILES {
                    continue;
                }
                self.remove_file(&name).await?;
            }
            removed.push(name);
        }
        let forget = |names: &mut Option<Vec<String>>| {
            names
                .iter_mut()
                .for_each(|names| names.retain(|name| !removed.contains(name)));
        };
        list.update("", forget).await
    }
}

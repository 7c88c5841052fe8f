//! Tells an account's messages from those of a former holder of its name. Both have the same
//! sender, so a recipient's client would apply the account's retractions and corrections to either.

use std::num::NonZeroUsize;

use lru::LruCache;
use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_services::conversation::StoredEntry;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, RemoteJidHash, Store, StoreError};
use parking_lot::Mutex;

/// Number of conversations that are remembered to have no messages of a former holder.
const CONVERSATIONS: NonZeroUsize = NonZeroUsize::new(16_384).expect("not zero");

/// The pairs of sender and recipient whose corrections need no search. A pair stays so forever.
pub struct FormerHolders(Mutex<LruCache<(AccountNumber, AccountNumber), ()>>);

impl Default for FormerHolders {
    fn default() -> FormerHolders {
        let mut pairs = LruCache::unbounded();
        // Unlike `new`, this allocates nothing in advance.
        pairs.resize(CONVERSATIONS);
        FormerHolders(Mutex::new(pairs))
    }
}

impl FormerHolders {
    /// Returns whether the recipient's archive has a conversation with a former holder of the
    /// sender's name.
    pub async fn has_conversation(
        &self,
        sender: &AccountInfo,
        recipient: &AccountInfo,
        store: &dyn Store,
    ) -> Result<bool, StoreError> {
        let pair = (sender.number, recipient.number);
        if self.0.lock().get(&pair).is_some() {
            return Ok(false);
        }
        if let Some(created) = created_if_younger(sender, recipient, store).await? {
            let earlier = ArchiveFilter {
                with: Some(RemoteJidHash::of(&sender.jid)),
                end: Some(created - 1),
                ..ArchiveFilter::default()
            };
            let page = store.archived(recipient.number, &earlier, PageEnd::Newest, 1);
            if !page.await?.is_empty() {
                return Ok(true);
            }
        }
        self.0.lock().put(pair, ());
        Ok(false)
    }
}

/// Returns whether a former holder of the sender's name sent one of these messages.
pub async fn sent_any(
    versions: &[&StoredEntry],
    sender: &AccountInfo,
    recipient: &AccountInfo,
    store: &dyn Store,
) -> Result<bool, StoreError> {
    let is_in_own_archive = |version: &&StoredEntry| version.owners.contains(&sender.number);
    if versions.iter().all(is_in_own_archive) {
        return Ok(false);
    }
    let Some(created) = created_if_younger(sender, recipient, store).await? else {
        return Ok(false);
    };
    let mut older = versions
        .iter()
        .filter(|version| version.entry.time < created)
        .peekable();
    // Only an import puts a message into the archive of a younger account. The recipient then has
    // a separate copy of it.
    Ok(older.peek().is_some() && !older.any(is_in_own_archive))
}

/// Returns the creation time of the sender's account, if it is younger than the recipient's.
/// Otherwise the recipient has met no former holder, although an import may have given it messages
/// that are older than both accounts.
async fn created_if_younger(
    sender: &AccountInfo,
    recipient: &AccountInfo,
    store: &dyn Store,
) -> Result<Option<Millis>, StoreError> {
    let sender = store.account(&sender.jid).await?;
    let recipient = store.account(&recipient.jid).await?;
    Ok(sender
        .zip(recipient)
        .filter(|(sender, recipient)| recipient.created < sender.created)
        .map(|(sender, _)| sender.created))
}

//! Many changes to one roster, such as the contacts of a group.

use futures_util::future::join_all;
use xmpp_core::BareJid;

use crate::subscription::Effect;
use crate::{AccountNumber, RosterItem, Store, StoreError, StoreFut, Write, WriteResult};

/// The writes that share a commit, for which other users' messages wait.
const WRITES_PER_COMMIT: usize = 16;
/// The same in a replicated store, where even an empty commit takes several times as long.
const WRITES_PER_REPLICATED_COMMIT: usize = 64;

/// Changes to one roster. They ignore its limit, and do not affect the contacts' rosters.
#[derive(Debug, Clone)]
pub struct RosterBatch {
    /// The account that owns the roster.
    pub owner: AccountNumber,
    /// Its JID.
    pub jid: BareJid,
    /// The changes, which name each contact once.
    pub edits: RosterEdits,
}

/// The content of a [`RosterBatch`].
#[derive(Debug, Clone)]
pub enum RosterEdits {
    /// Stores each item like [`Write::PutRosterItem`].
    Put(Vec<RosterItem>),
    /// Removes those of the contacts that are listed.
    Remove(Vec<BareJid>),
}

/// A store in which concurrent writes do not share a commit, and which has statements for a batch.
pub trait RosterBatchWriter: Send + Sync {
    /// See [`Store::write_roster_batch`].
    fn write_batch(&self, batch: RosterBatch) -> StoreFut<'_, Vec<Effect>>;
}

pub(crate) async fn write_one_by_one(
    store: &(impl Store + ?Sized),
    RosterBatch { owner, jid, edits }: RosterBatch,
) -> Result<Vec<Effect>, StoreError> {
    let put = |item| Write::PutRosterItem {
        owner,
        item,
        limit: u32::MAX,
    };
    let remove = |contact| Write::RemoveRosterItem {
        owner: jid.clone(),
        contact,
        contact_is_local: false,
    };
    let mut writes: Vec<Write> = match edits {
        RosterEdits::Put(items) => items.into_iter().map(put).collect(),
        RosterEdits::Remove(contacts) => contacts.into_iter().map(remove).collect(),
    };
    let per_commit = match store.replica() {
        Some(_) => WRITES_PER_REPLICATED_COMMIT,
        None => WRITES_PER_COMMIT,
    };
    let apply = |write: Write| async move {
        let unlisted = match &write {
            Write::RemoveRosterItem { contact, .. } => Some(StoreError::no_item(contact)),
            _ => None,
        };
        match store.write(write).await {
            Err(error) if unlisted.as_ref() == Some(&error) => Ok(WriteResult::Done),
            result => result,
        }
    };
    let (mut pushes, mut errors) = (Vec::new(), Vec::new());
    while errors.is_empty() && !writes.is_empty() {
        let commit = writes.drain(..per_commit.min(writes.len()));
        for result in join_all(commit.map(apply)).await {
            match result {
                Ok(WriteResult::Item(item, version)) => pushes.push(Effect::Push {
                    owner: jid.clone(),
                    item,
                    version,
                }),
                // The other effects would cancel the contact's side.
                Ok(WriteResult::Effects(effects, _)) => pushes.extend(effects.into_iter().next()),
                Ok(_) => {}
                Err(error) => errors.push(error),
            }
        }
    }
    // Concurrent writes are applied in any order.
    pushes.sort_by_key(|push| match push {
        Effect::Push { version, .. } | Effect::PushRemoved { version, .. } => version.counter,
        _ => 0,
    });
    // The caller must learn of a write that may still be committed.
    let error = errors.into_iter().max_by_key(|error| match error {
        StoreError::InDoubt(_) => 2,
        StoreError::Unavailable(_) => 1,
        _ => 0,
    });
    error.map_or(Ok(pushes), Err)
}

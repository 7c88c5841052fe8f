//! The removed messages whose events may still be in the outbox.
//!
//! An outbox row is never changed, and outlives the nodes that knew of a removal. The IDs are
//! therefore stored, and a reader of the outbox empties those messages. They are spread over a fixed
//! number of items. Each write to an item drops its obsolete IDs, so no job has to.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_storage::{MessageId, OutboxPosition, Store, StoreError};

use crate::Router;
use crate::shared::Table;

/// Each ID has the end of the outbox at its removal, and is obsolete once those rows are deleted.
const REMOVED: Table<Vec<(MessageId, OutboxPosition)>> = Table::new("outbox", "removed");
const ITEMS: u64 = 64;
/// Consecutive IDs share an item, so that a batch of events needs few reads.
const CONSECUTIVE_IDS: u64 = 256;
/// Beyond this number, an item loses its oldest IDs.
const IDS_PER_ITEM: usize = 4_096;

/// Records that these messages were removed. Writes nothing if the outbox is empty.
pub async fn mark_removed(router: &Router, ids: &[MessageId]) -> Result<(), StoreError> {
    if ids.is_empty() {
        return Ok(());
    }
    let end = router.store().outbox_end().await?;
    if end == OutboxPosition(0) {
        return Ok(());
    }
    let Some(oldest) = router.store().outbox_positions(end, 1).await?.pop() else {
        return Ok(());
    };
    for (key, ids) in by_item(ids) {
        let add = |item: &mut Option<Vec<(MessageId, OutboxPosition)>>| {
            let removed = item.get_or_insert_default();
            removed.retain(|(id, position)| *position >= oldest && !ids.contains(id));
            removed.extend(ids.iter().map(|id| (*id, end)));
            removed.drain(..removed.len().saturating_sub(IDS_PER_ITEM));
        };
        REMOVED.update(router, &key, add).await?;
    }
    Ok(())
}

/// Returns those of the messages in the outbox that were removed.
pub async fn removed_among(
    store: &dyn Store,
    ids: &[MessageId],
) -> Result<BTreeSet<MessageId>, StoreError> {
    let mut found = BTreeSet::new();
    for (key, wanted) in by_item(ids) {
        for (id, _) in REMOVED.read(store, &key).await?.unwrap_or_default() {
            found.extend(wanted.get(&id));
        }
    }
    Ok(found)
}

fn by_item(ids: &[MessageId]) -> Vec<(String, BTreeSet<MessageId>)> {
    let mut items = BTreeMap::<u64, BTreeSet<MessageId>>::new();
    for id in ids {
        let item = id.0 / CONSECUTIVE_IDS % ITEMS;
        items.entry(item).or_default().insert(*id);
    }
    let items = items.into_iter();
    items.map(|(item, ids)| (item.to_string(), ids)).collect()
}

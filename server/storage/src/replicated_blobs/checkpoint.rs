//! Tells a deleted upload from one that a reverted database has never listed (delivery: one-disk).
//!
//! After a pass, a node records the time of its start in the database. That database has listed
//! all older blobs in the node's directory, so such a blob without a row was deleted. Reverting
//! the database also reverts the checkpoint.

use cluster::NodeId;
use meerkat_base::time::Millis;

use crate::{Store, StoreError, Write};

/// The collection of shared items. Each has a node's id as its key, and a time in decimal.
const COLLECTION: &str = "upload checkpoints";
const MAX_ITEMS: u32 = 1_024;

/// Returns 0 if the node has no checkpoint.
pub(super) async fn read(store: &dyn Store, node: NodeId) -> Result<Millis, StoreError> {
    let item = store.shared_item(COLLECTION, &node.0.to_string()).await?;
    let time = item.and_then(|item| str::from_utf8(&item).ok()?.parse::<Millis>().ok());
    Ok(time.unwrap_or(0))
}

pub(super) async fn write(store: &dyn Store, node: NodeId, time: Millis) -> Result<(), StoreError> {
    let write = Write::SetSharedItem {
        collection: COLLECTION.to_owned(),
        key: node.0.to_string(),
        value: time.to_string().into(),
        limit: MAX_ITEMS,
    };
    store.write(write).await.map(drop)
}

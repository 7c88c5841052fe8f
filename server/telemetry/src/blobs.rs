//! Metrics of upload storage. The durations of its operations are in `backends.rs`.

use std::fmt;

use meerkat_config::words;
use meerkat_storage::{BlobKind, StoreError};
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Per};
use crate::labels::label;
use crate::page::Page;

words! {
    /// An operation on a blob.
    pub enum BlobOperation {
        Put = "put",
        Read = "read",
        Remove = "remove",
        /// Adopts an object that a client uploaded directly to the storage.
        Take = "take",
    }
}

words! {
    /// The result of a blob operation.
    pub enum BlobResult {
        Done = "done",
        /// The client did not send the whole upload.
        Incomplete = "incomplete",
        Failed = "failed",
    }
}

words! {
    /// The direction of a transfer: into or out of the storage.
    pub enum BlobDirection {
        In = "in",
        Out = "out",
    }
}

label!(BlobKind, "store", BlobKind::ALL, BlobKind::as_str);
label!(
    BlobOperation,
    "operation",
    BlobOperation::ALL,
    BlobOperation::as_str
);
label!(BlobResult, "result", BlobResult::ALL, BlobResult::as_str);
label!(
    BlobDirection,
    "direction",
    BlobDirection::ALL,
    BlobDirection::as_str
);

/// Operation and byte counters for each kind of upload storage.
#[derive(Debug, Default)]
pub struct BlobMetrics {
    operations: Per<(BlobKind, (BlobOperation, BlobResult)), Counter>,
    bytes: Per<(BlobKind, BlobDirection), Counter>,
}

impl BlobMetrics {
    /// Counts a completed operation.
    pub fn record_operation(&self, kind: BlobKind, operation: BlobOperation, result: BlobResult) {
        self.operations.of((kind, (operation, result))).add(1);
    }

    /// Counts bytes transferred through this server.
    pub fn bytes(&self, kind: BlobKind, direction: BlobDirection, bytes: u64) {
        self.bytes.of((kind, direction)).add(bytes);
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        let help = "Operations on upload storage, by result.";
        page.counters("meerkat_upload_store_operations", help, &self.operations)?;
        let help = "Bytes transferred to and from upload storage through this node.";
        page.counters_in("meerkat_upload_store", help, Unit::Bytes, &self.bytes)
    }
}

impl<T> From<&Result<T, StoreError>> for BlobResult {
    fn from(result: &Result<T, StoreError>) -> Self {
        if result.is_ok() {
            BlobResult::Done
        } else {
            BlobResult::Failed
        }
    }
}

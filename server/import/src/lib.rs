//! Writes another server's data into a store that has never served (docs/migrate/import.md).
//!
//! The calling thread reads the sources, and validates and converts each record. `target` passes
//! the resulting writes to an async runtime through bounded queues. A dry run takes the same steps,
//! and discards the writes. This crate knows no source format and no database.

#![warn(missing_docs)]

mod advice;
mod archives;
mod domains;
mod error;
mod finish;
mod manifest;
mod owners;
mod pass;
mod reading;
mod report;
mod state;
mod target;
mod truncation;
mod uploads;
mod values;

use std::io::Write;
use std::sync::Arc;

use meerkat_config::Config;
use meerkat_sources::FileWatch;
use meerkat_storage::import::ImportTarget;
use meerkat_storage::{BlobStore, StoreError, StoreFut};
use serde::Serialize;

pub use error::ImportError;
pub use pass::run;
pub use report::ImportReport;

/// The parameters of one pass.
pub struct ImportRequest<'a> {
    /// The configuration of the server that will use the store.
    pub config: &'a Config,
    /// The store to write to. A dry run does not use it.
    pub destination: &'a dyn Destination,
    /// The kind of pass.
    pub pass: PassKind,
    /// The number of sources that the operator named. A reader may combine several into one.
    pub source_count: usize,
    /// The files that the sources registered when they were opened.
    pub watch: &'a FileWatch,
    /// The normalized names of the domains to import. If empty, all are imported.
    pub domains: &'a [String],
    /// True if the final pass may finish despite losses.
    pub accepts_losses: bool,
    /// True if the sources and domains intentionally differ from those of earlier passes.
    pub replaces_sources: bool,
    /// Receives each loss as one line of JSON.
    pub loss_file: Box<dyn Write>,
    /// Receives the progress.
    pub progress: &'a mut dyn ImportProgress,
}

/// The kinds of passes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum PassKind {
    /// Reads and validates everything, and writes nothing.
    DryRun,
    /// Copies archives and uploads while the old server runs.
    Early,
    /// Copies everything that is missing, after the old server has stopped.
    Final,
}

/// A configured store that has not been opened.
pub trait Destination {
    /// Begins or continues the import. Fails if the store has other data.
    fn open(&self) -> StoreFut<'_, ImportTarget>;
    /// Opens the blob store for new uploads.
    fn open_blobs(&self) -> Result<Arc<dyn BlobStore>, StoreError>;
    /// Checks the database's consistency, and describes each inconsistency.
    fn check(&self) -> StoreFut<'_, Vec<String>>;
}

/// Shows the progress of a pass.
pub trait ImportProgress: Send {
    /// Begins a step of approximately `total` units. 0 stands for an unknown number.
    fn begin(&mut self, step: &'static str, total: u64);
    /// Counts units of the current step as done.
    fn advance(&mut self, units: u64);
}

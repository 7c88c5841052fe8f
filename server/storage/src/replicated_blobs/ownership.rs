//! Protects the uploads of a previous database, which no row of the cluster's database names.
//!
//! ```text
//! DIRECTORY/.cluster               the creation time of the cluster that owns the blobs
//! DIRECTORY/orphaned/a5/a5f0...    a blob of unknown origin; never listed or deleted
//! ```
//!
//! The creation time identifies the database, because a forced bootstrap does not change it.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use meerkat_base::time::Millis;

use crate::disk::{Disk, create_private_dir, path_of};
use crate::{BlobName, StoreError};

/// The name of the file that marks an upload directory as a cluster's.
pub const MARKER: &str = ".cluster";
pub(super) const ORPHANED: &str = "orphaned";

/// Returns whether the directory belongs to the cluster that was created at `begun`.
pub(super) async fn is_owned(disk: &Disk, begun: Millis) -> Result<bool, StoreError> {
    disk.walk(move |directory| match fs::read(directory.join(MARKER)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        content => Ok(content? == marker_content(begun)),
    })
    .await
}

/// Records the directory's cluster. An interrupted write leaves a marker that matches none.
pub(super) async fn mark_owned(disk: &Disk, begun: Millis) -> Result<(), StoreError> {
    disk.walk(move |directory| {
        create_private_dir(directory)?;
        let mut file = File::create(directory.join(MARKER))?;
        file.write_all(&marker_content(begun))?;
        file.sync_all()
    })
    .await
}

/// Moves a blob into [`ORPHANED`].
pub(super) async fn set_aside(disk: &Disk, name: &BlobName) -> Result<(), StoreError> {
    let path = path_of(name);
    disk.walk(move |directory| {
        let shelf = path.parent().unwrap_or(Path::new(""));
        let orphaned = directory.join(ORPHANED);
        create_private_dir(&orphaned.join(shelf))?;
        match fs::rename(directory.join(&path), orphaned.join(&path)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            renamed => renamed?,
        }
        // The move must be durable before the marker is.
        File::open(orphaned.join(shelf))?.sync_all()?;
        File::open(directory.join(shelf))?.sync_all()
    })
    .await
}

fn marker_content(begun: Millis) -> Vec<u8> {
    format!("{begun}\n").into_bytes()
}

//! The disk space that uploads may use, and the place of the daily backups.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use meerkat_base::disk_space::DiskSpace;
use meerkat_config::{Config, MainStore};

use super::{Machine, Options};

/// The Debian package creates this directory, and the unit lets the server write to it.
const PACKAGE_BACKUPS: &str = "/var/backups/meerkat";
const MIB: u64 = 1 << 20;
const GIB: u64 = 1 << 30;
/// The free space that is assumed if the file system reports none.
const ASSUMED_FREE_BYTES: u64 = 20 * GIB;

pub(super) struct StoragePlan {
    pub upload_bytes: u64,
    /// `None` if the server cannot back up its store.
    pub backups: Option<PathBuf>,
}

impl StoragePlan {
    /// `config` has what the environment sets. A running server knows better, because a service
    /// has another environment than setup.
    pub fn new(options: &Options, machine: &Machine, config: &Config) -> StoragePlan {
        let data_dir = (machine.data_dir.clone()).unwrap_or_else(|| options.place.data_dir(config));
        let data_dir = std::path::absolute(&data_dir).unwrap_or(data_dir);
        let uploads = config.storage.disk.path.as_ref().unwrap_or(&data_dir);
        let has_sqlite = config.storage.main == MainStore::Sqlite
            && machine.store.is_none_or(|store| store == MainStore::Sqlite);
        StoragePlan {
            upload_bytes: upload_total(free_bytes(uploads).unwrap_or(ASSUMED_FREE_BYTES)),
            backups: has_sqlite.then(|| backup_directory(&data_dir, machine.has_unit)),
        }
    }
}

/// Formats a size in whole GiB if that is exact, and otherwise in whole MiB.
pub(super) fn with_unit(bytes: u64) -> String {
    if bytes.is_multiple_of(GIB) {
        format!("{} GiB", bytes / GIB)
    } else {
        format!("{} MiB", bytes / MIB)
    }
}

/// Returns a quarter of the free space, rounded down. The backups need the same again, and more
/// for the files that have expired since. The rest is for the database and its copies.
fn upload_total(free_bytes: u64) -> u64 {
    let quarter = free_bytes / 4;
    let step = if quarter < 2 * GIB { 100 * MIB } else { GIB };
    (quarter / step).max(1) * step
}

/// The directory need not exist yet.
fn free_bytes(directory: &Path) -> Option<u64> {
    let disk = (directory.ancestors()).find_map(|path| DiskSpace::of(path).ok())?;
    (disk.total_bytes != 0).then_some(disk.free_bytes)
}

fn backup_directory(data_dir: &Path, has_unit: bool) -> PathBuf {
    const OWNER_MAY_WRITE: u32 = 0o700;
    let both = Path::new(PACKAGE_BACKUPS).metadata().ok();
    let is_usable = (both.zip(data_dir.metadata().ok())).is_some_and(|(backups, data)| {
        backups.is_dir()
            && backups.uid() == data.uid()
            && backups.mode() & OWNER_MAY_WRITE == OWNER_MAY_WRITE
    });
    // A second server on the machine must not delete the backups of the package's.
    if has_unit && is_usable {
        Path::new(PACKAGE_BACKUPS).join("daily")
    } else {
        data_dir.join("backups")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn upload_total_is_a_round_quarter_of_the_free_space() {
        for (free, total) in [(0, "100 MiB"), (3 * GIB, "700 MiB"), (39 * GIB, "9 GiB")] {
            assert_eq!(with_unit(upload_total(free)), total);
        }
    }
}

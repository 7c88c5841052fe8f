//! The size and the free space of a file system.

use std::io;
use std::path::Path;

/// Some network file systems report a size of zero. Those that allocate inodes on demand report
/// zero inodes.
#[derive(Debug, Clone, Copy)]
pub struct DiskSpace {
    /// The bytes that an unprivileged user can still write.
    pub free_bytes: u64,
    /// The size of the file system.
    pub total_bytes: u64,
    /// The inodes that an unprivileged user can still allocate.
    pub free_inodes: u64,
    /// The number of inodes.
    pub total_inodes: u64,
}

impl DiskSpace {
    /// Measures the file system that holds `path`.
    pub fn of(path: &Path) -> io::Result<Self> {
        let disk = rustix::fs::statvfs(path)?;
        Ok(Self {
            free_bytes: disk.f_bavail.saturating_mul(disk.f_frsize),
            total_bytes: disk.f_blocks.saturating_mul(disk.f_frsize),
            free_inodes: disk.f_favail,
            total_inodes: disk.f_files,
        })
    }
}

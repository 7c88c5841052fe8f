//! A small file system for each node, which a fault can fill.

use std::path::Path;
use std::process::Command;

pub fn create(folder: &Path, megabytes: u64) {
    std::fs::create_dir_all(folder).expect("failed to create a directory");
    mount(folder, &format!("size={megabytes}m"));
}

/// Leaves `megabytes` beside the SQLite file, so a log that grows without limit still fills the disk.
pub fn grow_with_database(folder: &Path, megabytes: u64) {
    let file = std::fs::metadata(folder.join("meerkat.db")).expect("failed to find the database");
    let size = (file.len() >> 20) + megabytes;
    mount(folder, &format!("remount,size={size}m"));
}

fn mount(folder: &Path, options: &str) {
    let status = Command::new("mount")
        .args(["-t", "tmpfs", "-o", options, "tmpfs"])
        .arg(folder)
        .status();
    assert!(
        status.is_ok_and(|status| status.success()),
        "failed to mount a tmpfs at {}",
        folder.display()
    );
}

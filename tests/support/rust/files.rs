//! Access to the repository's files from tests.

use std::fs;
use std::path::{Path, PathBuf};

/// Lists all files below `folder`, skipping the directories for which `is_left_out` is true.
pub fn files_below(folder: &Path, is_left_out: &dyn Fn(&Path) -> bool) -> Vec<PathBuf> {
    let entries =
        fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut files = Vec::new();
    for entry in entries {
        let path = entry.expect("failed to read a directory entry").path();
        if !path.is_dir() {
            files.push(path);
        } else if !is_left_out(&path) {
            files.extend(files_below(&path, is_left_out));
        }
    }
    files
}

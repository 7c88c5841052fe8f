//! The repository's own files, for tests that read them.

use std::fs;
use std::path::{Path, PathBuf};

/// All files below a folder, but for folders that `is_left_out` names.
pub fn files_below(folder: &Path, is_left_out: &dyn Fn(&Path) -> bool) -> Vec<PathBuf> {
    let entries =
        fs::read_dir(folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut files = Vec::new();
    for entry in entries {
        let path = entry.expect("an entry").path();
        match path.is_dir() {
            true if is_left_out(&path) => {}
            true => files.extend(files_below(&path, is_left_out)),
            false => files.push(path),
        }
    }
    files
}

/// Where a test writes a file of the repository anew: `tests/run` works on a copy, and says where the checkout is.
pub fn in_checkout(file: &str) -> PathBuf {
    let checkout = std::env::var_os("MEERKAT_CHECKOUT").map(PathBuf::from);
    checkout
        .unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join(".."))
        .join(file)
}

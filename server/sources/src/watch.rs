//! Detects files that change during a pass.
//!
//! A reader cannot tell a list that was cut between two items from a short one, or a deleted upload
//! from an expired one. Readers therefore register their files before they read them, and the
//! import compares the names, sizes and modification times afterwards.

use std::collections::HashSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use crate::SourceError;

/// The files that must not change until a pass has read everything. Clones share their state.
#[derive(Debug, Clone, Default)]
pub struct FileWatch {
    is_server_stopped: bool,
    watched: Arc<Mutex<WatchedFiles>>,
}

#[derive(Debug, Default)]
struct WatchedFiles {
    /// The registered paths, each with the number of levels that are watched below it.
    roots: Vec<(PathBuf, usize)>,
    /// One hash for each file and directory. Their paths would take ten times the memory.
    fingerprints: HashSet<u64>,
}

impl FileWatch {
    /// Creates a watch. Unless the old server is stopped, it covers only dumps and exports.
    pub fn new(is_server_stopped: bool) -> FileWatch {
        FileWatch {
            is_server_stopped,
            watched: Arc::default(),
        }
    }

    /// Fails if a file or directory has changed since it was registered.
    pub fn check(&self) -> Result<(), SourceError> {
        let watched = self.lock();
        let mut is_new = |fingerprint| !watched.fingerprints.contains(&fingerprint);
        let mut roots = watched.roots.iter();
        let changed = roots.find_map(|(root, levels)| find(root, *levels, &mut is_new));
        changed.map_or(Ok(()), |path| Err(SourceError::Changed(path)))
    }

    pub(crate) fn is_server_stopped(&self) -> bool {
        self.is_server_stopped
    }

    /// Registers a dump, or a file of an export.
    pub(crate) fn add_export(&self, file: &Path) {
        self.add(file, 0);
    }

    /// Registers a path that a running server writes to, and `levels` levels of entries below it.
    pub(crate) fn add_live_data(&self, path: &Path, levels: usize) {
        if self.is_server_stopped {
            self.add(path, levels);
        }
    }

    fn add(&self, path: &Path, levels: usize) {
        let mut watched = self.lock();
        watched.roots.push((path.to_owned(), levels));
        find(path, levels, &mut |fingerprint| {
            watched.fingerprints.insert(fingerprint);
            false
        });
    }

    fn lock(&self) -> MutexGuard<'_, WatchedFiles> {
        self.watched.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Returns the first path of a tree whose fingerprint matches. A missing or unreadable path has a
/// fingerprint too, because its reader decides whether that is an error.
fn find(path: &Path, levels: usize, matches: &mut dyn FnMut(u64) -> bool) -> Option<PathBuf> {
    let mut names = Vec::new();
    if levels > 0
        && let Ok(entries) = path.read_dir()
    {
        names.extend(entries.map_while(|entry| Some(entry.ok()?.file_name())));
        names.sort();
    }
    // Inode numbers are left out, because some network file systems do not keep them.
    let file = path.metadata().ok().filter(|metadata| metadata.is_file());
    let version = file.map(|file| (file.len(), file.modified().ok()));
    let mut hasher = DefaultHasher::new();
    (path, version, &names).hash(&mut hasher);
    if matches(hasher.finish()) {
        return Some(path.to_owned());
    }
    let mut children = names.iter().map(|name| path.join(name));
    children.find_map(|child| find(&child, levels - 1, matches))
}

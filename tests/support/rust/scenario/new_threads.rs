//! Holds a paused clock while other threads work. SQLite runs on threads that Tokio does not know,
//! so the clock would otherwise jump to the next timeout during every query.

use std::collections::HashSet;
use std::fs::File;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::PathBuf;
use std::time::Duration;

const THREADS: &str = "/proc/self/task";

/// The threads that start after this value is created.
pub struct NewThreads {
    /// Earlier scenarios leave idle threads behind, which would slow down every check.
    older: HashSet<PathBuf>,
    /// Each thread's `stat` file. They stay open, because every timer causes a check.
    stats: Vec<File>,
    /// The result of `link_count` when `stats` was filled.
    links: u64,
}

impl NewThreads {
    pub fn from_now() -> NewThreads {
        NewThreads {
            older: list().collect(),
            stats: Vec::new(),
            links: 0,
        }
    }

    /// Blocks while one of the threads runs or waits for the disk.
    pub fn wait_until_idle(&mut self) {
        loop {
            let busy = self
                .stats
                .iter()
                .map(is_busy)
                .find(|busy| *busy != Some(false));
            match busy {
                None if link_count() == self.links => return,
                Some(Some(_)) => std::thread::sleep(Duration::from_micros(50)),
                // A thread has started or exited.
                None | Some(None) => self.reopen(),
            }
        }
    }

    fn reopen(&mut self) {
        self.links = link_count();
        let new = list().filter(|thread| !self.older.contains(thread));
        let stats = new.filter_map(|thread| File::open(thread.join("stat")).ok());
        self.stats = stats.collect();
    }
}

/// Returns `None` if the thread has exited. Its state follows its name in parentheses (proc(5)).
fn is_busy(stat: &File) -> Option<bool> {
    let mut start = [0; 48];
    let length = stat.read_at(&mut start, 0).ok()?;
    let name_end = start[..length].iter().rposition(|byte| *byte == b')')?;
    Some(matches!(start.get(name_end + 2), Some(b'R' | b'D')))
}

/// The directory has one link for each thread.
fn link_count() -> u64 {
    let directory = std::fs::metadata(THREADS);
    directory.expect("failed to count the threads").nlink()
}

fn list() -> impl Iterator<Item = PathBuf> {
    let threads = std::fs::read_dir(THREADS).expect("failed to list the threads");
    threads.flatten().map(|thread| thread.path())
}

//! A control group with a memory limit, below the group of the test process.

use std::fs;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};

/// The group is removed on drop, so its processes must have exited by then.
pub struct Cgroup {
    directory: PathBuf,
}

impl Cgroup {
    /// Creates a group without swap. Returns `None` without the permission, or if the memory
    /// controller is not available below this process's group.
    pub fn with_limit(bytes: u64) -> Option<Cgroup> {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let membership = fs::read_to_string("/proc/self/cgroup").ok()?;
        let own = |marker| membership.lines().find_map(|line| line.split_once(marker));
        let (parent, limit, swap) = match own(":memory:") {
            Some((_, path)) => (
                format!("/sys/fs/cgroup/memory{path}"),
                "memory.limit_in_bytes",
                "memory.swappiness",
            ),
            None => (
                format!("/sys/fs/cgroup{}", own("0::")?.1),
                "memory.max",
                "memory.swap.max",
            ),
        };
        let count = COUNT.fetch_add(1, Ordering::Relaxed);
        let name = format!("meerkat-test-{}-{count}", std::process::id());
        let directory = PathBuf::from(parent).join(name);
        fs::create_dir(&directory).ok()?;
        let group = Cgroup { directory };
        let limit = Some(group.directory.join(limit)).filter(|file| file.exists())?;
        fs::write(limit, bytes.to_string()).ok()?;
        // A kernel without swap has no such file.
        let _ = fs::write(group.directory.join(swap), "0");
        Some(group)
    }

    /// Returns whether the group is of version 2, which charges socket buffers against the limit.
    pub fn counts_socket_buffers(&self) -> bool {
        self.directory.join("memory.max").exists()
    }

    /// Returns a command that executes its further arguments in the group.
    pub fn wrapper(&self) -> Vec<&str> {
        let script = "echo $$ > \"$0/cgroup.procs\" && exec \"$@\"";
        vec!["sh", "-c", script, self.directory.to_str().expect("UTF-8")]
    }
}

impl Drop for Cgroup {
    fn drop(&mut self) {
        let _ = fs::remove_dir(&self.directory);
    }
}

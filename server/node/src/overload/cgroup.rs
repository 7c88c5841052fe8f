//! Reads the memory limit and usage of the process's control group, in version 1 or 2.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// Version 1 shows "no limit" as a number just below 2^63.
const UNLIMITED: u64 = 1 << 62;
/// The entries of `memory.stat` that the kernel cannot reclaim without swap. The page cache is not
/// among them. Version 1 does not charge socket buffers against the limit.
const UNRECLAIMABLE_V1: &[&str] = &["total_rss", "total_shmem"];
const UNRECLAIMABLE_V2: &[&str] = &[
    "anon",
    "shmem",
    "sock",
    "kernel_stack",
    "pagetables",
    "percpu",
    "vmalloc",
    "slab_unreclaimable",
];
/// Version 1 has only a total of the kernel's memory, which includes its reclaimable caches of
/// files and directories. No more of it counts than this share of the limit, for page tables and
/// the like, and this much for each session's socket.
const V1_KERNEL_PERCENT: u64 = 5;
const V1_KERNEL_BYTES_PER_SESSION: u64 = 5 << 10;
/// The memory of other processes is left out only above this share of the limit. A container's init
/// process and health checks, and the lag of the statistics, would otherwise make the budget vary.
const OTHERS_PERCENT: u64 = 3;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Version {
    V1,
    V2,
}

/// The process's group in the hierarchy that has the memory controller.
#[derive(Debug)]
pub struct Cgroup {
    version: Version,
    /// The highest group that is visible, which in a container is the container's own.
    mount_point: PathBuf,
    directory: PathBuf,
}

/// A memory limit, and the group to which it applies.
#[derive(Debug)]
pub struct CgroupLimit {
    pub bytes: u64,
    version: Version,
    directory: PathBuf,
}

/// The reason why the process cannot tell whether it has a memory limit.
#[derive(Debug, thiserror::Error)]
pub enum UnknownLimit {
    /// No mount shows the process's group.
    #[error("the cgroup {} is not mounted", .0.display())]
    NotMounted(PathBuf),
    /// A file of /proc or of the group cannot be read.
    #[error("failed to read {}: {source}", file.display())]
    Unreadable {
        /// Its path.
        file: PathBuf,
        /// The system's error.
        source: io::Error,
    },
}

impl UnknownLimit {
    /// The remedy for the operator.
    pub const ADVICE: &str = "set limits.memory_bytes to a number of bytes, or to \"none\"";
}

impl Cgroup {
    /// Finds the group, given the contents of /proc/self/cgroup and /proc/self/mountinfo. Returns
    /// `None` if the system does not use cgroups.
    pub fn locate(membership: &str, mounts: &str) -> Result<Option<Cgroup>, UnknownLimit> {
        let has_memory = |list: &str| list.split(',').any(|name| name == "memory");
        let path_where = |is_wanted: &dyn Fn(&str) -> bool| {
            membership.lines().find_map(|line| {
                let (controllers, path) = line.split_once(':')?.1.split_once(':')?;
                is_wanted(controllers).then_some(Path::new(path))
            })
        };
        // A system with both versions has each controller in only one of them.
        let (version, path) = match (path_where(&has_memory), path_where(&str::is_empty)) {
            (Some(path), _) => (Version::V1, path),
            (None, Some(path)) => (Version::V2, path),
            (None, None) => return Ok(None),
        };
        let found = mounts.lines().find_map(|line| {
            // proc_pid_mountinfo(5).
            let (mount, filesystem) = line.split_once(" - ")?;
            let mut mount = mount.split(' ').skip(3).map(unescape);
            let (root, mount_point) = (mount.next()?, PathBuf::from(mount.next()?));
            let mut filesystem = filesystem.split(' ');
            let (kind, options) = (filesystem.next()?, filesystem.nth(1)?);
            let is_hierarchy = match version {
                Version::V1 => kind == "cgroup" && has_memory(options),
                Version::V2 => kind == "cgroup2",
            };
            let below = path.strip_prefix(root).ok().filter(|_| is_hierarchy)?;
            Some(Cgroup {
                version,
                directory: mount_point.join(below),
                mount_point,
            })
        });
        match found {
            // The kernel names the root group even if no hierarchy has ever been mounted.
            None if path != Path::new("/") => Err(UnknownLimit::NotMounted(path.to_owned())),
            found => Ok(found),
        }
    }

    /// Returns the lowest limit of the group and its ancestors. Among equal limits it returns the
    /// outermost, whose usage includes that of the others. An unreadable file is an error only if
    /// no other has a limit.
    pub fn lowest_limit(&self) -> Result<Option<CgroupLimit>, UnknownLimit> {
        let files: &[&str] = match self.version {
            Version::V1 => &["memory.limit_in_bytes"],
            // Above `memory.high` the kernel throttles the process until it is useless.
            Version::V2 => &["memory.max", "memory.high"],
        };
        let (mut limits, mut failure) = (Vec::new(), None);
        let mut add = |limit: Result<Option<u64>, UnknownLimit>, group| match limit {
            Ok(bytes) => limits.extend(bytes.map(|bytes| (bytes, group))),
            Err(error) => failure = Some(error),
        };
        if self.version == Version::V1 {
            // This includes the ancestors that a container cannot see.
            let stat = read(&self.directory.join("memory.stat"));
            let inherited = stat.map(|stat| sum_of_stat(&stat, &["hierarchical_memory_limit"]));
            add(inherited, self.directory.as_path());
        }
        let visible = |group: &&Path| group.starts_with(&self.mount_point);
        for group in self.directory.ancestors().take_while(visible) {
            for file in files {
                add(number(&group.join(file)), group);
            }
        }
        let lowest = limits.into_iter().rev().min_by_key(|(bytes, _)| *bytes);
        let Some((bytes, directory)) = lowest.filter(|(bytes, _)| *bytes < UNLIMITED) else {
            return failure.map_or(Ok(None), Err);
        };
        Ok(Some(CgroupLimit {
            bytes,
            version: self.version,
            directory: directory.to_owned(),
        }))
    }
}

impl CgroupLimit {
    /// Returns whether socket buffers are charged against the limit.
    pub fn counts_socket_buffers(&self) -> bool {
        self.version == Version::V2
    }

    /// Returns the unreclaimable memory of this process, and that of the others.
    pub fn own_and_others_bytes(&self, own_anonymous: u64, sessions: usize) -> Option<(u64, u64)> {
        let stat = read(&self.directory.join("memory.stat")).ok()?;
        let all = self.unreclaimable_bytes(&stat, sessions)?;
        let others = self.others_bytes(&stat, own_anonymous);
        Some((all.saturating_sub(others), others))
    }

    /// Returns the part of [`Self::unreclaimable_bytes`] that belongs to other processes and to
    /// tmpfs, which shedding load cannot free. The kernel's memory is not attributed to processes, so
    /// it counts as this one's.
    fn others_bytes(&self, stat: &str, own_anonymous: u64) -> u64 {
        let names = match self.version {
            Version::V1 => UNRECLAIMABLE_V1,
            Version::V2 => &["anon", "shmem"],
        };
        let others = sum_of_stat(stat, names)
            .unwrap_or(0)
            .saturating_sub(own_anonymous);
        if others > self.bytes / 100 * OTHERS_PERCENT {
            others
        } else {
            0
        }
    }

    /// Returns the memory of all processes in the limited group that the kernel can free only by
    /// killing one of them.
    fn unreclaimable_bytes(&self, stat: &str, sessions: usize) -> Option<u64> {
        match self.version {
            Version::V1 => {
                let kernel = number(&self.directory.join("memory.kmem.usage_in_bytes"));
                let plausible = self.bytes / 100 * V1_KERNEL_PERCENT
                    + sessions as u64 * V1_KERNEL_BYTES_PER_SESSION;
                let kernel = kernel.ok().flatten().unwrap_or(0).min(plausible);
                Some(sum_of_stat(stat, UNRECLAIMABLE_V1)? + kernel)
            }
            Version::V2 => sum_of_stat(stat, UNRECLAIMABLE_V2),
        }
    }
}

/// Reads a file of the kernel. One that does not exist is empty: the feature is off.
pub fn read(file: &Path) -> Result<String, UnknownLimit> {
    match fs::read(file) {
        Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(String::new()),
        Err(source) => Err(UnknownLimit::Unreadable {
            file: file.to_owned(),
            source,
        }),
    }
}

/// Reads a file that holds one number. Returns `None` for version 2's `max`.
fn number(file: &Path) -> Result<Option<u64>, UnknownLimit> {
    Ok(read(file)?.trim().parse().ok())
}

/// Adds up entries of a group's `memory.stat`. Returns `None` if it has none of them.
fn sum_of_stat(stat: &str, names: &[&str]) -> Option<u64> {
    let entries = stat.lines().filter_map(|line| line.split_once(' '));
    entries
        .filter(|(name, _)| names.contains(name))
        .filter_map(|(_, value)| value.parse().ok())
        .reduce(u64::saturating_add)
}

/// Decodes a path of /proc/self/mountinfo. The names of systemd's units can contain backslashes.
fn unescape(path: &str) -> String {
    path.replace("\\040", " ").replace("\\134", "\\")
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use tempfile::TempDir;

    use super::*;

    const V1_UNLIMITED: &str = "9223372036854771712\n";

    /// Returns the limit and the usage that a process sees in a hierarchy with these files. `mount`
    /// has the root of the mount, and the end of its line in mountinfo.
    fn read(membership: &str, mount: (&str, &str), files: &[(&str, &str)]) -> Option<(u64, u64)> {
        let directory = TempDir::new().unwrap();
        for (name, content) in files {
            let file = directory.path().join(name);
            fs::create_dir_all(file.parent().unwrap()).unwrap();
            fs::write(file, content).unwrap();
        }
        let mounts = format!(
            "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n\
             29 20 0:25 / /nowhere rw - cgroup cgroup rw,cpu,cpuacct\n\
             30 20 0:26 {} {} rw,nosuid shared:4 - {}\n",
            mount.0,
            directory.path().display(),
            mount.1
        );
        let group = Cgroup::locate(membership, &mounts).unwrap()?;
        let limit = group.lowest_limit().unwrap()?;
        let (own, others) = limit.own_and_others_bytes(0, 0)?;
        Some((limit.bytes, own + others))
    }

    const V2: (&str, &str) = ("/", "cgroup2 cgroup2 rw,nsdelegate");

    #[test]
    fn version_2_counts_sockets_but_not_the_page_cache() {
        let stat =
            "anon 100\nfile 5000\nsock 20\nshmem 3\nslab_reclaimable 700\nslab_unreclaimable 4\n";
        let files = [
            ("memory.max", "1000\n"),
            ("memory.high", "max\n"),
            ("memory.stat", stat),
        ];
        assert_eq!(read("0::/\n", V2, &files), Some((1000, 127)));
    }

    #[test]
    fn the_lowest_limit_applies_with_the_usage_of_its_group() {
        let membership = "0::/a.slice/meerkat.service\n";
        let with_high = |high| {
            let files = [
                ("a.slice/memory.max", "2000\n"),
                ("a.slice/memory.stat", "anon 900\n"),
                ("a.slice/meerkat.service/memory.max", "3000\n"),
                ("a.slice/meerkat.service/memory.high", high),
                ("a.slice/meerkat.service/memory.stat", "anon 100\n"),
            ];
            read(membership, V2, &files)
        };
        assert_eq!(with_high("max\n"), Some((2000, 900)));
        assert_eq!(with_high("2000\n"), Some((2000, 900)));
        assert_eq!(with_high("1500\n"), Some((1500, 100)));
    }

    #[test]
    fn a_version_1_container_sees_its_group_at_the_mount_point() {
        let membership = "5:cpu,cpuacct:/other\n4:memory:/docker/a\\x2db\n0::/other\n";
        let mount = ("/docker/a\\134x2db", "cgroup cgroup rw,memory");
        let stat = "rss 1\nhierarchical_memory_limit 1000\ntotal_cache 800\ntotal_rss 100\n";
        for own_limit in ["1000\n", V1_UNLIMITED] {
            let files = [
                ("memory.limit_in_bytes", own_limit),
                ("memory.kmem.usage_in_bytes", "20\n"),
                ("memory.stat", stat),
            ];
            assert_eq!(read(membership, mount, &files), Some((1000, 120)));
        }
    }

    #[test]
    fn version_1_does_not_count_the_kernel_caches_of_files() {
        let files = [
            ("memory.limit_in_bytes", "1000\n"),
            ("memory.kmem.usage_in_bytes", "800\n"),
            ("memory.stat", "total_rss 100\n"),
        ];
        let mount = ("/", "cgroup cgroup rw,memory");
        assert_eq!(read("4:memory:/\n", mount, &files), Some((1000, 150)));
    }

    #[test]
    fn other_processes_and_tmpfs_are_not_this_process() {
        let stat = "anon 500\nshmem 300\nsock 50\ntotal_rss 500\ntotal_shmem 300\n";
        for version in [Version::V1, Version::V2] {
            let limit = CgroupLimit {
                bytes: 1000,
                version,
                directory: PathBuf::new(),
            };
            assert_eq!(
                [10, 780, 900].map(|own| limit.others_bytes(stat, own)),
                [790, 0, 0]
            );
        }
    }

    #[test]
    fn a_group_without_a_limit_gives_no_budget() {
        let files = [("memory.max", "max\n"), ("memory.stat", "anon 1\n")];
        assert_eq!(read("0::/\n", V2, &files), None);
        let files = [
            ("memory.limit_in_bytes", V1_UNLIMITED),
            ("memory.stat", "total_rss 1\n"),
        ];
        let mount = ("/", "cgroup cgroup rw,memory");
        assert_eq!(read("4:memory:/\n", mount, &files), None);
        assert_eq!(read("", V2, &[]), None);
    }

    #[test]
    fn a_hidden_limit_is_not_taken_for_none() {
        let unmounted = Cgroup::locate("0::/a.slice\n", "");
        assert_matches!(unmounted, Err(UnknownLimit::NotMounted(_)));
        assert_matches!(Cgroup::locate("0::/\n", ""), Ok(None));

        // Not even root can read a directory.
        let directory = TempDir::new().unwrap();
        fs::create_dir(directory.path().join("memory.max")).unwrap();
        let group = Cgroup {
            version: Version::V2,
            mount_point: directory.path().to_owned(),
            directory: directory.path().to_owned(),
        };
        let error = group.lowest_limit().unwrap_err().to_string();
        assert!(error.contains("memory.max"), "{error}");

        fs::write(directory.path().join("memory.high"), "1000\n").unwrap();
        assert_eq!(group.lowest_limit().unwrap().unwrap().bytes, 1000);
    }
}

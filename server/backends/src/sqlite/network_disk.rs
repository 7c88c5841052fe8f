//! Detects a database file on a network file system. SQLite's WAL works only for processes on one
//! machine (https://www.sqlite.org/wal.html), and many such file systems keep locks local to each
//! machine. If a container moved to another machine while the old instance was still shutting down,
//! two servers would write one file.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use rustix::fs::{major, minor};

const KINDS: [&str; 15] = [
    "9p", "afs", "beegfs", "ceph", "cifs", "coda", "fuse", "gpfs", "lustre", "ncpfs", "nfs",
    "nfs4", "orangefs", "smb3", "smbfs",
];

/// FUSE file systems that are known to be local, such as a container's own layers. Any other may be
/// remote.
const LOCAL_KINDS: [&str; 1] = ["fuse.fuse-overlayfs"];

/// Returns the file system type if it is a network file system. Detection works only on Linux.
pub fn network_file_system(file: &Path) -> Option<String> {
    let nearest = file.ancestors().find_map(|path| fs::metadata(path).ok());
    let device = nearest.or_else(|| fs::metadata(".").ok())?.dev();
    kind(
        &fs::read_to_string("/proc/self/mountinfo").ok()?,
        &format!("{}:{}", major(device), minor(device)),
    )
}

/// Looks up a device's file system type in mountinfo (proc_pid_mountinfo(5)): the third field is
/// the device, and the type follows a dash.
fn kind(mounts: &str, device: &str) -> Option<String> {
    let mounted = mounts
        .lines()
        .find(|line| line.split(' ').nth(2) == Some(device))?;
    let kind = mounted.split(" - ").nth(1)?.split(' ').next()?;
    let is_known = KINDS.contains(&kind) || kind.starts_with("fuse.");
    (is_known && !LOCAL_KINDS.contains(&kind)).then(|| kind.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOUNTS: &str = "\
22 1 254:0 / / rw,relatime - ext4 /dev/vda rw
30 22 0:31 / /srv/share rw,relatime shared:1 - nfs4 files.example.org:/export rw,vers=4.2
31 22 0:32 / /srv/windows rw,relatime shared:2 master:3 - cifs //files/share rw
32 22 0:33 / /srv/ssh rw,nosuid - fuse.sshfs romeo@files:/ rw,user_id=0
33 22 0:34 / /var/lib rw - overlay overlay rw
34 22 0:35 / /home rw - fuse.fuse-overlayfs fuse-overlayfs rw
35 22 8:17 / /media/stick rw - fuseblk /dev/sdb1 rw
36 22 0:36 / /c rw - 9p drivers rw
";

    #[test]
    fn network_file_systems_are_distinguished_from_local_ones() {
        let kinds = [
            ("254:0", None),
            ("0:31", Some("nfs4")),
            ("0:32", Some("cifs")),
            ("0:33", Some("fuse.sshfs")),
            ("0:34", None),
            ("0:35", None),
            ("8:17", None),
            ("0:36", Some("9p")),
            ("0:99", None),
        ];
        for (device, expected) in kinds {
            assert_eq!(kind(MOUNTS, device).as_deref(), expected, "{device}");
        }
    }

    #[test]
    fn missing_file_has_the_file_system_of_its_directory() {
        let folder = tempfile::tempdir().expect("a directory");
        let file = folder.path().join("not/there/meerkat.db");
        assert_eq!(
            network_file_system(&file),
            network_file_system(folder.path())
        );
    }
}

//! An ext4 file system in an image file, which a test can fill or disconnect. It needs root.

use std::fs::{self, DirBuilder, File};
use std::io::Write;
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use tempfile::TempDir;

const DISK_BYTES: u64 = 128 << 20;
/// Disables the periodic journal commit, and the implicit flush of a file that replaces another.
const MOUNT_OPTIONS: &str = "loop,commit=600,noauto_da_alloc";
/// Calls `EXT4_IOC_SHUTDOWN` with `EXT4_GOING_FLAGS_NOLOGFLUSH`. In Rust, this needs unsafe code.
const SHUT_DOWN: &str = "import fcntl, os, struct, sys; \
    fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587d, struct.pack('I', 2))";

pub struct LoopDisk {
    /// Unmounts the disk when its standard input closes, even if the test process is killed.
    keeper: Child,
    folder: TempDir,
}

impl LoopDisk {
    /// Returns `None` if this machine cannot format or mount an image.
    pub fn new() -> Option<LoopDisk> {
        let folder = TempDir::new().expect("a temporary directory");
        let keeper = Command::new("sh")
            .args(["-c", "read -r _; umount --quiet --lazy \"$0\""])
            .arg(folder.path().join("mount"))
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()
            .expect("sh starts");
        let disk = LoopDisk { keeper, folder };
        fs::create_dir(disk.mount_point()).expect("a directory");
        let image = File::create(disk.image()).expect("an image file");
        image.set_len(DISK_BYTES).expect("a sparse file");
        let mut format = Command::new("mkfs.ext4");
        format.args(["-q", "-F", "-m", "0", "-b", "4096"]);
        if !succeeds(format.arg(disk.image())) || !disk.mount() {
            return None;
        }
        let created = DirBuilder::new().mode(0o700).create(disk.directory());
        created.expect("a directory");
        let synced = File::open(disk.mount_point()).and_then(|root| root.sync_all());
        synced.expect("the directory is synced");
        Some(disk)
    }

    /// Returns a directory on the disk, which is initially empty.
    pub fn directory(&self) -> PathBuf {
        self.mount_point().join("data")
    }

    /// Allocates all free space.
    pub fn fill(&self) {
        // This fails, but keeps the blocks that it has allocated.
        let mut allocate = Command::new("fallocate");
        allocate.args(["-l", &DISK_BYTES.to_string()]);
        succeeds(allocate.arg(self.ballast()));
        let ballast = File::options().append(true).open(self.ballast());
        let mut ballast = ballast.expect("fallocate has created the file");
        while ballast.write_all(&[0; 4096]).is_ok() {}
    }

    /// Frees the space that `fill` has allocated.
    pub fn free(&self) {
        fs::remove_file(self.ballast()).expect("the disk was filled");
    }

    /// Discards all data that is not synced. Reads, writes and syncs then fail with `EIO`.
    pub fn disconnect(&self) {
        fs::write(self.canary(), "not synced").expect("the disk is writable");
        let mut shut_down = Command::new("python3");
        shut_down.args(["-c", SHUT_DOWN]).arg(self.mount_point());
        assert!(succeeds(&mut shut_down), "failed to shut down ext4");
    }

    /// Mounts a disconnected disk again. No process may have it open.
    pub fn reconnect(&self) {
        // A mount namespace that another test has created meanwhile keeps the old file system
        // alive. Mounting the same image would return that one, so mount a copy.
        let copy = self.folder.path().join("copy");
        let mut copying = Command::new("cp");
        copying.arg("--sparse=always").arg(self.image()).arg(&copy);
        let mut unmount = Command::new("umount");
        unmount.arg(self.mount_point());
        assert!(succeeds(&mut unmount), "failed to unmount the disk");
        assert!(succeeds(&mut copying), "failed to copy the image");
        fs::rename(copy, self.image()).expect("the copy exists");
        assert!(self.mount(), "failed to mount the disk again");
        let canary = fs::read(self.canary()).unwrap_or_default();
        assert!(canary.is_empty(), "data that was not synced has survived");
    }

    fn mount(&self) -> bool {
        let mut mount = Command::new("mount");
        mount.args(["-o", MOUNT_OPTIONS]);
        succeeds(mount.arg(self.image()).arg(self.mount_point()))
    }

    fn image(&self) -> PathBuf {
        self.folder.path().join("image")
    }

    fn mount_point(&self) -> PathBuf {
        self.folder.path().join("mount")
    }

    fn ballast(&self) -> PathBuf {
        self.mount_point().join("ballast")
    }

    fn canary(&self) -> PathBuf {
        self.mount_point().join("canary")
    }
}

impl Drop for LoopDisk {
    fn drop(&mut self) {
        // `wait` closes the keeper's standard input first.
        let _ = self.keeper.wait();
    }
}

/// Runs a command, and adds its error output to the test's output.
fn succeeds(command: &mut Command) -> bool {
    command.output().is_ok_and(|output| {
        eprint!("{}", String::from_utf8_lossy(&output.stderr));
        output.status.success()
    })
}

//! Injects a single sync failure, or slow syncs, on demand. It uses a preloaded library, because the available file
//! systems have no fault injection.

use std::io::Write;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::time::Duration;

use tempfile::TempDir;

const SOURCE: &str = include_str!("failing_sync.c");

pub struct FailingSync {
    folder: TempDir,
}

impl FailingSync {
    pub fn new() -> FailingSync {
        let folder = TempDir::new().expect("failed to create a directory");
        let mut compiler = Command::new("cc");
        compiler
            .args(["-shared", "-fPIC", "-x", "c", "-", "-ldl", "-o"])
            .arg(folder.path().join("library.so"));
        let mut compiling = compiler
            .stdin(Stdio::piped())
            .spawn()
            .expect("failed to run cc");
        let written = compiling
            .stdin
            .take()
            .expect("stdin is piped")
            .write_all(SOURCE.as_bytes());
        assert!(
            written.is_ok() && compiling.wait().is_ok_and(|status| status.success()),
            "failed to compile failing_sync.c"
        );
        FailingSync { folder }
    }

    /// Returns the environment variables that enable the injection for files whose names end in
    /// `name`, which may have wildcards.
    pub fn environment(&self, name: &str) -> [(&'static str, String); 4] {
        let path = |name| self.folder.path().join(name).display().to_string();
        [
            ("LD_PRELOAD", path("library.so")),
            ("FAILS_ONCE", path("fail")),
            ("SLOW_BY", path("slow")),
            ("FAILS_AT", format!("*{name}")),
        ]
    }

    /// Makes the next sync of a matching file fail.
    pub fn fail(&self) {
        std::fs::write(self.trigger(), "").expect("failed to write the trigger file");
    }

    /// Delays the syncs of all files from now on.
    pub fn slow_down(&self, delay: Duration) {
        let bytes = vec![0; delay.as_millis() as usize];
        std::fs::write(self.folder.path().join("slow"), bytes).expect("failed to write the delay");
    }

    pub fn has_failed(&self) -> bool {
        !self.trigger().exists()
    }

    fn trigger(&self) -> PathBuf {
        self.folder.path().join("fail")
    }
}

impl Default for FailingSync {
    fn default() -> FailingSync {
        FailingSync::new()
    }
}

//! Injects a single sync failure on demand. It uses a preloaded library, because the available file
//! systems have no fault injection.

use std::io::Write;
use std::path::PathBuf;
use std::process::{Command, Stdio};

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
    pub fn environment(&self, name: &str) -> [(&'static str, String); 3] {
        let path = |name| self.folder.path().join(name).display().to_string();
        [
            ("LD_PRELOAD", path("library.so")),
            ("FAILS_ONCE", path("fail")),
            ("FAILS_AT", format!("*{name}")),
        ]
    }

    /// Makes the next sync of a matching file fail.
    pub fn fail(&self) {
        std::fs::write(self.trigger(), "").expect("failed to write the trigger file");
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

//! A disk that fails once, when it is told to: a library to be preloaded, since no file system here can be told so.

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
        let folder = TempDir::new().expect("a folder");
        let mut compiler = Command::new("cc");
        compiler
            .args(["-shared", "-fPIC", "-x", "c", "-", "-ldl", "-o"])
            .arg(folder.path().join("library.so"));
        let mut compiling = compiler
            .stdin(Stdio::piped())
            .spawn()
            .expect("a C compiler");
        let written = compiling
            .stdin
            .take()
            .expect("piped")
            .write_all(SOURCE.as_bytes());
        assert!(
            written.is_ok() && compiling.wait().is_ok_and(|status| status.success()),
            "it compiles"
        );
        FailingSync { folder }
    }

    /// The environment of a process in which it concerns files whose names end so.
    pub fn environment(&self, name: &str) -> [(&'static str, String); 3] {
        let path = |name| self.folder.path().join(name).display().to_string();
        [
            ("LD_PRELOAD", path("library.so")),
            ("FAILS_ONCE", path("fail")),
            ("FAILS_AT", name.to_owned()),
        ]
    }

    /// The next sync of such a file fails.
    pub fn fail(&self) {
        std::fs::write(self.trigger(), "").expect("writes");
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

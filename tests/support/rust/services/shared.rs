//! The services that `tests/run` starts for all test programs of a run. A test program that runs
//! alone starts its own.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};

/// Returns the connection details of a shared service: `POSTGRES`, `REDIS`, `KAFKA` or `S3`.
pub(crate) fn service(name: &str) -> Option<String> {
    std::env::var(format!("MEERKAT_SHARED_{name}")).ok()
}

/// Returns the path of the CA certificate of the shared services.
pub(crate) fn authority() -> PathBuf {
    service("AUTHORITY")
        .expect("MEERKAT_SHARED_AUTHORITY is not set (tests/run sets it)")
        .into()
}

/// Returns the path of a program or library managed by `tests/install`, installing it if it is
/// missing.
pub(crate) fn installed(name: &str) -> PathBuf {
    let variable = format!("MEERKAT_TESTS_{}", name.to_uppercase());
    if let Some(path) = std::env::var_os(variable) {
        return path.into();
    }
    let install = Path::new(env!("CARGO_MANIFEST_DIR")).join("install");
    let output = Command::new(install)
        .arg(name)
        .stderr(Stdio::inherit())
        .output()
        .expect("failed to run tests/install");
    assert!(
        output.status.success(),
        "tests/install {name} failed (see above)"
    );
    String::from_utf8(output.stdout)
        .expect("the path is not UTF-8")
        .trim_end()
        .into()
}

/// Returns a name for a database, bucket or prefix that is unique across tests and processes.
pub(crate) fn own_name(kind: &str) -> String {
    static NAMES: AtomicU64 = AtomicU64::new(0);
    format!(
        "{kind}{}-{}",
        std::process::id(),
        NAMES.fetch_add(1, Ordering::Relaxed)
    )
}

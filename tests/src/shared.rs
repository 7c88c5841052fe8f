//! The servers that `tests/run` has started for all test programs of its run. A program that is run alone finds none, and
//! starts its own.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};

/// What is said of this one: `POSTGRES`, `REDIS`, `KAFKA` or `S3`.
pub(crate) fn service(name: &str) -> Option<String> {
    std::env::var(format!("MEERKAT_SHARED_{name}")).ok()
}

/// The authority that their certificates are from.
pub(crate) fn authority() -> PathBuf {
    service("AUTHORITY")
        .expect("tests/run names it with the services")
        .into()
}

/// Where a program or a library is that `tests/install` installs, and does now where it is not there.
pub(crate) fn installed(name: &str) -> PathBuf {
    let variable = format!("MEERKAT_TESTS_{}", name.to_uppercase());
    if let Some(place) = std::env::var_os(variable) {
        return place.into();
    }
    let install = Path::new(env!("CARGO_MANIFEST_DIR")).join("install");
    let output = Command::new(install)
        .arg(name)
        .stderr(Stdio::inherit())
        .output()
        .expect("it starts");
    assert!(
        output.status.success(),
        "tests/install {name} fails (see above)"
    );
    String::from_utf8(output.stdout)
        .expect("UTF-8")
        .trim_end()
        .into()
}

/// For a database, a bucket, a prefix: no other program and no other test has it.
pub(crate) fn own_name(kind: &str) -> String {
    static NAMES: AtomicU64 = AtomicU64::new(0);
    format!(
        "{kind}{}-{}",
        std::process::id(),
        NAMES.fetch_add(1, Ordering::Relaxed)
    )
}

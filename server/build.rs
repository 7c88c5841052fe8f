//! Identifies the programs: by their commit for `--version`, and by a build id for debuggers.

use std::env;
use std::path::Path;
use std::process::Command;

const COMMIT_DIGITS: usize = 8;

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=MEERKAT_COMMIT");
    let commit = given_commit().or_else(checked_out_commit);
    let commit = commit
        .as_ref()
        .and_then(|hash| hash.get(..COMMIT_DIGITS.min(hash.len())));
    println!("cargo::rustc-env=MEERKAT_COMMIT={}", commit.unwrap_or(""));
    // `packaging/release` and gdb find the debug symbols by the build id. Only some distributions
    // configure GCC to request one by default.
    if env::var("CARGO_CFG_TARGET_OS").is_ok_and(|os| os == "linux") {
        println!("cargo::rustc-link-arg-bins=-Wl,--build-id");
    }
}

/// The variable serves builds without the repository, such as that of the Dockerfile.
fn given_commit() -> Option<String> {
    let commit = env::var("MEERKAT_COMMIT")
        .ok()
        .filter(|value| !value.is_empty())?;
    if commit.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return Some(commit);
    }
    println!("cargo::warning=ignored MEERKAT_COMMIT: {commit:?} is not a commit hash");
    None
}

fn checked_out_commit() -> Option<String> {
    // A source archive may be unpacked inside another project's repository.
    if !Path::new("../.git").exists() {
        return None;
    }
    // A commit changes the reflog, and a switch of branches changes `HEAD`; with reftable, both
    // change its list. Cargo would run this script on every build for a file that does not exist.
    for name in ["HEAD", "logs/HEAD", "reftable/tables.list"] {
        let file = git(&["rev-parse", "--git-path", name])?;
        if Path::new(&file).exists() {
            println!("cargo::rerun-if-changed={file}");
        }
    }
    git(&["rev-parse", "HEAD"])
}

fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| text.trim().to_owned())
}

//! Checks that `tests/Cargo.toml` lists every target. Cargo does not discover targets outside its
//! standard directories, so an unlisted test would never run, and nothing would report it.

use std::fs;

use crate::root;

#[test]
fn manifest_lists_every_test_and_example() {
    let package = root().join("tests");
    let manifest = fs::read_to_string(package.join("Cargo.toml")).expect("tests/Cargo.toml");
    let mut unlisted = Vec::new();
    for directory in ["integration", "perf/storage"] {
        for entry in fs::read_dir(package.join(directory)).expect("a directory") {
            let mut path = entry.expect("a directory entry").path();
            if path.is_dir() {
                path.push("main.rs");
            }
            let is_target = path.is_file() && path.extension().is_some_and(|ending| ending == "rs");
            let name = path.strip_prefix(&package).expect("a path in the package");
            if is_target && !manifest.contains(&format!("path = \"{}\"", name.display())) {
                unlisted.push(name.to_owned());
            }
        }
    }
    assert!(
        unlisted.is_empty(),
        "tests/Cargo.toml does not list {unlisted:?}"
    );
}

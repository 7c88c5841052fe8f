//! Checks that every test file and example is compiled. Cargo does not discover them in these
//! directories, so an unlisted test would never run, and nothing would report it.

use std::fs;
use std::path::Path;

use meerkat_tests::files::files_below;

use crate::repo::root;

#[test]
fn every_test_file_is_a_declared_module() {
    let mut unlisted = Vec::new();
    for directory in [
        "tests/integration",
        "tests/compat",
        "tests/quick",
        "tests/stores",
        "cluster/tests",
        "xmpp-core/tests",
    ] {
        let directory = root().join(directory);
        let roots = ["main.rs", "mod.rs"].map(|name| directory.join(name));
        let mut files = files_below(&directory, &|_| false);
        files.retain(|file| is_rust(file) && !roots.contains(file) && !is_declared(file));
        unlisted.extend(files);
    }
    assert!(unlisted.is_empty(), "no `mod` line declares {unlisted:?}");
}

#[test]
fn manifest_lists_every_example() {
    let package = root().join("tests");
    let manifest = fs::read_to_string(package.join("Cargo.toml")).expect("tests/Cargo.toml");
    let mut unlisted = files_below(&package.join("perf/storage"), &|_| false);
    unlisted.retain(|file| {
        let name = file.strip_prefix(&package).expect("a path in the package");
        is_rust(file) && !manifest.contains(&format!("path = \"{}\"", name.display()))
    });
    assert!(
        unlisted.is_empty(),
        "tests/Cargo.toml does not list {unlisted:?}"
    );
}

fn is_rust(file: &Path) -> bool {
    file.extension().is_some_and(|ending| ending == "rs")
}

fn is_declared(file: &Path) -> bool {
    let module = if file.ends_with("mod.rs") {
        file.parent().expect("a directory")
    } else {
        file
    };
    let declaration = format!("mod {};", module.file_stem().expect("a name").display());
    ["main.rs", "mod.rs"].iter().any(|parent| {
        let text = fs::read_to_string(module.with_file_name(parent)).unwrap_or_default();
        text.lines()
            .any(|line| line.trim_start_matches("pub ") == declaration)
    })
}

#[test]
fn libraries_without_a_test_target_have_no_tests() {
    for entry in fs::read_dir(root().join("server")).expect("a directory") {
        let package = entry.expect("a directory entry").path();
        let manifest = fs::read_to_string(package.join("Cargo.toml")).unwrap_or_default();
        if manifest.contains("\ntest = false") {
            for file in files_below(&package.join("src"), &|_| false) {
                let text = fs::read_to_string(&file).expect("a source file");
                let has_tests = ["#[test]", "#[tokio::test"]
                    .iter()
                    .any(|mark| text.contains(mark));
                assert!(
                    !has_tests,
                    "{} has tests: remove `test = false`",
                    file.display()
                );
            }
        }
    }
}

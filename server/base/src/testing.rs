//! Helpers for the tests of all server crates.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Lets all tasks run until they are idle. Paused time advances only when no task can make
/// progress.
pub async fn settle() {
    tokio::time::sleep(Duration::from_millis(1)).await;
}

/// Returns the root of the workspace under test.
pub fn workspace() -> &'static Path {
    Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../.."))
}

/// Returns the path at which a test regenerates a file of the repository. `tests/run` works on a
/// copy, and passes the path of the checkout in `MEERKAT_CHECKOUT`.
pub fn in_checkout(file: &str) -> PathBuf {
    let checkout = std::env::var_os("MEERKAT_CHECKOUT").map(PathBuf::from);
    checkout
        .unwrap_or_else(|| workspace().to_owned())
        .join(file)
}

/// Asserts that a file of the repository has the content `expected`. If the environment variable
/// `variable` is set, writes that content instead.
pub fn assert_generated_file(file: &str, expected: &str, variable: &str) {
    if std::env::var_os(variable).is_some() {
        fs::write(in_checkout(file), expected).expect("the checkout is writable");
    } else {
        assert!(
            read(file) == expected,
            "{file} is out of date: set {variable}=1 to regenerate it"
        );
    }
}

/// Like [`assert_generated_file`], for the part of a page between `<!-- REGION:begin -->` and
/// `<!-- REGION:end -->`.
pub fn assert_generated(page: &str, region: &str, expected: &str, variable: &str) {
    let text = replace_region(&read(page), region, expected);
    assert_generated_file(page, &text, variable);
}

/// Returns `text` with `content` between the two markers of a region. Panics if one is missing.
pub fn replace_region(text: &str, region: &str, content: &str) -> String {
    let begin = format!("<!-- {region}:begin -->\n");
    let end = format!("<!-- {region}:end -->");
    let (before, rest) = text
        .split_once(&begin)
        .unwrap_or_else(|| panic!("the page lacks {begin}"));
    let (_, after) = rest
        .split_once(&end)
        .unwrap_or_else(|| panic!("the page lacks {end}"));
    format!("{before}{begin}{content}{end}{after}")
}

/// Returns the content of a file of the repository.
pub fn read(file: &str) -> String {
    fs::read_to_string(workspace().join(file))
        .unwrap_or_else(|error| panic!("failed to read {file}: {error}"))
}

//! Checks of the repository itself: its layers, its references, and the generated parts of its
//! documents.

mod citations;
mod hook_order;
mod layers;
mod targets;
mod xeps;

use std::fs;
use std::path::Path;

use meerkat_base::testing::in_checkout;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("the workspace")
}

/// Asserts that a page has `expected` between `<!-- REGION:begin -->` and `<!-- REGION:end -->`.
/// If the environment variable `variable` is set, writes it there instead.
fn assert_generated(page: &str, region: &str, expected: &str, variable: &str) {
    let text = fs::read_to_string(root().join(page)).expect("a page");
    let begin = format!("<!-- {region}:begin -->\n");
    let end = format!("<!-- {region}:end -->");
    let (before, rest) = text.split_once(&begin).expect("the start of the region");
    let (found, after) = rest.split_once(&end).expect("the end of the region");
    if std::env::var_os(variable).is_some() {
        let text = format!("{before}{begin}{expected}{end}{after}");
        fs::write(in_checkout(page), text).expect("a writable checkout");
    } else {
        assert_eq!(
            found, expected,
            "{page} is out of date: set {variable}=1 to regenerate it"
        );
    }
}

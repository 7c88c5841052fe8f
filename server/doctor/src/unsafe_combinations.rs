//! Reports the unsafe combinations of settings and stored state.

use meerkat_base::finding::Finding;
use meerkat_node::unsafe_combinations::{UnsafeCombination, without_node};

use super::Subject;

const CHECK: &str = "unsafe combination";

pub(super) async fn diagnose(subject: &Subject<'_>) -> Vec<Finding> {
    let found = match subject.node {
        Some(node) => node.unsafe_combinations().await,
        // The check of the store reports a failed read.
        None => without_node(subject.config, subject.data_dir).await.0,
    };
    found.iter().map(finding).collect()
}

fn finding(combination: &UnsafeCombination) -> Finding {
    let (seen, advice) = (combination.description(), combination.advice());
    if combination.is_severe() {
        Finding::failed(CHECK, seen, advice)
    } else {
        Finding::warning(CHECK, seen, advice)
    }
}

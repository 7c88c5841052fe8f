//! The warnings of a command that has created an unsafe combination.

use std::fmt;

use meerkat_node::Node;
use meerkat_node::unsafe_combinations::UnsafeCombination;

/// The unsafe combinations of a domain before a change.
pub(crate) struct WarningWatch<'a> {
    node: &'a Node,
    domain: &'a str,
    before: Vec<UnsafeCombination>,
}

impl<'a> WarningWatch<'a> {
    pub(crate) async fn start(node: &'a Node, domain: &'a str) -> WarningWatch<'a> {
        let before = of_domain(node, domain).await;
        WarningWatch {
            node,
            domain,
            before,
        }
    }

    /// Returns a warning for each new combination. It logs them too, because the results of other
    /// servers' APIs have no field for them.
    pub(crate) async fn finish(self) -> Vec<String> {
        let mut found = of_domain(self.node, self.domain).await;
        found.retain(|combination| !self.before.contains(combination));
        found.iter().for_each(UnsafeCombination::log);
        found.iter().map(ToString::to_string).collect()
    }
}

/// Appends a line for each warning to the text of a result.
pub(crate) fn write_warnings(f: &mut fmt::Formatter<'_>, warnings: &[String]) -> fmt::Result {
    warnings
        .iter()
        .try_for_each(|warning| write!(f, "\nWarning: {warning}"))
}

async fn of_domain(node: &Node, domain: &str) -> Vec<UnsafeCombination> {
    let all = node.unsafe_combinations().await.into_iter();
    all.filter_map(|it| it.of_domain(domain)).collect()
}

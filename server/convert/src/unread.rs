//! Reports the keys that a conversion did not read.

use crate::draft::Draft;
use crate::files::is_match;
use crate::tree::{Content, Node};

/// Names that indicate an access rule on any server, also in third-party modules.
const RESTRICTIVE: &str = "access access_* *_access *_acl *allowlist* *whitelist* *blacklist* *firewall* \
    *isolat* *restrict* *block_*";

/// Classifies unread keys by name. Each field is a list of patterns, separated by spaces. A key that
/// matches neither is reported as lost.
pub struct UnreadKeys {
    /// Keys that only concern the old server's internals.
    pub irrelevant: &'static str,
    /// Further keys that restrict access.
    pub restrictive: &'static str,
}

impl UnreadKeys {
    pub fn report(&self, parent: &Node, draft: &mut Draft) {
        for node in parent.children().iter().filter(|node| node.is_set()) {
            if node.is_invalid() {
                draft.refuse(
                    node,
                    &match &node.content {
                        Content::Code(reason) => format!("Lua code is not executed, and {reason}: replace the expression with its value"),
                        _ => "the value is not valid for this key".to_owned(),
                    },
                );
            } else if was_touched(node) || (node.name.is_empty() && node.children().len() == 1) {
                self.report(node, draft);
            } else if is_listed(self.irrelevant, &node.name) {
                draft.ignore(node);
            } else if is_listed(RESTRICTIVE, &node.name) || is_listed(self.restrictive, &node.name)
            {
                draft.refuse_rule(node, "do without it");
            } else {
                draft.note(node, "lost: not converted");
            }
        }
    }
}

pub fn is_listed(patterns: &str, name: &str) -> bool {
    patterns
        .split_whitespace()
        .any(|pattern| is_match(pattern, name))
}

fn was_touched(node: &Node) -> bool {
    node.was_read() || node.is_invalid() || node.children().iter().any(was_touched)
}

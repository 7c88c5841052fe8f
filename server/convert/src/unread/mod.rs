//! Reports the keys that a conversion did not read.

mod tls;

use crate::draft::Draft;
use crate::files::is_match;
use crate::note::Label;
use crate::tree::{Content, Node};

/// Names that indicate an access rule on any server, also in third-party modules.
const RESTRICTIVE: &str = "access access_* *_access *_acl *allowlist* *whitelist* *blacklist* *firewall* \
    *isolat* *restrict* *block_*";
/// Restrictive options that do nothing if they are false, or an empty list.
const OPTIONAL: &str =
    "*blacklist* *blocklist* *denylist* *firewall* *restrict* *block_* require_* enforce_* *_only";
/// Names that suggest a limit or a protection.
const PROTECTIVE: &str = "*limit* *quota* *max* min_* *_per_* *shaper* *throttle* *allow* *deny* *disabl* *only* \
    *hid* *priva* *secur* *verif* *auth* *password* *polic* *enforce* *encrypt* *anonym* *expir* *filter* *ttl* \
    *spam* *ban* *permi* *archiv* *members* *cors* exclude_* use_ipv4";

/// Decides from a key's value and the converted settings whether a note applies.
type Condition = fn(&Node, &Draft) -> bool;
type Conditional = (&'static str, Condition, Label, &'static str);

/// The defaults of PubSub nodes that MongooseIM inherited from ejabberd.
const NODE_DEFAULTS: [Conditional; 3] = [
    (
        "persist_items",
        is_false,
        Label::LessPrivate,
        "a new node stores its items, unless its owner turns that off",
    ),
    (
        "purge_offline",
        is_on,
        Label::LessPrivate,
        "items stay when their publisher goes offline",
    ),
    (
        "subscribe",
        is_false,
        Label::MoreOpen,
        "a new node accepts subscriptions, unless its owner turns that off",
    ),
];

/// Classifies unread keys by name. A string of patterns separates them by spaces, and the first
/// match in the order of the fields applies.
pub struct UnreadKeys {
    /// Keys whose note depends on their value. With other values, the next fields apply.
    pub conditional: &'static [Conditional],
    /// Keys whose effect is known, with their note.
    pub known: &'static [(&'static str, Label, &'static str)],
    /// Keys that concern only the old server's internals, or a module that is not loaded. No value
    /// of them may restrict access, TLS or privacy. A wildcard matches no module.
    pub irrelevant: &'static str,
    /// Keys that restrict access, with the missing feature and the consequence of removing them.
    pub restrictive: &'static [(&'static str, &'static str, &'static str)],
}

impl UnreadKeys {
    pub fn report(&self, parent: &Node, draft: &mut Draft) {
        for node in parent.children().iter().filter(|node| node.is_set()) {
            if node.is_invalid() {
                draft.refuse(node, &match &node.content {
                    Content::Code(reason) => format!("Lua code is not executed, and {reason}: replace the expression with its value"),
                    _ => "the value is not valid for this key".to_owned(),
                });
            } else if was_touched(node)
                || tls::is_section(node)
                || (node.name.is_empty() && node.children().len() == 1)
            {
                self.report(node, draft);
            } else if node.is_overridden() {
                draft.ignore(node);
            } else {
                self.classify(
                    node,
                    is_listed("modules modules_enabled", &parent.name)
                        || node.name.starts_with("mod_"),
                    draft,
                );
            }
        }
    }

    fn classify(&self, node: &Node, is_module: bool, draft: &mut Draft) {
        if !is_module {
            tls::convert(node, draft);
        }
        if node.was_read() {
            return;
        }
        let matches = |patterns| is_listed(patterns, &node.name);
        let is_off = !is_module && !is_on(node, draft);
        // A wildcard must not hide an access rule, or a module that was written after this list.
        let mut irrelevant = self.irrelevant.split_whitespace();
        let is_irrelevant = irrelevant.any(|pattern| {
            matches(pattern)
                && (!matches(RESTRICTIVE) || is_listed(RESTRICTIVE, pattern))
                && !(is_module && pattern.contains('*'))
        });
        if let Some((.., label, message)) = self.find_conditional(node, draft) {
            draft.note(node, *label, message);
        } else if let Some((_, label, message)) =
            self.known.iter().find(|(patterns, ..)| matches(patterns))
        {
            draft.note(node, *label, message);
        } else if is_irrelevant || (is_off && matches(OPTIONAL)) {
            draft.ignore(node);
        } else if let Some((_, feature, consequence)) = self
            .restrictive
            .iter()
            .find(|(patterns, ..)| matches(patterns))
        {
            draft.refuse_rule(node, feature, consequence);
        } else if matches(RESTRICTIVE) {
            draft.refuse_rule(
                node,
                "access rule of this name",
                "do without it, or to leave it to a message filter (`modules.filter`)",
            );
        } else if is_module {
            draft.note(
                node,
                Label::Unknown,
                "unknown module; check whether it restricted access",
            );
        } else if is_protective(node) {
            draft.note(
                node,
                Label::Unknown,
                "not converted; check whether it was a limit or a protection",
            );
        } else if has_descendant(node, &|key| {
            NODE_DEFAULTS.iter().any(|(name, ..)| *name == key.name)
        }) {
            self.report(node, draft);
        } else {
            draft.note(node, Label::Lost, "not converted");
        }
    }

    fn find_conditional(&self, node: &Node, draft: &Draft) -> Option<&Conditional> {
        let mut all = self.conditional.iter().chain(&NODE_DEFAULTS);
        all.find(|(patterns, applies, ..)| is_listed(patterns, &node.name) && applies(node, draft))
    }
}

pub fn is_false(node: &Node, _: &Draft) -> bool {
    node.scalar() == Some("false")
}

/// Whether a value is neither false nor an empty list.
pub fn is_on(node: &Node, draft: &Draft) -> bool {
    let is_empty = matches!(&node.content, Content::Children(list) if list.is_empty());
    !is_empty && !is_false(node, draft)
}

pub fn has_descendant(node: &Node, is_wanted: &dyn Fn(&Node) -> bool) -> bool {
    let mut children = node.children().iter();
    children.any(|child| is_wanted(child) || has_descendant(child, is_wanted))
}

fn is_protective(node: &Node) -> bool {
    let is_permissive = match node.scalar() {
        Some("true") => node.name.starts_with("allow_") && !node.name.contains("only"),
        Some("false") => is_listed("hide_* disable_*", &node.name),
        _ => false,
    };
    (is_listed(PROTECTIVE, &node.name) && !is_permissive)
        || is_listed(RESTRICTIVE, &node.name)
        || node.children().iter().any(is_protective)
}

pub fn is_listed(patterns: &str, name: &str) -> bool {
    patterns
        .split_whitespace()
        .any(|pattern| is_match(pattern, name))
}

fn was_touched(node: &Node) -> bool {
    node.was_read() || node.is_invalid() || node.children().iter().any(was_touched)
}

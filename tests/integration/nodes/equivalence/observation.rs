//! Turns the elements that a client has received into lines that do not depend on generated values,
//! or on the order that the promises leave open.

use std::collections::HashMap;

use meerkat_tests::xml::{Child, Node};
use xmpp_core::ns;

use super::stanzas::ID_PREFIX;

/// Times, counters and IDs that clients never compare with one another.
const IGNORED_ATTRIBUTES: [&str; 7] = ["stamp", "seconds", "h", "previd", "ver", "subid", "id"];
/// The `id` of these elements, and the text of the next ones, is generated, but must be the same
/// wherever it appears (delivery: one-stanza-id).
const ELEMENTS_WITH_ID: [&str; 3] = ["stanza-id", "result", "occupant-id"];
const ELEMENTS_OF_ID: [&str; 4] = ["first", "last", "version", "prev-version"];

/// Numbers the generated IDs of one run in the order of their first appearance.
#[derive(Default)]
pub struct Observer(HashMap<String, usize>);

impl Observer {
    /// Returns one line for each element. Only those of one kind and sender keep their order.
    pub fn lines(&mut self, mut received: Vec<Node>) -> Vec<String> {
        received.sort_by_cached_key(source);
        let line = |mut node: Node| {
            self.normalize(&mut node);
            node.to_string()
        };
        received.into_iter().map(line).collect()
    }

    fn normalize(&mut self, node: &mut Node) {
        for attribute in &mut node.attributes {
            let is_offline_id = attribute.name == "node" && node.ns.ends_with("/offline");
            if is_offline_id
                || (attribute.name == "id" && ELEMENTS_WITH_ID.contains(&node.name.as_str()))
            {
                self.number(&mut attribute.value);
            } else if IGNORED_ATTRIBUTES.contains(&attribute.name.as_str())
                && !attribute.value.starts_with(ID_PREFIX)
            {
                attribute.value.clear();
            }
        }
        // A room lists its occupants in no particular order.
        if node.is("query", ns::DISCO_ITEMS) {
            node.children.sort_by_cached_key(|item| format!("{item:?}"));
        }
        for child in &mut node.children {
            match child {
                Child::Element(child) => self.normalize(child),
                Child::Text(text) if ELEMENTS_OF_ID.contains(&node.name.as_str()) => {
                    self.number(text)
                }
                Child::Text(_) => {}
            }
        }
    }

    fn number(&mut self, id: &mut String) {
        let next = self.0.len();
        *id = format!("#{}", self.0.entry(id.clone()).or_insert(next));
    }
}

/// Returns the kind of the stanza, its sender, and what else makes it a source of its own: the
/// addressee of presence, the PubSub node of an event, or the addresses inside a carbon.
fn source(node: &Node) -> [Option<String>; 6] {
    let child = |names: &[&str]| node.elements().find(|it| names.contains(&it.name.as_str()));
    let event = child(&["event"]).and_then(|event| event.elements().next());
    let forwarded = child(&["sent", "received"]).and_then(|carbon| carbon.elements().next());
    let copied = forwarded.and_then(|forwarded| forwarded.elements().next());
    let parts = [
        Some(node.name.as_str()),
        node.attribute("from"),
        node.attribute("to").filter(|_| node.name == "presence"),
        event.and_then(|event| event.attribute("node")),
        copied.and_then(|message| message.attribute("from")),
        copied.and_then(|message| message.attribute("to")),
    ];
    parts.map(|part| part.map(str::to_owned))
}

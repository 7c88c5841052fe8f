//! The stream state of a scenario's actors, and the input that they may skip.

use xmpp_core::ns::SM;

use crate::xml::{Node, Received};

/// Client-side state of Stream Management (XEP-0198).
#[derive(Debug, Clone, Default)]
pub struct Managed {
    pub id: Option<String>,
    /// Stanzas sent after `<enable/>` and received after `<enabled/>`, across all connections.
    pub sent: u32,
    pub received: u32,
}

/// Returns whether this is an acknowledgement request (`<r/>`), which the server may send at any
/// time.
pub fn asks_for_acknowledgement(received: &Received) -> bool {
    matches!(received, Received::Element(node) if node.is("r", SM))
}

/// Returns whether this is available or unavailable presence, as opposed to a subscription stanza,
/// probe or error.
pub fn is_presence(node: &Node) -> bool {
    node.is_stanza()
        && node.name == "presence"
        && matches!(node.attribute("type"), None | Some("unavailable"))
}

//! PEP and PubSub nodes (XEP-0060, XEP-0163).

use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Element, Jid};

use super::FormFields;

/// A leaf node.
#[derive(Debug, Clone)]
pub struct Node {
    /// The account (for PEP) or the PubSub service.
    pub service: BareJid,
    /// The node's name.
    pub name: String,
    /// The `pubsub#` fields of XEP-0060 section 16.4.4.
    pub config: FormFields,
    /// Each affiliated JID with its affiliation, as section 4.1 names it.
    pub affiliations: Vec<(BareJid, String)>,
    /// Each subscribed JID with its state, as section 4.2 names it.
    pub subscriptions: Vec<(Jid, String)>,
}

/// A published item.
#[derive(Debug, Clone)]
pub struct NodeItem {
    /// The item ID.
    pub id: String,
    /// The time of publication, if the source records it.
    pub published: Option<Millis>,
    /// The publisher, if the source records it.
    pub publisher: Option<Jid>,
    /// The child of the `<item/>`.
    pub payload: Option<Element>,
}

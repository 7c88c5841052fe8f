//! PubSub writes for store tests.

use meerkat_storage::pubsub::*;
use meerkat_storage::{AccountNumber, Write};
use xmpp_core::BareJid;

pub const QUOTA: PubsubUsage = PubsubUsage {
    nodes: 3,
    bytes: 1_000,
};

/// Returns a write that creates a PubSub node with an item and a subscriber.
pub fn populated_node(jid: &BareJid, account: AccountNumber, name: &str) -> Write {
    let change = NodeChange {
        config: Some(StoredConfig {
            json: "{}".into(),
            sends_last: true,
            expires: false,
        }),
        entities: vec![Entity {
            relation: Relation::Subscription,
            jid: jid.jid(),
            state: Some("subscribed".into()),
        }],
        publish: vec![PubsubItem::new(
            "é\"\\".into(),
            jid.as_str(),
            "<wherefore/>".into(),
            1,
        )],
        ..NodeChange::of(NodeRef::new(jid, name, Some(account)), 1)
    };
    Write::Pubsub(PubsubWrite {
        changes: vec![change],
        quota: QUOTA,
    })
}

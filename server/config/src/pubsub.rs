//! `[modules.pep]` and `[modules.pubsub]`.

use crate::Limit;

/// The first label of the service.
pub const PUBSUB_LABEL: &str = "pubsub";

settings! {
    /// The PubSub nodes of each account (XEP-0163): encryption keys, avatars, bookmarks.
    pub struct Pep {
        /// Whether the module is there. Without it nobody is shown the bookmarks and vCard photos that are in nodes.
        restart enabled: bool = true;
    }
}

settings! {
    /// The service pubsub.DOMAIN (XEP-0060). Its bounds hold for the nodes of accounts too.
    pub struct Pubsub {
        /// Whether the service is there. A served domain or a component of that name goes before it.
        restart enabled: bool = true;
        /// An account's own nodes, and those that it has made at the service.
        now nodes_per_account: u32 = 10_000, in 1..=1_000_000;
        /// The content of those nodes. Others than their owners and publishers fill half of it at most.
        now bytes_per_account: u32 = 64 << 20, in 1_024..=2 << 30;
        /// Items of a node whose max_items is "max". The oldest go.
        now items_per_node: u32 = 10_000, in 1..=1_000_000;
        /// The payload of an item. Keep it below limits.stanza_bytes, beyond which a stream ends.
        now item_bytes: u32 = 252 << 10, in 1_024..=1 << 20;
        /// Subscriptions of a node.
        now subscribers: u32 = 100_000, in 1..=1_000_000;
        /// Publishes of one sender, averaged over 25 seconds and counted by each server; or "none".
        now publishes_per_second: Limit = Limit::AtMost(20), in 1..=1_000_000;
    }
}

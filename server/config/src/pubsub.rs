//! `[modules.pep]` and `[modules.pubsub]`.

use crate::{Creators, HostedService, Limit, ServiceDomain};

settings! {
    /// Personal Eventing Protocol (PEP, XEP-0163): per-account PubSub nodes for encryption keys,
    /// avatars and bookmarks.
    pub struct Pep {
        /// Enable PEP. If false, bookmarks and vCard photos that are stored in PEP nodes are
        /// unavailable.
        restart enabled: bool = true;
    }
}

settings! {
    /// Publish-Subscribe (XEP-0060). Its limits also apply to PEP.
    pub struct Pubsub {
        /// Enable the PubSub service. A served domain or a component with the default name takes
        /// precedence.
        restart enabled: bool = true;
        /// The domain of the service. In "PREFIX.@HOST@", @HOST@ stands for each served domain. A
        /// full name applies only to the first of `general.hosts`.
        restart domain: ServiceDomain = HostedService::Pubsub.default_domain();
        /// The name under which clients show the service.
        now name: String = "PubSub".to_owned();
        /// The local accounts that may create nodes on the service: "everybody" or "admins"
        /// (`general.admins`). This key does not apply to PEP.
        now creators: Creators = Creators::Everybody;
        /// The maximum number of PubSub nodes per account: its PEP nodes and the nodes that it has
        /// created on the service.
        now nodes_per_account: u32 = 10_000, in 1..=1_000_000;
        /// The maximum total size of an account's PubSub nodes. Users other than owners and
        /// publishers can fill at most half of it.
        now bytes_per_account: u32 = 64 << 20, in 1_024..=2 << 30;
        /// The number of items that a PubSub node keeps if its `max_items` is "max". The oldest
        /// items are deleted.
        now items_per_node: u32 = 10_000, in 1..=1_000_000;
        /// The maximum payload size of an item. Keep it below `limits.stanza_bytes`, since a larger
        /// stanza closes the stream.
        now item_bytes: u32 = 252 << 10, in 1_024..=1 << 20;
        /// The maximum number of subscriptions to a PubSub node.
        now subscribers: u32 = 100_000, in 1..=1_000_000;
        /// The rate limit for publish requests of one sender, or "none". It is averaged over 25
        /// seconds and counted on each cluster node.
        now publishes_per_second: Limit = Limit::AtMost(20), in 1..=1_000_000;
    }
}

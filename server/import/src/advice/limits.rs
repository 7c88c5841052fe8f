//! The configured limits that imported data may exceed. The import itself ignores them.

use meerkat_config::Config;
use xmpp_core::BareJid;

use super::Advice;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ConfiguredLimit {
    RosterItems,
    SubscriptionRequests,
    BlockListItems,
    OfflineMessages,
    VcardBytes,
    PrivateBytes,
    PrivateElements,
    PrivacyLists,
    PreferenceAddresses,
    Affiliations,
    NodesPerAccount,
    BytesPerAccount,
    ItemsPerNode,
    ItemBytes,
    Subscribers,
}

impl ConfiguredLimit {
    /// Returns advice if the largest amount in the sources exceeds the limit.
    pub(super) fn advise(self, config: &Config, amount: usize, owner: &BareJid) -> Option<Advice> {
        let (key, limit) = self.setting(config);
        let effect = match self {
            ConfiguredLimit::ItemsPerNode => "the next change to the node deletes its oldest items",
            _ => "further additions or updates are rejected",
        };
        let message = format!(
            "The limit is {limit}, but {owner} needs {amount}. Everything is imported. Raise the \
             limit, or {effect}."
        );
        (amount > limit as usize).then(|| Advice::new(key, message))
    }

    fn setting(self, config: &Config) -> (&'static str, u32) {
        use ConfiguredLimit::*;
        let Config {
            limits, modules, ..
        } = config;
        match self {
            RosterItems => ("limits.roster_items", limits.roster_items),
            SubscriptionRequests => ("limits.subscription_requests", limits.subscription_requests),
            BlockListItems => ("limits.block_list_items", limits.block_list_items),
            OfflineMessages => ("limits.offline_messages", limits.offline_messages),
            VcardBytes => ("limits.vcard_bytes", limits.vcard_bytes),
            PrivateBytes => ("limits.private_bytes", limits.private_bytes),
            PrivateElements => ("limits.private_elements", limits.private_elements),
            PrivacyLists => (
                "modules.blocking.privacy_lists",
                modules.blocking.privacy_lists,
            ),
            PreferenceAddresses => (
                "modules.mam.preference_addresses",
                modules.mam.preference_addresses,
            ),
            Affiliations => ("modules.muc.affiliations", modules.muc.affiliations),
            NodesPerAccount => (
                "modules.pubsub.nodes_per_account",
                modules.pubsub.nodes_per_account,
            ),
            BytesPerAccount => (
                "modules.pubsub.bytes_per_account",
                modules.pubsub.bytes_per_account,
            ),
            ItemsPerNode => (
                "modules.pubsub.items_per_node",
                modules.pubsub.items_per_node,
            ),
            ItemBytes => ("modules.pubsub.item_bytes", modules.pubsub.item_bytes),
            Subscribers => ("modules.pubsub.subscribers", modules.pubsub.subscribers),
        }
    }
}

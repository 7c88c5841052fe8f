//! A node's settings in the Portable Import/Export Format (XEP-0227 section 4.10).

use meerkat_storage::{Store, StoreError};
use xmpp_core::{Element, ns};

use super::node::{Node, PAUSED, SUBSCRIBED};

impl Node {
    /// Returns the node's `<configure/>`, `<affiliations/>` and `<subscriptions/>`.
    pub async fn exported_settings(&self, store: &dyn Store) -> Result<[Element; 3], StoreError> {
        let section = |name| Element::new(name, ns::PUBSUB_OWNER).attr("node", &self.at.name);
        let entry = |name, jid: &str, state: &str| {
            Element::new(name, ns::PUBSUB_OWNER)
                .attr("jid", jid)
                .attr(name, state)
        };
        let subscriptions = store.pubsub().subscriptions(self.at.number, None).await?;
        let subscriptions = subscriptions.iter().map(|(jid, state)| {
            let state = if state == PAUSED { SUBSCRIBED } else { state };
            entry("subscription", jid.as_str(), state)
        });
        let affiliations = self.affiliations.iter();
        let affiliations =
            affiliations.map(|(jid, kind)| entry("affiliation", jid.as_str(), kind.as_str()));
        Ok([
            section("configure").child(self.config.exported_form()),
            section("affiliations").children(affiliations),
            section("subscriptions").children(subscriptions),
        ])
    }
}

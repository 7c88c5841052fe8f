//! Metrics of PubSub and PEP.

use std::fmt;

use crate::instruments::Counter;
use crate::page::Page;

#[derive(Debug, Default)]
pub struct PubsubMetrics {
    pub items: Counter,
    pub events: Counter,
}

impl PubsubMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.counter(
            "meerkat_pubsub_items",
            "Items that were published to nodes of accounts and of the service.",
            None,
            self.items.value(),
        )?;
        page.counter(
            "meerkat_pubsub_events",
            "Events of those nodes, once for each recipient.",
            None,
            self.events.value(),
        )
    }
}

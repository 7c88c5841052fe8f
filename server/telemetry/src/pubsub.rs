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
            "Items published to PubSub and PEP nodes.",
            None,
            self.items.value(),
        )?;
        page.counter(
            "meerkat_pubsub_events",
            "PubSub and PEP event notifications, counted once per recipient.",
            None,
            self.events.value(),
        )
    }
}

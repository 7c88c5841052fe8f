//! Metrics of MUC rooms.

use std::fmt;

use crate::instruments::{Counter, Gauge};
use crate::page::Page;

#[derive(Debug, Default)]
pub struct RoomMetrics {
    pub rooms: Gauge,
    pub occupants: Gauge,
    pub messages: Counter,
    pub timeouts: Counter,
}

impl RoomMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.gauge(
            "meerkat_muc_rooms",
            "Active MUC rooms that this node owns.",
            None,
            self.rooms.value(),
        )?;
        page.gauge(
            "meerkat_muc_occupants",
            "Occupants of the MUC rooms that this node owns, wherever they are connected.",
            None,
            self.occupants.value(),
        )?;
        page.counter(
            "meerkat_muc_messages",
            "Messages broadcast by the MUC rooms that this node owns.",
            None,
            self.messages.value(),
        )?;
        let help = "MUC requests that failed with a temporary error because the room's owner node did not respond in time.";
        page.counter("meerkat_muc_timeouts", help, None, self.timeouts.value())
    }
}

//! Metrics of rooms.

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
            "Rooms in use of which this is the owner node.",
            None,
            self.rooms.value(),
        )?;
        page.gauge(
            "meerkat_muc_occupants",
            "Occupants of those rooms, on whatever node.",
            None,
            self.occupants.value(),
        )?;
        page.counter(
            "meerkat_muc_messages",
            "Messages that those rooms sent to all.",
            None,
            self.messages.value(),
        )?;
        let help = "Requests that no owner node decided in time; their senders were told to wait.";
        page.counter("meerkat_muc_timeouts", help, None, self.timeouts.value())
    }
}

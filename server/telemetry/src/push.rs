//! Metrics of push.

use std::fmt;

use meerkat_config::words;

use crate::instruments::{Counter, Gauge, Per};
use crate::labels::label;
use crate::page::Page;

words! {
    /// The result of an attempt to wake a device.
    pub enum WakeUp {
        Sent = "sent",
        /// The service knows the device no more: its registration goes.
        Gone = "gone",
        /// The service takes nothing from this server until the operator mends a key.
        Refused = "refused",
        /// It is tried again.
        Failed = "failed",
    }
}

label!(WakeUp, "result", WakeUp::ALL, WakeUp::as_str);

#[derive(Debug, Default)]
pub struct PushMetrics {
    pub wake_ups: Per<WakeUp, Counter>,
    pub due: Gauge,
}

impl PushMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.counters(
            "meerkat_push_wake_ups",
            "Attempts to wake a device, by their result.",
            &self.wake_ups,
        )?;
        page.gauge(
            "meerkat_push_due",
            "Devices with a message that they may have to be woken for.",
            None,
            self.due.value(),
        )
    }
}

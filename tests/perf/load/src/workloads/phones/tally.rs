//! The counts and latencies of one report.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::time::Duration;

use serde_json::{Value, json};

use super::schedule::Kind;
use crate::measure::histogram::{Histogram, Latency};
use crate::measure::meter::PROBLEMS_MAX;
use crate::measure::report::Faults;

#[derive(Default)]
pub struct Tally {
    pub faults: Faults,
    /// Operations for which no phone was available, because the server is overloaded.
    pub skipped: u64,
    pub rejected_positions: u64,
    /// Servers may differ in the presences and PEP events that they send, so these are only counted.
    pub presences: u64,
    pub events: u64,
    pub received_bytes: u64,
    completed: BTreeMap<Kind, u64>,
    latencies: BTreeMap<Kind, Histogram>,
    receipt_latencies: Option<Histogram>,
}

impl Tally {
    /// Discards everything but the faults.
    pub fn reset(&mut self) {
        self.faults = std::mem::take(self).faults;
    }

    pub fn complete(&mut self, kind: Kind) {
        *self.completed.entry(kind).or_default() += 1;
    }

    pub fn time(&mut self, kind: Kind, latency: Duration) {
        let histogram = self.latencies.entry(kind).or_insert_with(Histogram::new);
        histogram.record(latency.as_nanos() as u64);
    }

    pub fn time_receipt(&mut self, latency: Duration) {
        let histogram = self.receipt_latencies.get_or_insert_with(Histogram::new);
        histogram.record(latency.as_nanos() as u64);
    }

    pub fn error(&mut self, phone: usize, error: impl Display) {
        self.faults.errors += 1;
        self.describe(phone, error);
    }

    /// Keeps the description of a fault, if it is among the first few.
    pub fn describe(&mut self, phone: usize, fault: impl Display) {
        if self.faults.troubles.len() < PROBLEMS_MAX {
            self.faults.troubles.push(format!("phone {phone}: {fault}"));
        }
    }

    pub fn operations(&self) -> u64 {
        self.completed.values().sum()
    }

    /// Returns the latency of the first kind of operation that occurred.
    pub fn latency(&self) -> Option<Latency> {
        self.latencies.values().next()?.latency()
    }

    pub fn findings(&self) -> BTreeMap<&'static str, Value> {
        let mut findings = BTreeMap::from([
            ("skipped operations", json!(self.skipped)),
            ("rejected read positions", json!(self.rejected_positions)),
            ("presences received", json!(self.presences)),
            ("PEP events received", json!(self.events)),
            ("stanza bytes received", json!(self.received_bytes)),
        ]);
        for (kind, histogram) in &self.latencies {
            let (count, latency) = match kind {
                Kind::Chat => ("chats", "chat latency us"),
                Kind::Group => ("group messages", "group latency us"),
                Kind::Start => ("app starts", "start latency us"),
            };
            findings.insert(count, json!(self.completed.get(kind).unwrap_or(&0)));
            if self.latencies.len() > 1 {
                findings.insert(latency, json!(histogram.latency()));
            }
        }
        if let Some(histogram) = &self.receipt_latencies {
            findings.insert("receipt latency us", json!(histogram.latency()));
        }
        findings
    }
}

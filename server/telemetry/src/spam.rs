//! Metrics of the spam defense.

use std::fmt;

use meerkat_config::words;
use parking_lot::Mutex;
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Per};
use crate::labels::label;
use crate::page::Page;

words! {
    /// The reason why a stanza from another server was refused.
    pub enum SpamReason {
        /// Its sender is on a block list.
        Listed = "listed",
        /// The recipient does not know its sender.
        Stranger = "stranger",
        /// Its sender has approached too many accounts.
        FirstContacts = "first_contacts",
    }
}

label!(SpamReason, "reason", SpamReason::ALL, SpamReason::as_str);

/// The refused stanzas, and the state of the block lists.
#[derive(Debug, Default)]
pub struct SpamMetrics {
    /// Stanzas that were refused.
    pub refused: Per<SpamReason, Counter>,
    /// The name of each list, its number of entries, and the Unix time of its last complete read.
    lists: Mutex<Vec<(String, [i64; 2])>>,
}

impl SpamMetrics {
    /// Replaces the lists: their names, entries and times of the last read in Unix seconds.
    pub fn set_lists(&self, lists: impl Iterator<Item = (String, usize, u64)>) {
        let lists = lists.map(|(name, entries, read)| (name, [entries as i64, read as i64]));
        *self.lists.lock() = lists.collect();
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.counters(
            "meerkat_spam_refused",
            "Stanzas from other servers that were refused as spam, by reason.",
            &self.refused,
        )?;
        let gauges = [
            (
                "meerkat_spam_list_entries",
                "Entries of each block list.",
                None,
            ),
            (
                "meerkat_spam_list_read_timestamp",
                "Time at which each block list was last read completely, in seconds since the Unix epoch; 0 if never.",
                Some(&Unit::Seconds),
            ),
        ];
        for (index, (name, help, unit)) in gauges.into_iter().enumerate() {
            let mut family = page.family(name, help, unit, MetricType::Gauge)?;
            for (list, values) in self.lists.lock().iter() {
                // The encoder does not escape label values.
                let list = list.replace(['"', '\\', '\n'], "_");
                family
                    .encode_family(&[("list", list.as_str())])?
                    .encode_gauge(&values[index])?;
            }
        }
        Ok(())
    }
}

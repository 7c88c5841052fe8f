//! The cursors of the sinks: how far Kafka and each webhook have processed the outbox.
//!
//! All cursors are one shared item, a JSON object by the sinks' names. It has entries only while
//! there is a webhook with durable events. Kafka alone needs no cursor, because its relay deletes
//! the rows that it has published.

use std::collections::BTreeMap;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_config::KAFKA_SINK;
use meerkat_storage::OutboxPosition;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

/// The progress of each sink that reads the outbox, by its name.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Cursors(pub BTreeMap<String, SinkProgress>);

/// The cursor of a sink, and the outcomes of its latest deliveries.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct SinkProgress {
    /// The sink needs no row up to this position.
    pub position: u64,
    pub last_success: Option<Millis>,
    pub last_error: Option<SinkError>,
    /// Set by a main relay that lacks the sink, and cleared by any node that has it.
    pub is_unclaimed: bool,
}

/// A failed delivery to a sink.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SinkError {
    /// The time of the failure.
    pub time: Millis,
    /// The cause, for the operator. It contains no credentials.
    pub message: String,
}

impl SinkProgress {
    /// Keeps the later value of each field, so the order in which nodes report does not matter.
    pub fn merge(&mut self, other: &SinkProgress) {
        self.position = self.position.max(other.position);
        self.last_success = self.last_success.max(other.last_success);
        self.last_error = self.last_error.take().max(other.last_error.clone());
    }

    /// Records a success, after the last error even if the clock says otherwise.
    pub fn record_success(&mut self, now: Millis) {
        let after_error = self.last_error.as_ref().map_or(0, |error| error.time + 1);
        self.last_success = Some(now.max(after_error));
    }

    pub fn record_error(&mut self, now: Millis, message: String) {
        let time = now.max(self.last_success.unwrap_or(0));
        self.last_error = Some(SinkError { time, message });
    }

    /// Returns the last error, unless a delivery has succeeded since.
    pub fn trouble(&self) -> Option<String> {
        let error = self.last_error.as_ref()?;
        (Some(error.time) >= self.last_success).then(|| error.message.clone())
    }
}

impl Cursors {
    /// Returns whether rows must be kept after Kafka has confirmed them.
    pub fn has_webhooks(&self) -> bool {
        self.0.keys().any(|name| name != KAFKA_SINK)
    }

    /// Returns the position up to which no sink needs a row.
    pub fn lowest(&self) -> OutboxPosition {
        let positions = self.0.values().map(|sink| sink.position);
        OutboxPosition(positions.min().unwrap_or(0))
    }

    /// Confirms that this node has these sinks. A new one gets the rows after `start`.
    pub fn claim(&mut self, sinks: &[&str], start: OutboxPosition) {
        let had_webhooks = self.has_webhooks();
        let needs_cursors = had_webhooks || sinks.iter().any(|name| *name != KAFKA_SINK);
        for name in sinks {
            if let Some(sink) = self.0.get_mut(*name) {
                sink.is_unclaimed = false;
            } else if needs_cursors {
                // While Kafka was the only sink, every row in the outbox was unpublished.
                let owns_all_rows = *name == KAFKA_SINK && !had_webhooks;
                let sink = SinkProgress {
                    position: if owns_all_rows { 0 } else { start.0 },
                    ..SinkProgress::default()
                };
                self.0.insert((*name).to_owned(), sink);
            }
        }
    }

    /// Marks the sinks that this node lacks, and removes those that no other node has claimed for
    /// `grace`. `marked` remembers when each was marked. Returns the names of the removed sinks.
    pub fn remove_unclaimed(
        &mut self,
        own: &[&str],
        marked: &mut BTreeMap<String, Instant>,
        now: Instant,
        grace: Duration,
    ) -> Vec<String> {
        marked.retain(|name, _| self.0.get(name).is_some_and(|sink| sink.is_unclaimed));
        let mut removed = Vec::new();
        self.0.retain(|name, sink| {
            if own.contains(&name.as_str()) {
                return true;
            }
            sink.is_unclaimed = true;
            let is_kept = now - *marked.entry(name.clone()).or_insert(now) < grace;
            if !is_kept {
                removed.push(name.clone());
            }
            is_kept
        });
        removed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn positions(cursors: &Cursors) -> Vec<(&str, u64)> {
        let sinks = cursors.0.iter();
        sinks.map(|(name, sink)| (&**name, sink.position)).collect()
    }

    #[test]
    fn kafka_keeps_its_backlog_when_the_first_webhook_is_added() {
        let mut cursors = Cursors::default();
        cursors.claim(&["kafka"], OutboxPosition(7));
        assert_eq!(cursors, Cursors::default());
        cursors.claim(&["kafka", "crm"], OutboxPosition(9));
        assert_eq!(positions(&cursors), [("crm", 9), ("kafka", 0)]);
    }

    #[test]
    fn new_sink_does_not_inherit_the_backlog_of_a_webhook() {
        let mut cursors = Cursors::default();
        cursors.claim(&["crm"], OutboxPosition(2));
        cursors.claim(&["kafka", "audit", "crm"], OutboxPosition(9));
        assert_eq!(
            positions(&cursors),
            [("audit", 9), ("crm", 2), ("kafka", 9)]
        );
        assert_eq!(cursors.lowest(), OutboxPosition(2));
    }

    #[test]
    fn sink_is_removed_only_when_no_node_claims_it() {
        let (start, grace) = (Instant::now(), Duration::from_mins(1));
        let (mut cursors, mut marked) = (Cursors::default(), BTreeMap::new());
        let mut lead = |cursors: &mut Cursors, seconds| {
            let now = start + Duration::from_secs(seconds);
            cursors.remove_unclaimed(&["kafka"], &mut marked, now, grace)
        };
        for seconds in [0, 100, 200] {
            cursors.claim(&["kafka", "crm"], OutboxPosition(1));
            assert!(lead(&mut cursors, seconds).is_empty());
        }
        assert!(lead(&mut cursors, 259).is_empty());
        assert_eq!(lead(&mut cursors, 260), ["crm"]);
        assert!(!cursors.has_webhooks());
    }
}

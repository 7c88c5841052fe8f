//! A summary of losses whose size does not depend on their number.

use std::collections::BTreeMap;

use meerkat_sources::{Location, Loss};
use serde::{Serialize, Serializer};

/// The number of reasons that are listed for one subject. Many reasons quote a JID.
const REASONS_PER_SUBJECT: usize = 20;
const LOCATIONS_PER_REASON: usize = 3;
const OTHER_REASONS: &str = "other reasons";

/// The groups of each subject, in the order of their first loss.
#[derive(Default)]
pub struct LossSummary(BTreeMap<String, Vec<LossGroup>>);

#[derive(Serialize)]
pub struct LossGroup {
    pub subject: String,
    pub reason: String,
    pub count: u64,
    /// The first places.
    pub locations: Vec<Location>,
}

impl LossSummary {
    pub fn add(&mut self, loss: Loss) {
        let groups = self.0.entry(loss.subject.clone()).or_default();
        let known = groups.iter().position(|group| group.reason == loss.reason);
        let index = known.unwrap_or(groups.len().min(REASONS_PER_SUBJECT));
        if index == groups.len() {
            groups.push(LossGroup {
                subject: loss.subject,
                reason: match index {
                    REASONS_PER_SUBJECT => OTHER_REASONS.to_owned(),
                    _ => loss.reason,
                },
                count: 0,
                locations: Vec::new(),
            });
        }
        let group = &mut groups[index];
        group.count += loss.count;
        if group.locations.len() < LOCATIONS_PER_REASON && !group.locations.contains(&loss.location)
        {
            group.locations.push(loss.location);
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn groups(&self) -> impl Iterator<Item = &LossGroup> {
        self.0.values().flatten()
    }
}

impl Serialize for LossSummary {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.groups())
    }
}

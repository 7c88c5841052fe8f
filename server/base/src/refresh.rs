//! The state of what the server copies from outside: directories, lists, keys and files. The last
//! copy stays in use after a failure, so only `meerkat_refresh_failing` and the log show one.

use std::sync::{Arc, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::string_enum;

/// A source that is queried only on demand may have recovered unnoticed, so its failure counts only
/// for this long. Keys and metadata are fetched every ten minutes while they are in use.
const ON_DEMAND_FAILURE_LASTS: Duration = Duration::from_mins(15);

/// The trackers of this process that have recorded an outcome.
static TRACKERS: Mutex<Vec<Weak<Tracked>>> = Mutex::new(Vec::new());

string_enum! {
    /// The kind of a source.
    pub enum RefreshKind {
        /// The users and groups of a domain's LDAP directory.
        Directory = "directory",
        /// A block list against spam.
        SpamList = "spam_list",
        /// A file that is read again while the server runs.
        File = "file",
        /// The requests to an external authentication backend.
        Authentication = "authentication",
        /// The public keys or the metadata of a token issuer.
        Issuer = "issuer",
        /// Temporary credentials for a cloud service.
        Credentials = "credentials",
    }
}

/// The state of one source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Refresh {
    /// Its kind.
    pub kind: RefreshKind,
    /// A metric's label, so it contains no secret.
    pub name: String,
    /// Whether the last attempt failed.
    pub is_failing: bool,
}

/// Reports the state of a source from its first outcome until the tracker is dropped.
#[derive(Debug)]
pub struct RefreshTracker(Arc<Tracked>);

#[derive(Debug)]
struct Tracked {
    kind: RefreshKind,
    name: String,
    /// The time of the last attempt, and whether it failed.
    last: Mutex<Option<(Instant, bool)>>,
}

impl RefreshTracker {
    /// Creates a tracker, which is not listed before its first outcome.
    pub fn new(kind: RefreshKind, name: impl Into<String>) -> RefreshTracker {
        let (name, last) = (name.into(), Mutex::default());
        RefreshTracker(Arc::new(Tracked { kind, name, last }))
    }

    /// Records the outcome of an attempt. Returns true at the first failure of a series and at the
    /// recovery, which the caller should log.
    pub fn record(&self, has_failed: bool) -> bool {
        let before = self.0.last.lock().replace((Instant::now(), has_failed));
        if before.is_none() {
            let mut trackers = TRACKERS.lock();
            trackers.retain(|tracker| tracker.strong_count() > 0);
            trackers.push(Arc::downgrade(&self.0));
        }
        before.is_some_and(|(_, had_failed)| had_failed) != has_failed
    }
}

impl RefreshKind {
    fn is_on_demand(self) -> bool {
        matches!(
            self,
            Self::Authentication | Self::Issuer | Self::Credentials
        )
    }
}

/// Returns the state of all trackers. Several can have the same kind and name.
pub fn tracked() -> Vec<Refresh> {
    let trackers = Vec::from_iter(TRACKERS.lock().iter().filter_map(Weak::upgrade));
    let state = |tracked: &Arc<Tracked>| Refresh {
        kind: tracked.kind,
        name: tracked.name.clone(),
        is_failing: tracked.last.lock().is_some_and(|(time, has_failed)| {
            has_failed && (!tracked.kind.is_on_demand() || time.elapsed() < ON_DEMAND_FAILURE_LASTS)
        }),
    };
    trackers.iter().map(state).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_failing(name: &str) -> Option<bool> {
        Some(tracked().iter().find(|it| it.name == name)?.is_failing)
    }

    #[test]
    fn tracker_is_listed_from_its_first_outcome_until_it_is_dropped() {
        let tracker = RefreshTracker::new(RefreshKind::File, "listed");
        assert_eq!(is_failing("listed"), None);
        let changes = [false, true, true, false, true].map(|failed| tracker.record(failed));
        assert_eq!(changes, [false, true, false, true, true]);
        assert_eq!(is_failing("listed"), Some(true));
        drop(tracker);
        assert_eq!(is_failing("listed"), None);
    }

    #[tokio::test(start_paused = true)]
    async fn only_the_failure_of_an_on_demand_source_lapses() {
        let file = RefreshTracker::new(RefreshKind::File, "file");
        let keys = RefreshTracker::new(RefreshKind::Issuer, "keys");
        assert!(file.record(true) && keys.record(true));
        assert_eq!(is_failing("keys"), Some(true));
        tokio::time::advance(ON_DEMAND_FAILURE_LASTS).await;
        assert_eq!(["file", "keys"].map(is_failing), [Some(true), Some(false)]);
    }
}

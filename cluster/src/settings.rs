//! Cluster timeouts and limits, with their valid ranges.

use std::time::Duration;

/// Cluster settings that an operator can tune. [`Settings::check`] validates them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    /// Interval between the leader's heartbeats: 20 ms to 5 s.
    pub heartbeat: Duration,
    /// Minimum election timeout: at least 3 heartbeats. A follower starts an election after a
    /// random time between this and `election_max` without contact with a leader.
    pub election_min: Duration,
    /// Maximum election timeout: greater than `election_min`, and at most 60 s.
    pub election_max: Duration,
    /// Time after which an unresponsive node is declared down: from `election_max` to 60 s.
    pub node_timeout: Duration,
    /// How long a bind waits for a quorum before it fails: 100 ms to 60 s.
    pub quorum_wait: Duration,
    /// Time after which an unresponsive voter is replaced by a learner: at least `node_timeout`.
    pub replace_voter_after: Duration,
    /// Maximum number of voters: 1, 3 or 5. If `None`, only the number of nodes determines it.
    pub voters: Option<usize>,
    /// Log growth since the last snapshot that triggers a new one: 64 KiB to 1 GiB. If the last
    /// snapshot is larger, its size applies instead.
    pub snapshot_after_bytes: u64,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            heartbeat: Duration::from_millis(100),
            election_min: Duration::from_millis(300),
            election_max: Duration::from_millis(600),
            node_timeout: Duration::from_millis(3500),
            quorum_wait: Duration::from_secs(3),
            replace_voter_after: Duration::from_secs(30),
            voters: None,
            snapshot_after_bytes: 32 * 1024 * 1024,
        }
    }
}

/// A setting that is out of range. The text names the setting and its valid range.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BadSetting(pub &'static str);

impl Settings {
    /// Validates the settings, and reports the first one that is out of range.
    pub fn check(&self) -> Result<(), BadSetting> {
        let max = Duration::from_mins(1);
        let bounds = [
            (
                (Duration::from_millis(20)..=Duration::from_secs(5)).contains(&self.heartbeat),
                "heartbeat: 20 ms to 5 s",
            ),
            (
                self.election_min >= self.heartbeat * 3,
                "election_min: at least 3 heartbeats",
            ),
            (
                self.election_max > self.election_min,
                "election_max: more than election_min",
            ),
            (self.election_max <= max, "election_max: at most 60 s"),
            (
                (self.election_max..=max).contains(&self.node_timeout),
                "node_timeout: from election_max to 60 s",
            ),
            (
                (Duration::from_millis(100)..=max).contains(&self.quorum_wait),
                "quorum_wait: 100 ms to 60 s",
            ),
            (
                self.replace_voter_after >= self.node_timeout,
                "replace_voter_after: at least node_timeout",
            ),
            (
                self.voters.is_none_or(|v| [1, 3, 5].contains(&v)),
                "voters: 1, 3 or 5",
            ),
            (
                (64 * 1024..=1024 * 1024 * 1024).contains(&self.snapshot_after_bytes),
                "snapshot_after_bytes: 64 KiB to 1 GiB",
            ),
        ];
        match bounds.iter().find(|(is_kept, _)| !is_kept) {
            Some((_, words)) => Err(BadSetting(words)),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_are_valid_and_out_of_range_values_are_rejected() {
        assert_eq!(Settings::default().check(), Ok(()));
        let refused = |change: fn(&mut Settings)| {
            let mut settings = Settings::default();
            change(&mut settings);
            assert!(settings.check().is_err(), "{settings:?}");
        };
        refused(|s| s.heartbeat = Duration::ZERO);
        refused(|s| s.election_min = s.heartbeat);
        refused(|s| s.election_max = s.election_min);
        refused(|s| s.node_timeout = Duration::from_millis(200));
        refused(|s| s.quorum_wait = Duration::ZERO);
        refused(|s| s.replace_voter_after = Duration::ZERO);
        refused(|s| s.voters = Some(2));
        refused(|s| s.snapshot_after_bytes = 1);
    }
}

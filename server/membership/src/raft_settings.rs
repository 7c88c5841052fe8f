//! Converts `[cluster]` to the settings of the `cluster` crate.

use std::time::Duration;

pub fn raft_settings(config: &meerkat_config::Cluster) -> cluster::Settings {
    let millis = |millis: u32| Duration::from_millis(millis.into());
    cluster::Settings {
        heartbeat: millis(config.heartbeat_ms),
        election_min: millis(config.election_min_ms),
        election_max: millis(config.election_max_ms),
        node_timeout: millis(config.node_timeout_ms),
        quorum_wait: millis(config.quorum_wait_ms),
        replace_voter_after: Duration::from_secs(config.replace_voter_seconds.into()),
        voters: config.voters.map(|voters| voters as usize),
        snapshot_after_bytes: config.snapshot_bytes,
    }
}

/// `config` does not depend on `cluster`, so it repeats these rules.
#[cfg(test)]
mod tests {
    use std::path::Path;

    use meerkat_config::{Cluster, Domain};

    use super::*;

    type Setter = fn(&mut Cluster, u32);

    #[test]
    fn configuration_accepts_the_same_settings_as_the_cluster() {
        let keys: [(&str, Setter); 8] = [
            ("heartbeat_ms", |all, n| all.heartbeat_ms = n),
            ("election_min_ms", |all, n| all.election_min_ms = n),
            ("election_max_ms", |all, n| all.election_max_ms = n),
            ("node_timeout_ms", |all, n| all.node_timeout_ms = n),
            ("quorum_wait_ms", |all, n| all.quorum_wait_ms = n),
            ("replace_voter_seconds", |all, n| {
                all.replace_voter_seconds = n
            }),
            ("voters", |all, n| all.voters = Some(n)),
            ("snapshot_bytes", |all, n| all.snapshot_bytes = n.into()),
        ];
        let edges = [1, 3, 5, 20, 100, 300, 600, 3_500, 30_000, 60_000, 65_536];
        for (key, set) in keys {
            for value in edges.into_iter().flat_map(|edge| edge - 1..=edge + 1) {
                let mut config = Cluster::default();
                set(&mut config, value);
                let text = format!("cluster.{key} = {value}");
                let parsed = meerkat_config::parse(&text, Path::new("test"), &[]);
                assert_eq!(
                    parsed.is_ok(),
                    raft_settings(&config).check().is_ok(),
                    "{text}"
                );
            }
        }
    }

    #[test]
    fn reserved_domain_cannot_be_configured() {
        assert!(cluster::RESERVED_DOMAIN.parse::<Domain>().is_err());
    }
}

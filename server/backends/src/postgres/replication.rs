//! The replication mode as `meerkatctl doctor` reports it (docs/configure/postgres-ha.md).

use meerkat_base::finding::Finding;
use sqlx::postgres::PgConnection;

const CHECK: &str = "replication";

/// The default `application_name` of programs that stream the WAL, but cannot be promoted.
const ARCHIVERS: [&str; 8] = [
    "pg_receivewal",
    "pg_receivexlog",
    "pg_recvlogical",
    "pg_basebackup",
    "barman_receive_wal",
    "barman_streaming_backup",
    "wal-g",
    "pghoard",
];

/// Amazon RDS and Aurora define settings with the prefix `rds.`.
const SETTINGS: &str =
    "SELECT current_setting('synchronous_standby_names'), current_setting('synchronous_commit'),
    EXISTS (SELECT FROM pg_settings WHERE name LIKE 'rds.%')";

/// The receivers that commits may wait for, and whether each is known to be no standby. Only
/// logical replication is connected to a database. An archiver replays nothing, which only members
/// of `pg_monitor` can see.
const RECEIVERS: &str = "SELECT coalesce(r.application_name, ''), a.datid IS NOT NULL OR (flush_lsn IS NOT NULL AND replay_lsn IS NULL)
    FROM pg_stat_replication AS r JOIN pg_stat_activity AS a USING (pid)
    WHERE current_setting('synchronous_standby_names') = '' OR coalesce(sync_state IN ('sync', 'quorum'), true)";

pub async fn examine(connection: &mut PgConnection) -> Result<Finding, sqlx::Error> {
    let (names, commit, is_rds): (String, String, bool) =
        sqlx::query_as(SETTINGS).fetch_one(&mut *connection).await?;
    let receivers: Vec<(String, bool)> = sqlx::query_as(RECEIVERS).fetch_all(connection).await?;
    let (mut standbys, mut others) = (Vec::new(), Vec::new());
    for (name, is_no_standby) in receivers {
        if is_no_standby || ARCHIVERS.contains(&name.as_str()) {
            others.push(name);
        } else {
            standbys.push(name);
        }
    }
    if names.is_empty() {
        return Ok(finding(&names, &commit, standbys.len(), is_rds));
    }
    let confirming = synchronous_standbys(&names, &[&standbys[..], &others].concat());
    others.retain(|name| is_listed(&names, name));
    Ok(
        if confirming > 0 && !others.is_empty() && commit != "local" {
            Finding::warning(
                CHECK,
                format!(
                    "commits may be confirmed by {}, which is no standby (synchronous_standby_names = '{names}'): a \
                 failover can lose acknowledged messages",
                    others.join(", ")
                ),
                "list only standbys in synchronous_standby_names",
            )
        } else {
            finding(&names, &commit, confirming, is_rds)
        },
    )
}

/// Returns the number of connected standbys that `synchronous_standby_names` lists, or 0 if they
/// are fewer than it requires. Without the role `pg_monitor`, a user sees a standby's name but not
/// its state.
fn synchronous_standbys(setting: &str, connected: &[String]) -> usize {
    let (method, _) = setting.split_once('(').unwrap_or_default();
    let required = method
        .split_whitespace()
        .find_map(|word| word.parse().ok())
        .unwrap_or(1);
    let listed = connected
        .iter()
        .filter(|standby| is_listed(setting, standby))
        .count();
    if listed >= required { listed } else { 0 }
}

fn is_listed(setting: &str, standby: &str) -> bool {
    let list = setting.split_once('(').map_or(setting, |(_, list)| list);
    let mut names = list
        .split([',', ')'])
        .map(|name| name.trim().trim_matches('"'));
    names.any(|name| name == "*" || (!name.is_empty() && name.eq_ignore_ascii_case(standby)))
}

fn finding(names: &str, commit: &str, standbys: usize, is_rds: bool) -> Finding {
    const LOSS: &str =
        "a failover loses the acknowledged messages that the standby has not received";
    let settings = format!("synchronous_standby_names = '{names}', synchronous_commit = {commit}");
    match (names.is_empty(), standbys) {
        (false, _) if commit == "local" => Finding::warning(
            CHECK,
            format!("asynchronous ({settings}): {LOSS}"),
            "set synchronous_commit = on for this database",
        ),
        (false, 0) => Finding::failed(
            CHECK,
            format!(
                "synchronous ({settings}), but too few of these standbys are connected: every commit waits"
            ),
            "start a standby, or clear synchronous_standby_names",
        ),
        (false, _) if names.contains('*') => Finding::ok(
            CHECK,
            format!(
                "synchronous ({settings}), standbys connected: {standbys}; a failover loses no acknowledged message, \
                 unless one of them is a WAL archiver under another name"
            ),
        ),
        (false, _) => Finding::ok(
            CHECK,
            format!(
                "synchronous ({settings}), standbys connected: {standbys}; a failover loses no acknowledged message"
            ),
        ),
        (true, _) if is_rds => Finding::ok(
            CHECK,
            "managed by Amazon RDS: a Multi-AZ or Aurora failover loses no acknowledged message, but promoting a read \
             replica can",
        ),
        (true, 0) => Finding::ok(
            CHECK,
            "none: no standby is connected, so the data is on this server only",
        ),
        (true, _) => Finding::warning(
            CHECK,
            format!("asynchronous, standbys connected: {standbys}; {LOSS}"),
            "enable synchronous replication (docs/configure/postgres-ha.md)",
        ),
    }
}

#[cfg(test)]
mod tests {
    use meerkat_base::finding::Level;

    use super::*;

    #[test]
    fn only_listed_standbys_in_the_required_number_are_synchronous() {
        let connected = ["db2".to_owned(), "pg-3".to_owned()];
        for (setting, expected) in [
            ("db1", 0),
            ("DB2", 1),
            ("\"pg-3\"", 1),
            ("*", 2),
            ("2 (db1, db2)", 0),
            ("FIRST 2 (db2,\"pg-3\")", 2),
            ("ANY 1 (\"db1\",\"db2\")", 1),
        ] {
            assert_eq!(
                synchronous_standbys(setting, &connected),
                expected,
                "{setting}"
            );
        }
    }

    #[test]
    fn each_mode_is_named_with_its_risk() {
        for (names, commit, standbys, is_rds, level, mode) in [
            ("", "on", 0, false, Level::Ok, "none"),
            ("", "on", 1, false, Level::Warning, "asynchronous"),
            ("db2", "local", 1, false, Level::Warning, "asynchronous"),
            ("db2", "on", 1, false, Level::Ok, "synchronous"),
            ("*", "on", 0, false, Level::Failed, "synchronous"),
            ("", "on", 1, true, Level::Ok, "managed"),
        ] {
            let found = finding(names, commit, standbys, is_rds);
            assert!(
                found.level == level && found.seen.starts_with(mode),
                "{found:?}"
            );
        }
    }
}

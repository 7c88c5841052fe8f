//! The results of `meerkatctl db status`, `db accept` and `db restore`.

use std::collections::{BTreeMap, BTreeSet};

use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::SchemaStatus;
use meerkat_storage::leases::LeaseStatus;
use meerkat_storage::schema::DatabaseClient;
use serde::Serialize;

/// The status of a database.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DatabaseStatus {
    /// The backend's name, as in `storage.main`.
    pub store: &'static str,
    /// The database's location, without a password.
    pub place: String,
    /// The database software and its version.
    pub software: String,
    /// The finished schema version, or 0 if there is no schema yet.
    pub schema: i64,
    /// The newest schema version that this binary supports.
    pub newest_schema: i64,
    /// The newest schema version that nodes can use. It exceeds `schema` while older releases are
    /// still supported.
    pub prepared_schema: i64,
    /// The time since which all running nodes have supported the prepared schema, in milliseconds
    /// since the Unix epoch. `None` if the upgrade is finished, or will not finish automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new_since: Option<Millis>,
    /// The time at which the upgrade finishes automatically, in milliseconds since the Unix epoch.
    /// `None` if it is finished, or will not finish automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishes: Option<Millis>,
    /// The running nodes, for a database that several can share.
    pub servers: Vec<DatabaseClient>,
    /// The size of the database, without SQLite's write-ahead log.
    pub bytes: u64,
    /// The size of SQLite's write-ahead log file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wal_bytes: Option<u64>,
    /// The size of the part of that log that has not been checkpointed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wal_backlog_bytes: Option<u64>,
    /// The number of accounts.
    pub accounts: u64,
    /// The number of stored messages.
    pub messages: u64,
    /// The number of offline queue entries. A message counts once for each account for which it is
    /// pending.
    pub waiting: u64,
    /// The number of messages not yet in the full-text index, or `None` if full-text search is
    /// disabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unindexed: Option<u64>,
    /// The holder of each job that runs on only one node at a time.
    pub leases: Vec<LeaseStatus>,
}

/// The database that `meerkatctl db accept` accepted.
#[derive(Debug, Serialize)]
pub struct AcceptedDatabase {
    /// The host that serves the database.
    pub host: String,
    /// PostgreSQL's system identifier, which is too large for a number in JSON.
    pub system: String,
    /// PostgreSQL's timeline id, which increases with each promotion.
    pub timeline: u32,
    /// The generation that the acceptance started.
    pub generation: u64,
}

/// The changes with which a restore keeps the access ended that has ended since the backup.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AccessChanges {
    /// The affected accounts, names or IDs, by the kind of change.
    pub changes: BTreeMap<String, BTreeSet<String>>,
    /// The reason why the replaced database was unusable, so that the API tokens are suspended.
    pub not_carried_over: Option<String>,
}

impl DatabaseStatus {
    /// Describes the space that the database takes on its disk.
    pub fn size(&self) -> String {
        let wal = self.wal_bytes.unwrap_or(0);
        let total = (self.bytes + wal).div_ceil(1 << 20);
        match wal >> 20 {
            0 => format!("{total} MB"),
            wal => format!("{total} MB, including {wal} MB of WAL"),
        }
    }

    /// Returns the finished, prepared and newest schema versions.
    pub fn schema_status(&self) -> SchemaStatus {
        let [version, prepared, newest] = [self.schema, self.prepared_schema, self.newest_schema]
            .map(|version| u32::try_from(version).unwrap_or_default());
        SchemaStatus {
            version,
            prepared,
            newest,
        }
    }

    /// Sets the time at which the upgrade finishes automatically. `delay` is the configured time
    /// after `new_since`, or `None` if upgrades are finished only by the operator.
    pub fn with_finish_delay(self, delay: Option<Duration>) -> DatabaseStatus {
        let finishes = self
            .new_since
            .zip(delay)
            .map(|(since, delay)| since + delay.as_millis() as Millis);
        DatabaseStatus { finishes, ..self }
    }
}

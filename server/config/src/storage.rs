//! `[storage]`.

use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::values::{Limit, Secret};
use crate::{Kafka, S3, words};

settings! {
    /// The database and other storage backends.
    pub struct Storage {
        /// The main database: "sqlite", "postgres", or "memory" (for tests; all data is lost at
        /// shutdown). If this key is unset, `storage.postgres.url` selects "postgres", unless the
        /// SQLite database already has data.
        restart main: MainStore = MainStore::Sqlite;
        /// The maximum number of queued database writes. Further writes fail with a temporary error
        /// (type `wait`).
        restart waiting_writes: u32 = 16_384, in 64..=1_000_000;
        /// The maximum total size of queued database writes.
        restart waiting_bytes: u64 = 64 << 20, in 1 << 20..=64 << 30;
        /// The maximum number of accounts whose existence, block list and similar data are cached
        /// in memory. Default: 100,000, plus two for each session of the node.
        restart cached_accounts: Option<u32> = None, in 1..=100_000_000, like "100_000";
        /// The time after which a schema upgrade is finished automatically, counted while only this
        /// release uses the database. Earlier releases cannot use the database afterwards. With
        /// "none", the operator finishes it. See docs/operate/upgrade.md.
        now finish_upgrade_hours: Limit = Limit::AtMost(24), in 1..=8_760;
        /// SQLite, the embedded database.
        section sqlite: Sqlite = Sqlite::default();
        /// Daily backups of the SQLite database and its files. See docs/operate/backup.md.
        section backup: BackupSettings = BackupSettings::default();
        /// PostgreSQL, which several nodes can share.
        section postgres: Postgres = Postgres::default();
        /// An optional Redis server or cluster that nodes share. With PostgreSQL it caches the
        /// account data needed to route messages. With any database it counts failed logins across
        /// all nodes. While Redis is unavailable or slow, the database is queried instead.
        section redis: Redis = Redis::default();
        /// Disk storage for uploads.
        section disk: Disk = Disk::default();
        /// A bucket on Amazon S3 or a compatible service. `modules.upload.store = "s3"` uses it for
        /// uploads, and `modules.mam.cold.store = "s3"` for the cold archive. Existing objects are
        /// served even without these settings.
        section s3: S3 = S3::default();
        /// The event stream: publishes server events to Apache Kafka topics.
        section kafka: Kafka = Kafka::default();
    }
    as_written {
        /// Whether `postgres.url` is set and `main` is not.
        main_is_implied: bool;
    }
}

/// A warning that `storage.postgres.url` is ignored although `storage.main` is unset.
#[derive(Debug)]
pub struct IgnoredPostgresUrl {
    sqlite: PathBuf,
}

impl IgnoredPostgresUrl {
    /// The recommended action.
    pub const ADVICE: &str = "to move to PostgreSQL, stop the server, run `meerkatctl db copy --from sqlite --to postgres` \
         and set storage.main = \"postgres\"; to stay, set storage.main = \"sqlite\"";

    /// Explains why the URL is ignored.
    pub fn cause(&self) -> String {
        if cfg!(feature = "postgres") {
            format!(
                "storage.postgres.url is NOT used, because the SQLite database {} already has data and storage.main is \
                 not set",
                self.sqlite.display()
            )
        } else {
            "storage.postgres.url is NOT used, because this binary was built without PostgreSQL"
                .to_owned()
        }
    }
}

impl fmt::Display for IgnoredPostgresUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.cause(), Self::ADVICE)
    }
}

impl Storage {
    /// Selects PostgreSQL if `main` is unset and a URL is set. `choose_main` may revise this
    /// choice.
    pub(crate) fn imply_main(&mut self) {
        self.main_is_implied.0 = self.postgres.url.is_some();
        if self.main_is_implied.0 && cfg!(feature = "postgres") {
            self.main = MainStore::Postgres;
        }
    }

    /// Completes the choice of the store once the data directory is known. A URL alone never hides
    /// existing data.
    pub fn choose_main(&mut self, data_dir: &Path, sqlite_has_data: fn(&Path) -> bool) {
        if self.main_is_implied.0
            && self.main == MainStore::Postgres
            && sqlite_has_data(&self.sqlite_path(data_dir))
        {
            self.main = MainStore::Sqlite;
        }
    }

    /// Returns a warning if `main` is unset and SQLite is used despite a PostgreSQL URL.
    pub fn ignored_postgres_url(&self, data_dir: &Path) -> Option<IgnoredPostgresUrl> {
        let is_ignored = self.main_is_implied.0 && self.main == MainStore::Sqlite;
        is_ignored.then(|| IgnoredPostgresUrl {
            sqlite: self.sqlite_path(data_dir),
        })
    }

    /// Returns the path of the SQLite database.
    pub fn sqlite_path(&self, data_dir: &Path) -> PathBuf {
        self.sqlite
            .path
            .clone()
            .unwrap_or_else(|| data_dir.join("meerkat.db"))
    }

    /// Describes the main store for the log, without secrets.
    pub fn describe_main(&self, data_dir: &Path) -> String {
        match self.main {
            MainStore::Sqlite => {
                let path = self.sqlite_path(data_dir);
                format!(
                    "SQLite, {}",
                    std::path::absolute(&path).unwrap_or(path).display()
                )
            }
            MainStore::Postgres => "PostgreSQL (storage.postgres.url)".to_owned(),
            MainStore::Memory => "memory; all data is lost when the server stops".to_owned(),
        }
    }

    /// Returns the number of file descriptors that the main store's pool may use.
    pub fn pool_descriptors(&self) -> u32 {
        match self.main {
            MainStore::Postgres => self.postgres.connections,
            // A reader opens the database and its write-ahead log.
            MainStore::Sqlite => 2 * self.sqlite.readers,
            MainStore::Memory => 0,
        }
    }

    /// Returns the delay after which a schema upgrade is finished automatically, or `None` if that
    /// is disabled.
    pub fn finish_after(&self) -> Option<Duration> {
        let hours = self.finish_upgrade_hours.at_most();
        hours.map(|hours| Duration::from_secs(hours.saturating_mul(3_600)))
    }
}

words! {
    /// The main database backend.
    pub enum MainStore {
        Sqlite = "sqlite",
        Postgres = "postgres",
        Memory = "memory",
    }
}

settings! {
    /// SQLite, the embedded database.
    pub struct Sqlite {
        /// The database file. Default: `meerkat.db` in the data directory.
        restart path: Option<PathBuf> = None, like "\"/var/lib/meerkat/meerkat.db\"";
        /// The number of read connections, in addition to the one write connection.
        restart readers: u32 = 4, in 1..=256;
        /// Allow creating the database on a network file system (NFS, SMB, FUSE). If two servers
        /// write to the same file there, they corrupt it.
        restart network_disk: bool = false;
    }
}

settings! {
    /// Daily backups of the SQLite database and its files.
    pub struct BackupSettings {
        /// The directory in which the server creates a backup every day. If unset, it creates none.
        /// Each date in UTC gets one, at midnight or a minute after the start. Backups share their
        /// uploads through hard links. A backup fails, and the old ones stay, if all accounts have
        /// disappeared, or unless 1 GiB (or 5% of a smaller disk) remains free.
        now path: Option<PathBuf> = None, like "\"/var/backups/meerkat/daily\"";
        /// The number of daily backups to keep.
        now keep: u32 = 7, in 1..=3_650;
    }
}

settings! {
    /// PostgreSQL, which several nodes can share.
    pub struct Postgres {
        /// The connection URL, as "postgres://USER:PASSWORD@HOST:PORT/DATABASE". With several
        /// hosts, as "HOST:PORT,HOST:PORT", Meerkat connects to the writable primary.
        /// `?sslmode=verify-full` requires TLS and a valid certificate for the host, and
        /// `?sslrootcert=FILE` does so with a CA besides the system's. The password is masked in
        /// all output. With `storage.main = "sqlite"`, only `meerkatctl db copy` uses this URL.
        restart url: Option<Secret> = None, like "\"postgres://meerkat:meerkat@127.0.0.1:5432/meerkat\"";
        /// The size of the connection pool, in addition to the one connection that saves messages.
        restart connections: u32 = 10, in 2..=1_000;
        /// The time that a read or write waits for a pooled connection before it fails.
        restart acquire_seconds: u32 = 5, in 1..=300;
        /// The timeout for opening a connection.
        restart connect_seconds: u32 = 5, in 1..=300;
        /// The timeout for one SQL statement.
        restart statement_seconds: u32 = 10, in 1..=3600;
        /// The target size of a partition of the messages. A month that is expected to exceed it is
        /// split into partitions of one or more days.
        restart partition_bytes: u64 = 256 << 30, in 1 << 20..=1 << 44;
    }
}

settings! {
    /// An optional Redis server or cluster that nodes share. With PostgreSQL it caches the account
    /// data needed to route messages. With any database it counts failed logins across all nodes.
    /// While Redis is unavailable or slow, the database is queried instead.
    pub struct Redis {
        /// The connection URL, as "redis://USER:PASSWORD@HOST:PORT/DATABASE", or with "rediss://"
        /// for TLS. Separate the servers of a Redis Cluster with commas:
        /// "redis://ONE:6379,TWO:6379". The password is masked in all output. If unset, Redis is
        /// not used.
        restart url: Option<Secret> = None, like "\"redis://127.0.0.1:6379\"";
        /// The password, if it is not in `url`.
        restart password: Option<Secret> = None, like "\"secret\"";
        /// The PEM file with the CA certificates to trust for Redis. If no URL has "rediss://", it
        /// enables TLS for all. Default: the system's CAs.
        restart authority: Option<PathBuf> = None, like "\"/etc/meerkat/redis-ca.pem\"";
        /// Connect to a Redis Cluster.
        restart cluster: bool = false;
        /// The Redis Sentinels that monitor the primary, as
        /// "redis://USER:PASSWORD@ONE:26379,TWO:26379", or with "rediss://" for TLS. The host in
        /// `url` is then the name under which they monitor the primary:
        /// "redis://USER:PASSWORD@mymaster".
        restart sentinel_url: Option<Secret> = None, like "\"redis://one:26379,two:26379,three:26379\"";
        /// The password of the Sentinels, if it is not in `sentinel_url`.
        restart sentinel_password: Option<Secret> = None, like "\"secret\"";
        /// The timeout for a Redis request, after which the database is queried instead.
        restart timeout_ms: u32 = 5, in 1..=1_000;
        /// The time for which an account is cached in Redis.
        restart account_seconds: u32 = 60, in 1..=3_600;
        /// The maximum size of a cached account, including its contacts. Larger accounts are read
        /// from the database.
        restart account_bytes: u32 = 64 << 10, in 1_024..=16 << 20;
    }
}

settings! {
    /// Disk storage for uploads.
    pub struct Disk {
        /// The directory for uploaded files. Default: `uploads` in the data directory.
        restart path: Option<PathBuf> = None, like "\"/var/lib/meerkat/uploads\"";
    }
}

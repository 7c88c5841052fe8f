//! `[storage]`.

use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::values::{Limit, Secret};
use crate::{Kafka, S3, words};

settings! {
    /// Where everything durable is kept.
    pub struct Storage {
        /// The main store: "sqlite" or "postgres". ("memory" forgets everything when the server stops, for tests.)
        /// If this key is not set, storage.postgres.url selects "postgres", unless the SQLite database already has data.
        restart main: MainStore = MainStore::Sqlite;
        /// Writes that may wait for their transaction; those beyond are refused with `wait`.
        restart waiting_writes: u32 = 16_384, in 64..=1_000_000;
        /// The same in bytes.
        restart waiting_bytes: u64 = 64 << 20, in 1 << 20..=64 << 30;
        /// Accounts of which existence, block list and the like are remembered.
        restart cached_accounts: u32 = 100_000, in 1..=100_000_000;
        /// Hours in which only servers of this release have used the database, after which its schema is finished and
        /// no earlier release can use it any more (docs/operate/upgrade.md); or "none": when an operator says so.
        now finish_upgrade_hours: Limit = Limit::AtMost(24), in 1..=8_760;
        /// The embedded database.
        section sqlite: Sqlite = Sqlite::default();
        /// A PostgreSQL database, which several servers may share.
        section postgres: Postgres = Postgres::default();
        /// A Redis server or cluster: what several servers share besides, and can do without.
        section redis: Redis = Redis::default();
        /// The folder of uploads.
        section disk: Disk = Disk::default();
        /// A bucket for uploads, at Amazon S3 or whoever speaks its protocol.
        section s3: S3 = S3::default();
        /// The event stream: topics of an Apache Kafka, of which others learn what happens here.
        section kafka: Kafka = Kafka::default();
    }
    noted {
        /// Whether `postgres.url` is set and `main` is not.
        main_is_implied
    }
}

/// A PostgreSQL URL that selects nothing, although `storage.main` is not set.
#[derive(Debug)]
pub struct IgnoredPostgresUrl {
    sqlite: PathBuf,
}

impl IgnoredPostgresUrl {
    pub const ADVICE: &str = "to move to PostgreSQL, stop the server, run `meerkatctl db copy --from sqlite --to postgres` \
         and set storage.main = \"postgres\"; to stay, set storage.main = \"sqlite\"";

    pub fn cause(&self) -> String {
        match cfg!(feature = "postgres") {
            true => format!(
                "storage.postgres.url is NOT used, because the SQLite database {} already has data and storage.main is \
                 not set",
                self.sqlite.display()
            ),
            false => {
                "storage.postgres.url is NOT used, because this binary was built without PostgreSQL"
                    .to_owned()
            }
        }
    }
}

impl fmt::Display for IgnoredPostgresUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.cause(), Self::ADVICE)
    }
}

impl Storage {
    /// For a configuration without `main`: a PostgreSQL URL selects PostgreSQL, until `choose_main` knows better.
    pub(crate) fn imply_main(&mut self) {
        self.main_is_implied.0 = self.postgres.url.is_some();
        if self.main_is_implied.0 && cfg!(feature = "postgres") {
            self.main = MainStore::Postgres;
        }
    }

    /// Completes the choice of the store once the data directory is known. A URL alone never hides existing data.
    pub fn choose_main(&mut self, data_dir: &Path, sqlite_has_data: fn(&Path) -> bool) {
        if self.main_is_implied.0
            && self.main == MainStore::Postgres
            && sqlite_has_data(&self.sqlite_path(data_dir))
        {
            self.main = MainStore::Sqlite;
        }
    }

    pub fn ignored_postgres_url(&self, data_dir: &Path) -> Option<IgnoredPostgresUrl> {
        let is_ignored = self.main_is_implied.0 && self.main == MainStore::Sqlite;
        is_ignored.then(|| IgnoredPostgresUrl {
            sqlite: self.sqlite_path(data_dir),
        })
    }

    pub fn sqlite_path(&self, data_dir: &Path) -> PathBuf {
        self.sqlite
            .path
            .clone()
            .unwrap_or_else(|| data_dir.join("meerkat.db"))
    }

    /// The main store, for the log. It has no secrets.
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

    /// After which time the schema is finished by itself, if it is.
    pub fn finish_after(&self) -> Option<Duration> {
        let hours = self.finish_upgrade_hours.at_most();
        hours.map(|hours| Duration::from_secs(hours.saturating_mul(3_600)))
    }
}

words! {
    /// A store that can keep everything durable.
    pub enum MainStore {
        Sqlite = "sqlite",
        Postgres = "postgres",
        Memory = "memory",
    }
}

settings! {
    /// The embedded database.
    pub struct Sqlite {
        /// The file. Absent: meerkat.db in the data folder.
        restart path: Option<PathBuf> = None, like "\"/var/lib/meerkat/meerkat.db\"";
        /// Connections that read at the same time, beside the one that writes.
        restart readers: u32 = 4, in 1..=256;
        /// Whether the file may be made on a disk that other machines can have, too (NFS, SMB, FUSE). Two servers that
        /// write it there damage it.
        restart network_disk: bool = false;
    }
}

settings! {
    /// A PostgreSQL database, which several servers may share.
    pub struct Postgres {
        /// Where it is, as "postgres://USER:PASSWORD@HOST:PORT/DATABASE"; of several hosts, as "HOST:PORT,HOST:PORT",
        /// the one counts that can be written. `?sslmode=verify-full` insists on TLS and a certificate of that
        /// host; `&sslrootcert=FILE` trusts a certificate authority beside the system's. It is shown without the
        /// password. With storage.main = "sqlite" only `meerkatctl db copy` uses it.
        restart url: Option<Secret> = None, like "\"postgres://meerkat:meerkat@127.0.0.1:5432/meerkat\"";
        /// Connections at one time, beside the one that saves messages.
        restart connections: u32 = 10, in 2..=1_000;
        /// How long a read or a write waits for a connection of these before it is refused.
        restart acquire_seconds: u32 = 5, in 1..=300;
        /// How long connecting may take.
        restart connect_seconds: u32 = 5, in 1..=300;
        /// How long one statement may take.
        restart statement_seconds: u32 = 10, in 1..=3600;
    }
}

settings! {
    /// A Redis server or cluster: what several servers share besides, and can do without. While it is away or slow the
    /// database is asked instead. With PostgreSQL it keeps what messages ask of accounts; with every store it
    /// counts failed logins for all servers together.
    pub struct Redis {
        /// Where it is, as "redis://USER:PASSWORD@HOST:PORT/DATABASE"; "rediss://" for TLS. Several servers of one
        /// cluster are separated by commas: "redis://ONE:6379,TWO:6379". Absent: none. It is shown without the
        /// password.
        restart url: Option<Secret> = None, like "\"redis://127.0.0.1:6379\"";
        /// The password, where it is not in the URL.
        restart password: Option<Secret> = None, like "\"secret\"";
        /// A file with the certificate authority to trust. Absent: the system's.
        restart authority: Option<PathBuf> = None, like "\"/etc/meerkat/redis-ca.pem\"";
        /// Whether it is a Redis Cluster.
        restart cluster: bool = false;
        /// The Redis Sentinels that monitor the primary, as "redis://USER:PASSWORD@ONE:26379,TWO:26379"; "rediss://" for
        /// TLS. The host in `url` is then the primary's name at the Sentinels: "redis://USER:PASSWORD@mymaster".
        restart sentinel_url: Option<Secret> = None, like "\"redis://one:26379,two:26379,three:26379\"";
        /// The password of the Sentinels, if it is not in `sentinel_url`.
        restart sentinel_password: Option<Secret> = None, like "\"secret\"";
        /// How long one answer may take. After that the database is asked.
        restart timeout_ms: u32 = 5, in 1..=1_000;
        /// How long an account is kept.
        restart account_seconds: u32 = 60, in 1..=3_600;
        /// The largest account that is kept there, with its contacts; larger ones are read from the database.
        restart account_bytes: u32 = 64 << 10, in 1_024..=16 << 20;
    }
}

settings! {
    /// The folder of uploads.
    pub struct Disk {
        /// The folder. Absent: uploads in the data folder.
        restart path: Option<PathBuf> = None, like "\"/var/lib/meerkat/uploads\"";
    }
}

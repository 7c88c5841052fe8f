//! A PostgreSQL server of the tests' own: in a temporary folder, on a free port of the loopback interface,
//! stopped and deleted when the test's process ends, however it ends; or the one that all tests of a run share.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{LazyLock, Mutex, MutexGuard};

use meerkat_backends::postgres::{Options, Postgres};
use meerkat_storage::Store;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use tempfile::TempDir;
use tokio::sync::OnceCell;

use crate::keeper::Keeper;
use crate::ports::free_port;
use crate::shared;

/// Where Debian puts it.
const PROGRAMS: &str = "/usr/lib/postgresql/15/bin";

/// Does what it is told.
const KEEPER: &str = include_str!("../services/postgres.sh");

pub struct PostgresServer {
    port: u16,
    /// None where the server is not only this process's.
    keeper: Option<Mutex<Keeper>>,
    /// The authority that its certificate is from.
    authority: PathBuf,
    _folder: Option<TempDir>,
}

impl PostgresServer {
    /// One for all tests, which make databases of their own in it, and never stop it. Its disk is not waited for: what is
    /// durable is tested on another one.
    pub fn shared() -> &'static PostgresServer {
        static SHARED: LazyLock<PostgresServer> =
            LazyLock::new(|| match shared::service("POSTGRES") {
                Some(port) => PostgresServer {
                    port: port.parse().expect("a port"),
                    keeper: None,
                    authority: shared::authority(),
                    _folder: None,
                },
                None => PostgresServer::start("fsync = off\nfull_page_writes = off"),
            });
        &SHARED
    }

    /// `settings`: lines of its `postgresql.conf`.
    pub fn start(settings: &str) -> PostgresServer {
        let server = PostgresServer::stopped(settings);
        server.tell("start");
        server
    }

    /// One that is there, and does not run yet.
    pub fn stopped(settings: &str) -> PostgresServer {
        PostgresServer::kept_by(keeper(), settings, "").expect("PostgreSQL's files are made")
    }

    /// A folder that is a small disk for this server; `None` where nobody may mount one.
    pub fn with_small_disk(folder: &Path, megabytes: u32) -> Option<PostgresServer> {
        let server = PostgresServer::kept_by(on_small_disk(folder, megabytes, "true"), "", "")?;
        server.tell("start");
        Some(server)
    }

    /// One of which everything lies on a small disk: tables, write-ahead log and all. `fill` takes the room
    /// that is left, `free` gives it back.
    pub fn on_small_disk(folder: &Path, megabytes: u32, settings: &str) -> Option<PostgresServer> {
        let there = format!("export TMPDIR={}", folder.display());
        let server =
            PostgresServer::kept_by(on_small_disk(folder, megabytes, &there), settings, "")?;
        server.tell("start");
        Some(server)
    }

    /// A replica that follows this server, and that can be read only until it is told to `promote`.
    pub fn standby(&self) -> PostgresServer {
        let server = PostgresServer::kept_by(keeper(), "", &self.url("postgres"));
        let server = server.expect("a backup is taken");
        server.tell("start");
        server
    }

    /// A writable copy from a base backup. It was not promoted, and so has this server's timeline.
    pub fn copy(&self) -> PostgresServer {
        let server = PostgresServer::kept_by(keeper(), "", &self.url("postgres"))
            .expect("a backup is taken");
        server.tell("detach");
        server.tell("start");
        server
    }

    /// A URL with this server first, and the other one second.
    pub fn url_with(&self, other: &PostgresServer) -> String {
        self.url("postgres").replacen(
            "/postgres?",
            &format!(",127.0.0.1:{}/postgres?", other.port),
            1,
        )
    }

    /// `primary`: the URL of the server that it is to follow, or nothing.
    fn kept_by(mut command: Command, settings: &str, primary: &str) -> Option<PostgresServer> {
        assert!(
            Path::new(PROGRAMS).join("initdb").exists(),
            "{PROGRAMS} is not there: apt-get install postgresql-15 (tests/run does it)"
        );
        let authority = TempDir::new().expect("a folder");
        let (certificate, key) = certificate(authority.path(), "127.0.0.1");
        let port = free_port();
        command.args([
            "-c",
            KEEPER,
            "keeper",
            PROGRAMS,
            &port.to_string(),
            settings,
            &certificate,
            &key,
            primary,
        ]);
        let child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("bash starts as a user");
        let mut keeper = Keeper::new(child);
        let folder = keeper.hear();
        let is_made = PathBuf::from(&folder).is_absolute();
        is_made.then(|| PostgresServer {
            port,
            keeper: Some(Mutex::new(keeper)),
            authority: authority.path().join("authority.pem"),
            _folder: Some(authority),
        })
    }

    /// Sends a signal to all its processes.
    pub fn signal(&self, name: &str) {
        let first = self.pid();
        let others = children(first);
        let pids = others.into_iter().chain([first]).map(|pid| pid.to_string());
        let sent = Command::new("kill")
            .arg(format!("-{name}"))
            .args(pids)
            .status();
        assert!(sent.is_ok(), "kill starts");
    }

    /// As `tell`; may it fail?
    pub fn try_tell(&self, word: &str) -> bool {
        self.ask(word) == "done"
    }

    /// `start`, `stop`, `kill`, `promote`, `fill`, or `free`.
    pub fn tell(&self, word: &str) {
        let answer = self.ask(word);
        assert_eq!(answer, "done", "PostgreSQL: {word}: {}", self.log());
    }

    /// The number of its first process.
    pub fn pid(&self) -> u32 {
        self.ask("pid").parse().expect("a number")
    }

    pub fn log(&self) -> String {
        let mut keeper = self.keeper();
        let lines = keeper.ask("log").parse().unwrap_or(0);
        (0..lines).map(|_| keeper.hear() + "\n").collect()
    }

    fn ask(&self, word: &str) -> String {
        self.keeper().ask(word)
    }

    fn keeper(&self) -> MutexGuard<'_, Keeper> {
        let keeper = self
            .keeper
            .as_ref()
            .expect("a server that all tests share is not this one's to stop");
        keeper.lock().expect("nobody panicked with it")
    }

    pub fn port(&self) -> u16 {
        self.port
    }

    pub fn url(&self, database: &str) -> String {
        format!(
            "postgres://meerkat:secret@127.0.0.1:{}/{database}?sslmode=disable",
            self.port
        )
    }

    pub fn url_over_tls(&self, database: &str) -> String {
        format!(
            "postgres://meerkat:secret@127.0.0.1:{}/{database}?sslmode=verify-full&sslrootcert={}",
            self.port,
            self.authority.display()
        )
    }

    /// A new and empty database.
    pub async fn database(&self) -> String {
        self.url(&self.create("").await)
    }

    pub async fn database_over_tls(&self) -> String {
        self.url_over_tls(&self.create("").await)
    }

    /// A new database that has its tables already: a copy, for tests that are not about how the store makes them. Of the
    /// server that all tests share.
    pub async fn prepared() -> String {
        static MODEL: OnceCell<String> = OnceCell::const_new();
        let server = PostgresServer::shared();
        let model = MODEL.get_or_init(async || {
            let name = server.create("").await;
            let store = Postgres::open(Options::new(&server.url(&name)).expect("a URL")).await;
            store.expect("a new database").close().await;
            // Otherwise each copy would count as a restore, and start a new generation.
            server.execute(&name, "UPDATE lineage SET instance = NULL").await;
            // Nobody may be connected to what is copied.
            let end = format!(
                "ALTER DATABASE \"{name}\" ALLOW_CONNECTIONS false;
                 SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname = '{name}'"
            );
            server.execute("postgres", &end).await;
            name
        });
        server.url(
            &server
                .create(&format!("TEMPLATE \"{}\"", model.await))
                .await,
        )
    }

    async fn create(&self, options: &str) -> String {
        let name = shared::own_name("test");
        self.execute("postgres", &format!("CREATE DATABASE \"{name}\" {options}"))
            .await;
        name
    }

    /// What `pg_dump` wrote, into an empty database.
    pub fn restore(url: &str, dump: &Path) {
        let mut psql = Command::new(Path::new(PROGRAMS).join("psql"));
        psql.args([
            "--quiet",
            "--no-psqlrc",
            "--set",
            "ON_ERROR_STOP=1",
            "--output",
            "/dev/null",
            "--file",
        ])
        .arg(dump);
        let status = psql.arg(url).status().expect("psql starts");
        assert!(status.success(), "{} cannot be restored", dump.display());
    }

    /// Runs an operator's commands in a folder, as the user who may run a database. They know it as `$URL`.
    pub fn shell(commands: &str, folder: &Path, url: &str) -> String {
        let mut shell = keeper();
        let path = format!("{PROGRAMS}:{}", std::env::var("PATH").unwrap_or_default());
        shell
            .args(["-ec", commands])
            .current_dir(folder)
            .env("PATH", path)
            .env("URL", url);
        let output = shell.output().expect("bash starts");
        let [out, error] =
            [output.stdout, output.stderr].map(|text| String::from_utf8_lossy(&text).into_owned());
        assert!(output.status.success(), "{commands}\n{error}");
        out
    }

    /// As the administrator.
    pub async fn execute(&self, database: &str, sql: &str) {
        let mut connection = PgConnection::connect(&self.url(database))
            .await
            .expect("it is there");
        let sql = AssertSqlSafe(sql.to_owned());
        sqlx::raw_sql(sql)
            .execute(&mut connection)
            .await
            .expect("valid SQL");
        connection.close().await.expect("closes");
    }
}

/// A primary and its streaming standby.
pub struct ReplicatedPair {
    pub primary: PostgresServer,
    pub standby: PostgresServer,
}

impl ReplicatedPair {
    pub async fn start() -> ReplicatedPair {
        let primary = PostgresServer::start("fsync = off");
        let pair = ReplicatedPair {
            standby: primary.standby(),
            primary,
        };
        pair.until_standby("state = 'streaming'").await;
        pair
    }

    /// Names both hosts, the primary first.
    pub fn url(&self) -> String {
        self.primary.url_with(&self.standby)
    }

    pub async fn make_synchronous(&self) {
        self.primary
            .execute(
                "postgres",
                "ALTER SYSTEM SET synchronous_standby_names = '*'",
            )
            .await;
        self.primary
            .execute("postgres", "SELECT pg_reload_conf()")
            .await;
        self.until_standby("sync_state = 'sync'").await;
    }

    /// The standby has every commit so far, and gets no later one.
    pub async fn stop_replication(&self) {
        self.until_standby("flush_lsn >= pg_current_wal_flush_lsn()")
            .await;
        self.standby.tell("stop");
    }

    /// Kills the primary and promotes the standby, after `stop_replication`.
    pub fn fail_over(&self) {
        self.primary.tell("kill");
        self.standby.tell("start");
        self.standby.tell("promote");
    }

    async fn until_standby(&self, condition: &str) {
        let mut connection = PgConnection::connect(&self.primary.url("postgres"))
            .await
            .expect("connects");
        let began = std::time::Instant::now();
        loop {
            let query = AssertSqlSafe(format!("SELECT FROM pg_stat_replication WHERE {condition}"));
            if sqlx::query(query)
                .fetch_optional(&mut connection)
                .await
                .expect("valid SQL")
                .is_some()
            {
                return;
            }
            assert!(
                began.elapsed().as_secs() < 30,
                "the standby does not reach {condition}"
            );
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    }
}

/// A keeper who sees a small disk in that folder, and does something before all else.
fn on_small_disk(folder: &Path, megabytes: u32, first: &str) -> Command {
    let mount = format!(
        "mount -t tmpfs -o size={megabytes}m,uid=$(id -u postgres),mode=0700 tmpfs {} && {first} && exec \"$@\"",
        folder.display()
    );
    let inner = keeper();
    let mut outer = Command::new("unshare");
    outer
        .args(["-m", "bash", "-c", &mount, "mount"])
        .arg(inner.get_program())
        .args(inner.get_args());
    std::os::unix::process::CommandExt::process_group(&mut outer, 0);
    outer.current_dir("/");
    outer
}

/// The processes that a process has started.
fn children(of: u32) -> Vec<u32> {
    let processes = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = processes.filter_map(|entry| entry.file_name().to_str()?.parse::<u32>().ok());
    let parent = |pid: u32| -> Option<u32> {
        let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?;
        // Behind the name, which may have anything in it: state, parent.
        stat.rsplit_once(')')?
            .1
            .split_whitespace()
            .nth(1)?
            .parse()
            .ok()
    };
    pids.filter(|pid| parent(*pid) == Some(of)).collect()
}

/// PostgreSQL refuses to run as root.
pub(crate) fn keeper() -> Command {
    use std::os::unix::process::CommandExt;
    let is_root = std::fs::metadata("/proc/self")
        .is_ok_and(|this| std::os::unix::fs::MetadataExt::uid(&this) == 0);
    let mut command = Command::new(if is_root { "runuser" } else { "bash" });
    if is_root {
        command.args(["-u", "postgres", "--", "bash"]);
    }
    // A test that is interrupted is not to take the keeper with it, which has still to clean up.
    command.process_group(0).current_dir("/");
    command
}

/// A certificate of an address and its key; the authority that it is from is put into the folder.
pub(crate) fn certificate(folder: &Path, address: &str) -> (String, String) {
    let mut authority = CertificateParams::default();
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = CertifiedIssuer::self_signed(authority, KeyPair::generate().expect("a key"))
        .expect("signs");
    std::fs::write(folder.join("authority.pem"), authority.pem()).expect("writes");
    let key = KeyPair::generate().expect("a key");
    let names = vec![address.to_owned(), "localhost".to_owned()];
    let mut leaf = CertificateParams::new(names).expect("names");
    // OpenSSL takes one that is named as its authority for its own authority.
    leaf.distinguished_name.push(DnType::CommonName, address);
    let leaf = leaf.signed_by(&key, &authority).expect("signs");
    (leaf.pem(), key.serialize_pem())
}

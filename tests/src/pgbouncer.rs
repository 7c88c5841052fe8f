//! A PgBouncer of the tests' own, with its defaults: it pools by session. It ends when the test's process ends, however
//! that ends.

use std::path::Path;
use std::process::Stdio;
use std::sync::Mutex;

use crate::keeper::Keeper;
use crate::ports::free_port;
use crate::postgres::{PostgresServer, keeper};

/// Where Debian puts it.
const PROGRAM: &str = "/usr/sbin/pgbouncer";

/// Does what it is told.
const KEEPER: &str = include_str!("../services/pgbouncer.sh");

pub struct PgBouncer {
    port: u16,
    keeper: Mutex<Keeper>,
}

impl PgBouncer {
    pub fn before(server: &PostgresServer) -> PgBouncer {
        assert!(
            Path::new(PROGRAM).exists(),
            "{PROGRAM} is not there: apt-get install pgbouncer (tests/run does it)"
        );
        let port = free_port();
        // It refuses to run as root, as PostgreSQL does.
        let mut command = keeper();
        command.args([
            "-c",
            KEEPER,
            "keeper",
            PROGRAM,
            &port.to_string(),
            &server.port().to_string(),
        ]);
        let child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("bash starts as a user");
        let mut keeper = Keeper::new(child);
        assert!(keeper.hear().starts_with('/'), "PgBouncer is not prepared");
        PgBouncer {
            port,
            keeper: Mutex::new(keeper),
        }
    }

    pub fn url(&self, database: &str) -> String {
        format!(
            "postgres://meerkat:secret@127.0.0.1:{}/{database}?sslmode=disable",
            self.port
        )
    }

    pub fn log(&self) -> String {
        let mut keeper = self.keeper.lock().expect("nobody panicked with it");
        let lines = keeper.ask("log").parse().unwrap_or(0);
        (0..lines).map(|_| keeper.hear() + "\n").collect()
    }
}

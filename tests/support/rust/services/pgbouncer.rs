//! PgBouncer for tests, with its default session pooling. It is stopped when the test process exits
//! for any reason.

use std::process::Stdio;
use std::sync::Mutex;

use crate::ports::free_port;
use crate::services::keeper::Keeper;
use crate::services::postgres::{PostgresServer, keeper};

/// The script that supervises PgBouncer and executes commands.
const KEEPER: &str = include_str!("../../../runner/services/pgbouncer.sh");

pub struct PgBouncer {
    port: u16,
    keeper: Mutex<Keeper>,
}

impl PgBouncer {
    pub fn before(server: &PostgresServer) -> PgBouncer {
        let port = free_port();
        // Like PostgreSQL, PgBouncer refuses to run as root.
        let mut command = keeper();
        command.args([
            "-c",
            KEEPER,
            "keeper",
            &port.to_string(),
            &server.port().to_string(),
            "meerkat",
            "secret",
        ]);
        let child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("failed to run bash as an unprivileged user");
        let mut keeper = Keeper::new(child);
        assert_eq!(
            keeper.read_reply(),
            "done",
            "failed to start PgBouncer: apt-get install pgbouncer (tests/run does it)"
        );
        PgBouncer {
            port,
            keeper: Mutex::new(keeper),
        }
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

    pub fn log(&self) -> String {
        let mut keeper = self.keeper.lock().expect("lock poisoned");
        let lines = keeper.query("log").parse().unwrap_or(0);
        (0..lines).map(|_| keeper.read_reply() + "\n").collect()
    }
}

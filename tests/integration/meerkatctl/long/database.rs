//! The database, with and without a server.

use meerkat_tests::block_until;
use meerkat_tests::process::server::{CommandOutput, ProcessServer, binaries, run};
use meerkat_tests::released;
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::wait::TIMEOUT;
use serde_json::Value;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{AssertSqlSafe, ConnectOptions, Connection};

/// Runs `meerkatctl db` on the server's data directory, with the given environment variables.
fn db(server: &ProcessServer, variables: &[(&str, &str)], arguments: &[&str]) -> CommandOutput {
    let mut command = std::process::Command::new(&binaries().tool);
    command
        .args(["db"])
        .args(arguments)
        .arg("--data")
        .arg(server.data());
    command
        .env_remove("MEERKAT_CONFIG")
        .env_remove("MEERKAT_DATA")
        .envs(variables.iter().copied());
    run(command, "")
}

fn until_expiry_is_leased(server: &ProcessServer, variables: &[(&str, &str)]) {
    block_until!(
        TIMEOUT,
        db(server, variables, &["status"])
            .done()
            .contains("job       expiry: "),
        "no server has the lease"
    );
}

/// Returns `db status` for the server's SQLite file.
fn status(server: &ProcessServer) -> Value {
    let output = db(server, &[], &["status", "--json"]).done();
    serde_json::from_str::<Value>(&output).expect("JSON")["data"]["db"]["status"].take()
}

#[test]
fn sqlite_file_is_created_inspected_and_checked() {
    let mut server = ProcessServer::absent();
    let missing = db(&server, &[], &["status"]);
    assert_eq!(missing.code, 1);
    assert!(
        missing.error.contains("meerkat.db does not exist"),
        "{}",
        missing.error
    );
    let created = db(&server, &[], &["migrate"]).done();
    let newest = status(&server)["newestSchema"].take();
    assert!(
        created.contains(&format!("schema    {newest}, the newest\n")),
        "{created}"
    );
    server.run(&[]);
    server.started();
    server
        .ctl(&[
            "account",
            "registerUser",
            "--domain",
            "localhost",
            "--username",
            "juliet",
            "--password",
            "x",
        ])
        .done();
    // `status` and `check` work while the server runs.
    let status = status(&server);
    assert_eq!(
        (&status["store"], &status["accounts"]),
        (&"sqlite".into(), &1.into()),
        "{status}"
    );
    assert_eq!(
        db(&server, &[], &["check"]).done(),
        "no inconsistencies found\n"
    );
    let refused = db(&server, &[], &["migrate"]);
    assert_eq!(refused.code, 1);
    assert!(
        refused.error.contains("is already using") && refused.error.contains("only one server"),
        "{}",
        refused.error
    );
}

#[test]
fn an_outdated_schema_is_reported_and_migrated_by_the_start() {
    let mut server = ProcessServer::absent();
    std::fs::create_dir(server.data()).expect("a directory");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    runtime.block_on(async {
        let file = SqliteConnectOptions::new().filename(server.data().join("meerkat.db"));
        let mut file = file
            .create_if_missing(true)
            .connect()
            .await
            .expect("the file is created");
        sqlx::raw_sql(AssertSqlSafe(released::sqlite()))
            .execute(&mut file)
            .await
            .expect("valid SQL");
        file.close().await.expect("closes");
    });
    let before = db(&server, &[], &["status"]).done();
    let newest = status(&server)["newestSchema"].take();
    assert!(
        before.contains(&format!("schema    9; {newest} is the newest\n")),
        "{before}"
    );

    server.run(&[]);
    server.started();
    server.account("juliet");
    let finished = db(&server, &[], &["migrate", "--finish"]).done();
    assert!(
        finished.contains(&format!("schema    {newest}, the newest\n")),
        "{finished}"
    );
    assert!(!finished.contains("\nfinish "), "{finished}");
    server.account("romeo");
    let status = status(&server);
    assert_eq!(
        [&status["schema"], &status["preparedSchema"]],
        [&newest; 2],
        "{status}"
    );
    assert_eq!(status["accounts"], 2, "{status}");
}

#[test]
fn a_postgres_database_is_created_served_and_checked() {
    let postgres = PostgresServer::start("");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let url = runtime.block_on(postgres.database());
    let variables = [
        ("MEERKAT__STORAGE__MAIN", "postgres"),
        ("MEERKAT__STORAGE__POSTGRES__URL", &*url),
        ("MEERKAT__MODULES__MAM__FULL_TEXT", "true"),
    ];
    let mut server = ProcessServer::absent();
    let empty = db(&server, &variables, &["status"]).done();
    assert!(empty.contains("schema    none yet"), "{empty}");
    assert_eq!(db(&server, &variables, &["check"]).code, 1);
    db(&server, &variables, &["migrate"]).done();
    server.run(&variables);
    server.started();
    server
        .ctl(&[
            "account",
            "registerUser",
            "--domain",
            "localhost",
            "--username",
            "juliet",
            "--password",
            "x",
        ])
        .done();
    let status = db(&server, &variables, &["status"]).done();
    assert!(
        status.contains("accounts  1\n") && status.contains("PostgreSQL 15"),
        "{status}"
    );
    assert!(
        !status.contains("secret"),
        "the password is shown: {status}"
    );
    assert!(
        status.contains("words     of all messages are indexed\n"),
        "{status}"
    );
    // The status shows which server holds the lease of each singleton job.
    until_expiry_is_leased(&server, &variables);
    assert_eq!(
        db(&server, &variables, &["check"]).done(),
        "no inconsistencies found\n"
    );

    runtime.block_on(async {
        let database = url.rsplit('/').next().and_then(|name| name.split('?').next()).expect("a name");
        let sql = "INSERT INTO waiting VALUES (77, 1, 0); INSERT INTO account (number, jid, domain, created, roster_epoch)
                   VALUES (900, 'romeo@localhost', 'localhost', now(), 1)";
        postgres.execute(database, sql).await;
    });
    let found = db(&server, &variables, &["check"]);
    assert_eq!(found.code, 1);
    for finding in [
        "1 entries whose message is missing",
        "1 entries of removed accounts",
        "1 accounts with a number",
    ] {
        assert!(found.out.contains(finding), "{}", found.out);
    }
}

/// A server is paused (SIGSTOP) during a job. Its lease expires and another server takes it. The
/// server resumes and immediately has work to do, while it still assumes that it holds the lease.
#[test]
fn paused_server_does_not_run_a_job_after_losing_its_lease() {
    let postgres = PostgresServer::start("fsync = off");
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let url = runtime.block_on(postgres.database());
    let database = url
        .rsplit('/')
        .next()
        .and_then(|name| name.split('?').next())
        .expect("a name");
    let execute = |sql: &str| runtime.block_on(postgres.execute(database, sql));
    let variables = [
        ("MEERKAT__STORAGE__MAIN", "postgres"),
        ("MEERKAT__STORAGE__POSTGRES__URL", &*url),
    ];
    let mut server = ProcessServer::absent();
    server.run(&variables);
    server.started();
    server.account("juliet");
    until_expiry_is_leased(&server, &variables);
    server.signal("-STOP");
    execute(
            "UPDATE lease SET until = clock_timestamp();
         SELECT meerkat_lease('expiry', 'another', 3600000);
         INSERT INTO file (name, owner, title, size, created, awaited_until, stored)
         SELECT '0123456789abcdef0123456789abcdef', number, 'a.txt', 1, now(), now() + interval '1 hour', true
         FROM account",
        );
    server.signal("-CONT");
    // Removing the account makes the file due for deletion and wakes the job.
    server
        .ctl(&["account", "removeUser", "--user", "juliet@localhost"])
        .done();
    for _ in 0..100 {
        if server
            .log()
            .contains("the lease of expiry has expired or is held by another node")
        {
            break;
        }
        std::thread::sleep(std::time::Duration::from_millis(50));
    }
    // The statement fails if the file's row was deleted.
    execute("DO $$ BEGIN ASSERT (SELECT count(*) FROM file WHERE owner IS NULL) = 1; END $$");
    let status = db(&server, &variables, &["status"]).done();
    assert!(
        status.contains("job       expiry: another since"),
        "{status}"
    );
}

#[test]
fn a_server_waits_for_its_database_and_logs_it() {
    let postgres = PostgresServer::stopped("");
    let url = postgres.url("postgres");
    let mut server = ProcessServer::absent();
    server.run(&[
        ("MEERKAT__STORAGE__MAIN", "postgres"),
        ("MEERKAT__STORAGE__POSTGRES__URL", &url),
    ]);
    let location = format!(
        "127.0.0.1:{} (storage.postgres.url) cannot be reached",
        postgres.port()
    );
    server.wait_for_log(&location);
    assert!(
        server
            .log()
            .contains("waiting for the database to become available"),
        "{}",
        server.log()
    );
    postgres.control("start");
    server.started();
}

//! A PostgreSQL URL without `storage.main` selects PostgreSQL, unless that would hide data in
//! SQLite.

use std::process::Command;

use meerkat_tests::process::server::{CommandOutput, ProcessServer, binaries, run};
use meerkat_tests::services::postgres::PostgresServer;

const URL: &str = "MEERKAT__STORAGE__POSTGRES__URL";
const MAIN: &str = "MEERKAT__STORAGE__MAIN";
const WARNING: &str = "storage.postgres.url is NOT used";

fn tool(server: &ProcessServer, variables: &[(&str, &str)], arguments: &[&str]) -> CommandOutput {
    let mut command = Command::new(&binaries().tool);
    command
        .args(arguments)
        .arg("--data")
        .arg(server.data())
        .envs(variables.iter().copied());
    run(command, "")
}

fn check(server: &ProcessServer, variables: &[(&str, &str)]) -> CommandOutput {
    let mut command = server.command(variables);
    command.arg("--check");
    run(command, "")
}

fn restart(server: &mut ProcessServer, variables: &[(&str, &str)]) {
    server.ctl(&["stop"]).done();
    server.wait();
    server.run(variables);
    server.started();
}

#[test]
fn data_in_sqlite_stays_in_use_with_a_warning() {
    let mut server = ProcessServer::start();
    server.account("juliet");
    let variables = [(URL, "postgres://meerkat@127.0.0.1:1/meerkat")];
    restart(&mut server, &variables);
    let log = server.log();
    assert_eq!(
        log.matches(WARNING).count(),
        2,
        "in the log and in the first lines: {log}"
    );
    assert!(
        log.contains("meerkatctl db copy") && log.contains("  store     SQLite, "),
        "{log}"
    );
    assert!(
        !server
            .ctl(&["server", "reload"])
            .done()
            .contains("storage.main")
    );
    assert!(server.ctl(&["doctor"]).out.contains(WARNING));
    let status = tool(&server, &variables, &["db", "status"]).done();
    assert!(
        status.starts_with("store     sqlite") && status.contains("accounts  1\n"),
        "{status}"
    );
    let copy = tool(
        &server,
        &variables,
        &["db", "copy", "--from", "sqlite", "--to", "postgres"],
    )
    .refused();
    assert!(
        copy.contains("`meerkatctl stop`") && !copy.contains("storage.sqlite.path"),
        "{copy}"
    );

    // The choice does not change with the last account.
    server
        .ctl(&["account", "removeUser", "--user", "juliet@localhost"])
        .done();
    let checked = check(&server, &variables);
    assert!(
        checked.code == 0 && checked.out.contains("main = \"sqlite\""),
        "{}",
        checked.out
    );
    assert!(checked.out.contains(WARNING), "{}", checked.out);
    assert!(
        check(&server, &[variables[0], (MAIN, "sqlite")])
            .done()
            .contains("main = \"sqlite\"")
    );
    assert!(
        check(&server, &[variables[0], (MAIN, "postgres")])
            .done()
            .contains("main = \"postgres\"")
    );
}

#[test]
fn a_url_selects_postgres_when_sqlite_has_no_data() {
    let postgres = PostgresServer::start("fsync = off");
    let url = tokio::runtime::Runtime::new()
        .expect("a runtime")
        .block_on(postgres.database());
    // A first start without the URL leaves an empty database.
    let mut server = ProcessServer::start();
    let file = server.file("url", &url);
    let variables = [(
        "MEERKAT__STORAGE__POSTGRES__URL_FILE",
        file.to_str().expect("UTF-8"),
    )];
    restart(&mut server, &variables);
    server.account("juliet");
    let log = server.log();
    assert!(
        log.contains("the main store is PostgreSQL") && log.contains("  store     PostgreSQL"),
        "{log}"
    );
    assert!(!log.contains(WARNING), "{log}");
    let status = tool(&server, &variables, &["db", "status"]).done();
    assert!(
        status.starts_with("store     postgres") && status.contains("accounts  1\n"),
        "{status}"
    );
    assert!(
        check(&server, &variables)
            .done()
            .contains("main = \"postgres\"")
    );
    assert!(
        check(&ProcessServer::absent(), &variables)
            .done()
            .contains("main = \"postgres\"")
    );
    assert!(
        !server
            .ctl(&["server", "reload"])
            .done()
            .contains("storage.main")
    );
}

//! Runs the PostgreSQL commands of docs/operate/backup.md exactly as written.

use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, stop, until, up};
use meerkat_tests::process::server::{CommandOutput, ProcessServer, tool};
use meerkat_tests::services::postgres::PostgresServer;
use tempfile::TempDir;

/// Returns the page's first block of commands that contains `word`.
fn commands(word: &str) -> String {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/operate/backup.md");
    let page = std::fs::read_to_string(page).expect("docs/operate/backup.md");
    let blocks = page
        .split("```sh\n")
        .skip(1)
        .filter_map(|rest| rest.split("```").next());
    let mut found = blocks.filter(|block| block.contains(word));
    let block = found
        .next()
        .unwrap_or_else(|| panic!("docs/operate/backup.md has no commands with {word}"));
    block.lines().map(str::trim).collect::<Vec<_>>().join("\n")
}

/// Creates a directory that the database's system user can write to.
fn folder() -> TempDir {
    let folder = TempDir::new().expect("a directory");
    std::fs::set_permissions(folder.path(), PermissionsExt::from_mode(0o777))
        .expect("our directory");
    folder
}

fn forget_cluster(server: &ProcessServer) -> CommandOutput {
    tool(
        &[
            "db",
            "forgetCluster",
            "--data",
            server.data().to_str().expect("UTF-8"),
        ],
        "",
    )
}

#[test]
fn cluster_recovers_from_a_dump_older_than_one_of_its_nodes() {
    let mut nodes = ProcessCluster::new(47);
    let mut servers = nodes.joined(2);
    ["juliet", "romeo"]
        .iter()
        .for_each(|name| servers[0].account(name));
    let send = |text: &str, at| {
        let mut romeo = BlockingClient::login(at, "romeo", "orchard");
        romeo.send(&format!(
            "<message to='juliet@localhost' type='chat'><body>{text}</body></message>"
        ));
        romeo.send("</stream:stream>");
        romeo.rest();
    };
    send("saved", servers[0].client_port());
    let folder = folder();
    PostgresServer::shell(&commands("pg_dump"), folder.path(), &nodes.url);
    send("too late", servers[1].client_port());
    let third = nodes.start(2);
    third.started();
    servers.push(third);
    assert!(forget_cluster(&servers[0]).refused().contains("stop it"));
    servers.iter_mut().for_each(stop);

    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("a runtime");
    let restored = runtime.block_on(PostgresServer::shared().database());
    let replaced = std::mem::replace(&mut nodes.url, restored);
    PostgresServer::shell(&commands("pg_restore"), folder.path(), &nodes.url);
    let config = format!(
        "[storage]\nmain = 'postgres'\n[storage.postgres]\nurl = '{}'\n",
        nodes.url
    );
    let config = servers[0].file("restored.toml", &config);
    let accept = commands("meerkatctl db accept").replace("meerkat_old", &replaced);
    let arguments = accept
        .split_whitespace()
        .skip(1)
        .chain(["--config", config.to_str().expect("UTF-8")]);
    let accepted = tool(&arguments.collect::<Vec<_>>(), "").done();
    assert!(
        accepted.starts_with("Accepted the database") && !accepted.contains("suspended"),
        "{accepted}"
    );
    for (number, server) in (0..).zip(&mut servers) {
        assert!(forget_cluster(server).done().starts_with("Deleted "));
        nodes.run(server, number, &[]);
    }
    for server in &servers {
        server.started();
        until(server, |server| up(server).len() == 3);
    }
    let mut juliet = BlockingClient::login(servers[2].client_port(), "juliet", "balcony");
    juliet.appear();
    send("new", servers[1].client_port());
    let received = juliet.read_until("new");
    assert!(
        received.contains("saved") && !received.contains("too late"),
        "{received}"
    );
}

/// After a restore, a seed that has not joined yet presents the identity of the previous cluster.
/// The test uses a node with another database as the seed, because its identity stays different.
#[test]
fn another_identity_is_final_only_when_no_other_node_is_joining() {
    let mut nodes = ProcessCluster::new(48);
    let _foreign = nodes.joined(1);
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("a runtime");
    nodes.url = runtime.block_on(PostgresServer::shared().database());
    let seeds = nodes.address(0);
    let plain = [("MASTER_ORDINAL", "1")];
    let seeded = [
        ("MASTER_ORDINAL", "1"),
        ("MEERKAT__CLUSTER__SEEDS", &*seeds),
    ];
    let [mut first, mut second, mut third] = [(); 3].map(|()| ProcessServer::absent());
    nodes.run(&mut first, 1, &plain);
    first.started();
    stop(&mut first);

    nodes.run(&mut third, 3, &seeded);
    assert_eq!(third.wait(), Some(2), "{}", third.log());
    nodes.run(&mut second, 2, &plain);
    second.wait_for_log(" joining ");
    nodes.run(&mut third, 3, &seeded);
    third.wait_for_log("no member has responded yet");
    nodes.run(&mut first, 1, &plain);
    until(&third, |server| {
        server.ctl(&["started", "--timeout", "1"]).code == 0 && up(server).len() == 3
    });
}

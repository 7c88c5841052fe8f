//! The current server opens the data directories and databases of earlier releases.

use std::path::{Path, PathBuf};
use std::process::Command;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::{ProcessServer, binaries, run, tool};
use meerkat_tests::released;
use meerkat_tests::services::postgres::PostgresServer;
use sasl::client::Mechanism;
use sasl::client::mechanisms::Scram;
use sasl::common::ChannelBinding;
use sasl::common::scram::{Sha1, Sha256};

use crate::compat::admin_data::{self, WebhookReceiver};
use crate::compat::app_data;
use crate::compat::imported_data;
use crate::compat::recorded::{Kept, replay_commands, text};
use crate::compat::replies::{address, get};
use crate::compat::shared_data;

#[test]
fn old_sqlite_data_directory_opens_with_all_data() {
    for version in released::all() {
        finds_everything(&version, "sqlite", &[]);
    }
}

#[test]
fn backup_of_the_previous_release_is_restored_with_all_data() {
    restores_backups([released::previous()]);
}

/// Release 0.2 wrote only directories.
fn restores_backups(versions: impl IntoIterator<Item = PathBuf>) {
    const DIRECTORY: &str = r#"tar -xzf "$1/backup-directory.tar.gz" && "$0" db restore backup"#;
    const ARCHIVE: &str = r#"gunzip <"$1/backup.tar.gz" | "$0" db restore -"#;
    for version in versions {
        let is_directory = version == released::recorded("0.2");
        let script = if is_directory { DIRECTORY } else { ARCHIVE };
        let (mut server, config) = (ProcessServer::absent(), version.join("sqlite.toml"));
        let mut restore = Command::new("sh");
        restore
            .current_dir(server.folder())
            .args(["-c", &format!(r#"{script} --config "$2" --data "$3""#)])
            .arg(&binaries().tool)
            .args([&version, &config, &server.data()]);
        run(restore, "").done();
        server.run(&[("MEERKAT_CONFIG", config.to_str().expect("UTF-8"))]);
        server.started();
        has_everything(&server, &version, "sqlite");
    }
}

/// Returns the environment of a cluster node with this address.
fn node_variables(address: &str) -> Vec<(&str, &str)> {
    vec![
        ("CLUSTER_COOKIE", "the secret of both nodes"),
        ("MEERKAT__CLUSTER__LISTEN", address),
        ("MEERKAT__CLUSTER__ADVERTISE", address),
        // A long timeout, for busy machines.
        ("MEERKAT__CLUSTER__NODE_TIMEOUT_MS", "6000"),
    ]
}

/// This database passes through every migration.
#[test]
fn postgres_database_of_the_first_release_opens_with_all_data() {
    opens_postgres(released::all().take(1));
}

/// Uses the data directory of a cluster node.
fn opens_postgres(versions: impl Iterator<Item = PathBuf>) {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    for version in versions {
        let url = runtime.block_on(PostgresServer::shared().database());
        PostgresServer::restore(&url, &version.join("postgres.sql"));
        if text(&version, "postgres.sql").contains("CREATE TABLE public.lineage") {
            accept(&url);
        }
        // The stored configuration has a fixed port. The advertised address stays, as it is part of
        // the stored data.
        let listen = format!("127.0.0.1:{}", free_port());
        let variables = [
            ("MEERKAT__STORAGE__POSTGRES__URL", &*url),
            ("MEERKAT__CLUSTER__LISTEN", &*listen),
        ];
        let server = finds_everything(&version, "postgres", &variables);
        let cluster = &server.json(&["cluster", "status"])["cluster"]["status"];
        // The node keeps its ID and its Raft log; it does not join again.
        assert_eq!(
            (&cluster["state"], &cluster["id"]),
            (&"up".into(), &1.into()),
            "{cluster}"
        );
        assert!(cluster["term"].as_u64() > Some(1), "{cluster}");
    }
}

/// Accepts a restored dump. From schema 15 on, a node records the identity of its database and
/// requires `db accept` after a restore (docs/operate/backup.md).
fn accept(url: &str) {
    let config = format!("[storage]\nmain = 'postgres'\n[storage.postgres]\nurl = '{url}'\n");
    let folder = ProcessServer::absent();
    let config = folder.file("meerkat.toml", &config);
    tool(
        &[
            "db",
            "accept",
            "--exact",
            "--config",
            config.to_str().expect("UTF-8"),
        ],
        "",
    )
    .done();
}

/// Starts the current server on a copy of the version's data directory.
pub fn open(version: &Path, store: &str, variables: &[(&str, &str)]) -> ProcessServer {
    let server = launch(version, store, variables);
    server.started();
    server
}

/// Like [`open`], but does not wait until the server is ready.
pub fn launch(version: &Path, store: &str, variables: &[(&str, &str)]) -> ProcessServer {
    let mut server = unpack(version, store);
    run_as_recorded(&mut server, version, store, variables);
    server
}

/// Returns a stopped server with a copy of the version's data directory.
pub fn unpack(version: &Path, store: &str) -> ProcessServer {
    let server = ProcessServer::absent();
    let mut tar = Command::new("tar");
    tar.arg("-xzf")
        .arg(version.join(format!("{store}.tar.gz")))
        .arg("-C")
        .arg(server.folder());
    assert!(tar.status().is_ok_and(|status| status.success()), "{tar:?}");
    server
}

/// Runs the server with the version's configuration.
pub fn run_as_recorded(
    server: &mut ProcessServer,
    version: &Path,
    store: &str,
    variables: &[(&str, &str)],
) {
    let config = version.join(format!("{store}.toml"));
    let config = ("MEERKAT_CONFIG", config.to_str().expect("UTF-8"));
    server.run(&[&[config], variables].concat());
}

fn finds_everything(version: &Path, store: &str, variables: &[(&str, &str)]) -> ProcessServer {
    let webhook = admin_data::is_recorded(version).then(WebhookReceiver::start);
    let mut variables = variables.to_vec();
    variables.extend(webhook.iter().flat_map(WebhookReceiver::variables));
    let server = open(version, store, &variables);
    has_everything(&server, version, store);
    if let Some(webhook) = &webhook {
        admin_data::is_in_effect(&server, version, store);
        webhook.receives_pending_events();
    }
    if shared_data::is_recorded(version) {
        shared_data::is_in_effect(&server, version, store);
    }
    server
}

/// Checks all data that the version has recorded, and adds a message to it.
pub fn has_everything(server: &ProcessServer, version: &Path, store: &str) {
    let missing = replay_commands(server, version, &format!("{store}.txt"), Kept::Values);
    assert_eq!(missing, [""; 0], "{} with {store}", version.display());
    passwords_still_work(server);
    upload_is_served(server, "sonnet.txt");
    juliet_receives_offline_messages(server);
    // New data is stored alongside the old data.
    assert_eq!(
        server.json(&["mam", "verify"])["mam"]["verify"]["faults"],
        0
    );
    assert_eq!(
        server.json(&["mam", "count", "--user", "juliet@localhost"])["mam"]["count"][0]["messages"],
        9
    );
    let transcript = text(version, &format!("{store}.txt"));
    if transcript.contains("listRooms") {
        room_state_is_kept(server);
    }
    if transcript.contains(r#"["report", "list"]"#) {
        app_data::is_in_effect(server);
    }
    if transcript.contains(imported_data::ACCOUNT) {
        imported_data::former_ids_are_valid(server);
    }
}

fn room_state_is_kept(server: &ProcessServer) {
    let mut nurse = BlockingClient::login(server.client_port(), "nurse", "kitchen");
    let join = "<x xmlns='http://jabber.org/protocol/muc'/>";
    nurse.send(&format!(
        "<presence to='ball@conference.localhost/Angelica'>{join}</presence>"
    ));
    assert!(
        nurse
            .read_until("<subject>Masks</subject>")
            .contains("Your mother craves a word with you")
    );
}

/// Logs in to accounts that each have credentials for only one SCRAM mechanism.
fn passwords_still_work(server: &ProcessServer) {
    let port = server.client_port();
    let none = || ChannelBinding::None;
    let mut sha1 = Scram::<Sha1>::new("sha1", "secret", none()).expect("a random nonce");
    let mut sha256 = Scram::<Sha256>::new("sha256", "secret", none()).expect("a random nonce");
    for mechanism in [&mut sha1 as &mut dyn Mechanism, &mut sha256] {
        let mut client = BlockingClient::connected(port, "localhost");
        let name = mechanism.name().to_owned();
        let message = BASE64.encode(mechanism.initial());
        let sasl = "xmlns='urn:ietf:params:xml:ns:xmpp-sasl'";
        client.send(&format!("<auth {sasl} mechanism='{name}'>{message}</auth>"));
        let answer = mechanism
            .response(&content(&client.read_until("</challenge>")))
            .expect("a valid challenge");
        client.send(&format!(
            "<response {sasl}>{}</response>",
            BASE64.encode(answer)
        ));
        mechanism
            .success(&content(&client.read_until("</success>")))
            .expect("a valid server signature");
    }
    // The `sasl` crate does not support SHA-512, so use PLAIN.
    BlockingClient::authenticated(port, "sha512");
}

fn content(element: &str) -> Vec<u8> {
    let content = element
        .rsplit_once("</")
        .and_then(|(before, _)| before.rsplit_once('>'));
    BASE64
        .decode(content.expect("an element").1)
        .expect("base64")
}

/// Downloads a file whose content is its name.
pub fn upload_is_served(server: &ProcessServer, name: &str) {
    let (head, file) = get(&address(server, "http"), &path_of_upload(server, name));
    assert_eq!(file, name, "{head}");
}

fn path_of_upload(server: &ProcessServer, name: &str) -> String {
    let files = &server.json(&["upload", "list"])["upload"]["list"];
    let mut urls = files
        .as_array()
        .expect("a list")
        .iter()
        .filter_map(|file| file["url"].as_str());
    let url = urls.find(|url| url.ends_with(name)).expect("a URL");
    url.strip_prefix("https://files.example.com")
        .expect("the configured base URL")
        .to_owned()
}

/// Checks over XMPP: Juliet's offline messages, a pending subscription request, her whole MAM
/// archive including the cold part, and full-text search.
fn juliet_receives_offline_messages(server: &ProcessServer) {
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    let mut received = String::new();
    while ![
        "He waits 1",
        "He waits 2",
        "He waits 3",
        "A friend of Romeo",
    ]
    .iter()
    .all(|body| received.contains(body))
    {
        received += &juliet.read_until("</");
    }
    let mut found = |form: &str| {
        juliet.send(&format!(
            "<iq type='set' id='page'><query xmlns='urn:xmpp:mam:2'>{form}</query></iq>"
        ));
        juliet.read_until("id='page'").matches("<result").count()
    };
    assert_eq!(found(""), 8);
    let word = "<x xmlns='jabber:x:data' type='submit'><field var='FORM_TYPE'><value>urn:xmpp:mam:2</value></field>\
                <field var='{urn:xmpp:fulltext:0}fulltext'><value>lady</value></field></x>";
    assert_eq!(found(word), 1);
    server
        .ctl(&[
            "stanza",
            "sendMessage",
            "--from",
            "romeo@localhost",
            "--to",
            "juliet@localhost",
            "--body",
            "new",
        ])
        .done();
    juliet.read_until("<body>new</body>");
}

mod long {
    use super::*;

    /// Release 0.1 has no backups.
    #[test]
    fn older_backups_are_restored_with_all_data() {
        restores_backups(
            released::all()
                .skip(1)
                .filter(|it| *it != released::previous()),
        );
    }

    #[test]
    fn later_postgres_databases_open_with_all_data() {
        opens_postgres(released::all().skip(1));
    }

    /// Follows "Turn a server into the first node" in docs/operate/cluster.md.
    #[test]
    fn old_sqlite_server_becomes_the_first_node_and_the_second_has_all_data() {
        let version = released::recorded("0.2");
        let port = free_port();
        let [first_address, second_address] = [1, 2].map(|host| format!("127.9.139.{host}:{port}"));

        // The first node keeps its name. The transcript has it as the owner node of the room, which
        // rendezvous hashing assigns to the id 1.
        let mut variables = node_variables(&first_address);
        variables.push(("JOIN_CLUSTER", "false"));
        let first = open(&version, "sqlite", &variables);

        let config = version.join("sqlite.toml");
        // The cold archive is not replicated, so the nodes share its directory.
        let cold = first.data().join("cold");
        let cold = cold.to_str().expect("UTF-8");
        let mut variables = node_variables(&second_address);
        variables.extend([
            ("MEERKAT_CONFIG", config.to_str().expect("UTF-8")),
            ("MEERKAT__MODULES__MAM__COLD__PATH", cold),
            ("NODE_HOST", "second"),
            ("CLUSTER_WITH", "meerkat@127.9.139.1"),
        ]);
        let mut second = ProcessServer::absent();
        second.run(&variables);
        second.started();
        second.wait_for_log("installed a copy of the database");
        has_everything(&second, &version, "sqlite");
    }
}

//! `db backup` and `db restore`, with and without a running server.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::{CommandOutput, ProcessServer, binaries, run, tool};

use crate::meerkatctl::uploads::{http_request, slot};

const COLD: [(&str, &str); 1] = [("MEERKAT__MODULES__MAM__COLD__STORE", "disk")];

fn text(path: &Path) -> &str {
    path.to_str().expect("UTF-8")
}

fn back_up(server: &ProcessServer, to: &Path) -> CommandOutput {
    tool(
        &["db", "backup", text(to), "--data", text(&server.data())],
        "",
    )
}

fn restore(server: &ProcessServer, from: &Path) -> CommandOutput {
    tool(
        &["db", "restore", text(from), "--data", text(&server.data())],
        "",
    )
}

fn message(to: &str, body: &str) -> String {
    format!("<message to='{to}@localhost' type='chat'><body>{body}</body></message>")
}

/// Returns the stanza ID of the last message in `received`.
fn stanza_id(received: &str) -> String {
    let after = received.split("<stanza-id ").last().expect("an id");
    after
        .split("id='")
        .nth(1)
        .and_then(|id| id.split('\'').next())
        .expect("its value")
        .to_owned()
}

fn roster(client: &mut BlockingClient, version: &str) -> String {
    client.send(&format!(
        "<iq type='get' id='r'><query xmlns='jabber:iq:roster' ver='{version}'/></iq>"
    ));
    let head = client.read_until("id='r'") + &client.read_until(">");
    if head.ends_with("/>") {
        head
    } else {
        head + &client.read_until("</iq>")
    }
}

#[test]
fn restored_server_keeps_acknowledged_data_without_redelivery() {
    let server = ProcessServer::start_with(&COLD);
    ["juliet", "romeo"]
        .iter()
        .for_each(|name| server.account(name));
    server
        .ctl(&[
            "roster",
            "addContact",
            "--user",
            "juliet@localhost",
            "--contact",
            "nurse@localhost",
        ])
        .done();
    let (put, get) = slot(&server, "a.txt", 6);
    assert_eq!(http_request(&server, "PUT", &put, "tototo"), "201");
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    romeo.send(&message("juliet", "long ago"));
    juliet.read_until("long ago");
    server
        .ctl(&["mam", "cold", "move", "--before", "2100-01-01"])
        .done();

    // The last message is acknowledged just before the backup.
    juliet.send("<enable xmlns='urn:xmpp:sm:3'/>");
    juliet.read_until("<enabled");
    romeo.send(&message("juliet", "acknowledged"));
    juliet.read_until("acknowledged");
    juliet.send(
        "<a xmlns='urn:xmpp:sm:3' h='1'/><iq type='get' id='p'><ping xmlns='urn:xmpp:ping'/></iq>",
    );
    juliet.read_until("id='p'");
    let backups = server.folder().join("my backups");
    fs::create_dir(&backups).expect("a directory");
    let backup = backups.join("of today");
    let output = back_up(&server, &backup).done();
    for part in [
        "database      2 accounts, 1 MB\n",
        "uploads       1 files, 1 MB\n",
        "cold archive  1 files",
    ] {
        assert!(output.contains(part), "{part} is not in {output}");
    }
    assert!(
        output.contains(&format!(
            "The backup was written to {} in ",
            backup.display()
        )),
        "{output}"
    );
    assert_eq!(
        backup.metadata().expect("a directory").permissions().mode() & 0o777,
        0o700
    );
    assert_eq!(
        fs::read_dir(&backups).expect("a directory").count(),
        1,
        "no temporary directory remains"
    );

    // Later changes are lost with the server, although clients have seen them.
    romeo.send(&message("juliet", "too late"));
    let lost = stanza_id(&(juliet.read_until("too late") + &juliet.read_until("</message>")));
    server
        .ctl(&[
            "roster",
            "addContact",
            "--user",
            "juliet@localhost",
            "--contact",
            "paris@localhost",
        ])
        .done();
    let seen = roster(&mut juliet, "");
    let version = seen
        .split(" ver='")
        .nth(1)
        .and_then(|ver| ver.split('\'').next())
        .expect("a version");
    let (backup, _kept) = moved(&backup);
    drop(server);

    let mut server = ProcessServer::absent();
    let output = restore(&server, &backup).done();
    assert!(
        output.ends_with(". Start the server.\n") && output.contains("2 accounts"),
        "{output}"
    );
    server.run(&COLD);
    server.started();
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    romeo.send(&message("juliet", "new"));
    let received = juliet.read_until("new") + &juliet.read_until("</message>");
    assert!(
        !received.contains("acknowledged") && !received.contains("too late"),
        "{received}"
    );
    assert_ne!(stanza_id(&received), lost, "a stanza ID was reused");
    // Make as many roster changes as the old server did, so that a plain counter would give the
    // same version.
    server
        .ctl(&[
            "roster",
            "addContact",
            "--user",
            "juliet@localhost",
            "--contact",
            "tybalt@localhost",
        ])
        .done();
    assert!(
        roster(&mut juliet, version).contains("<query"),
        "the client's cached roster is stale"
    );

    assert_eq!(http_request(&server, "GET", &get, ""), "200");
    juliet.send("<iq type='set' id='page'><query xmlns='urn:xmpp:mam:2'/></iq>");
    let page = juliet.read_until("id='page'");
    let found = ["long ago", "acknowledged", "too late", ">new<"].map(|body| page.contains(body));
    assert_eq!(found, [true, true, false, true], "{page}");
    server.ctl(&["mam", "verify"]).done();
    server.ctl(&["mam", "cold", "verify"]).done();
}

/// Copies the backup out of the server's directory, which is deleted with the server.
fn moved(backup: &Path) -> (PathBuf, tempfile::TempDir) {
    let kept = tempfile::tempdir().expect("a directory");
    let to = kept.path().join("backup");
    let status = Command::new("cp")
        .arg("-a")
        .args([backup, &to])
        .status()
        .expect("cp starts");
    assert!(status.success());
    (to, kept)
}

#[test]
fn restored_server_delivers_offline_messages() {
    let mut server = ProcessServer::start();
    ["juliet", "romeo"]
        .iter()
        .for_each(|name| server.account(name));
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    romeo.send(&message("juliet", "waits"));
    romeo.send("</stream:stream>");
    romeo.rest();
    server.ctl(&["stop"]).done();
    server.wait();
    let backup = server.folder().join("backup");
    // Back up while the server is stopped.
    back_up(&server, &backup).done();
    fs::remove_dir_all(server.data()).expect("the data directory is deleted");
    restore(&server, &backup).done();
    server.run(&[]);
    server.started();
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    juliet.read_until("waits");
}

#[test]
fn backup_is_complete_or_absent() {
    let server = ProcessServer::start();
    let folder = server.folder().to_owned();
    let backup = folder.join("backup");
    back_up(&server, &backup).done();
    let refusal = back_up(&server, &backup).refused();
    assert_eq!(
        refusal,
        format!(
            "{} already exists and will not be overwritten: choose another path",
            backup.display()
        )
    );
    back_up(&server, &folder.join("new/parents/backup/")).done();
    assert!(folder.join("new/parents/backup/meerkat.db").is_file());
    fs::create_dir(folder.join("next.unfinished")).expect("a directory");
    assert!(
        back_up(&server, &folder.join("next"))
            .refused()
            .contains("or was left by an interrupted one")
    );

    // A separate file system that is smaller than the database.
    let disk = folder.join("small");
    fs::create_dir(&disk).expect("a directory");
    let mut small = Command::new("unshare");
    let mount =
        "mount -t tmpfs -o size=64k tmpfs \"$0\" && { \"$@\"; code=$?; ls -A \"$0\"; exit $code; }";
    small
        .args(["-m", "bash", "-c", mount])
        .arg(&disk)
        .arg(&binaries().tool);
    small
        .args(["db", "backup"])
        .arg(disk.join("backup"))
        .arg("--data")
        .arg(server.data());
    let full = run(small, "").refused();
    assert!(
        full.contains("no disk space is left for") && full.contains("small/backup"),
        "{full}"
    );

    let postgres = [
        ("MEERKAT__STORAGE__MAIN", "postgres"),
        ("MEERKAT__STORAGE__POSTGRES__URL", "postgres://a@b/c"),
    ];
    let mut other = Command::new(&binaries().tool);
    other
        .args(["db", "backup"])
        .arg(folder.join("other"))
        .arg("--data")
        .arg(server.data())
        .envs(postgres);
    assert!(run(other, "").refused().contains("pg_dump"));
}

#[test]
fn a_restore_is_refused_with_a_reason() {
    let mut server = ProcessServer::start();
    server.account("juliet");
    let backup = server.folder().join("backup");
    back_up(&server, &backup).done();
    let running = restore(&server, &backup).refused();
    assert!(
        running.contains(" is already using ") && running.contains("stop that process"),
        "{running}"
    );
    server.ctl(&["stop"]).done();
    server.wait();
    let has_data = restore(&server, &backup).refused();
    assert!(
        has_data.contains("meerkat.db already exists and will not be overwritten"),
        "{has_data}"
    );

    let empty = ProcessServer::absent();
    let none = restore(&empty, server.folder()).refused();
    assert_eq!(
        none,
        format!(
            "{} is not a backup: it contains no meerkat.db",
            server.folder().display()
        )
    );
    let file = backup.join("meerkat.db");
    let whole = fs::read(&file).expect("a database");
    let changed = |at: usize, bytes: &[u8]| {
        let mut changed = whole.clone();
        changed[at..at + bytes.len()].copy_from_slice(bytes);
        fs::write(&file, changed).expect("written");
        restore(&empty, &backup).refused()
    };
    // Corrupt `user_version`, then a page, then the header string
    // (https://www.sqlite.org/fileformat.html).
    let newer = changed(60, &99u32.to_be_bytes());
    assert!(
        newer.contains("has schema 99, created by a newer Meerkat"),
        "{newer}"
    );
    for damaged in [changed(4096, &[0xff; 64]), changed(0, b"hello")] {
        assert!(
            damaged.contains("is damaged, or is not a backup"),
            "{damaged}"
        );
    }
    fs::write(&file, &whole[..whole.len() / 2]).expect("written");
    let cut = restore(&empty, &backup).refused();
    assert!(cut.contains("is damaged, or is not a backup"), "{cut}");
    fs::write(&file, &whole).expect("written");
    restore(&empty, &backup).done();
}

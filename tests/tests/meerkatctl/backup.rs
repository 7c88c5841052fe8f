//! `db backup` and `db restore`, beside a server that runs and without one.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::client::Client;
use crate::server::{Said, Server, binaries, run, tool};
use crate::uploads::{ask, slot};

const COLD: [(&str, &str); 1] = [("MEERKAT__MODULES__MAM__COLD__STORE", "disk")];

fn text(path: &Path) -> &str {
    path.to_str().expect("UTF-8")
}

fn back_up(server: &Server, to: &Path) -> Said {
    tool(
        &["db", "backup", text(to), "--data", text(&server.data())],
        "",
    )
}

fn restore(server: &Server, from: &Path) -> Said {
    tool(
        &["db", "restore", text(from), "--data", text(&server.data())],
        "",
    )
}

fn message(to: &str, body: &str) -> String {
    format!("<message to='{to}@localhost' type='chat'><body>{body}</body></message>")
}

/// The server's id of the message that a client has just got.
fn stanza_id(heard: &str) -> String {
    let behind = heard.split("<stanza-id ").last().expect("an id");
    behind
        .split("id='")
        .nth(1)
        .and_then(|id| id.split('\'').next())
        .expect("its value")
        .to_owned()
}

fn roster(client: &mut Client, version: &str) -> String {
    client.send(&format!(
        "<iq type='get' id='r'><query xmlns='jabber:iq:roster' ver='{version}'/></iq>"
    ));
    let head = client.hear("id='r'") + &client.hear(">");
    if head.ends_with("/>") {
        head
    } else {
        head + &client.hear("</iq>")
    }
}

#[test]
fn a_restored_server_has_what_was_acknowledged_and_repeats_nothing() {
    let server = Server::start_with(&COLD);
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
    assert_eq!(ask(&server, "PUT", &put, "tototo"), "201");
    let mut romeo = Client::login(server.client_port(), "romeo", "orchard");
    let mut juliet = Client::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    romeo.send(&message("juliet", "long ago"));
    juliet.hear("long ago");
    server
        .ctl(&["mam", "cold", "move", "--before", "2100-01-01"])
        .done();

    // The last of it is acknowledged a moment before the backup, or waits.
    juliet.send("<enable xmlns='urn:xmpp:sm:3'/>");
    juliet.hear("<enabled");
    romeo.send(&message("juliet", "acknowledged"));
    juliet.hear("acknowledged");
    juliet.send(
        "<a xmlns='urn:xmpp:sm:3' h='1'/><iq type='get' id='p'><ping xmlns='urn:xmpp:ping'/></iq>",
    );
    juliet.hear("id='p'");
    let backups = server.folder().join("my backups");
    fs::create_dir(&backups).expect("a folder");
    let backup = backups.join("of today");
    let said = back_up(&server, &backup).done();
    for part in [
        "database      2 accounts, 1 MB\n",
        "uploads       1 files, 1 MB\n",
        "cold archive  1 files",
    ] {
        assert!(said.contains(part), "{part} is not in {said}");
    }
    assert!(
        said.contains(&format!("{} has all of it, after ", backup.display())),
        "{said}"
    );
    assert_eq!(
        backup.metadata().expect("a folder").permissions().mode() & 0o777,
        0o700
    );
    assert_eq!(
        fs::read_dir(&backups).expect("a folder").count(),
        1,
        "nothing is left beside it"
    );

    // What comes later is lost with the server, and clients have seen it.
    romeo.send(&message("juliet", "too late"));
    let lost = stanza_id(&(juliet.hear("too late") + &juliet.hear("</message>")));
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

    let mut server = Server::absent();
    let said = restore(&server, &backup).done();
    assert!(
        said.ends_with(": start the server\n") && said.contains("2 accounts"),
        "{said}"
    );
    server.run(&COLD);
    server.started();
    let mut romeo = Client::login(server.client_port(), "romeo", "orchard");
    let mut juliet = Client::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    romeo.send(&message("juliet", "new"));
    let heard = juliet.hear("new") + &juliet.hear("</message>");
    assert!(
        !heard.contains("acknowledged") && !heard.contains("too late"),
        "{heard}"
    );
    assert_ne!(stanza_id(&heard), lost, "another message has had this id");
    // As many changes as the old server had seen: the version would be the same.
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
        "the client has another roster"
    );

    assert_eq!(ask(&server, "GET", &get, ""), "200");
    juliet.send("<iq type='set' id='page'><query xmlns='urn:xmpp:mam:2'/></iq>");
    let page = juliet.hear("id='page'");
    let found = ["long ago", "acknowledged", "too late", ">new<"].map(|body| page.contains(body));
    assert_eq!(found, [true, true, false, true], "{page}");
    server.ctl(&["mam", "verify"]).done();
    server.ctl(&["mam", "cold", "verify"]).done();
}

/// The backup, out of the folder that goes with its server.
fn moved(backup: &Path) -> (PathBuf, tempfile::TempDir) {
    let kept = tempfile::tempdir().expect("a folder");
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
fn what_waits_is_delivered_by_the_restored_server() {
    let mut server = Server::start();
    ["juliet", "romeo"]
        .iter()
        .for_each(|name| server.account(name));
    let mut romeo = Client::login(server.client_port(), "romeo", "orchard");
    romeo.send(&message("juliet", "waits"));
    romeo.send("</stream:stream>");
    romeo.rest();
    server.ctl(&["stop"]).done();
    server.wait();
    let backup = server.folder().join("backup");
    // Without a server.
    back_up(&server, &backup).done();
    fs::remove_dir_all(server.data()).expect("the data are lost");
    restore(&server, &backup).done();
    server.run(&[]);
    server.started();
    let mut juliet = Client::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    juliet.hear("waits");
}

#[test]
fn a_backup_is_whole_or_not_there() {
    let server = Server::start();
    let folder = server.folder().to_owned();
    let backup = folder.join("backup");
    back_up(&server, &backup).done();
    let there = back_up(&server, &backup).refused();
    assert_eq!(
        there,
        format!(
            "{} is there already, and is not written over: name another",
            backup.display()
        )
    );
    back_up(&server, &folder.join("new/parents/backup/")).done();
    assert!(folder.join("new/parents/backup/meerkat.db").is_file());
    fs::create_dir(folder.join("next.unfinished")).expect("a folder");
    assert!(
        back_up(&server, &folder.join("next"))
            .refused()
            .contains("or was left by one that was cut off")
    );

    // A disk of its own, smaller than the database.
    let disk = folder.join("small");
    fs::create_dir(&disk).expect("a folder");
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
        full.contains("there is no room left for") && full.contains("small/backup"),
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
    let mut server = Server::start();
    server.account("juliet");
    let backup = server.folder().join("backup");
    back_up(&server, &backup).done();
    let running = restore(&server, &backup).refused();
    assert!(
        running.contains(" serves ") && running.contains("stop that one"),
        "{running}"
    );
    server.ctl(&["stop"]).done();
    server.wait();
    let has_data = restore(&server, &backup).refused();
    assert!(
        has_data.contains("meerkat.db is there already, and nothing is written over data"),
        "{has_data}"
    );

    let empty = Server::absent();
    let none = restore(&empty, server.folder()).refused();
    assert_eq!(
        none,
        format!(
            "{} is no backup: it has no meerkat.db",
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
    // https://www.sqlite.org/fileformat.html: `user_version`, then pages, then what a database begins with.
    let newer = changed(60, &99u32.to_be_bytes());
    assert!(
        newer.contains("has schema 99, which a newer Meerkat made"),
        "{newer}"
    );
    for damaged in [changed(4096, &[0xff; 64]), changed(0, b"hello")] {
        assert!(damaged.contains("is damaged, or no backup"), "{damaged}");
    }
    fs::write(&file, &whole[..whole.len() / 2]).expect("written");
    let cut = restore(&empty, &backup).refused();
    assert!(cut.contains("is damaged, or no backup"), "{cut}");
    fs::write(&file, &whole).expect("written");
    restore(&empty, &backup).done();
}

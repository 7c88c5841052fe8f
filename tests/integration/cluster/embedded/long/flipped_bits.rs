//! A flipped bit in one node's database file or Raft log.

use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, stop, until};
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::embedded::inspection::{audit_archives, query_number};
use crate::cluster::embedded::{body, database, save_messages, three_nodes, until_complete};

/// Each selects the offset of a table's root page, whose first byte is the b-tree page type.
const MESSAGE_ROOT: &str = "SELECT (rootpage - 1) * page_size \
    FROM sqlite_schema, pragma_page_size WHERE name = 'message'";
const SECRET_ROOT: &str = "SELECT (rootpage - 1) * page_size \
    FROM sqlite_schema, pragma_page_size WHERE name = 'secret'";
/// No valid page type has this bit.
const BIT: u8 = 0x40;

#[test]
fn database_that_is_damaged_at_startup_is_kept_and_replaced() {
    let nodes = ProcessCluster::embedded(122);
    let mut servers = three_nodes(&nodes, &[]);
    let mut romeo = save_messages(&servers[0]);
    stop(&mut servers[2]);
    let before = copies(&servers[2]);
    let file = database(&servers[2]);
    let offset = query_number(&file, MESSAGE_ROOT) as u64;
    flip_bit(&file, offset);
    romeo.send(10);

    nodes.run(&mut servers[2], 2, &[]);
    until(&servers[2], |server| copies(server) > before);
    until_complete(&servers);
    romeo.send(10);
    audit_archives(&servers, romeo.sent, &romeo.accepted);
    assert_ne!(
        byte_at(&kept_file(&servers[2], "meerkat.db"), offset) & BIT,
        0
    );
}

#[test]
fn database_that_is_damaged_while_in_use_is_kept_and_replaced() {
    let nodes = ProcessCluster::embedded(128);
    let mut servers = three_nodes(&nodes, &[]);
    let mut romeo = save_messages(&servers[0]);
    // This login waits until the node has applied the accounts.
    drop(BlockingClient::login(
        servers[2].client_port(),
        "juliet",
        "balcony",
    ));
    // After the restart, the page is neither in the WAL nor in a reader's cache.
    stop(&mut servers[2]);
    let file = database(&servers[2]);
    let offset = query_number(&file, SECRET_ROOT) as u64;
    nodes.run(&mut servers[2], 2, &[]);
    until_complete(&servers);
    let before = copies(&servers[2]);
    flip_bit(&file, offset);

    // This login reads the damaged page.
    let mut juliet = BlockingClient::connected(servers[2].client_port(), "localhost");
    let credentials = BASE64.encode("\0juliet\0secret");
    juliet.send(&format!(
        "<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{credentials}</auth>"
    ));
    romeo.send(10);
    until(&servers[2], |server| copies(server) > before);
    until_complete(&servers);
    romeo.send(10);
    audit_archives(&servers, romeo.sent, &romeo.accepted);
    assert_ne!(
        byte_at(&kept_file(&servers[2], "meerkat.db"), offset) & BIT,
        0
    );
}

/// redb does not verify a file that was closed cleanly, so only the entry's checksum shows the
/// damage.
#[test]
fn damaged_log_entry_is_skipped_by_a_copy() {
    let nodes = ProcessCluster::embedded(123);
    let mut servers = three_nodes(&nodes, &[]);
    let mut romeo = save_messages(&servers[0]);
    stop(&mut servers[2]);
    let file = database(&servers[2]);
    let older = servers[2].folder().join("older.db");
    // Only for its effect on the WAL.
    query_number(&file, MESSAGE_ROOT);
    fs::copy(&file, &older).expect("the database exists");
    nodes.run(&mut servers[2], 2, &[]);
    until_complete(&servers);
    romeo.send(10);
    let damaged = *romeo.accepted.last().expect("a message");
    romeo.send(10);
    audit_archives(&servers[2..], romeo.sent, &romeo.accepted);
    stop(&mut servers[2]);
    let before = copies(&servers[2]);

    // With the older file, the node has to apply the entry again.
    query_number(&file, MESSAGE_ROOT);
    fs::rename(&older, &file).expect("the older file exists");
    damage_log_entry(&servers[2], damaged);
    nodes.run(&mut servers[2], 2, &[]);
    until(&servers[2], |server| copies(server) > before);
    until_complete(&servers);
    romeo.send(10);
    audit_archives(&servers, romeo.sent, &romeo.accepted);
}

/// After a crash, the whole log is verified, and is not opened. The node has thus lost its votes
/// and entries, and has to join as a new node.
#[test]
fn log_that_is_damaged_after_a_crash_is_kept_and_the_node_rejoins() {
    let nodes = ProcessCluster::embedded(124);
    let mut servers = three_nodes(&nodes, &[]);
    let mut romeo = save_messages(&servers[0]);
    let damaged = romeo.accepted[0];
    // Damage in the last write would look like a write that the crash has interrupted.
    romeo.send(100);
    audit_archives(&servers[2..], romeo.sent, &romeo.accepted);
    servers[2].signal("-KILL");
    servers[2].wait();
    damage_log_entry(&servers[2], damaged);
    romeo.send(10);

    nodes.run(&mut servers[2], 2, &[]);
    until_complete(&servers);
    romeo.send(10);
    audit_archives(&servers, romeo.sent, &romeo.accepted);
    let kept = |name| fs::read(kept_file(&servers[2], name)).expect("the file is readable");
    assert!(kept("raft.redb").starts_with(b"redb"));
    assert!(!kept("raft.journal").is_empty());
}

/// Flips a bit in the text of a message in the node's Raft log.
fn damage_log_entry(server: &ProcessServer, number: u32) {
    let folder = entries(&server.data().join("cluster"))
        .into_iter()
        .find(|folder| folder.join("raft.redb").exists())
        .expect("a Raft log");
    let (text, mut flipped) = (body(number), 0);
    for file in ["raft.redb", "raft.journal"].map(|name| folder.join(name)) {
        // Free pages and obsolete records may have the entry too.
        for offset in memchr::memmem::find_iter(&fs::read(&file).unwrap_or_default(), &text) {
            flip_bit(&file, (offset + "<body>".len()) as u64);
            flipped += 1;
        }
    }
    assert_ne!(flipped, 0, "the log does not contain {text}");
}

fn flip_bit(path: &Path, offset: u64) {
    let flipped = byte_at(path, offset) ^ BIT;
    let file = File::options().write(true).open(path).expect("a file");
    file.write_all_at(&[flipped], offset).expect("written");
}

fn byte_at(path: &Path, offset: u64) -> u8 {
    let mut byte = [0];
    let file = File::open(path).expect("a file");
    file.read_exact_at(&mut byte, offset).expect("a byte");
    byte[0]
}

/// Returns the file `NAME.damaged-TIME` in the node's data directory.
#[track_caller]
fn kept_file(server: &ProcessServer, name: &str) -> PathBuf {
    let is_kept = |path: &PathBuf| {
        let extension = path.extension().and_then(|extension| extension.to_str());
        let time = extension.and_then(|extension| extension.strip_prefix("damaged-"));
        path.file_stem().is_some_and(|stem| stem == name)
            && time.is_some_and(|time| time.parse::<u64>().is_ok())
    };
    let Some(kept) = entries(&server.data()).into_iter().find(is_kept) else {
        panic!("the damaged file was not kept:\n{}", server.log());
    };
    kept
}

fn entries(directory: &Path) -> Vec<PathBuf> {
    let listed = fs::read_dir(directory).expect("a directory");
    listed
        .map(|entry| entry.expect("an entry").path())
        .collect()
}

/// Returns the number of copies that the node has installed, in all its runs.
fn copies(server: &ProcessServer) -> usize {
    let log = server.log();
    log.matches("installed a copy of the database").count()
}

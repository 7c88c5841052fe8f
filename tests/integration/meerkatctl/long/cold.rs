//! The cold archive in a bucket of a real S3 server, tested through `meerkatctl` and a client.

use meerkat_tests::block_until;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::s3::{ACCESS_KEY, S3Server, SECRET_KEY};
use meerkat_tests::wait::TIMEOUT;
use serde_json::{Value, json};

use crate::meerkatctl::archives::exchange_messages;

const QUERY: &str = "<iq type='set' id='page'><query xmlns='urn:xmpp:mam:2'/></iq>";

/// Returns the response to a MAM query, without the IDs that differ between streams.
fn page(server: &ProcessServer, name: &str) -> String {
    let mut client = BlockingClient::login(server.client_port(), name, "reader");
    client.send(QUERY);
    client.read_until("id='page'") + &client.read_until("</iq>")
}

/// Starts or restarts the server with the cold archive in `bucket`.
fn run(server: &mut ProcessServer, s3: &S3Server, bucket: &str) {
    let endpoint = format!("http://127.0.0.1:{}", s3.port());
    server.run(&[
        ("MEERKAT__MODULES__MAM__COLD__STORE", "s3"),
        ("MEERKAT__STORAGE__S3__ENDPOINT", &endpoint),
        ("MEERKAT__STORAGE__S3__BUCKET", bucket),
        ("MEERKAT__STORAGE__S3__ACCESS_KEY", ACCESS_KEY),
        ("MEERKAT__STORAGE__S3__SECRET_KEY", SECRET_KEY),
        ("MEERKAT__STORAGE__S3__WAIT_SECONDS", "3"),
    ]);
    server.started();
}

#[test]
fn old_messages_are_moved_read_and_verified() {
    let s3 = S3Server::start();
    let bucket = s3.bucket();
    let mut server = ProcessServer::absent();
    run(&mut server, &s3, &bucket);
    exchange_messages(&server);
    let before = page(&server, "romeo");
    assert_eq!(before.matches("<result").count(), 4, "{before}");

    let moving = ["mam", "cold", "move", "--before", "2100-01-01"];
    let dry = server.ctl(&[&moving[..], &["--dry-run"]].concat()).done();
    assert_eq!(
        dry,
        "4 messages would be moved, in 1 file; nothing was moved\n"
    );
    assert_eq!(s3.objects(&bucket), []);
    let output = server.ctl(&moving).done();
    let objects = s3.objects(&bucket);
    let [(key, bytes)] = &objects[..] else {
        panic!("{objects:?}")
    };
    assert!(key.starts_with("cold/"), "{key}");
    assert_eq!(
        output,
        format!("4 messages moved, in 1 file of {bytes} bytes\n")
    );
    let again = &server.json(&moving)["mam"]["cold"];
    assert_eq!(
        (&again["files"], &again["message"]),
        (&json!(0), &json!("0 messages moved, in 0 files of 0 bytes"))
    );
    // Only Juliet's undelivered message remains in the store, in the offline queue.
    let left = "1 messages, 0 entries in archives, 1 in offline queues\nEvery entry has its message, and every message an entry\n";
    assert_eq!(server.ctl(&["mam", "verify"]).done(), left);
    let count = "juliet@localhost  4\nromeo@localhost  4\nlocalhost  8 in total\n";
    assert_eq!(server.ctl(&["mam", "count"]).done(), count);
    let verify = ["mam", "cold", "verify"];
    let seen = format!("1 files, {bytes} bytes, 4 messages, 8 entries in archives\n");
    assert_eq!(
        server.ctl(&verify).done(),
        seen.clone() + "Every file is what the catalogue says\n"
    );

    // The MAM response is unchanged byte for byte, and the export is complete.
    assert_eq!(page(&server, "romeo"), before);
    let export = server
        .ctl(&["account", "exportData", "--user", "juliet@localhost"])
        .done();
    let export: Value = serde_json::from_str(&export).expect("JSON");
    assert_eq!(
        export["archive"].as_array().map(Vec::len),
        Some(4),
        "{export}"
    );

    // Cached data is served without S3. A restart empties the cache.
    s3.control("kill");
    assert_eq!(page(&server, "romeo"), before);
    server.ctl(&["stop"]).done();
    server.wait();
    run(&mut server, &s3, &bucket);
    let refused = page_error(&server);
    assert!(
        refused.contains("type='error'") && refused.contains("type='wait'"),
        "{refused}"
    );
    assert!(!refused.contains("<result"), "{refused}");
    let output = server.ctl(&verify);
    assert_eq!((output.code, &*output.error), (1, "Found 1 error\n"));
    assert!(
        output
            .out
            .starts_with(&seen.replace("4 messages, 8", "0 messages, 0")),
        "{}",
        output.out
    );
    assert!(
        output.out.lines().count() == 2 && output.out.contains("storage.s3"),
        "{}",
        output.out
    );
    s3.control("start");
    assert_eq!(page(&server, "romeo"), before);

    // Removing both accounts deletes the file.
    for user in ["romeo@localhost", "juliet@localhost"] {
        server
            .ctl(&["account", "removeUser", "--user", user])
            .done();
    }
    block_until!(
        2 * TIMEOUT,
        s3.objects(&bucket).is_empty(),
        "{:?}",
        s3.objects(&bucket)
    );
}

fn page_error(server: &ProcessServer) -> String {
    let mut client = BlockingClient::login(server.client_port(), "romeo", "reader");
    client.send(QUERY);
    client.read_until("</iq>")
}

#[test]
fn cold_commands_report_a_missing_cold_archive() {
    let server = ProcessServer::start();
    let unset = "there is no cold archive: modules.mam.cold.store is not set, or the main store does not support one";
    assert_eq!(
        server
            .ctl(&["mam", "cold", "move", "--before", "2100-01-01"])
            .refused(),
        unset
    );
    assert_eq!(server.ctl(&["mam", "cold", "verify"]).refused(), unset);
    server.ctl(&["mam", "cold"]).wrong_usage();
}

/// After a restart without the setting, messages in files on disk are still found, but no more are
/// moved.
#[test]
fn cold_messages_stay_readable_after_the_setting_is_removed() {
    let mut server = ProcessServer::start_with(&[("MEERKAT__MODULES__MAM__COLD__STORE", "disk")]);
    exchange_messages(&server);
    let before = page(&server, "romeo");
    let unset = "modules.mam.cold.after_days is \"none\": specify the time with --before";
    assert_eq!(server.ctl(&["mam", "cold", "move"]).refused(), unset);
    server
        .ctl(&["mam", "cold", "move", "--before", "2100-01-01"])
        .done();
    server.ctl(&["stop"]).done();
    server.wait();
    server.run(&[]);
    server.started();
    assert_eq!(page(&server, "romeo"), before);
    let unset = "modules.mam.cold.store is not set, so there is no destination for the messages";
    assert_eq!(
        server
            .ctl(&["mam", "cold", "move", "--before", "2100-01-01"])
            .refused(),
        unset
    );
}

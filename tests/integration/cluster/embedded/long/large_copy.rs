//! A node fetches a large database while the cluster is in use.

use std::fs;
use std::time::{Duration, Instant};

use meerkat_tests::process::cluster::{ProcessCluster, stop, until, up};
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::embedded::inspection::{audit_archives, query_number};
use crate::cluster::embedded::{Sender, database, until_complete};

const BALLAST_BYTES: u64 = 100_000_000;
/// Adds `BALLAST_BYTES` to a collection that the server never reads.
const ADD_BALLAST: &str = "\
    WITH RECURSIVE series (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM series WHERE n < 1000) \
    INSERT INTO shared_item (collection, key, value) \
    SELECT 'ballast', CAST(n AS TEXT), randomblob(100000) FROM series RETURNING place";

#[test]
fn large_copy_under_load_rejects_and_loses_no_message() {
    let nodes = ProcessCluster::embedded(129);
    let mut servers = [
        ProcessServer::start(),
        ProcessServer::absent(),
        ProcessServer::absent(),
    ];
    servers[0].account("romeo");
    servers[0].account("juliet");
    stop(&mut servers[0]);
    query_number(&database(&servers[0]), ADD_BALLAST);
    // Juliet stays offline, and the number of messages depends on the duration of the copy.
    let long_queue = [("MEERKAT__LIMITS__OFFLINE_MESSAGES", "1000000")];
    for (number, server) in (0..).zip(&mut servers[..2]) {
        nodes.run(server, number, &long_queue);
        server.started();
    }
    until(&servers[0], |server| up(server).len() == 2);
    let mut romeo = Sender::login(&servers[0]);
    romeo.send(10);

    let started = Instant::now();
    nodes.run(&mut servers[2], 2, &long_queue);
    let mut longest_wait = Duration::ZERO;
    std::thread::scope(|scope| {
        let joining = scope.spawn(|| until_complete(&servers));
        while !joining.is_finished() {
            let sent_at = Instant::now();
            romeo.send(1);
            longest_wait = longest_wait.max(sent_at.elapsed());
        }
    });
    let bytes = fs::metadata(database(&servers[2])).expect("a copy").len();
    println!(
        "the node joined with {bytes} bytes in {:?}; the slowest message took {longest_wait:?}",
        started.elapsed()
    );
    assert!(bytes >= BALLAST_BYTES);
    romeo.send(10);
    audit_archives(&servers, romeo.sent, &romeo.accepted);
    let rejected = romeo.sent as usize - romeo.accepted.len();
    assert_eq!(rejected, 0, "{}", servers[0].log());
}

//! Access to a node's data: its whole MAM archive, and its database file.

use std::path::Path;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection};

/// Compares Juliet's archive on each server with the messages numbered 1 to `sent`, and prints the
/// counts. Asserts that no accepted message is lost, and that no message is duplicated.
#[track_caller]
pub fn audit_archives(servers: &[ProcessServer], sent: u32, accepted: &[u32]) {
    for (node, server) in servers.iter().enumerate() {
        let mut counts = vec![0_u32; sent as usize + 1];
        for number in archived_numbers(server) {
            assert!(number <= sent, "message {number} was never sent");
            counts[number as usize] += 1;
        }
        let count = |number: u32| counts[number as usize];
        let accepted_numbers = accepted.iter().copied();
        let lost: Vec<u32> = accepted_numbers
            .filter(|number| count(*number) == 0)
            .collect();
        let duplicated: Vec<u32> = (1..=sent).filter(|number| count(*number) > 1).collect();
        println!(
            "node {node}: sent {sent}, accepted {}, lost {}, duplicated {}",
            accepted.len(),
            lost.len(),
            duplicated.len()
        );
        assert!(
            lost.is_empty() && duplicated.is_empty(),
            "lost {lost:?}, duplicated {duplicated:?}\n{}",
            server.log()
        );
    }
}

/// Runs a statement that returns a number on a server's database. If the server is stopped, this
/// also moves the content of the WAL into the file.
pub fn query_number(file: &Path, sql: &'static str) -> i64 {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .expect("a runtime");
    runtime.block_on(async {
        let options = SqliteConnectOptions::new().filename(file);
        let mut connection = options.connect().await.expect("the database opens");
        let rows = sqlx::query_scalar(sql).fetch_all(&mut connection).await;
        let numbers: Vec<i64> = rows.expect("valid SQL");
        connection.close().await.expect("the database closes");
        *numbers.last().expect("a row")
    })
}

/// Reads all pages of Juliet's archive, and returns the numbers of its messages.
fn archived_numbers(server: &ProcessServer) -> Vec<u32> {
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "archive");
    let mut numbers = Vec::new();
    let mut after = String::new();
    loop {
        juliet.send(&format!(
            "<iq type='set' id='q'><query xmlns='urn:xmpp:mam:2'>\
             <set xmlns='http://jabber.org/protocol/rsm'><max>250</max>{after}</set></query></iq>"
        ));
        let page = juliet.read_until("</iq>");
        for rest in page.split("<body>message ").skip(1) {
            let (number, _) = rest.split_once('<').expect("the end of the body");
            numbers.push(number.parse::<u32>().expect("a number"));
        }
        if page.contains("complete='true'") {
            return numbers;
        }
        let last = page.split_once("<last>");
        let Some((last, _)) = last.and_then(|(_, rest)| rest.split_once('<')) else {
            panic!("the query failed: {page}\n{}", server.log());
        };
        after = format!("<after>{last}</after>");
    }
}

//! Message accounting after each fault. Every acknowledged message must reach its receiver and both
//! MAM archives, a rejected one neither, and no session may receive a message twice
//! (delivery: never-twice, unanswered-commit).

use std::collections::HashMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_backends::postgres::{Options, Postgres};
use meerkat_backends::sqlite::{self, Sqlite};
use meerkat_storage::Store;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_tests::client::PASSWORD;
use meerkat_tests::wait_until;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection};
use tempfile::TempDir;
use xmpp_core::{BareJid, Stanza, ns};

use crate::clients::{Ledger, numbered};
use crate::nodes::Nodes;

/// Message totals and violations for one fault.
#[derive(Default)]
pub struct Account {
    pub sent: u64,
    pub acknowledged: usize,
    pub refused: usize,
    pub arrived: usize,
    pub lost: usize,
    pub missing_in_archives: usize,
    pub faults: Vec<String>,
}

/// Creates the accounts through a node, so that a database of the released version is migrated only
/// by the current servers, and under load.
pub fn make_accounts(nodes: &Nodes, folder: &Path, pairs: usize) {
    let names = (0..pairs).flat_map(|pair| [format!("sender{pair}"), format!("receiver{pair}")]);
    let lines: String = names
        .chain(["prober".into()])
        .map(|name| format!("{name},localhost,{PASSWORD}\n"))
        .collect();
    let file = folder.join("accounts.csv");
    std::fs::write(&file, lines).expect("failed to write the accounts file");
    let created = nodes.control(
        0,
        &[
            "account",
            "importUsers",
            "--filename",
            &file.to_string_lossy(),
        ],
    );
    let count =
        created.map(|created| created["data"]["account"]["importUsers"]["created"].as_u64());
    assert_eq!(
        count,
        Ok(Some(pairs as u64 * 2 + 1)),
        "failed to import the accounts"
    );
}

/// Checks the ledgers against the database. On SQLite, that is the replica of `node`.
pub async fn account(nodes: &Nodes, node: usize, ledgers: &[Ledger]) -> Account {
    let folder = TempDir::new().expect("failed to create a directory");
    let store: Arc<dyn Store> = match nodes.database() {
        Some(url) => {
            let opened = Postgres::open(Options::new(&url).expect("invalid URL")).await;
            Arc::new(opened.expect("failed to open the database"))
        }
        None => {
            // Unlike a read through the node, a copy does not wait for the replica to catch up.
            wait_until!(
                Duration::from_mins(2),
                nodes.read_database(node),
                "the replica stays behind"
            );
            let copy = folder.path().join("meerkat.db");
            let copied = Box::pin(copy_replica(&nodes.data(node).join("meerkat.db"), &copy)).await;
            copied.expect("failed to copy the replica");
            let opened = Sqlite::open(sqlite::Options::new(copy)).await;
            Arc::new(opened.expect("failed to open the copy"))
        }
    };
    let mut account = Account::default();
    for (pair, ledger) in ledgers.iter().enumerate() {
        // `h` also counts rejected messages (delivery: handled-once), which need not be delivered.
        let refused = ledger.refused.lock().clone();
        let acknowledged = ledger.acknowledged.lock().clone();
        let promised: Vec<u64> = acknowledged.difference(&refused).copied().collect();
        let arrived = ledger.arrived.lock().clone();
        account.sent += ledger.sent.load(std::sync::atomic::Ordering::Relaxed);
        account.acknowledged += promised.len();
        account.refused += refused.len();
        account.arrived += arrived.len();
        let lost: Vec<&u64> = promised
            .iter()
            .filter(|number| !arrived.contains_key(number))
            .collect();
        account.lost += lost.len();
        if !lost.is_empty() {
            let count = lost.len();
            let some = &lost[..lost.len().min(10)];
            let fault =
                format!("pair {pair}: {count} acknowledged messages were lost, including {some:?}");
            account.faults.push(fault);
        }
        if let Some(number) = refused.iter().find(|number| arrived.contains_key(number)) {
            let fault = format!("pair {pair}: {number} was rejected, but arrived");
            account.faults.push(fault);
        }
        for owner in [format!("sender{pair}"), format!("receiver{pair}")] {
            let archived = archive_of(&*store, &owner).await;
            if let Some(number) = refused.iter().find(|number| archived.contains_key(number)) {
                let fault =
                    format!("pair {pair}: {number} was rejected, but {owner} has it archived");
                account.faults.push(fault);
            }
            let missing = promised
                .iter()
                .filter(|number| !archived.contains_key(number))
                .count();
            account.missing_in_archives += missing;
            let twice: Vec<&u64> = archived
                .iter()
                .filter(|(_, times)| **times > 1)
                .map(|(n, _)| n)
                .collect();
            if missing > 0 || !twice.is_empty() {
                let fault = format!(
                    "pair {pair}: {owner}'s archive lacks {missing} messages; duplicates: {twice:?}"
                );
                account.faults.push(fault);
            }
        }
        account.faults.extend(
            ledger
                .faults
                .lock()
                .iter()
                .map(|fault| format!("pair {pair}: {fault}")),
        );
    }
    store.close().await;
    account
}

/// Copies a running node's database, and marks the copy as its cluster's last member so that it
/// opens without one.
async fn copy_replica(from: &Path, to: &Path) -> Result<(), sqlx::Error> {
    let original = SqliteConnectOptions::new().filename(from).read_only(true);
    let mut connection = original.connect().await?;
    sqlx::query("VACUUM INTO ?")
        .bind(to.display().to_string())
        .execute(&mut connection)
        .await?;
    connection.close().await?;
    let copy = SqliteConnectOptions::new().filename(to);
    let mut connection = copy.connect().await?;
    sqlx::query("UPDATE replica SET is_final = 1; DELETE FROM replica_node")
        .execute(&mut connection)
        .await?;
    connection.close().await
}

/// Counts the occurrences of each message number in an account's archive.
async fn archive_of(store: &dyn Store, name: &str) -> HashMap<u64, usize> {
    let owner = store
        .account(&bare(name))
        .await
        .expect("failed to look up the account")
        .expect("the account does not exist")
        .number;
    let mut numbers = HashMap::new();
    let mut filter = ArchiveFilter::default();
    loop {
        let page = store
            .archived(owner, &filter, PageEnd::Oldest, 1000)
            .await
            .expect("failed to read the archive");
        let Some(last) = page.last() else {
            return numbers;
        };
        filter.after = Some(last.id);
        for saved in &page {
            let body = Stanza::read_trusted(&saved.stanza)
                .ok()
                .and_then(|s| s.payload.text_of("body", ns::CLIENT));
            if let Some((number, _)) = body.and_then(|body| numbered(&body)) {
                *numbers.entry(number).or_default() += 1;
            }
        }
    }
}

fn bare(name: &str) -> BareJid {
    BareJid::new(Some(name), "localhost").expect("invalid JID")
}

//! Comparisons of the copies of a replicated store (delivery: one-history).

use std::cell::Cell;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use cluster::wire::{HASHED, READS};
use meerkat_backends::sqlite::Options;
use meerkat_storage::comparison::{Comparison, ScanSpeed};
use meerkat_storage::outbox::{OutboxGate, OutboxLimits, WhenFull};
use meerkat_storage::{AccountNumber, Job, MessageId, Role, Store, StoreError, Write, WriteResult};
use meerkat_tests::replicas::Replicas;
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::wait_until;
use serde_json::{Value, json};
use sqlx::Connection;

use crate::stores::equivalence::Random;
use crate::stores::fixture::{bare, connect_sqlite, draft, execute_sqlite};

const SENT: Role = Role {
    waits: false,
    archived: true,
    sent: true,
};
const RECEIVED: Role = Role {
    waits: true,
    archived: true,
    sent: false,
};
const UNVERIFY: &str = "UPDATE replica SET origin = NULL";
const DIVERGE: &str = "UPDATE account SET banned = 'x'; UPDATE message SET stanza = x'00'";
/// Has every kind of write.
const SAMPLES: &str = include_str!("../../../server/backends/src/replicated/change_samples.txt");

/// The tables that differ after each edit. Messages 1 to 4 are indexed, and 5 and 6 are in the tail.
const EDITS: &str = "\
account: UPDATE account SET banned = '' WHERE number = 1
account_removed: INSERT INTO account_removed VALUES (1)
secret: INSERT INTO secret VALUES (1, 'h', x'01', 1, x'02', x'03', NULL, NULL)
roster: INSERT INTO roster VALUES (1, 'a@b', '', '[]', 'none', 0, 0, NULL, 1, 1)
roster: UPDATE roster SET ask = 1
roster: DELETE FROM roster
roster_removed: INSERT INTO roster_removed VALUES (1, 1, 'a@b')
blocked: INSERT INTO blocked VALUES (1, 'a@b')
item: INSERT INTO item VALUES (1, 'ab', 'c', x'0001')
item: UPDATE item SET collection = 'a', key = 'bc'
item: UPDATE item SET value = x'0002'
shared_item: INSERT INTO shared_item VALUES (0, 'a', 'b', x'')
shared_secret: INSERT INTO shared_secret VALUES ('a', x'')
file: INSERT INTO file VALUES ('a', 1, '', NULL, 1, '', '', NULL, 0, NULL)
former_id: INSERT INTO former_id VALUES (1, 1, 1)
idempotency_key: INSERT INTO idempotency_key VALUES (1, 1, x'00')
outbox: INSERT INTO outbox VALUES (0, 1, '', 1, x'')
cold_file: INSERT INTO cold_file VALUES (0, 'a', 1, 1, 1, 1, 1, 1, 1, 1, '', 0)
cold_part: INSERT INTO cold_part VALUES (1, 0, 1, 1, 1)
cold_note: INSERT INTO cold_note VALUES ('a', 1)
pubsub_node sqlite_sequence: INSERT INTO pubsub_node (service, name) VALUES ('a', 'b')
pubsub_item: INSERT INTO pubsub_item VALUES (1, 'a', 1, 1, '', 0, x'')
read_position: INSERT INTO read_position VALUES (1, 'b', 2, 1, '', 0, x'')
pubsub_entity: INSERT INTO pubsub_entity VALUES (1, 0, 'a', 'a', 'owner')
pubsub_usage: INSERT INTO pubsub_usage VALUES (1, 1, 1)
replica: UPDATE replica SET last_node = 9
replica_node: UPDATE replica_node SET changed = 1
replica_lease: INSERT INTO replica_lease VALUES ('a', 'b', 1, 1, 1)
replica_room: INSERT INTO replica_room VALUES (1, 1)
message: UPDATE message SET stanza = x'00' WHERE id = 1
message: UPDATE message SET time = '' WHERE id = 6
message: INSERT INTO message SELECT 0, time, owners, stanza FROM message WHERE id = 1
message: DELETE FROM message WHERE id = 3
message: UPDATE progress SET dead = x'0200'
archive message waiting: DELETE FROM message WHERE id = 5
archive: UPDATE archive SET sent = 0 WHERE id = 1
archive: DELETE FROM archive WHERE owner = 2 AND id = 4
archive: INSERT INTO archive VALUES (1, 99, 0, 7)
waiting: DELETE FROM waiting WHERE id = 4
waiting: INSERT INTO waiting VALUES (1, 1, 0)
waiting: INSERT INTO waiting VALUES (1, 6, 0)
run: DELETE FROM run WHERE owner = 1";

#[tokio::test]
async fn stopped_and_unreadable_copies_are_named() {
    let replicas = populated(READS).await;
    execute_sqlite(replicas.folder_at(1), "DROP TABLE blocked").await;
    replicas.store_at(2).close().await;
    let found = compare(&replicas, 0).await;
    assert!(found.faults()[0].starts_with(&name(1)), "{found:?}");
    assert!(found.omissions()[0].starts_with(&name(2)), "{found:?}");
    let stored = replicas.replica_at(0).last_comparison().await;
    assert_eq!(stored, Ok(Some(found)));
}

async fn write_randomly(
    store: &dyn Store,
    random: &mut Random,
    queued: &mut Vec<(AccountNumber, MessageId)>,
) {
    for _ in 0..10 {
        let (sender, recipient) = (random.owner(), random.owner());
        let mut message = match random.below(3) {
            _ if sender == recipient => draft([(recipient, RECEIVED)], "<message/>"),
            0 => draft([(recipient, Role::QUEUED)], "<message/>"),
            _ => draft([(sender, SENT), (recipient, RECEIVED)], "<message/>"),
        };
        message.time += random.below(100);
        let time = message.time;
        let ids = store.save(vec![message; 3]).await.expect("saves");
        queued.extend(ids.into_iter().map(|id| (recipient, id)));
        for _ in 0..3 {
            let (owner, id) = random.one_of(queued.as_slice());
            store.acknowledged(owner, id);
        }
        let (owner, id) = random.one_of(queued.as_slice());
        for write in [random.write(), other_write(random, owner, id, time)] {
            match store.write(write).await {
                Ok(WriteResult::Account(number)) => random.owners.push(number),
                Ok(_)
                | Err(StoreError::Conflict(_) | StoreError::Full(_) | StoreError::KeysUsed(_)) => {}
                Err(error) => panic!("{error}"),
            }
        }
    }
    let rooms = [bare("u1@a.example")];
    store.claim_rooms(&rooms).await.expect("claims");
    if random.below(6) == 0 {
        let lease = store.lease(Job::Cold, "test", TIMEOUT).await;
        let lease = lease.expect("writes").expect("the lease is free");
        let (_, up_to) = random.one_of(queued.as_slice());
        let catalogue = store.catalogue().expect("a catalogue");
        catalogue.clear_cold(&lease, up_to).await.expect("clears");
    }
}

/// Returns a write of the kinds that `Random::write` lacks.
fn other_write(random: &mut Random, owner: AccountNumber, id: MessageId, time: u64) -> Write {
    let write = match random.below(16) {
        0 => json!({"PurgeArchive": {"owner": owner, "before": time, "limit": 5}}),
        1 => json!({"Retract": {"id": id, "tombstone": "<message id='x'/>", "owners": [owner]}}),
        2 => json!({"RemoveAccount": {"jid": "nurse@example.com"}}),
        _ => {
            let writes = SAMPLES.lines().filter(|line| line.contains(r#"{"Write":"#));
            let line = random.one_of(&writes.collect::<Vec<_>>());
            let (_, change) = line.split_once(' ').expect("two columns");
            serde_json::from_str::<Value>(change).expect("JSON")["Write"].take()
        }
    };
    let mut write: Write = serde_json::from_str(&write.to_string()).expect("a write");
    // The samples refer to a PubSub node that does not exist.
    if let Write::Pubsub(pubsub) = &mut write {
        let change = &mut pubsub.changes[0];
        (change.at.number, change.at.account) = (0, Some(owner));
        change.at.name = id.0.to_string();
        change.expected_sequence = None;
    }
    write
}

fn options(folder: &Path) -> Options {
    Options {
        bulk_rows: 4,
        ..Options::new(folder.join("meerkat.db"))
    }
}

fn uneven_options(folder: &Path, turn: usize) -> Options {
    let limits = OutboxLimits {
        max_bytes: 1 << 30,
        when_full: WhenFull::Wait,
    };
    Options {
        bulk_rows: [3, 41, 8_192][turn % 3],
        full_text: turn % 3 == 1,
        outbox: (turn % 3 == 2).then(|| Arc::new(OutboxGate::new(limits))),
        ..options(folder)
    }
}

/// Starts three nodes at a cluster version, with two accounts and six messages between them.
async fn populated(version: u8) -> Replicas {
    let mut replicas = Replicas::new(3);
    replicas.reads = version;
    Box::pin(replicas.start(options)).await;
    let store = replicas.store();
    for jid in ["romeo@example.com", "juliet@example.com"] {
        let create = Write::CreateAccount {
            jid: bare(jid),
            secrets: Vec::new(),
            time: 1,
            roster_epoch: 7,
        };
        store.write(create).await.expect("writes");
    }
    let owners = [(AccountNumber(1), SENT), (AccountNumber(2), RECEIVED)];
    let messages = vec![draft(owners, "<message/>"); 6];
    store.save(messages).await.expect("saves");
    for node in 0..3 {
        let sql = "SELECT iif(indexed = 4, 'done', NULL) FROM progress";
        wait_until!(TIMEOUT, text(&replicas, node, sql).await, "not indexed");
    }
    replicas
}

async fn compare(replicas: &Replicas, node: usize) -> Comparison {
    let comparing = replicas.replica_at(node).compare_copies(ScanSpeed::Full);
    comparing.await.expect("compares")
}

async fn until_diverged(replicas: &Replicas, node: usize) {
    let replica = replicas.replica_at(node);
    let found = wait_until!(TIMEOUT, replica.status().divergence, "no divergence");
    let expected = "its tables account, message differ from those of meerkat@";
    assert!(found.starts_with(expected), "{found}");
    assert_eq!(origin(replicas, node).await, None);
}

async fn origin(replicas: &Replicas, node: usize) -> Option<String> {
    text(replicas, node, "SELECT origin FROM replica").await
}

async fn text(replicas: &Replicas, node: usize, sql: &'static str) -> Option<String> {
    let mut connection = connect_sqlite(replicas.folder_at(node)).await;
    let query = sqlx::query_scalar::<_, Option<String>>(sql);
    let text = query.fetch_one(&mut connection).await;
    connection.close().await.expect("closes");
    text.expect("valid SQL")
}

fn name(node: usize) -> String {
    format!("meerkat@meerkat-{node}")
}

mod long {
    use super::*;

    #[tokio::test]
    async fn an_edit_of_any_table_on_any_node_is_found() {
        let replicas = populated(READS).await;
        for (step, line) in EDITS.lines().enumerate() {
            let (tables, edit) = line.split_once(": ").expect("two columns");
            execute_sqlite(replicas.folder_at(step), edit).await;
            let found = compare(&replicas, 0).await;
            assert_eq!(
                (found.equal.len(), found.differing.len()),
                (2, 1),
                "{edit}: {found:?}"
            );
            assert_eq!(found.differing[0].node, name(step % 3), "{edit}");
            assert_eq!(found.differing[0].tables.join(" "), tables, "{edit}");
            assert_eq!(replicas.replica_at(step).status().divergence, None);
            for other in [step + 1, step + 2] {
                execute_sqlite(replicas.folder_at(other), edit).await;
            }
        }
        assert!(compare(&replicas, 1).await.are_all_equal());
    }

    #[tokio::test]
    async fn the_upgrade_finds_a_leader_that_differs_from_its_followers() {
        let mut replicas = populated(HASHED - 1).await;
        for node in 0..3 {
            execute_sqlite(replicas.folder_at(node), UNVERIFY).await;
        }
        // The leader resumes its term after the restart, and raises the version at once.
        let leader = wait_until!(TIMEOUT, replicas.member_at(0).status().leader, "no leader");
        let odd = leader.0 as usize - 1;
        execute_sqlite(replicas.folder_at(odd), DIVERGE).await;
        replicas.reads = READS;
        Box::pin(replicas.launch(options)).await;

        until_diverged(&replicas, odd).await;
        for healthy in [odd + 1, odd + 2] {
            wait_until!(TIMEOUT, origin(&replicas, healthy).await, "not verified");
            assert_eq!(replicas.replica_at(healthy).status().divergence, None);
        }
    }

    #[tokio::test]
    async fn a_node_that_missed_the_upgrade_is_verified_before_it_comes_up() {
        let mut replicas = populated(READS).await;
        let inherited = origin(&replicas, 2).await;
        assert!(inherited.is_some());
        for node in [1, 2] {
            execute_sqlite(replicas.folder_at(node), UNVERIFY).await;
        }
        execute_sqlite(replicas.folder_at(2), DIVERGE).await;
        Box::pin(replicas.launch(options)).await;

        until_diverged(&replicas, 2).await;
        assert!(replicas.member_at(1).is_up_within(TIMEOUT).await);
        assert_eq!(origin(&replicas, 1).await, inherited);
        assert!(!replicas.member_at(2).is_up_within(Duration::ZERO).await);
    }

    #[tokio::test]
    async fn random_writes_restarts_and_uneven_maintenance_cause_no_difference() {
        for seed in 1..=3 {
            let mut random = Random::new(seed);
            let mut replicas = Replicas::new(3);
            let mut queued = Vec::new();
            for start in 0..3 {
                let turn = Cell::new(start);
                let uneven = |folder: &Path| uneven_options(folder, turn.replace(turn.get() + 1));
                Box::pin(replicas.start(uneven)).await;
                for round in 0..12 {
                    let store = replicas.store_at(round);
                    let load = Box::pin(write_randomly(&*store, &mut random, &mut queued));
                    let (found, ()) = tokio::join!(compare(&replicas, round / 3), load);
                    assert!(found.are_all_equal(), "seed {seed}: {found:?}");
                }
                // This node continues on a copy, which has another node's progress of maintenance.
                replicas.store_at(start).close().await;
                let file = replicas.folder_at(start).join("meerkat.db");
                std::fs::remove_file(file).expect("the file exists");
            }
        }
    }
}

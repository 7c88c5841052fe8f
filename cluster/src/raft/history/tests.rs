use openraft::EntryPayload;

use super::sealing::{seal, unseal};
use super::*;
use crate::NodeId;
use crate::raft::Proposal;
use crate::raft::codec::read_log_id;
use crate::transport::{MemoryNetwork, NetworkConditions};

const UPGRADE: &[u8] = b"\x06";

fn entry(term: u64, index: u64, payload: &'static [u8]) -> Entry {
    let mut id = Vec::new();
    [term, 1, index]
        .iter()
        .for_each(|number| put_number(&mut id, *number));
    Entry {
        log_id: read_log_id(&mut Reader::new(id.into())).unwrap(),
        payload: match payload {
            [] => EntryPayload::Blank,
            _ => EntryPayload::Normal(Proposal(Bytes::from_static(payload))),
        },
    }
}

/// Appends entries as the process `salt`, without committing them.
fn extended(base: &LogHistory, salt: u64, term: u64, payloads: &[&'static [u8]]) -> LogHistory {
    let mut history = base.clone();
    for payload in payloads {
        let mut entry = entry(term, history.last + 1, payload);
        seal(&mut entry, history.last_hash(), salt);
        history.push(&entry);
    }
    history
}

fn committed(mut history: LogHistory) -> LogHistory {
    history.commit(u64::MAX);
    history.trim(history.last);
    history
}

fn base() -> LogHistory {
    committed(extended(
        &LogHistory::default(),
        1,
        1,
        &[b"", b"\x05", UPGRADE],
    ))
}

fn conflict(one: &LogHistory, other: &LogHistory) -> bool {
    let sent = |history: &LogHistory| LogHistory::decode(history.encode()).unwrap();
    one.conflicts_with(&sent(other)) || other.conflicts_with(&sent(one))
}

#[test]
fn hash_starts_with_the_upgrade() {
    assert_eq!(base().mark(2).unwrap().epoch, 0);
    assert_ne!(base().mark(3).unwrap().epoch, 0);
    assert!(!conflict(&base(), &LogHistory::unhashed(2)));
    assert!(conflict(&base(), &LogHistory::unhashed(3)));
}

#[test]
fn prefix_and_uncommitted_entries_of_another_term_are_no_conflict() {
    let leader = committed(extended(&base(), 2, 3, &[b"", b"\0a"]));
    let mut deposed = extended(&base(), 1, 1, &[b"\0b", b"\0c", b"\0d"]);
    for follower in [&base(), &deposed] {
        assert!(!conflict(&leader, follower));
        assert!(leader.continues(follower) && !follower.continues(&leader));
    }
    assert!(conflict(&leader, &committed(deposed.clone())));
    deposed.truncate_after(3);
    assert_eq!(deposed, base());
}

#[test]
fn term_that_is_used_again_is_a_conflict_even_with_equal_entries() {
    let [one, other] = [2, 3].map(|salt| extended(&base(), salt, 2, &[b""]));
    assert!(conflict(&one, &other));
}

/// A snapshot of a virtual machine can include its memory.
#[tokio::test]
async fn process_that_is_reverted_within_its_term_is_a_conflict() {
    let one = extended(&base(), 1, 1, &[b"\0alice", b"\0same"]);
    let other = extended(&base(), 1, 1, &[b"\0bob", b"\0same", b"\0more"]);
    assert!(conflict(&one, &other));

    // A heartbeat or a snapshot has no hash that both logs know, and must not end the conflict.
    let transport = MemoryNetwork::new(1, NetworkConditions::reliable()).transport(NodeId(2));
    let own = Arc::new(Mutex::new(committed(one)));
    let guard = guard::HistoryGuard::new(own, Arc::new(transport), Default::default());
    assert!(!guard.compare(NodeId(1), &other));
    assert!(!guard.compare(NodeId(1), &other.up_to(other.last)));
    assert!(guard.conflicts()[0].is_within_epoch);
}

#[test]
fn conflict_is_found_after_the_log_is_purged_within_the_limit_of_epochs() {
    let absent = committed(extended(&base(), 1, 1, &[b"\0lost"]));
    let mut leader = base();
    for term in 2..=MAX_EPOCHS as u64 + 2 {
        leader = committed(extended(&leader, 2, term, &[b""]));
        leader = leader.up_to(leader.last);
        assert!(leader.epochs.len() <= MAX_EPOCHS);
        assert_eq!(leader.continues(&absent), term > MAX_EPOCHS as u64 + 1);
    }
}

/// These bytes must never change: they are in the logs, snapshots and requests of version 6 nodes.
#[test]
fn sealed_entry_and_history_keep_their_encoding() {
    let sealed = entry(2, 9, b"\xff\0\0\0\0\0\0\0\x07\0record");
    let mut history = LogHistory::unhashed(8);
    history.push(&sealed);
    assert_eq!(
        history.encode(),
        &b"\0\x08\x09\x01\x09\x02\x01\x07\x01\x09\x07\0"[..]
    );
    assert_eq!(unseal(sealed), entry(2, 9, b"\0record"));
    assert_eq!(unseal(entry(2, 9, b"\xff12345678")), entry(2, 9, b""));
}

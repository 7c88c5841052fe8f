use meerkat_admin::audit::AuditRecord;
use meerkat_admin::audit::pages::{append, read};
use meerkat_storage::memory::MemoryStore;

fn record(number: u64) -> AuditRecord {
    AuditRecord {
        time: "2026-01-31T12:00:00Z".to_owned(),
        node: "a".to_owned(),
        caller: "meerkatctl".to_owned(),
        interface: "socket".to_owned(),
        address: None,
        command: "account/removeUser".to_owned(),
        targets: vec![number.to_string()],
        outcome: "ok".to_owned(),
    }
}

#[tokio::test]
async fn records_keep_their_numbers_across_pages() {
    let store = MemoryStore::default();
    assert!(read(&store, None, 10).await.unwrap().is_empty());
    let records: Vec<_> = (1..=120).map(record).collect();
    let mut stored = 0;
    while stored < records.len() {
        let batch = &records[stored..records.len().min(stored + 7)];
        stored += append(&store, batch).await.unwrap();
    }
    for before in [0, 1, 2, 50, 51, 52, 100, 101, 102, 121, 500] {
        let found = read(&store, Some(before), 60).await.unwrap();
        let expected = (1..before.min(121)).rev().take(60);
        let expected: Vec<_> = expected.map(|number| (number, record(number))).collect();
        let found: Vec<_> = found.into_iter().map(|r| (r.number, r.record)).collect();
        assert_eq!(found, expected, "before {before}");
    }
}

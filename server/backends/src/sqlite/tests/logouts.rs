//! Tests that logouts are written in batches, and that each gets its own result.

use std::assert_matches;

use super::*;

#[tokio::test]
async fn concurrent_logouts_are_batched_and_each_recorded() {
    let place = TestDir::new();
    let (store, seen) = place.open_observed().await;
    let mut owners = Vec::new();
    for number in 0..20 {
        owners.push(account(&store, &format!("user{number}@example.com")).await);
    }
    owners.push(AccountNumber(999));
    let before = seen.0.lock().len();
    let log_out = |owner, time, status: &str| {
        store.write(Write::SetLastLogout {
            owner,
            time,
            status: status.to_owned(),
        })
    };
    // One account logs out twice.
    let first = log_out(owners[0], 1, "first");
    let twice = futures_util::future::join(
        log_out(owners[1], 2, "away"),
        log_out(owners[1], 3, "\"gone\""),
    );
    let others =
        futures_util::future::join_all(owners[2..].iter().map(|owner| log_out(*owner, 4, "")));
    let (first, twice, others) = tokio::join!(first, twice, others);
    assert_eq!(
        (first, twice),
        (
            Ok(WriteResult::Done),
            (Ok(WriteResult::Done), Ok(WriteResult::Done))
        )
    );
    let (gone, there) = others
        .split_last()
        .expect("the result for the missing account");
    assert_matches!(gone, Err(StoreError::Conflict(_)));
    assert!(
        there
            .iter()
            .all(|outcome| *outcome == Ok(WriteResult::Done)),
        "{there:?}"
    );
    assert!(seen.0.lock().len() - before <= 2, "{:?}", seen.0.lock());

    let noted = |time, status: &str| Ok(Some((time, status.to_owned())));
    assert_eq!(store.last_logout(owners[0]).await, noted(1, "first"));
    assert_eq!(store.last_logout(owners[1]).await, noted(3, "\"gone\""));
    assert_eq!(store.last_logout(owners[19]).await, noted(4, ""));
}

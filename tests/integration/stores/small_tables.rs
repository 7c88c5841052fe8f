//! The small tables: block lists.

use meerkat_storage::{SmallTableWrite, StoreError, Write, WriteResult};

use crate::stores::fixture::Fixture;
use crate::stores::items::jids;

crate::on_every_store![
    block_list_writes_return_the_changed_jids,
    a_block_list_is_bounded
];

async fn block_list_writes_return_the_changed_jids(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let other = fixture.create("juliet@example.com").await;
    let list = jids(&["example.net", "example.org/x", "tybalt@example.com"]);
    let block = |jids| {
        Write::SmallTable(SmallTableWrite::Block {
            owner: romeo,
            jids,
            limit: 10,
        })
    };
    assert_eq!(
        fixture.done(block(list[..2].to_vec())).await,
        WriteResult::Jids(list[..2].to_vec())
    );
    // JIDs that were already blocked are not reported.
    assert_eq!(
        fixture.done(block(list.clone())).await,
        WriteResult::Jids(list[2..].to_vec())
    );
    let fixture = fixture.restarted().await;
    assert_eq!(
        fixture.store.small_tables().blocked(romeo).await,
        Ok(list.clone())
    );
    assert_eq!(
        fixture.store.small_tables().blocked(other).await,
        Ok(vec![])
    );

    let unblock = |jids| Write::SmallTable(SmallTableWrite::Unblock { owner: romeo, jids });
    let some = jids(&["example.net", "nobody@example.com"]);
    assert_eq!(
        fixture.done(unblock(some)).await,
        WriteResult::Jids(list[..1].to_vec())
    );
    assert_eq!(
        fixture.done(unblock(vec![])).await,
        WriteResult::Jids(list[1..].to_vec())
    );
    assert_eq!(
        fixture.done(unblock(vec![])).await,
        WriteResult::Jids(vec![])
    );
    assert_eq!(
        fixture.store.small_tables().blocked(romeo).await,
        Ok(vec![])
    );
}

async fn a_block_list_is_bounded(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    let block = |texts: &[&str]| {
        Write::SmallTable(SmallTableWrite::Block {
            owner: romeo,
            jids: jids(texts),
            limit: 2,
        })
    };
    fixture.done(block(&["a.example", "b.example"])).await;
    fixture.done(block(&["a.example"])).await;
    assert!(matches!(
        fixture.write(block(&["a.example", "c.example"])).await,
        Err(StoreError::Full(_))
    ));
    assert_eq!(
        fixture.store.small_tables().blocked(romeo).await,
        Ok(jids(&["a.example", "b.example"]))
    );
}

//! The fence of a MUC room rejects the writes of a former owner node.

use std::assert_matches;

use meerkat_storage::archive::ArchiveFilter;
use meerkat_storage::rooms::{LISTING, ROOM};
use meerkat_storage::{RoomWrite, StoreError, Write};

use super::conformance::rooms::{ROOM_JID, create, item, message};
use super::fixture::{Fixture, bare};

/// Only stores that several nodes can share have epochs.
#[tokio::test]
async fn stale_fence_rejects_writes_of_its_room_only() {
    for fixture in [Fixture::memory(), Fixture::postgres().await] {
        stale_fence_is_rejected(fixture).await;
    }
}

#[tokio::test]
async fn stale_fence_rejects_writes_on_one_replica() {
    stale_fence_is_rejected(Fixture::replicated(1).await).await;
}

async fn stale_fence_is_rejected(fixture: Fixture) {
    let old = create(&fixture, ROOM_JID, item(LISTING, "")).await;
    let store = &fixture.store;
    let new_owner = fixture.other_node();
    let new = new_owner
        .claim_rooms(&[bare(ROOM_JID)])
        .await
        .expect("claims")[0]
        .fence;
    let save = |fence| store.save_for_room(fence, vec![message(fence, "words")]);
    let other = create(&fixture, "b@rooms.example", item(LISTING, "")).await;
    let saved = tokio::join!(save(other), save(old), save(other));
    assert_matches!(saved, (Ok(_), Err(StoreError::Conflict(_)), Ok(_)));
    for write in [
        RoomWrite::Change {
            fence: old,
            items: vec![item(ROOM, "")],
        },
        RoomWrite::Remove {
            fence: old,
            jid: bare(ROOM_JID),
        },
    ] {
        assert_matches!(
            fixture.write(Write::Room(write)).await,
            Err(StoreError::Conflict(_))
        );
    }
    new_owner
        .save_for_room(new, vec![message(new, "words")])
        .await
        .expect("saves");
    assert_eq!(
        store
            .count_archived(new.room, &ArchiveFilter::default(), 9)
            .await,
        Ok(1)
    );
}

mod long {
    use super::*;

    #[tokio::test]
    async fn stale_fence_rejects_writes_on_three_replicas() {
        stale_fence_is_rejected(Fixture::replicated(3).await).await;
    }
}

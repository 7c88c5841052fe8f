//! MUC rooms: their items and their archives.

use std::assert_matches;

use bytes::Bytes;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::rooms::{AFFILIATION, LISTING, ROOM};
use meerkat_storage::{
    AccountNumber, Fence, ItemChange, NewMessage, Role, RoomWrite, StoreError, Write, WriteResult,
};

use super::fixture::{Fixture, bare, draft};

crate::on_every_store![
    claim_returns_the_stored_room,
    rooms_are_found_by_domain_and_by_member,
    tombstone_replaces_its_message
];

pub const ROOM_JID: &str = "hall@conference.example.com";
const ROMEO: &str = "romeo@example.com";

pub fn item(collection: &str, key: &str) -> ItemChange {
    ItemChange::new(collection, key, Some(Bytes::from(collection.to_owned())))
}

pub fn message(fence: Fence, body: &str) -> NewMessage {
    draft(
        [(
            fence.room,
            Role {
                archived: true,
                ..Role::default()
            },
        )],
        &format!("<message><body>{body}</body></message>"),
    )
}

pub async fn create(fixture: &Fixture, jid: &str, more: ItemChange) -> Fence {
    match fixture
        .done(Write::Room(RoomWrite::Create {
            jid: bare(jid),
            time: 1,
            items: vec![item(ROOM, ""), more],
        }))
        .await
    {
        WriteResult::Account(room) => Fence { room, epoch: 0 },
        other => panic!("expected a room, got {other:?}"),
    }
}

async fn claim_returns_the_stored_room(fixture: Fixture) {
    let fence = create(&fixture, ROOM_JID, item(AFFILIATION, "tybalt@example.com")).await;
    let again = fixture
        .write(Write::Room(RoomWrite::Create {
            jid: bare(ROOM_JID),
            time: 2,
            items: vec![],
        }))
        .await;
    assert_matches!(again, Err(StoreError::Conflict(_)));
    let items = vec![
        ItemChange::new(AFFILIATION, "tybalt@example.com", None),
        item(AFFILIATION, ROMEO),
        item(LISTING, ""),
    ];
    fixture
        .done(Write::Room(RoomWrite::Change { fence, items }))
        .await;
    let ids = fixture
        .store
        .save_for_room(fence, vec![message(fence, "one"), message(fence, "two")])
        .await
        .expect("saves");

    let fixture = fixture.restarted().await;
    let wanted = [bare("none@conference.example.com"), bare(ROOM_JID)];
    let [mut claimed] = fixture
        .store
        .claim_rooms(&wanted)
        .await
        .expect("claims")
        .try_into()
        .expect("one of them exists");
    claimed.items.sort();
    assert_eq!((claimed.fence.room, claimed.newest), (fence.room, ids[1]));
    assert_eq!(
        claimed.items,
        [(AFFILIATION, ROMEO), (ROOM, "")].map(|(of, key)| (of.into(), key.into(), of.into()))
    );
    fixture
        .done(Write::Room(RoomWrite::Remove {
            fence: claimed.fence,
            jid: claimed.jid,
        }))
        .await;
    assert!(
        fixture
            .store
            .claim_rooms(&wanted)
            .await
            .expect("claims")
            .is_empty()
    );
    assert_eq!(
        fixture
            .store
            .affiliations_of(&bare(ROMEO), AccountNumber(0), 9)
            .await,
        Ok(vec![])
    );
}

async fn rooms_are_found_by_domain_and_by_member(fixture: Fixture) {
    let names = [
        "b@rooms.example",
        "a@rooms.example",
        "c@rooms.example",
        "a@other.example",
    ];
    let mut rooms = Vec::new();
    for (number, name) in names.into_iter().enumerate() {
        rooms.push(
            create(
                &fixture,
                name,
                if number < 2 {
                    item(LISTING, "")
                } else {
                    item(AFFILIATION, ROMEO)
                },
            )
            .await
            .room,
        );
    }
    let found = |indices: &[usize], value: &'static str| {
        Ok(indices
            .iter()
            .map(|one| (rooms[*one], bare(names[*one]), value.into()))
            .collect())
    };
    assert_eq!(
        fixture.store.rooms("rooms.example", LISTING, "", 9).await,
        found(&[1, 0], LISTING)
    );
    assert_eq!(
        fixture
            .store
            .rooms("rooms.example", ROOM, names[1], 1)
            .await,
        found(&[0], ROOM)
    );
    assert_eq!(
        fixture
            .store
            .affiliations_of(&bare(ROMEO), AccountNumber(0), 9)
            .await,
        found(&[2, 3], AFFILIATION)
    );
    assert_eq!(
        fixture
            .store
            .affiliations_of(&bare(ROMEO), rooms[2], 9)
            .await,
        found(&[3], AFFILIATION)
    );
    let (store, romeo) = (&fixture.store, bare(ROMEO));
    assert_eq!(
        store.affiliated_rooms(&romeo, 9).await,
        Ok(rooms[2..].to_vec())
    );
    assert_eq!(store.affiliated_rooms(&romeo, 1).await, Ok(vec![rooms[2]]));
    assert_eq!(
        store.affiliations_in(&romeo, &[rooms[3], rooms[0]]).await,
        found(&[3], AFFILIATION)
    );
}

async fn tombstone_replaces_its_message(fixture: Fixture) {
    let fixture = fixture.searchable(true).await;
    let fence = create(&fixture, ROOM_JID, item(LISTING, "")).await;
    // Enough messages that some have left SQLite's unindexed tail.
    let mut ids = Vec::new();
    for _ in 0..5 {
        ids.extend(
            fixture
                .store
                .save_for_room(fence, vec![message(fence, "villain"); 500])
                .await
                .expect("saves"),
        );
    }
    let ids = vec![ids[0], ids[1], ids[2_499]];
    let tombstone = Bytes::from("<message/>");
    for id in [ids[0], ids[2]] {
        fixture
            .done(Write::Room(RoomWrite::Retract {
                fence,
                id,
                tombstone: tombstone.clone(),
            }))
            .await;
    }
    let fixture = fixture.searchable(true).await;
    let filter = ArchiveFilter {
        ids: Some(ids),
        ..ArchiveFilter::default()
    };
    let saved = fixture
        .store
        .archived(fence.room, &filter, PageEnd::Oldest, 9)
        .await
        .expect("reads");
    assert_eq!(
        saved
            .iter()
            .map(|saved| saved.stanza == tombstone)
            .collect::<Vec<_>>(),
        [true, false, true]
    );
    let filter = ArchiveFilter {
        text: Some("villain".into()),
        ..ArchiveFilter::default()
    };
    assert_eq!(
        fixture
            .store
            .count_archived(fence.room, &filter, 9_999)
            .await,
        Ok(2_498)
    );
}

//! The outbox. A durable event is written in the same commit as its cause, and deleted once the
//! event stream has confirmed it.

use std::assert_matches;

use meerkat_storage::outbox::{AccountChange, OutboxEvent, OutboxLimits, WhenFull};
use meerkat_storage::{
    MessageId, OutboxDeletion, OutboxPosition, OutboxRow, OutboxSize, Role, StoreError, Write,
    WriteResult,
};
use xmpp_core::sasl::ScramHash;

use super::fixture::{Fixture, bare, draft, secret};

crate::on_every_store![
    without_a_stream_nothing_is_written,
    saved_messages_produce_events_in_id_order,
    account_changes_produce_events,
    rejected_writes_produce_no_events,
    only_confirmed_rows_are_deleted,
    outbox_survives_a_restart,
    rows_are_read_up_to_a_limit,
    oldest_rows_are_discarded_first,
    full_outbox_rejects_messages_under_the_wait_policy,
    large_save_is_split_into_several_rows,
    concurrent_saves_produce_one_event_per_message,
    rows_are_listed_and_measured_by_position,
    positions_are_not_reused_after_the_outbox_was_empty,
    no_row_appears_below_a_settled_position,
    messages_can_be_left_out,
];

const WIDE: OutboxLimits = OutboxLimits {
    max_bytes: 1 << 30,
    when_full: WhenFull::Drop,
};
const EVERYTHING: (u64, u32) = (u64::MAX, 100_000);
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

async fn rows(fixture: &Fixture) -> Vec<OutboxRow> {
    let rows = fixture
        .store
        .outbox(OutboxPosition(0), EVERYTHING.0, EVERYTHING.1)
        .await
        .expect("reads");
    assert!(
        rows.is_sorted_by_key(|row| row.position),
        "the oldest first"
    );
    rows
}

/// Returns the message events (body and ID) and the account events (JID and change), in outbox
/// order.
async fn published(fixture: &Fixture) -> (Vec<(String, MessageId)>, Vec<(String, AccountChange)>) {
    let mut messages = Vec::new();
    let mut accounts = Vec::new();
    for item in rows(fixture)
        .await
        .iter()
        .flat_map(|row| row.items().expect("whole"))
    {
        match item {
            OutboxEvent::Message(message) => {
                messages.push((
                    String::from_utf8_lossy(&message.stanza).into_owned(),
                    message.id,
                ));
            }
            OutboxEvent::Account(event) => accounts.push((event.account.to_string(), event.change)),
            event @ (OutboxEvent::Room(_) | OutboxEvent::Report(_)) => {
                panic!("unexpected event: {event:?}")
            }
        }
    }
    (messages, accounts)
}

async fn deleted(fixture: &Fixture, write: Write) -> OutboxDeletion {
    match fixture.done(write).await {
        WriteResult::Deleted(deleted) => deleted,
        other => panic!("expected a deletion report, got {other:?}"),
    }
}

async fn size(fixture: &Fixture) -> OutboxSize {
    let size = fixture.store.outbox_size().await.expect("reads");
    let rows = rows(fixture).await;
    let bytes: usize = rows.iter().map(|row| row.content.len()).sum();
    assert_eq!((size.rows, size.bytes), (rows.len() as u64, bytes as u64));
    assert_eq!(size.oldest.is_some(), size.rows > 0);
    size
}

async fn without_a_stream_nothing_is_written(fixture: Fixture) {
    let romeo = fixture.create("romeo@example.com").await;
    fixture.queue(romeo, "hi").await;
    assert_eq!(size(&fixture).await, OutboxSize::default());
    let none = deleted(
        &fixture,
        Write::DiscardEvents {
            bytes: 9,
            before: 32_503_680_000_000,
            limit: 9,
        },
    )
    .await;
    assert_eq!(none, OutboxDeletion::default());
}

async fn saved_messages_produce_events_in_id_order(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    let juliet = fixture.create("juliet@example.com").await;
    let bodies: Vec<String> = (0..50)
        .map(|n| format!("<message>{n} \u{1f339}</message>"))
        .collect();
    let mut ids = Vec::new();
    for part in bodies.chunks(7) {
        let owners = [(romeo, SENT), (juliet, RECEIVED)];
        ids.extend(
            fixture
                .save(part.iter().map(|body| draft(owners, body)).collect())
                .await,
        );
    }
    let (messages, _) = published(&fixture).await;
    let expected: Vec<(String, MessageId)> = bodies.into_iter().zip(ids).collect();
    assert_eq!(messages, expected);
    let items = rows(&fixture)
        .await
        .iter()
        .flat_map(|row| row.items().expect("whole"))
        .collect::<Vec<_>>();
    let Some(OutboxEvent::Message(last)) = items.last() else {
        panic!("a message")
    };
    assert_eq!(last.time, 1_795_261_800_123);
    let owners: Vec<_> = last
        .owners
        .iter()
        .map(|owner| (owner.account, owner.role))
        .collect();
    assert_eq!(owners, [(romeo, SENT), (juliet, RECEIVED)]);
}

async fn account_changes_produce_events(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let jid = bare("romeo@example.com");
    fixture.create("romeo@example.com").await;
    fixture
        .done(Write::SetSecrets {
            jid: jid.clone(),
            secrets: vec![secret(ScramHash::Sha256)],
        })
        .await;
    // The password stays the same, so there is no event.
    let expected = secret(ScramHash::Sha256).stored_key;
    let secrets = vec![secret(ScramHash::Sha256)];
    fixture
        .done(Write::SwapSecrets {
            jid: jid.clone(),
            expected,
            secrets,
        })
        .await;
    fixture
        .done(Write::SetBan {
            jid: jid.clone(),
            reason: Some("spam \"and\" worse".to_owned()),
        })
        .await;
    fixture
        .done(Write::SetBan {
            jid: jid.clone(),
            reason: None,
        })
        .await;
    fixture.remove("romeo@example.com").await;
    fixture.create("romeo@example.com").await;
    let changes: Vec<AccountChange> = published(&fixture)
        .await
        .1
        .into_iter()
        .map(|reported| reported.1)
        .collect();
    use AccountChange::*;
    assert_eq!(
        changes,
        [Created, PasswordChanged, Banned, Unbanned, Removed, Created]
    );
    let items: Vec<OutboxEvent> = rows(&fixture)
        .await
        .iter()
        .flat_map(|row| row.items().expect("whole"))
        .collect();
    let OutboxEvent::Account(ban) = &items[2] else {
        panic!("an account")
    };
    assert_eq!(
        (&ban.account, ban.reason.as_deref()),
        (&jid, Some("spam \"and\" worse"))
    );
    assert!(ban.time > 1_700_000_000_000, "it has a time");
}

async fn rejected_writes_produce_no_events(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    fixture.create("romeo@example.com").await;
    let again = Write::CreateAccount {
        jid: bare("romeo@example.com"),
        secrets: vec![],
        time: 1,
        roster_epoch: 7,
    };
    for write in [
        again,
        Write::RemoveAccount {
            jid: bare("nobody@example.com"),
        },
    ] {
        assert_matches!(fixture.write(write).await, Err(StoreError::Conflict(_)));
    }
    assert_eq!(
        published(&fixture).await.1,
        [("romeo@example.com".to_owned(), AccountChange::Created)]
    );
}

async fn only_confirmed_rows_are_deleted(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    for n in 0..4 {
        fixture.queue(romeo, &format!("{n}")).await;
    }
    let all = rows(&fixture).await;
    assert_eq!(all.len(), 5);
    let confirmed = vec![all[0].position, all[3].position];
    let bytes = (all[0].content.len() + all[3].content.len()) as u64;
    let confirm = Write::ConfirmEvents { places: confirmed };
    assert_eq!(
        deleted(&fixture, confirm.clone()).await,
        OutboxDeletion {
            rows: 2,
            events: 2,
            bytes
        }
    );
    // Confirming a row twice, or a row that never existed, has no effect.
    assert_eq!(deleted(&fixture, confirm).await, OutboxDeletion::default());
    let never = Write::ConfirmEvents {
        places: vec![OutboxPosition(1 << 40)],
    };
    assert_eq!(deleted(&fixture, never).await, OutboxDeletion::default());
    let left: Vec<OutboxPosition> = rows(&fixture)
        .await
        .iter()
        .map(|row| row.position)
        .collect();
    assert_eq!(left, [all[1].position, all[2].position, all[4].position]);
    // Positions are not reused, even after the outbox is emptied.
    deleted(
        &fixture,
        Write::ConfirmEvents {
            places: left.clone(),
        },
    )
    .await;
    let fixture = fixture.restarted().await;
    fixture.queue(romeo, "later").await;
    assert!(rows(&fixture).await[0].position > left[2]);
}

async fn outbox_survives_a_restart(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    let id = fixture.queue(romeo, "hi").await;
    let before = rows(&fixture).await;
    let fixture = fixture.restarted().await;
    assert_eq!(rows(&fixture).await, before);
    assert_eq!(published(&fixture).await.0, [("hi".to_owned(), id)]);
}

async fn rows_are_read_up_to_a_limit(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    for n in 0..5 {
        fixture
            .queue(romeo, &format!("{n}{}", "x".repeat(1_000)))
            .await;
    }
    let read = async |bytes, rows| {
        fixture
            .store
            .outbox(OutboxPosition(0), bytes, rows)
            .await
            .expect("reads")
            .len()
    };
    // The row of the account event is small.
    assert_eq!(read(1, 100).await, 1);
    assert_eq!(read(1_000, 100).await, 2);
    assert_eq!(read(2_000, 100).await, 3);
    assert_eq!(read(u64::MAX, 100).await, 6);
    assert_eq!(read(u64::MAX, 4).await, 4);
    // Reading can continue after a position whose row has been deleted.
    let all = rows(&fixture).await;
    deleted(
        &fixture,
        Write::ConfirmEvents {
            places: vec![all[3].position],
        },
    )
    .await;
    let later = fixture
        .store
        .outbox(all[3].position, u64::MAX, 100)
        .await
        .expect("reads");
    assert_eq!(later, all[4..]);
}

async fn oldest_rows_are_discarded_first(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    for n in 0..6 {
        fixture
            .queue(romeo, &format!("{n}{}", "x".repeat(1_000)))
            .await;
    }
    let none = deleted(
        &fixture,
        Write::DiscardEvents {
            bytes: 0,
            before: 0,
            limit: 99,
        },
    )
    .await;
    assert_eq!(none, OutboxDeletion::default());
    let removed = deleted(
        &fixture,
        Write::DiscardEvents {
            bytes: 3_000,
            before: 0,
            limit: 99,
        },
    )
    .await;
    assert_eq!((removed.rows, removed.events), (4, 4));
    let left: Vec<char> = published(&fixture)
        .await
        .0
        .iter()
        .filter_map(|reported| reported.0.chars().next())
        .collect();
    assert_eq!(left, ['3', '4', '5']);
    // Discard by age, with a cutoff far in the future.
    let old = |limit| Write::DiscardEvents {
        bytes: 0,
        before: 32_503_680_000_000,
        limit,
    };
    assert_eq!(deleted(&fixture, old(2)).await.rows, 2);
    assert_eq!(deleted(&fixture, old(99)).await.rows, 1);
    assert_eq!(size(&fixture).await, OutboxSize::default());
}

async fn full_outbox_rejects_messages_under_the_wait_policy(fixture: Fixture) {
    let fixture = fixture
        .with_outbox(OutboxLimits {
            max_bytes: 3_000,
            when_full: WhenFull::Wait,
        })
        .await;
    let romeo = fixture.create("romeo@example.com").await;
    let body = "x".repeat(1_500);
    fixture.queue(romeo, &body).await;
    fixture.queue(romeo, &body).await;
    // The limit also applies after a restart, when the size must be measured again.
    let fixture = fixture.restarted().await;
    fixture.store.outbox_size().await.expect("reads");
    let refused = fixture
        .store
        .save(vec![draft([(romeo, Role::QUEUED)], "no")])
        .await;
    assert_matches!(&refused, Err(StoreError::OutOfSpace(space)) if space.to_string().contains("outbox.max_bytes"),
        "{refused:?}"
    );
    // Other writes still succeed: an operator must be able to ban an account.
    fixture
        .done(Write::SetBan {
            jid: bare("romeo@example.com"),
            reason: Some("spam".to_owned()),
        })
        .await;
    let places = rows(&fixture)
        .await
        .iter()
        .map(|row| row.position)
        .take(2)
        .collect();
    deleted(&fixture, Write::ConfirmEvents { places }).await;
    fixture.queue(romeo, "yes").await;
    assert_eq!(
        fixture.bodies(romeo).await,
        [body.clone(), body, "yes".to_owned()]
    );
}

async fn large_save_is_split_into_several_rows(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    let body = "\u{1f600}".repeat(60_000);
    let drafts = (0..12)
        .map(|n| draft([(romeo, Role::QUEUED)], &format!("{n} {body}")))
        .collect();
    let ids = fixture.save(drafts).await;
    assert_eq!(rows(&fixture).await.len(), 1 + 3);
    assert_eq!(
        published(&fixture)
            .await
            .0
            .iter()
            .map(|reported| reported.1)
            .collect::<Vec<_>>(),
        ids
    );
}

async fn concurrent_saves_produce_one_event_per_message(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    let fixture = std::sync::Arc::new(fixture);
    let savers: Vec<_> = (0..20)
        .map(|saver| {
            let fixture = fixture.clone();
            tokio::spawn(async move {
                for n in 0..10 {
                    fixture.queue(romeo, &format!("{saver} {n}")).await;
                    if n == 5 {
                        fixture.create(&format!("{saver}@example.com")).await;
                    }
                }
            })
        })
        .collect();
    for saver in savers {
        saver.await.expect("saves");
    }
    let (messages, accounts) = published(&fixture).await;
    assert!(
        messages.is_sorted_by_key(|reported| reported.1),
        "in the order of ids"
    );
    let mut bodies: Vec<&str> = messages
        .iter()
        .map(|reported| reported.0.as_str())
        .collect();
    bodies.sort_unstable();
    bodies.dedup();
    assert_eq!(
        (messages.len(), bodies.len(), accounts.len()),
        (200, 200, 21)
    );
}

async fn rows_are_listed_and_measured_by_position(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let store = &fixture.store;
    assert_eq!(store.outbox_end().await, Ok(OutboxPosition(0)));
    let romeo = fixture.create("romeo@example.com").await;
    for body in ["one", "two", "three"] {
        fixture.queue(romeo, body).await;
    }
    let all = rows(&fixture).await;
    let positions: Vec<OutboxPosition> = all.iter().map(|row| row.position).collect();
    assert_eq!(store.outbox_end().await, Ok(positions[3]));
    for (up_to, limit, count) in [(positions[2], 9, 3), (positions[3], 2, 2)] {
        let found = store.outbox_positions(up_to, limit).await;
        assert_eq!(found, Ok(positions[..count].to_vec()));
    }
    let backlog = store.outbox_size_after(positions[1]).await.expect("reads");
    let bytes = all[2].content.len() + all[3].content.len();
    assert_eq!((backlog.rows, backlog.bytes), (2, bytes as u64));
    assert!(backlog.oldest >= size(&fixture).await.oldest);
    let none = store.outbox_size_after(positions[3]).await;
    assert_eq!(none, Ok(OutboxSize::default()));
}

/// A cursor outlives the rows that it has passed.
async fn positions_are_not_reused_after_the_outbox_was_empty(fixture: Fixture) {
    let fixture = fixture.with_outbox(WIDE).await;
    let romeo = fixture.create("romeo@example.com").await;
    let cursor = fixture.store.outbox_end().await.expect("reads");
    let places = vec![cursor];
    deleted(&fixture, Write::ConfirmEvents { places }).await;
    assert_eq!(fixture.store.outbox_end().await, Ok(OutboxPosition(0)));
    fixture.queue(romeo, "hi").await;
    assert!(fixture.store.outbox_end().await.expect("reads") > cursor);
}

async fn no_row_appears_below_a_settled_position(fixture: Fixture) {
    const WRITERS: usize = 8;
    const ACCOUNTS: usize = 10;
    let fixture = fixture.with_outbox(WIDE).await;
    let store = &fixture.store;
    let write = async |writer: usize| {
        for number in 0..ACCOUNTS {
            let jid = format!("u{writer}-{number}@example.com");
            fixture.create(&jid).await;
        }
    };
    let writing = futures_util::future::join_all((0..WRITERS).map(&write));
    let reading = async {
        let (mut cursor, mut events) = (OutboxPosition(0), 0);
        while events < WRITERS * ACCOUNTS {
            let end = store.outbox_end().await.expect("reads");
            if let Some(shards) = store.outbox_shards() {
                shards.wait_for_writers().await.expect("waits");
            }
            let rows = store.outbox(cursor, EVERYTHING.0, EVERYTHING.1).await;
            let rows = rows.expect("reads");
            let settled = rows.iter().filter(|row| row.position <= end);
            events += settled.flat_map(|row| row.items().expect("whole")).count();
            cursor = end;
            tokio::task::yield_now().await;
        }
    };
    let both = async { tokio::join!(writing, reading) };
    let finished = tokio::time::timeout(std::time::Duration::from_mins(1), both).await;
    assert!(finished.is_ok(), "the cursor has passed over a row");
}

async fn messages_can_be_left_out(fixture: Fixture) {
    let full = OutboxLimits {
        max_bytes: 1,
        when_full: WhenFull::Wait,
    };
    let fixture = fixture.with_outbox_for_accounts(full).await;
    let romeo = fixture.create("romeo@example.com").await;
    fixture.queue(romeo, "neither recorded nor rejected").await;
    let created = ("romeo@example.com".to_owned(), AccountChange::Created);
    assert_eq!(published(&fixture).await, (vec![], vec![created]));
}

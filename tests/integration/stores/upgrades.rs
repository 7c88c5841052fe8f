//! A database created by the first release and used alternately by servers of both releases
//! (docs/operate/upgrade.md). The first release is simulated by running its SQL.

use std::time::Duration;

use meerkat_storage::{Finish, SchemaStatus};

use crate::stores::fixture::{Fixture, bare};

/// The newest schema version that the first release supports.
const RELEASED: u32 = 9;
const DAY: Duration = Duration::from_hours(24);

crate::on_every_store![new_store_has_a_finished_schema];

macro_rules! on_released_databases {
    ($($test:ident),* $(,)?) => {
        mod on_released_sqlite {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::released_sqlite().await).await; })*
        }
        mod on_released_postgres {
            $(#[tokio::test] async fn $test() { super::$test($crate::stores::fixture::Fixture::released_postgres().await).await; })*
        }
    };
}
on_released_databases![
    both_releases_can_run_until_the_upgrade_is_finished,
    upgrade_finishes_a_day_after_the_last_older_server,
    a_day_without_any_server_does_not_count,
    migrations_prepared_by_a_newer_release_are_left_alone,
];

async fn status(fixture: &Fixture) -> SchemaStatus {
    fixture.store.schema().await.expect("reads")
}

/// Creates an account the way the first release does.
async fn create_by_released(fixture: &Fixture, name: &str) {
    let insert = format!(
        "INSERT INTO account (jid, domain, created, roster_epoch) VALUES ('{name}@example.com', 'example.com',"
    );
    fixture
        .execute(
            &format!("{insert} now(), 7)"),
            &format!("{insert} '2026-01-01T00:00:00.000Z', 7)"),
        )
        .await;
}

/// Writes the health probe that the first release writes every five seconds.
async fn probe_by_released(fixture: &Fixture) {
    let postgres = "SELECT meerkat_note(77, 1, 'old', coalesce((SELECT max(number) + 1 FROM committed), 1), NULL)";
    let sqlite = "UPDATE progress SET probed = strftime('%Y-%m-%dT%H:%M:%fZ', 'now', '+1 second')";
    fixture.execute(postgres, sqlite).await;
}

/// Moves all recorded timestamps 25 hours into the past.
async fn let_a_day_pass(fixture: &Fixture) {
    let postgres = "UPDATE committed SET time = time - interval '25 hours';
        UPDATE meerkat_schema SET since = since - interval '25 hours'";
    let sqlite = "UPDATE progress SET probed = strftime('%Y-%m-%dT%H:%M:%fZ', probed, '-25 hours');
        UPDATE meerkat_schema SET since = strftime('%Y-%m-%dT%H:%M:%fZ', since, '-25 hours'),
            probed = strftime('%Y-%m-%dT%H:%M:%fZ', probed, '-25 hours')";
    fixture.execute(postgres, sqlite).await;
}

async fn new_store_has_a_finished_schema(fixture: Fixture) {
    let initial = status(&fixture).await;
    assert!(
        initial.is_finished() && !initial.can_be_finished(),
        "{initial:?}"
    );
    assert_eq!(initial.prepared, initial.version);
    assert_eq!(fixture.store.finish_schema(Finish::Now).await, Ok(initial));
}

async fn both_releases_can_run_until_the_upgrade_is_finished(fixture: Fixture) {
    let prepared = status(&fixture).await;
    assert_eq!(
        prepared,
        SchemaStatus {
            version: RELEASED,
            prepared: prepared.newest,
            newest: prepared.newest
        }
    );
    assert!(prepared.can_be_finished(), "{prepared:?}");
    fixture.create("juliet@example.com").await;

    fixture.store.close().await;
    assert_eq!(
        fixture.version_for_released().await,
        i64::from(RELEASED),
        "the first release starts"
    );
    create_by_released(&fixture, "romeo").await;
    let fixture = fixture.restarted().await;
    assert_eq!(status(&fixture).await, prepared);
    for jid in ["juliet@example.com", "romeo@example.com"] {
        assert!(
            fixture
                .store
                .account(&bare(jid))
                .await
                .expect("reads")
                .is_some(),
            "{jid}"
        );
    }

    let finished = fixture
        .store
        .finish_schema(Finish::Now)
        .await
        .expect("finishes");
    assert_eq!(
        (finished.version, finished.is_finished()),
        (prepared.newest, true)
    );
    assert!(
        fixture.version_for_released().await > i64::from(RELEASED),
        "the first release refuses it"
    );
    // Both the running server and a restarted one keep working.
    let nurse = fixture.create("nurse@example.com").await;
    fixture.queue(nurse, "one").await;
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(nurse).await, ["one"]);
    assert_eq!(status(&fixture).await, finished);
}

async fn upgrade_finishes_a_day_after_the_last_older_server(fixture: Fixture) {
    let finish = async |fixture: &Fixture| {
        let schema = fixture
            .store
            .finish_schema(Finish::After(DAY))
            .await
            .expect("looks");
        schema.is_finished()
    };
    fixture.store.health().await.expect("writes");
    assert!(!finish(&fixture).await, "it was prepared just now");
    let_a_day_pass(&fixture).await;
    fixture.store.health().await.expect("writes");
    // Roll back to the first release, then upgrade again.
    fixture.store.close().await;
    probe_by_released(&fixture).await;
    let fixture = fixture.restarted().await;
    fixture.store.health().await.expect("writes");
    assert!(!finish(&fixture).await, "an older server ran recently");
    let_a_day_pass(&fixture).await;
    assert!(finish(&fixture).await);
}

/// A node cannot see the releases of the other nodes in its own copy.
#[tokio::test]
async fn older_member_restarts_the_day_of_an_sqlite_file() {
    let fixture = Fixture::released_sqlite().await;
    let_a_day_pass(&fixture).await;
    for when in [Finish::Later, Finish::After(DAY)] {
        let schema = fixture.store.finish_schema(when).await.expect("looks");
        assert!(!schema.is_finished(), "{when:?}");
    }
    let_a_day_pass(&fixture).await;
    let schema = fixture.store.finish_schema(Finish::After(DAY)).await;
    assert!(schema.expect("finishes").is_finished());
}

async fn a_day_without_any_server_does_not_count(fixture: Fixture) {
    fixture.store.health().await.expect("writes");
    fixture.store.close().await;
    let_a_day_pass(&fixture).await;
    let fixture = fixture.restarted().await;
    let schema = fixture
        .store
        .finish_schema(Finish::After(DAY))
        .await
        .expect("looks");
    assert!(!schema.is_finished());
}

async fn migrations_prepared_by_a_newer_release_are_left_alone(fixture: Fixture) {
    let newest = status(&fixture).await.newest;
    let prepare = format!("UPDATE meerkat_schema SET prepared = {}", newest + 1);
    fixture.execute(&prepare, &prepare).await;
    let fixture = fixture.restarted().await;
    let ours = status(&fixture).await;
    assert_eq!(
        ours,
        SchemaStatus {
            version: RELEASED,
            prepared: newest + 1,
            newest
        }
    );
    // This release finishes the migrations that it supports, and leaves the rest to the newer
    // release.
    let finished = fixture
        .store
        .finish_schema(Finish::Now)
        .await
        .expect("finishes");
    assert_eq!(
        finished,
        SchemaStatus {
            version: newest,
            ..ours
        }
    );
    let fixture = fixture.restarted().await;
    fixture.create("juliet@example.com").await;
}

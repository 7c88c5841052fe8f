//! The migration of a database of the first release, and the end of a rolling upgrade
//! (docs/operate/upgrade.md).

use std::time::Duration;

use meerkat_storage::schema::OLDEST;
use meerkat_storage::{Finish, SchemaStatus};
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::wait_until;

use crate::stores::fixture::Fixture;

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
    opening_finishes_the_oldest_supported_schema,
    upgrade_finishes_a_day_after_the_last_older_server,
    a_day_without_any_server_does_not_count,
    migrations_prepared_by_a_newer_release_are_left_alone,
];

async fn status(fixture: &Fixture) -> SchemaStatus {
    fixture.store.schema().await.expect("reads")
}

/// Makes a restart count as one during an upgrade, which opening does not finish.
async fn prepare_next(fixture: &Fixture) {
    let prepare = "UPDATE meerkat_schema SET prepared = prepared + 1";
    fixture.execute(prepare, prepare).await;
}

/// Returns whether the last migration would be finished on this condition, if it were only prepared.
async fn finishes(fixture: &Fixture, when: Finish) -> bool {
    let newest = status(fixture).await.newest;
    let set_version = async |version: u32| {
        let postgres = format!("UPDATE meerkat_schema SET version = {version}");
        let sqlite = format!("PRAGMA user_version = {version}");
        fixture.execute(&postgres, &sqlite).await;
    };
    set_version(newest - 1).await;
    let schema = fixture.store.finish_schema(when).await.expect("looks");
    set_version(newest).await;
    // A node leaves PostgreSQL while the schema is outdated.
    wait_until!(
        TIMEOUT,
        fixture.store.health().await.is_ok(),
        "the store is healthy"
    );
    schema.is_finished()
}

/// Moves all recorded timestamps 25 hours into the past.
async fn let_a_day_pass(fixture: &Fixture) {
    let postgres = "UPDATE committed SET time = time - interval '25 hours';
        UPDATE meerkat_schema SET since = since - interval '25 hours'";
    let sqlite = "UPDATE progress SET probed = strftime('%Y-%m-%dT%H:%M:%fZ', probed, '-25 hours');
        UPDATE meerkat_schema SET since = strftime('%Y-%m-%dT%H:%M:%fZ', since, '-25 hours')";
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

async fn opening_finishes_the_oldest_supported_schema(fixture: Fixture) {
    let opened = status(&fixture).await;
    assert_eq!((opened.version, opened.prepared), (OLDEST, opened.newest));
    let nurse = fixture.create("nurse@example.com").await;
    fixture.queue(nurse, "one").await;
    let fixture = fixture.restarted().await;
    assert_eq!(fixture.bodies(nurse).await, ["one"]);
    assert_eq!(status(&fixture).await, opened);
}

async fn upgrade_finishes_a_day_after_the_last_older_server(fixture: Fixture) {
    prepare_next(&fixture).await;
    assert!(
        !finishes(&fixture, Finish::After(DAY)).await,
        "it was prepared just now"
    );
    let_a_day_pass(&fixture).await;
    fixture.store.health().await.expect("writes");
    // Roll back, then upgrade again.
    fixture.store.close().await;
    let postgres = "SELECT meerkat_note(77, 1, 'old', 1, NULL)";
    let sqlite = "UPDATE meerkat_schema SET knows = knows - 1";
    fixture.execute(postgres, sqlite).await;
    let fixture = fixture.restarted().await;
    assert!(
        !finishes(&fixture, Finish::After(DAY)).await,
        "an older server ran recently"
    );
    let_a_day_pass(&fixture).await;
    assert!(finishes(&fixture, Finish::After(DAY)).await);
}

/// A node cannot see the releases of the other nodes in its own copy.
#[tokio::test]
async fn older_member_restarts_the_day_of_an_sqlite_file() {
    let fixture = Fixture::released_sqlite().await;
    let_a_day_pass(&fixture).await;
    for when in [Finish::Later, Finish::After(DAY)] {
        assert!(!finishes(&fixture, when).await, "{when:?}");
    }
    let_a_day_pass(&fixture).await;
    assert!(finishes(&fixture, Finish::After(DAY)).await);
}

async fn a_day_without_any_server_does_not_count(fixture: Fixture) {
    prepare_next(&fixture).await;
    fixture.store.health().await.expect("writes");
    fixture.store.close().await;
    let_a_day_pass(&fixture).await;
    let fixture = fixture.restarted().await;
    assert!(!finishes(&fixture, Finish::After(DAY)).await);
}

async fn migrations_prepared_by_a_newer_release_are_left_alone(fixture: Fixture) {
    let before = status(&fixture).await;
    prepare_next(&fixture).await;
    let fixture = fixture.restarted().await;
    assert!(finishes(&fixture, Finish::Now).await);
    let prepared = before.newest + 1;
    assert_eq!(status(&fixture).await, SchemaStatus { prepared, ..before });
    fixture.create("juliet@example.com").await;
}

//! Tests that the archive and roster statements use indexes, and never scan a whole table.

use meerkat_storage::archive::PageEnd;
use meerkat_storage::routing::WithRoster;

use super::*;
use crate::sql::cold::{select_files, select_parts};
use crate::sql::rosters::read::{APPROVERS, select_roster};
use crate::sqlite::apply::working_set::{SELECT_OWN_ROW, SELECT_ROW};
use crate::sqlite::executor::DIALECT;
use crate::sqlite::{archive, cold, delete, logouts, outbox, read, text, verify, writer};

const BY_OWNER: &str = "SEARCH archive USING PRIMARY KEY (owner=?";
const BY_RUN: &str = "SEARCH run USING PRIMARY KEY (owner=? AND peer=? AND first>? AND first<?)";
const OF_RUN: &str = "SEARCH archive USING PRIMARY KEY (owner=? AND id>? AND id<?)";
const MESSAGE: &str = "SEARCH message USING INTEGER PRIMARY KEY (rowid=?)";

/// Returns each statement with the steps that its plan must contain.
fn statements() -> Vec<(&'static str, Vec<&'static str>)> {
    let mut all = vec![
        (
            archive::FIRST_AT,
            vec![
                "SEARCH message USING INTEGER PRIMARY KEY (rowid=?)",
                "SEARCH message",
            ],
        ),
        (archive::COUNT_ALL, vec![BY_OWNER]),
        (delete::OLDEST, vec![BY_OWNER, MESSAGE]),
        (delete::SOME_ARCHIVED, vec![BY_OWNER]),
        (
            delete::SOME_RUNS,
            vec!["SEARCH run USING PRIMARY KEY (owner=? AND peer=? AND first=?)"],
        ),
        (
            delete::ARCHIVED_OF,
            vec!["SEARCH message USING INTEGER PRIMARY KEY (rowid>? AND rowid<?)"],
        ),
        (
            delete::IN_ARCHIVES,
            vec!["SEARCH archive USING PRIMARY KEY (owner=? AND id=?)"],
        ),
        (
            delete::PAIRS_OF,
            vec!["SEARCH archive USING PRIMARY KEY (owner=? AND id=?)"],
        ),
        (
            delete::RUNS_OF_PAIRS,
            vec!["SEARCH run USING PRIMARY KEY (owner=? AND peer=? AND first<?)"],
        ),
        (
            cold::MESSAGES,
            vec!["SEARCH message USING INTEGER PRIMARY KEY (rowid>? AND rowid<?)"],
        ),
        (
            cold::ENTRIES,
            vec!["SEARCH archive USING PRIMARY KEY (owner=? AND id=?)"],
        ),
        (
            delete::SOME_WAITING,
            vec!["SEARCH waiting USING PRIMARY KEY (owner=?)"],
        ),
        (
            delete::FROM_ARCHIVE,
            vec!["SEARCH archive USING PRIMARY KEY (owner=? AND id=?)"],
        ),
        (
            delete::FROM_WAITING,
            vec!["SEARCH waiting USING PRIMARY KEY (owner=? AND id=?)"],
        ),
        (delete::FROM_MESSAGE, vec![MESSAGE]),
        (delete::OWNERS_OF, vec![MESSAGE]),
        (
            delete::NEEDED,
            vec![
                "SEARCH waiting USING PRIMARY KEY (owner=? AND id=?)",
                "SEARCH archive USING PRIMARY KEY (owner=? AND id=?)",
            ],
        ),
        (
            outbox::SIZES,
            vec!["SEARCH outbox USING INTEGER PRIMARY KEY (rowid>?)"],
        ),
        (
            outbox::ROWS,
            vec!["SEARCH outbox USING INTEGER PRIMARY KEY (rowid>? AND rowid<?)"],
        ),
        (
            outbox::SIZE_AFTER,
            vec!["SEARCH outbox USING INTEGER PRIMARY KEY (rowid>?)"],
        ),
        (
            outbox::POSITIONS,
            vec!["SEARCH outbox USING INTEGER PRIMARY KEY (rowid<?)"],
        ),
        (
            outbox::FOUND,
            vec!["SEARCH outbox USING INTEGER PRIMARY KEY (rowid=?)"],
        ),
        (
            outbox::DELETE,
            vec!["SEARCH outbox USING INTEGER PRIMARY KEY (rowid=?)"],
        ),
        (
            verify::MESSAGES,
            vec!["SEARCH message USING INTEGER PRIMARY KEY (rowid>?)"],
        ),
        (
            verify::ARCHIVED,
            vec!["SEARCH archive USING PRIMARY KEY ((owner,id)>(?,?))"],
        ),
        (
            verify::WAITING,
            vec!["SEARCH waiting USING PRIMARY KEY ((owner,id)>(?,?))"],
        ),
        (
            SELECT_OWN_ROW.as_str(),
            vec![
                "SEARCH account USING INTEGER PRIMARY KEY",
                "SEARCH roster USING PRIMARY KEY (owner=? AND contact=?)",
            ],
        ),
        (
            SELECT_ROW.as_str(),
            vec![
                "SEARCH account USING INDEX",
                "SEARCH roster USING PRIMARY KEY (owner=? AND contact=?)",
            ],
        ),
        (
            &*select_roster(&DIALECT).leak(),
            vec!["SEARCH roster USING PRIMARY KEY (owner=?)"],
        ),
        (APPROVERS, vec!["SEARCH roster USING"]),
        (
            read::ROUTING.text(WithRoster::ForMessage),
            vec![
                "SEARCH account USING",
                "SEARCH item USING",
                "SEARCH blocked USING",
                "SEARCH roster USING PRIMARY KEY (owner=?)",
            ],
        ),
        (
            logouts::SET,
            vec!["SEARCH account USING INTEGER PRIMARY KEY (rowid=?)"],
        ),
        (
            writer::committer::OLDEST_OF_TAIL,
            vec!["SEARCH message USING INTEGER PRIMARY KEY (rowid>?)"],
        ),
    ];
    let file = "SEARCH cold_file USING INTEGER PRIMARY KEY (rowid";
    let part = "SEARCH cold_part USING PRIMARY KEY (owner=? AND last>?)";
    let parts = [PageEnd::Oldest, PageEnd::Newest].map(select_parts);
    all.extend(parts.map(|sql| (&*sql.leak(), vec![part, file])));
    let files = [false, true].map(select_files);
    all.extend(files.map(|sql| (&*sql.leak(), vec!["SEARCH cold_file"])));
    all.extend(archive::OF_ALL.map(|sql| (sql, vec![BY_OWNER, MESSAGE])));
    all.extend(archive::OF_PEER.map(|sql| (sql, vec![BY_RUN, OF_RUN, MESSAGE])));
    all.extend(archive::OF_IDS.map(|sql| {
        (
            sql,
            vec![
                "SEARCH archive USING PRIMARY KEY (owner=? AND id=?)",
                MESSAGE,
            ],
        )
    }));
    all.extend(archive::OF_PEERS.map(|sql| (sql, vec!["SEARCH archive", MESSAGE])));
    all.extend(archive::OF_BOTH.map(|sql| (sql, vec!["SEARCH archive", MESSAGE])));
    let by_words = "SCAN message_text VIRTUAL TABLE INDEX";
    let entry = "SEARCH archive USING PRIMARY KEY (owner=? AND id=?)";
    all.extend(archive::OF_TEXT.map(|sql| (sql, vec![by_words, entry, MESSAGE])));
    all.push((archive::TAIL_OF_TEXT, vec![by_words]));
    all.push((
        text::READ,
        vec!["SEARCH message USING INTEGER PRIMARY KEY (rowid>? AND rowid<?)"],
    ));
    all.push((archive::OF_TAIL, vec![MESSAGE]));
    all
}

#[tokio::test]
async fn every_statement_uses_an_index() {
    let place = TestDir::new();
    place.open().await.close().await;
    let mut connection = Options::new(place.path()).connect().expect("connects");
    text::set_up(
        &mut connection,
        true,
        &ErrorContext::new(&place.path(), Arc::new(NoopObserver)),
    )
    .expect("creates the full-text index");
    let tables = ["message", "archive", "run", "waiting", "account", "roster"];
    for (sql, steps) in statements() {
        let explain = format!("EXPLAIN QUERY PLAN {sql}");
        let plan: Vec<(i64, i64, i64, String)> = connection.all(&explain, &[]).expect("valid SQL");
        let plan: Vec<String> = plan.into_iter().map(|row| row.3).collect();
        for step in steps {
            assert!(
                plan.iter().any(|line| line.starts_with(step)),
                "no {step:?} in {plan:#?} of {sql}"
            );
        }
        for line in &plan {
            let scanned = line
                .strip_prefix("SCAN ")
                .and_then(|rest| rest.split(' ').next());
            assert!(
                scanned.is_none_or(|table| !tables.contains(&table)),
                "{line:?} of {sql}"
            );
            assert!(
                !(line.starts_with("USE TEMP B-TREE") && line.ends_with("ORDER BY")),
                "{plan:#?} of {sql}"
            );
        }
    }
}

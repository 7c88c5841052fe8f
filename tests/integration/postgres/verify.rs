//! Findings of `mam verify` in a database that was modified by hand.

use meerkat_storage::{
    Archive, ArchiveCheckReport, NewMessage, Owner, RemoteJidHash, Role, Store, Write, WriteResult,
};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use crate::postgres::fixture::{bare, create, open, options};

const ARCHIVED: Role = Role {
    waits: false,
    archived: true,
    sent: false,
};
const QUEUED: Role = Role {
    waits: true,
    archived: true,
    sent: false,
};

#[tokio::test]
async fn each_inconsistency_is_reported_once() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    let juliet = create(&store, "juliet@example.com").await.expect("creates");
    let own = |account, role| Owner {
        account,
        role,
        peer: RemoteJidHash(1),
    };
    let both = [own(romeo, ARCHIVED), own(juliet, QUEUED)];
    for n in 0..10 {
        let draft = |owners: &[Owner]| NewMessage {
            time: n,
            owners: owners.into(),
            stanza: "<message/>".into(),
        };
        store
            .save(vec![draft(&both), draft(&[Owner::queued(juliet)])])
            .await
            .expect("saves");
    }
    let sound = ArchiveCheckReport {
        messages: 20,
        archived: 20,
        waiting: 20,
        ..ArchiveCheckReport::default()
    };
    assert_eq!(store.verify_archives().await, Ok(sound));

    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let shared = "(SELECT id FROM message WHERE owners IS NOT NULL ORDER BY id";
    let alone = "(SELECT id FROM message WHERE owners IS NULL ORDER BY id";
    for (sql, seen) in [
        // Three entries of the deleted message remain.
        (
            format!("DELETE FROM message WHERE id = {shared} LIMIT 1)"),
            ArchiveCheckReport {
                messages: 19,
                without_message: 3,
                ..sound
            },
        ),
        (
            format!("DELETE FROM waiting WHERE id = {alone} LIMIT 1)"),
            ArchiveCheckReport {
                messages: 19,
                waiting: 19,
                without_message: 3,
                without_entry: 1,
                ..sound
            },
        ),
        (
            format!("UPDATE message SET stanza = '<message' WHERE id = {shared} OFFSET 2 LIMIT 1)"),
            ArchiveCheckReport {
                messages: 19,
                waiting: 19,
                without_message: 3,
                without_entry: 1,
                unreadable: 1,
                ..sound
            },
        ),
        (
            format!("UPDATE message SET owners = '{{77}}' WHERE id = {shared} OFFSET 4 LIMIT 1)"),
            ArchiveCheckReport {
                messages: 19,
                waiting: 19,
                without_message: 3,
                // None of the message's listed owners has an entry.
                without_entry: 2,
                unreadable: 1,
                not_named: 3,
                ..sound
            },
        ),
    ] {
        sqlx::raw_sql(sqlx::AssertSqlSafe(sql))
            .execute(&mut connection)
            .await
            .expect("valid SQL");
        assert_eq!(store.verify_archives().await, Ok(seen));
    }
}

/// Deleting a message also deletes its text from the search index.
#[tokio::test]
async fn search_index_rows_are_deleted_with_their_message() {
    let url = PostgresServer::prepared().await;
    let mut searchable = options(&url);
    searchable.full_text = true;
    let store = meerkat_backends::postgres::Postgres::open(searchable)
        .await
        .expect("opens");
    let mut owners = Vec::new();
    for jid in ["romeo@example.com", "juliet@example.com"] {
        let write = Write::CreateAccount {
            jid: bare(jid),
            secrets: vec![],
            time: 1,
            roster_epoch: 7,
        };
        let Ok(WriteResult::Account(number)) = store.write(write).await else {
            panic!("no account")
        };
        owners.push(Owner {
            account: number,
            role: ARCHIVED,
            peer: RemoteJidHash(1),
        });
    }
    let stanza = "<message><body>wherefore</body></message>";
    let draft = |time: u64| NewMessage {
        time,
        owners: owners.clone().into(),
        stanza: stanza.into(),
    };
    store
        .save((0..20).map(draft).collect())
        .await
        .expect("saves");
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let filter = meerkat_storage::archive::ArchiveFilter {
        text: Some("wherefore".to_owned()),
        ..Default::default()
    };
    assert_eq!(
        store.count_archived(owners[0].account, &filter, 99).await,
        Ok(20)
    );
    for (owner, left) in [(0, 20), (1, 10)] {
        let purge = Write::PurgeArchive {
            owner: owners[owner].account,
            before: 10,
            limit: 99,
        };
        assert_eq!(store.write(purge).await, Ok(WriteResult::Dropped(10)));
        let words = sqlx::query_scalar::<_, i64>("SELECT count(*) FROM message_text");
        assert_eq!(words.fetch_one(&mut connection).await.expect("reads"), left);
    }
}

//! Deleting an account deletes its data. Every table is classified by whether it holds account
//! data, and afterwards no table contains the account's JID or message text.

use meerkat_backends::postgres::Postgres;
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{
    AccountNumber, ColdChange, ColdFile, ColdPart, FileQuota, Files, NewMessage, Owner,
    RemoteJidHash, Role, RosterLimits, Store, UploadedFile, Write,
};
use meerkat_tests::postgres::PostgresServer;
use meerkat_tests::pubsub::populated_node;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use xmpp_core::Jid;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::fixture::{bare, create, options};

/// Tables with account data. Each has a row of Juliet's when her account is deleted.
const OWNED: [&str; 17] = [
    "account",
    "archive",
    "blocked",
    "cold_part",
    "file",
    "item",
    "message",
    "message_text",
    "pubsub_entity",
    "pubsub_item",
    "pubsub_node",
    "pubsub_usage",
    "roster",
    "roster_removed",
    "secret",
    "shared_item",
    "waiting",
];
/// Tables without account data. Rows in `outbox` are in transit to the event stream, and are
/// deleted on delivery or after `outbox.max_days` (docs/features/events.md).
const OTHERS: [&str; 14] = [
    "account_removed",
    "cluster",
    "cluster_node",
    "cold_file",
    "cold_note",
    "committed",
    "lease",
    "lineage",
    "meerkat_schema",
    "outbox",
    "part",
    "server_start",
    "shared_secret",
    "text_progress",
];

const JULIET: &str = "juliet@example.com";

#[tokio::test]
async fn deleting_an_account_removes_its_data_from_every_table() {
    let url = PostgresServer::prepared().await;
    let mut searchable = options(&url);
    searchable.full_text = true;
    let store = Postgres::open(searchable).await.expect("opens");
    let juliet = create(&store, JULIET).await.expect("creates");
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    fill(&store, juliet, romeo).await;
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let tables = tables(&mut connection).await;
    let mut known: Vec<&str> = OWNED.iter().chain(&OTHERS).copied().collect();
    known.sort_unstable();
    assert_eq!(tables, known, "add each new table to OWNED or OTHERS");
    for table in OWNED {
        let filled: bool = scalar(
            &mut connection,
            &format!("SELECT EXISTS (SELECT FROM {table})"),
        )
        .await;
        assert!(filled, "{table} is empty, so its cleanup is not tested");
    }

    store
        .write(Write::RemoveAccount { jid: bare(JULIET) })
        .await
        .expect("removes");
    // Run the maintenance that would follow a minute later.
    while scalar(
        &mut connection,
        "SELECT EXISTS (SELECT FROM account_removed)",
    )
    .await
    {
        let forget = "SELECT bool_or(meerkat_forget(number, 100)) FROM account_removed";
        let _: bool = scalar(&mut connection, forget).await;
    }
    // Remove the file records, as happens when their content is deleted.
    for name in store.files_due(3, 9).await.expect("reads") {
        store
            .write(Write::RemoveFile { name })
            .await
            .expect("removes");
    }
    store.close().await;
    for table in tables {
        for secret in ["juliet", "wherefore", "nurse"] {
            // Romeo's roster item belongs to Romeo.
            if (&*table, secret) == ("roster", "juliet") {
                continue;
            }
            let left = format!(
                "SELECT count(*) FROM {table} WHERE row_to_json({table})::text LIKE '%{secret}%'"
            );
            assert_eq!(
                scalar::<i64>(&mut connection, &left).await,
                0,
                "{secret} in {table}"
            );
            // Bytes are shown in hexadecimal.
            let hex: String = secret.bytes().map(|byte| format!("{byte:02x}")).collect();
            let left = left.replace(secret, &hex);
            assert_eq!(
                scalar::<i64>(&mut connection, &left).await,
                0,
                "{secret} in the bytes of {table}"
            );
        }
    }
    let owners = "SELECT count(*) FROM (SELECT owner FROM archive UNION ALL SELECT owner FROM waiting
        UNION ALL SELECT owner FROM item UNION ALL SELECT owner FROM blocked UNION ALL SELECT owner FROM secret
        UNION ALL SELECT owner FROM file UNION ALL SELECT owner FROM cold_part) AS owned WHERE owner = ";
    assert_eq!(
        scalar::<i64>(&mut connection, &format!("{owners}{}", juliet.0)).await,
        0
    );
}

/// Adds data of Juliet's to every table.
async fn fill(store: &Postgres, juliet: AccountNumber, romeo: AccountNumber) {
    let secret = ScramSecret::derive(ScramHash::Sha256, "pencil", b"0123456789abcdef", 1)
        .expect("a password");
    store
        .write(populated_node(&bare(JULIET), juliet, "mood"))
        .await
        .expect("publishes");
    let nurse = bare("nurse@example.com");
    let pair = |from: &str, to: &str| Write::Subscribe {
        from: bare(from),
        to: bare(to),
        verb: SubscriptionType::Subscribe,
        from_is_local: true,
        to_is_local: true,
        stanza: format!("<presence from='{from}'/>").into(),
        limits: RosterLimits {
            items: 10,
            requests: 10,
        },
    };
    let file = UploadedFile {
        name: "0123456789abcdef0123456789abcdef".to_owned(),
        owner: Some(juliet),
        title: "nurse.txt".to_owned(),
        media_type: None,
        size: 1,
        created: 1,
        awaited_until: 2,
        expires: None,
        stored: false,
        blob: None,
    };
    let quota = FileQuota {
        since: 0,
        files: 10,
        bytes: 10,
    };
    let name = String::new();
    let limit = 10;
    for write in [
        Write::SetSecrets {
            jid: bare(JULIET),
            secrets: vec![secret],
        },
        Write::SetRosterItem {
            owner: juliet,
            contact: nurse.clone(),
            name,
            groups: vec![],
            limit,
        },
        Write::RemoveRosterItem {
            owner: bare(JULIET),
            contact: nurse,
            contact_is_local: false,
        },
        pair(JULIET, "romeo@example.com"),
        pair("romeo@example.com", JULIET),
        Write::Block {
            owner: juliet,
            jids: vec![Jid::parse("nurse@example.com").expect("an address")],
            limit,
        },
        Write::SetItem {
            owner: juliet,
            collection: "private".to_owned(),
            key: "nurse".to_owned(),
            value: "wherefore".into(),
            limit_bytes: 99,
        },
        Write::GrantFile {
            file: file.clone(),
            quota,
        },
        // A shared item, which is kept.
        Write::SetSharedItem {
            collection: "caps".to_owned(),
            key: "a".to_owned(),
            value: "b".into(),
            limit,
        },
    ] {
        store.write(write).await.expect("writes");
    }
    let own = |account, role| Owner {
        account,
        role,
        peer: RemoteJidHash(1),
    };
    let archived = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    let juliets = "<message><body>wherefore</body></message>";
    let romeos = "<message><body>he alone</body></message>";
    let draft = |owners: &[Owner], stanza: &'static str| NewMessage {
        time: 1,
        owners: owners.into(),
        stanza: stanza.into(),
    };
    let drafts = vec![
        draft(&[own(juliet, archived)], juliets),
        draft(&[Owner::queued(juliet)], juliets),
        draft(&[own(romeo, archived)], romeos),
        draft(&[own(romeo, archived), own(juliet, archived)], romeos),
    ];
    let ids = store.save(drafts).await.expect("saves");
    // Register the message as if it were in a cold archive file.
    let file = ColdFile {
        number: 0,
        place: "disk:somewhere".to_owned(),
        first: ids[0],
        last: ids[0],
        oldest: 1,
        newest: 1,
        messages: 1,
        entries: 1,
        bytes: 99,
        index_at: 9,
        sum: String::new(),
        stale: 0,
    };
    let parts = vec![ColdPart {
        owner: juliet,
        first: ids[0],
        last: ids[0],
        entries: 1,
    }];
    store
        .write(Write::Cold(ColdChange::Add { file, parts }))
        .await
        .expect("writes");
    // A search triggers indexing of the messages' text.
    use meerkat_storage::Archive;
    let filter = meerkat_storage::archive::ArchiveFilter {
        text: Some("wherefore".to_owned()),
        ..Default::default()
    };
    assert_eq!(store.count_archived(juliet, &filter, 9).await, Ok(1));
}

/// Returns the names of all tables except partitions.
async fn tables(connection: &mut PgConnection) -> Vec<String> {
    let sql = "SELECT relname::text FROM pg_class WHERE relnamespace = 'public'::regnamespace
        AND relkind IN ('r', 'p') AND NOT relispartition ORDER BY relname";
    sqlx::query_scalar(sql)
        .fetch_all(connection)
        .await
        .expect("valid SQL")
}

async fn scalar<T>(connection: &mut PgConnection, sql: &str) -> T
where
    T: Send + Unpin + sqlx::Type<sqlx::Postgres> + for<'r> sqlx::Decode<'r, sqlx::Postgres>,
{
    sqlx::query_scalar(AssertSqlSafe(sql))
        .fetch_one(connection)
        .await
        .expect("valid SQL")
}

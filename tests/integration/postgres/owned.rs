//! Deleting an account deletes its data. The migrations create exactly the declared tables, and
//! after a deletion none of them contains the account's JID or message text.

use std::collections::BTreeSet;

use meerkat_backends::postgres::Postgres;
use meerkat_backends::tables::{self, Database, Ownership, Type};
use meerkat_storage::subscription::SubscriptionType;
use meerkat_storage::{
    AccountNumber, ColdChange, ColdFile, ColdPart, FileQuota, Files, NewMessage, Owner,
    RemoteJidHash, Role, RosterLimits, SmallTableWrite, Store, UploadedFile, Write,
};
use meerkat_tests::pubsub::populated_node;
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use xmpp_core::Jid;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::postgres::fixture::{bare, create, options};

const JULIET: &str = "juliet@example.com";

/// Selects the columns of all tables except partitions. Integers of all sizes count as one type.
const COLUMNS: &str = "SELECT relname || '.' || attname || ' ' || CASE
        WHEN attidentity <> '' THEN 'identity'
        WHEN format_type(atttypid, NULL) IN ('smallint', 'bigint') THEN 'integer'
        ELSE format_type(atttypid, NULL) END
    FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid AND attnum > 0 AND NOT attisdropped
    WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition";

#[tokio::test]
async fn declarations_match_the_migrations() {
    let url = PostgresServer::prepared().await;
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let columns = sqlx::query_scalar(COLUMNS).fetch_all(&mut connection).await;
    let mut undeclared = BTreeSet::<String>::from_iter(columns.expect("valid SQL"));
    for table in tables::of(Database::Postgres) {
        let name = table.name;
        for (column, kind) in table.columns_in(Database::Postgres) {
            let column = format!("{name}.{column} {}", type_name(kind));
            assert!(undeclared.remove(&column), "no migration creates {column}");
        }
        if let Some(column) = table.cascading_column() {
            let cascades = format!(
                "SELECT EXISTS (SELECT FROM pg_constraint
                     JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey)
                     WHERE conrelid = '{name}'::regclass AND attname = '{column}'
                     AND confdeltype = 'c')"
            );
            let cascades: bool = scalar(&mut connection, &cascades).await;
            assert!(cascades, "{name}.{column} lacks ON DELETE CASCADE");
        }
    }
    assert!(undeclared.is_empty(), "not declared: {undeclared:?}");
}

fn type_name(kind: Type) -> &'static str {
    match kind {
        Type::Integer => "integer",
        Type::Serial => "identity",
        Type::Boolean => "boolean",
        Type::Time => "timestamp with time zone",
        Type::Text => "text",
        Type::TextArray => "text[]",
        Type::Blob => "bytea",
        Type::Native(name) => name,
    }
}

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
    let mut populated = Vec::new();
    for table in tables::of(Database::Postgres) {
        if table.ownership == Ownership::Unowned {
            continue;
        }
        let name = table.name;
        let has_rows = format!("SELECT EXISTS (SELECT FROM {name})");
        if scalar(&mut connection, &has_rows).await {
            populated.push(name);
        } else {
            // A foreign key is checked without rows, by `declarations_match_the_migrations`.
            assert!(
                table.cascading_column().is_some(),
                "{name} is empty, so its cleanup is not tested"
            );
        }
    }
    assert!(populated.len() >= 16, "{populated:?}");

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
    for table in tables::of(Database::Postgres) {
        let owner = table.owner();
        let table = table.name;
        if let Some(owner) = owner {
            let left = format!("SELECT count(*) FROM {table} WHERE {owner} = {}", juliet.0);
            assert_eq!(scalar::<i64>(&mut connection, &left).await, 0, "{left}");
        }
        for secret in ["juliet", "wherefore", "nurse"] {
            // Romeo's roster item belongs to Romeo.
            if (table, secret) == ("roster", "juliet") {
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
        Write::SmallTable(SmallTableWrite::Block {
            owner: juliet,
            jids: vec![Jid::parse("nurse@example.com").expect("an address")],
            limit,
        }),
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

async fn scalar<T>(connection: &mut PgConnection, sql: &str) -> T
where
    T: Send + Unpin + sqlx::Type<sqlx::Postgres> + for<'r> sqlx::Decode<'r, sqlx::Postgres>,
{
    sqlx::query_scalar(AssertSqlSafe(sql))
        .fetch_one(connection)
        .await
        .expect("valid SQL")
}

//! Passwords in a database shared by servers of two releases.

use meerkat_storage::{Store, Users, Write};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::postgres::fixture::{bare, create, open};

/// Uses the statements of the first release, which stores credentials for only one normalization of
/// a password.
#[tokio::test]
async fn password_set_by_an_older_server_replaces_all_previous_credentials() {
    let url = PostgresServer::shared().database().await;
    let store = open(&url).await;
    let romeo = bare("romeo@example.com");
    let owner = create(&store, "romeo@example.com").await.expect("creates");
    let secret = |password| {
        ScramSecret::derive(ScramHash::Sha256, password, b"0123456789abcdef", 1)
            .expect("a valid password")
    };
    let before = secret("m²");
    let new = secret("m³");
    let write = Write::SetSecrets {
        jid: romeo.clone(),
        secrets: vec![before.clone()],
    };
    store.write(write).await.expect("writes");
    assert_eq!(
        store
            .secrets(&romeo)
            .await
            .expect("reads")
            .expect("there")
            .by_hash,
        [before]
    );

    let mut older = PgConnection::connect(&url).await.expect("connects");
    let mut transaction = older.begin().await.expect("begins");
    let forget = sqlx::query("DELETE FROM secret WHERE owner = $1").bind(owner.0 as i64);
    forget.execute(&mut *transaction).await.expect("deletes");
    sqlx::query(
        "INSERT INTO secret (owner, hash, salt, iterations, stored_key, server_key)
         VALUES ($1, $2, $3, $4, $5, $6)
         ON CONFLICT (owner, hash) DO UPDATE SET salt = $3, iterations = $4, stored_key = $5, server_key = $6",
    )
    .bind(owner.0 as i64)
    .bind(new.hash.name())
    .bind(&new.salt)
    .bind(new.iterations as i32)
    .bind(&new.stored_key)
    .bind(&new.server_key)
    .execute(&mut *transaction)
    .await
    .expect("inserts");
    transaction.commit().await.expect("commits");

    let kept = store
        .secrets(&romeo)
        .await
        .expect("reads")
        .expect("there")
        .by_hash;
    assert_eq!(
        kept,
        [ScramSecret {
            saslprep: None,
            ..new
        }]
    );
    store.close().await;
}

//! Optional full-text search of archives (XEP-0431). The table `message_text` holds the words of
//! archived messages, and is filled asynchronously, oldest message first. Disabling the feature
//! empties the table, since nothing would keep it up to date.
//!
//! The account numbers of a message's owners are indexed as words, so that the index restricts a
//! search to the requesting account. The nodes of one database take turns filling the table, and
//! must agree on whether the feature is enabled.

use meerkat_storage::archive::search_terms;
use meerkat_storage::{AccountNumber, StoreError};
use sqlx::postgres::PgConnection;
use sqlx::{Connection, Postgres as Database, Transaction};
use xmpp_core::{Stanza, ns};

use super::pool::Pool;
use super::{Postgres, locks};

/// The number of messages indexed per transaction.
const BATCH_SIZE: i64 = 256;
/// The maximum number of batches that a search waits for.
const CATCH_UP_BATCHES: usize = 16;
/// The limits on indexed text per message and per word. PostgreSQL allows 1 MiB per `tsvector` and
/// 2,046 bytes per word.
const INDEXED_BYTES: usize = 256 << 10;
const WORD_CHARS: usize = 250;

/// Selects a row if there are messages to index.
const HAS_WORK: &str = "SELECT id FROM message
    WHERE id > (SELECT indexed FROM text_progress WHERE one) ORDER BY id LIMIT 1";
/// Selects the messages after $1 up to $3, each with the owners that archive it. The rows are
/// locked, so that a message is not deleted before its index row exists and can be deleted with it.
const READ: &str = "SELECT message.id, CASE WHEN owners IS NOT NULL THEN stanza END, ARRAY(
        SELECT archive.owner FROM unnest(message.owners) AS o (account)
        JOIN archive ON archive.owner = o.account AND archive.id = message.id)
    FROM message WHERE message.id > $1 AND message.id <= $3
    ORDER BY message.id LIMIT $2 FOR KEY SHARE OF message";
const PUT: &str = "INSERT INTO message_text (id, words)
    SELECT id, array_to_tsvector(string_to_array(words, ' ')) FROM unnest($1::bigint[], $2::text[]) AS t (id, words)
    ON CONFLICT (id) DO NOTHING";

/// Enables indexing, or disables it and empties the index. Does nothing if the state already
/// matches.
pub async fn set_up(connection: &mut PgConnection, on: bool) -> Result<(), sqlx::Error> {
    let sql = if on {
        "INSERT INTO text_progress (one, indexed) VALUES (true, -1) ON CONFLICT DO NOTHING"
    } else {
        "DO $$ BEGIN
                 IF EXISTS (SELECT FROM text_progress) THEN
                     DELETE FROM text_progress;
                     TRUNCATE message_text;
                 END IF;
             END $$"
    };
    sqlx::raw_sql(sql).execute(connection).await.map(|_| ())
}

/// Returns the `tsquery` for a search, or `None` if the text has no words.
pub fn lexemes(owner: AccountNumber, text: &str) -> Option<String> {
    // Words consist of letters and digits, so they cannot contain a quotation mark.
    let words: Vec<String> = search_terms(text)
        .map(|word| format!("'{}' & ", truncate(&word)))
        .collect();
    (!words.is_empty()).then(|| format!("{}'@{}'", words.concat(), owner.0))
}

/// Indexes one batch of messages. Returns false if no more are pending.
pub async fn fill(pool: &Pool) -> Result<bool, StoreError> {
    let next: Option<(i64,)> = pool.one(&|| sqlx::query_as(HAS_WORK)).await?;
    if next.is_none() {
        return Ok(false);
    }
    // The index advances by id, so it must not pass a message that is still being saved.
    let settled = locks::await_saves(pool).await?;
    let mut taken = pool.acquire().await?;
    let filling = fill_batch(&mut taken.connection, settled);
    match pool
        .primary
        .supervise(taken.backend, pool.options.statement_timeout, filling)
        .await
    {
        Ok(more) => {
            pool.release(taken);
            Ok(more)
        }
        // Dropping the connection aborts its transaction.
        Err(error) => Err(pool.context().error(&error)),
    }
}

impl Postgres {
    /// Indexes recently saved messages before a search, up to `CATCH_UP_BATCHES` batches. A larger
    /// backlog, as just after enabling the feature, becomes searchable later.
    pub(super) async fn catch_up_text(&self) -> Result<(), StoreError> {
        if !self.full_text {
            let why = "full-text search of archives requires modules.mam.full_text";
            return Err(StoreError::Unavailable(why.to_owned()));
        }
        for _ in 0..CATCH_UP_BATCHES {
            if !fill(&self.pool).await? {
                break;
            }
        }
        Ok(())
    }
}

async fn fill_batch(connection: &mut PgConnection, settled: i64) -> Result<bool, sqlx::Error> {
    let mut transaction: Transaction<'_, Database> = connection.begin().await?;
    // The row lock makes nodes take turns.
    let read = sqlx::query_scalar("SELECT indexed FROM text_progress FOR UPDATE");
    let indexed: Option<i64> = read.fetch_optional(&mut *transaction).await?;
    let read = sqlx::query_as(READ)
        .bind(indexed.unwrap_or(i64::MAX))
        .bind(BATCH_SIZE)
        .bind(settled);
    let messages: Vec<(i64, Option<Vec<u8>>, Vec<i64>)> = read.fetch_all(&mut *transaction).await?;
    let Some(last) = messages.last().map(|message| message.0) else {
        transaction.rollback().await?;
        return Ok(false);
    };
    let more = messages.len() as i64 == BATCH_SIZE;
    let texts = messages
        .into_iter()
        .filter_map(|(id, stanza, owners)| Some((id, text(&stanza?, &owners)?)));
    let (ids, texts): (Vec<i64>, Vec<String>) = texts.unzip();
    if !ids.is_empty() {
        sqlx::query(PUT)
            .bind(ids)
            .bind(texts)
            .execute(&mut *transaction)
            .await?;
    }
    let progress = sqlx::query("UPDATE text_progress SET indexed = $1").bind(last);
    progress.execute(&mut *transaction).await?;
    transaction.commit().await?;
    Ok(more)
}

/// Returns the words of all bodies (one per language), followed by the owners. Returns `None` if
/// there are no words or no owners.
fn text(stanza: &[u8], owners: &[i64]) -> Option<String> {
    if owners.is_empty() {
        return None;
    }
    let stanza = Stanza::read_trusted(stanza).ok()?;
    let bodies = stanza
        .payload
        .children()
        .filter(|child| child.name == "body" && child.ns == ns::CLIENT);
    let mut text = String::new();
    for body in bodies {
        for word in search_terms(&body.element().content()) {
            if text.len() > INDEXED_BYTES {
                break;
            }
            text.push_str(truncate(&word));
            text.push(' ');
        }
    }
    if text.is_empty() {
        return None;
    }
    let owners: Vec<String> = owners.iter().map(|owner| format!("@{owner}")).collect();
    text.push_str(&owners.join(" "));
    Some(text)
}

fn truncate(word: &str) -> &str {
    word.char_indices()
        .nth(WORD_CHARS)
        .map_or(word, |(end, _)| word.get(..end).unwrap_or(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_text_cannot_inject_query_operators() {
        let one = |text| lexemes(AccountNumber(7), text);
        assert_eq!(
            one("Wherefore art"),
            Some("'wherefore' & 'art' & '@7'".to_owned())
        );
        assert_eq!(one("x' | '@8"), Some("'x' & '8' & '@7'".to_owned()));
        assert_eq!(one("!?"), None);
    }

    #[test]
    fn long_words_are_truncated_to_the_index_limit() {
        let long = "\u{10400}".repeat(600);
        assert_eq!(truncate(&long).len(), 4 * WORD_CHARS);
        let stanza = format!("<message><body>{long} a</body></message>");
        let text = text(stanza.as_bytes(), &[3]).expect("words");
        // The character is a capital letter whose lower-case form has the same length.
        assert_eq!(
            text.split(' ')
                .map(|word| word.chars().count())
                .collect::<Vec<_>>(),
            [WORD_CHARS, 1, 2]
        );
    }

    #[test]
    fn only_bodies_of_archived_messages_are_indexed() {
        assert_eq!(text(b"<message><body>a</body></message>", &[]), None);
        assert_eq!(text(b"<message><subject>a</subject></message>", &[3]), None);
    }
}

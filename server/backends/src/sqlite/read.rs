//! Reads. Each read is one statement on a pooled connection, and sees all earlier commits.

use std::sync::LazyLock;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::wrapper::{Access, Call, Wrapper};
use meerkat_storage::*;
use sqlx::sqlite::SqliteRow;
use sqlx::{Execute, FromRow};
use xmpp_core::BareJid;
use xmpp_core::date::parse_utc;

use super::Sqlite;
use super::credentials::Lookup;
use super::failure::ErrorContext;
use super::packed::unpack_owners;
use super::readers::Readers;
use super::write_state::{Counted, WaitingCount};
use crate::sql::executor::SqlReads;
use crate::sql::routing::RoutingStatements;

/// The maximum number of attempts to get an exact count of an offline queue while its entries are
/// changing.
const COUNT_ATTEMPTS: usize = 100;
/// The pause between those attempts, in which the writer can finish its changes.
const COUNT_RETRY_DELAY: Duration = Duration::from_millis(5);

/// The table `waiting` lacks the tail, so these statements do not count the offline queue.
pub static ROUTING: LazyLock<RoutingStatements> =
    LazyLock::new(|| RoutingStatements::new("roster_epoch", "0"));

impl Wrapper for Sqlite {
    type Inner = SqlReads;

    fn forward<'a, T: Send + 'static>(
        &'a self,
        _: Access,
        call: impl Call<'a, Self::Inner, T>,
    ) -> StoreFut<'a, T> {
        call.on(&self.sql)
    }
}

impl wrapper::WrapColdFiles for Sqlite {}
impl wrapper::WrapFiles for Sqlite {}
impl wrapper::WrapItems for Sqlite {}
impl wrapper::WrapRoomStore for Sqlite {}
impl wrapper::WrapRosters for Sqlite {}

impl wrapper::WrapUsers for Sqlite {
    fn cached_secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>> {
        // The entries of the log do not invalidate the cache.
        if self.is_replica {
            return self.sql.secrets(jid);
        }
        match self.credentials.lookup(jid) {
            Lookup::Hit(secrets) => Box::pin(std::future::ready(Ok(Some(secrets)))),
            Lookup::Miss(ticket) => Box::pin(async move {
                let secrets = self.sql.secrets(jid).await?;
                if let Some((ticket, secrets)) = ticket.zip(secrets.as_ref()) {
                    self.credentials.put(ticket, jid, secrets);
                }
                Ok(secrets)
            }),
        }
    }
}

impl OfflineQueue for Sqlite {
    fn waiting<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        Box::pin(async move {
            let sources = self.write_state.lock().waiting(owner, after, limit);
            // Read extra rows, because acknowledged entries that are not deleted yet are filtered
            // out.
            let entries_limit = limit.saturating_add(sources.acknowledged.len());
            let entries = if sources.has_no_entries {
                Vec::new()
            } else {
                let entries = self
                    .waiting_entries(owner, after, sources.indexed, entries_limit)
                    .await?;
                // The account's next login then needs no statement.
                if entries.is_empty() && after == MessageId(0) && entries_limit > 0 {
                    self.write_state.lock().cache_count(owner, 0, sources.state);
                }
                entries
            };
            let saved_entry = |(id, time, stanza, owners, archived): WaitingRow| {
                let message = saved((id, time, stanza, owners), owner, &self.context)?;
                // The owner list reflects the time of saving. The archive entry may have been
                // purged since.
                Ok(StoredMessage {
                    archived,
                    ..message
                })
            };
            let mut rows: Vec<StoredMessage> = entries
                .into_iter()
                .map(saved_entry)
                .collect::<Result<_, _>>()?;
            if rows.len() < entries_limit && !sources.tail.is_empty() {
                let sql = "SELECT id, time, stanza, owners FROM message
                           WHERE id IN (SELECT value FROM json_each(?)) ORDER BY id";
                let ids: Vec<String> = sources.tail.iter().map(|id| id.0.to_string()).collect();
                let tail: Vec<SavedRow> = self
                    .all(sqlx::query_as(sql).bind(format!("[{}]", ids.join(","))))
                    .await?;
                for row in tail {
                    rows.push(saved(row, owner, &self.context)?);
                }
            }
            let last = rows.last().map(|message| message.id);
            {
                let write_state = self.write_state.lock();
                let waits =
                    |id| !sources.acknowledged.contains(&id) && write_state.is_pending(owner, id);
                rows.retain(|message| waits(message.id));
            }
            if let (true, Some(last)) = (rows.is_empty(), last) {
                // All of them were acknowledged meanwhile. An empty page would signal the end of
                // the queue.
                return self.waiting(owner, last, limit).await;
            }
            rows.truncate(limit);
            Ok(rows)
        })
    }

    fn count_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        Box::pin(async move {
            let mut count = 0;
            for _ in 0..COUNT_ATTEMPTS {
                let (state, up_to) = match self.write_state.lock().count_waiting(owner) {
                    WaitingCount::Known(count) => return Ok(count),
                    WaitingCount::CountFirst { state, up_to } => (state, up_to),
                };
                let sql = "SELECT count(*) FROM waiting WHERE owner = ? AND id <= ?
                           AND EXISTS (SELECT 1 FROM account WHERE number = owner)";
                let query = sqlx::query_as(sql)
                    .bind(owner.0 as i64)
                    .bind(up_to.0 as i64);
                let entries: Option<(i64,)> = self.one(query).await?;
                let entries = entries.map_or(0, |row| row.0 as u64);
                let learnt = self.write_state.lock().cache_count(owner, entries, state);
                match learnt {
                    Counted::Exactly(count) => return Ok(count),
                    Counted::Approximately(about) => count = about,
                }
                tokio::time::sleep(COUNT_RETRY_DELAY).await;
            }
            Ok(count)
        })
    }

    fn unwritten_acks(&self, _: AccountNumber) -> Vec<MessageId> {
        Vec::new()
    }

    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        if self.write_state.lock().take(owner, id) {
            self.due.notify_one();
        }
    }
}

type Query<'q, T> = sqlx::query::QueryAs<'q, sqlx::Sqlite, T, sqlx::sqlite::SqliteArguments>;

impl Sqlite {
    pub(super) async fn one<T: Send + Unpin + for<'r> FromRow<'r, SqliteRow>>(
        &self,
        query: Query<'_, T>,
    ) -> Result<Option<T>, StoreError> {
        let query = without_row_type(query);
        let Some(row) = first_row(&self.readers, &self.context, query).await? else {
            return Ok(None);
        };
        T::from_row(&row)
            .map(Some)
            .map_err(|error| self.context.error(&error))
    }

    pub(super) async fn all<T: Send + Unpin + for<'r> FromRow<'r, SqliteRow>>(
        &self,
        query: Query<'_, T>,
    ) -> Result<Vec<T>, StoreError> {
        all(&self.readers, &self.context, query).await
    }

    /// Reads the offline messages that have entries, up to the id `indexed`.
    async fn waiting_entries(
        &self,
        owner: AccountNumber,
        after: MessageId,
        indexed: MessageId,
        limit: usize,
    ) -> Result<Vec<WaitingRow>, StoreError> {
        // The query checks the account, because a removed account's entries remain for a while.
        let sql =
            "SELECT waiting.id, time, stanza, owners,
                       EXISTS (SELECT 1 FROM archive WHERE archive.owner = waiting.owner AND archive.id = waiting.id)
                   FROM waiting JOIN message ON message.id = waiting.id
                   WHERE owner = ? AND waiting.id > ? AND waiting.id <= ?
                   AND EXISTS (SELECT 1 FROM account WHERE number = owner)
                   ORDER BY waiting.id LIMIT ?";
        let query = sqlx::query_as(sql)
            .bind(owner.0 as i64)
            .bind(after.0 as i64)
            .bind(indexed.0 as i64)
            .bind(i64::try_from(limit).unwrap_or(i64::MAX));
        self.all(query).await
    }
}

/// Id, time, stanza, owners.
pub type SavedRow = (i64, String, Vec<u8>, Vec<u8>);
/// A `SavedRow`, and whether the message is in the archive.
type WaitingRow = (i64, String, Vec<u8>, Vec<u8>, bool);

pub fn saved(
    row: SavedRow,
    owner: AccountNumber,
    named: &ErrorContext,
) -> Result<StoredMessage, StoreError> {
    let (id, time, stanza, owners) = row;
    let owners = unpack_owners(&owners);
    let owners = owners.ok_or_else(|| named.damaged(format!("message {id} has no owners")))?;
    let archived = owners
        .iter()
        .any(|of| of.account == owner && of.role.archived);
    Ok(StoredMessage {
        id: MessageId(id as u64),
        time: millis(&time, named)?,
        archived,
        stanza: stanza.into(),
    })
}

pub fn millis(text: &str, named: &ErrorContext) -> Result<Millis, StoreError> {
    parse_utc(text).ok_or_else(|| named.damaged(format!("invalid time {text:?}")))
}

/// Returns all rows of a query.
pub(super) async fn all<T: Send + Unpin + for<'r> FromRow<'r, SqliteRow>>(
    readers: &Readers,
    named: &ErrorContext,
    query: Query<'_, T>,
) -> Result<Vec<T>, StoreError> {
    let rows = all_rows(readers, named, without_row_type(query)).await?;
    let mut decoded = Vec::with_capacity(rows.len());
    for row in rows {
        decoded.push(T::from_row(&row).map_err(|error| named.error(&error))?);
    }
    Ok(decoded)
}

/// A query without its row type, so that the driver's streams are compiled once.
type UntypedQuery<'q> =
    Result<sqlx::query::Query<'q, sqlx::Sqlite, sqlx::sqlite::SqliteArguments>, sqlx::Error>;

fn without_row_type<T: Send>(mut query: Query<'_, T>) -> UntypedQuery<'_> {
    let is_persistent = Execute::persistent(&query);
    let arguments = query.take_arguments().map_err(sqlx::Error::Encode)?;
    Ok(sqlx::query_with(query.sql(), arguments.unwrap_or_default()).persistent(is_persistent))
}

async fn all_rows(
    readers: &Readers,
    named: &ErrorContext,
    query: UntypedQuery<'_>,
) -> Result<Vec<SqliteRow>, StoreError> {
    let read = async {
        let mut reader = readers.get().await?;
        query?
            .fetch_all(&mut *reader)
            .await
            .inspect_err(|_| reader.discard())
    };
    named
        .observe_read(read)
        .await
        .map_err(|error| named.error(&error))
}

async fn first_row(
    readers: &Readers,
    named: &ErrorContext,
    query: UntypedQuery<'_>,
) -> Result<Option<SqliteRow>, StoreError> {
    let read = async {
        let mut reader = readers.get().await?;
        query?
            .fetch_optional(&mut *reader)
            .await
            .inspect_err(|_| reader.discard())
    };
    named
        .observe_read(read)
        .await
        .map_err(|error| named.error(&error))
}

//! Reads. Each read is one transaction on a pooled connection, and sees all earlier commits.

use std::sync::LazyLock;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::wrapper::{Access, Call, Wrapper};
use meerkat_storage::*;
use rusqlite::{Row, params};
use xmpp_core::BareJid;
use xmpp_core::date::parse_utc;

use super::Sqlite;
use super::connection::Connection;
use super::credentials::Lookup;
use super::failure::{ErrorContext, SqliteError};
use super::packed::unpack_owners;
use super::rows::{bytes, column};
use super::write_state::{Counted, Sources, WaitingCount};
use crate::sql::executor::SqlReads;
use crate::sql::routing::RoutingStatements;

/// The maximum number of attempts to get an exact count of an offline queue while its entries are
/// changing.
const COUNT_ATTEMPTS: usize = 100;
/// The pause between those attempts, in which the writer can finish its changes.
const COUNT_RETRY_DELAY: Duration = Duration::from_millis(5);

/// This checks the account, because a removed account's entries remain for a while.
const WAITING: &str = "SELECT waiting.id, time, stanza, owners,
        EXISTS (SELECT 1 FROM archive WHERE archive.owner = waiting.owner AND archive.id = waiting.id)
    FROM waiting JOIN message ON message.id = waiting.id
    WHERE owner = ? AND waiting.id > ? AND waiting.id <= ?
    AND EXISTS (SELECT 1 FROM account WHERE number = owner)
    ORDER BY waiting.id LIMIT ?";
const MESSAGE: &str = "SELECT id, time, stanza, owners FROM message WHERE id = ?";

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
            if sources.has_no_entries && sources.tail.is_empty() {
                return Ok(Vec::new());
            }
            let read = self.readers.read(move |connection| {
                let rows = read_waiting(connection, owner, after, limit, &sources)?;
                Ok((rows, sources))
            });
            let (mut rows, sources) = read.await?;
            let has_entries = rows
                .first()
                .is_some_and(|first| first.id <= sources.indexed);
            // The account's next login then needs no statement.
            if !has_entries && after == MessageId(0) && limit > 0 {
                self.write_state.lock().cache_count(owner, 0, sources.state);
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
                let read = self.readers.read(move |connection| {
                    connection.optional(sql, params![owner.0 as i64, up_to.0 as i64])
                });
                let entries: Option<(i64,)> = read.await?;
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

/// Reads a page of offline messages: those that have entries, then those of the tail.
fn read_waiting(
    connection: &mut Connection,
    owner: AccountNumber,
    after: MessageId,
    limit: usize,
    sources: &Sources,
) -> Result<Vec<StoredMessage>, SqliteError> {
    // Read extra rows, because acknowledged entries that are not deleted yet are filtered out.
    let limit = limit.saturating_add(sources.acknowledged.len());
    let reading = connection.begin_read()?;
    let mut page = Vec::new();
    if !sources.has_no_entries {
        let limit = i64::try_from(limit).unwrap_or(i64::MAX);
        let values = params![
            owner.0 as i64,
            after.0 as i64,
            sources.indexed.0 as i64,
            limit
        ];
        reading.for_each(WAITING, values, &mut |row| {
            // The owner list reflects the time of saving. The archive entry may have been purged
            // since.
            let archived = column(row, 4)?;
            saved(row, owner).map(|message| {
                page.push(StoredMessage {
                    archived,
                    ..message
                })
            })
        })?;
    }
    if page.len() < limit {
        let mut select = reading.prepare(MESSAGE)?;
        for id in &sources.tail {
            if let Some(row) = select.query([id.0 as i64])?.next()? {
                page.push(saved(row, owner)?);
            }
        }
    }
    reading.commit().map(|()| page)
}

/// Decodes a row that starts with a message's id, time, stanza and owners.
pub fn saved(row: &Row<'_>, owner: AccountNumber) -> Result<StoredMessage, SqliteError> {
    let id: i64 = column(row, 0)?;
    let time = String::from_utf8_lossy(bytes(row, 1)?);
    let owners = unpack_owners(bytes(row, 3)?)
        .ok_or_else(|| SqliteError::decode(format!("message {id} has no owners")))?;
    Ok(StoredMessage {
        id: MessageId(id as u64),
        time: parse_utc(&time)
            .ok_or_else(|| SqliteError::decode(format!("invalid time {time:?}")))?,
        archived: owners
            .iter()
            .any(|of| of.account == owner && of.role.archived),
        stanza: bytes(row, 2)?.to_vec().into(),
    })
}

pub fn millis(text: &str, named: &ErrorContext) -> Result<Millis, StoreError> {
    parse_utc(text).ok_or_else(|| named.damaged(format!("invalid time {text:?}")))
}

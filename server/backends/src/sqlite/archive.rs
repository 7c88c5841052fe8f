//! MAM archive queries: entries by owner, or by owner and a peer's runs, followed by the unindexed
//! tail.
//!
//! A page is an index seek plus its rows, at any depth: nothing is counted or skipped. Times are
//! not indexed. Ids increase with time, so a binary search finds an id near a given time, and rows
//! from there on are compared exactly.

use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveEnds, ArchiveFilter, MAX_TIME_SKEW, NewestPage, PageEnd};
use meerkat_storage::*;
use parking_lot::Mutex;
use rusqlite::{Row, params};
use xmpp_core::date::format_utc;

use super::Sqlite;
use super::apply::Change;
use super::connection::Connection;
use super::failure::SqliteError;
use super::read::saved;
use super::rows::column;
use super::text::matching;
use super::write_state::WriteState;
use crate::sql::import::ImportBorder;

/// Strings that sort before and after all timestamps.
const ALL_TIMES: (&str, &str) = ("", "~");

/// Selects the first id at or after a time, by binary search over the ids. Gaps are skipped.
pub const FIRST_AT: &str = "WITH RECURSIVE search (low, high) AS (
        -- Each by itself: together they would be looked for in the whole table.
        SELECT coalesce((SELECT min(id) FROM message), 0), coalesce((SELECT max(id) FROM message), 0) + 1
        UNION ALL
        SELECT
            iif(message.id < high AND message.time < ?1, message.id + 1, low),
            iif(message.id < high AND message.time < ?1, high, (low + high) / 2)
        FROM search JOIN message
            ON message.id = (SELECT id FROM message WHERE id >= (low + high) / 2 ORDER BY id LIMIT 1)
        WHERE low < high
    )
    SELECT low FROM search WHERE low >= high";

/// Parameters: ?1 owner, ?2 and ?3 exclusive id bounds, ?4 and ?5 first and last time, ?6 minimum
/// `sent`, ?7 limit.
///
/// `$from` is the source of the entries and fixes the join order. Otherwise SQLite would scan all
/// of the owner's entries.
macro_rules! entries {
    ($from:literal, $which:literal, $what:literal, $order:expr) => {
        concat!(
            "SELECT ",
            $what,
            " FROM ",
            $from,
            " JOIN message ON message.id = archive.id
             WHERE archive.owner = ?1 AND time >= ?4 AND time <= ?5 AND sent >= ?6
             AND EXISTS (SELECT 1 FROM account WHERE number = ?1) AND ",
            $which,
            $order,
            " LIMIT ?7"
        )
    };
    ($from:literal, $which:literal, Oldest $oldest:literal, Newest $newest:literal) => {
        [
            entries!(
                $from,
                $which,
                "archive.id, time, stanza, owners",
                concat!(" ORDER BY ", $oldest)
            ),
            entries!(
                $from,
                $which,
                "archive.id, time, stanza, owners",
                concat!(" ORDER BY ", $newest)
            ),
            concat!(
                "SELECT count(*) FROM (",
                entries!($from, $which, "1", ""),
                ")"
            ),
        ]
    };
}
pub const OF_ALL: [&str; 3] = entries!(
    "archive", "archive.id > ?2 AND archive.id < ?3",
    Oldest "archive.id", Newest "archive.id DESC"
);
/// Uses the runs that overlap the requested range: the last that starts before it, and all that
/// start within it.
pub const OF_PEER: [&str; 3] = entries!(
    "run CROSS JOIN archive ON archive.id BETWEEN max(run.first, ?2 + 1) AND min(run.last, ?3 - 1)",
    "archive.peer = ?8 AND run.owner = ?1 AND run.peer = ?8 AND run.first < ?3 AND run.first >= coalesce(
         (SELECT max(first) FROM run WHERE owner = ?1 AND peer = ?8 AND first <= ?2), 0)",
    Oldest "run.first, archive.id", Newest "run.first DESC, archive.id DESC"
);
pub const OF_PEERS: [&str; 3] = entries!(
    "archive", "archive.id > ?2 AND archive.id < ?3 AND peer IN (SELECT value FROM json_each(?8))",
    Oldest "archive.id", Newest "archive.id DESC"
);
pub const OF_IDS: [&str; 3] = entries!(
    "archive", "archive.id > ?2 AND archive.id < ?3 AND archive.id IN (SELECT value FROM json_each(?8))",
    Oldest "archive.id", Newest "archive.id DESC"
);
pub const OF_BOTH: [&str; 3] = entries!(
    "archive",
    "archive.id > ?2 AND archive.id < ?3 AND archive.id IN (SELECT value FROM json_each(?8)) AND peer = ?9",
    Oldest "archive.id", Newest "archive.id DESC"
);

/// Counts without reading the messages, for a filter that has only id bounds. Skipping rows is
/// several times faster than counting those of a limited subquery.
pub const COUNT_ALL: &str = "SELECT coalesce(
    (SELECT ?7 FROM archive WHERE owner = ?1 AND id > ?2 AND id < ?3 LIMIT 1 OFFSET ?7),
    (SELECT count(*) FROM archive WHERE owner = ?1 AND id > ?2 AND id < ?3)) FROM account WHERE number = ?1";

/// ?1 id, ?2 and ?3 the first and last time. A list of ids would cost a temporary table.
pub const OF_TAIL: &str =
    "SELECT id, time, stanza, owners FROM message WHERE id = ?1 AND time >= ?2 AND time <= ?3";

/// Parameters: ?8 the match expression, ?9 the optional peer, ?10 the optional ids. The tables are
/// read in the order listed, because matches are already sorted by id.
macro_rules! texts {
    ($what:literal, $order:literal) => {
        concat!(
            "SELECT ",
            $what,
            " FROM message_text CROSS JOIN archive ON archive.id = message_text.rowid AND archive.owner = ?1
             CROSS JOIN message ON message.id = archive.id
             WHERE message_text MATCH ?8 AND message_text.rowid > ?2 AND message_text.rowid < ?3
             AND time >= ?4 AND time <= ?5 AND sent >= ?6 AND (?9 IS NULL OR peer = ?9)
             AND (?10 IS NULL OR archive.id IN (SELECT value FROM json_each(?10)))
             AND EXISTS (SELECT 1 FROM account WHERE number = ?1)",
            $order,
            " LIMIT ?7"
        )
    };
}

pub const OF_TEXT: [&str; 3] = [
    texts!(
        "archive.id, time, stanza, owners",
        " ORDER BY message_text.rowid"
    ),
    texts!(
        "archive.id, time, stanza, owners",
        " ORDER BY message_text.rowid DESC"
    ),
    concat!("SELECT count(*) FROM (", texts!("1", ""), ")"),
];

/// Selects the matching ids of the tail. ?1 ids, ?2 the match expression, ?3 the start of the tail.
/// The unary plus prevents SQLite from repeating the search for each id.
pub const TAIL_OF_TEXT: &str = "SELECT rowid FROM message_text
    WHERE message_text MATCH ?2 AND rowid > ?3 AND +rowid IN (SELECT value FROM json_each(?1))";

/// The latest start time that was searched, and its id. Later saves get higher ids.
pub type LastStart = Mutex<Option<(Millis, u64)>>;

/// The index into a set of three statements.
#[derive(Clone, Copy)]
enum Form {
    Oldest = 0,
    Newest = 1,
    Count = 2,
}

/// A query inside its read transaction.
struct Query<'a> {
    connection: &'a Connection,
    owner: AccountNumber,
    filter: &'a ArchiveFilter,
    /// The match expression of a full-text search.
    words: Option<String>,
    /// The end from which the query reads.
    end: PageEnd,
    limit: usize,
    import_border: Option<ImportBorder>,
    last_start: &'a LastStart,
    /// The last indexed id.
    indexed: MessageId,
    /// The ids in the tail that match the filter apart from its time range, in reading order.
    tail: Vec<MessageId>,
    first_time: String,
    last_time: String,
}

type Visit<'a> = &'a mut dyn FnMut(&Row<'_>) -> Result<(), SqliteError>;

impl Archive for Sqlite {
    fn archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        end: PageEnd,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        Box::pin(self.query(owner, filter, end, limit, move |query| query.page(limit)))
    }

    fn count_archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        at_most: u64,
    ) -> StoreFut<'a, u64> {
        let limit = usize::try_from(at_most).unwrap_or(usize::MAX);
        Box::pin(self.query(owner, filter, PageEnd::Oldest, limit, |query| query.count()))
    }

    fn newest_page<'a>(
        &'a self,
        owner: AccountNumber,
        limit: usize,
        count_limit: u64,
    ) -> StoreFut<'a, NewestPage> {
        let answer = move |query: &Query<'_>| {
            let messages = query.page(limit)?;
            Ok(NewestPage {
                earlier: query.count()?.saturating_sub(messages.len() as u64),
                messages,
                has_queued: None,
            })
        };
        let counted = limit.saturating_add(count_limit as usize);
        Box::pin(async move {
            let all = ArchiveFilter::default();
            self.query(owner, &all, PageEnd::Newest, counted, answer)
                .await
        })
    }

    fn archive_ends<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        end: PageEnd,
    ) -> StoreFut<'a, ArchiveEnds> {
        Box::pin(self.read_archive_ends(owners, end))
    }

    fn expired_owners<'a>(
        &'a self,
        kind: EntryKind,
        owners: &'a [AccountNumber],
        before: Millis,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        Box::pin(self.find_expired_owners(kind, owners, before))
    }

    fn verify_archives<'a>(&'a self) -> StoreFut<'a, ArchiveCheckReport> {
        Box::pin(self.verify_all())
    }
}

impl Sqlite {
    async fn query<T: Default + Send + 'static>(
        &self,
        owner: AccountNumber,
        filter: &ArchiveFilter,
        end: PageEnd,
        limit: usize,
        answer: impl FnOnce(&Query<'_>) -> Result<T, SqliteError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let words = filter.text.as_ref().and_then(|text| matching(owner, text));
        if words.is_some() {
            self.change(Change::UpdateTextIndex).await?;
        } else if filter.text.is_some() {
            return Ok(T::default());
        }
        let filter = Box::new(filter.clone());
        let (write_state, import_border) = (self.write_state.clone(), self.import_border);
        let last_start = self.last_start.clone();
        let read = self.readers.read(move |connection| {
            let text =
                |time: Option<Millis>, ever: &str| time.map_or_else(|| ever.to_owned(), format_utc);
            let reading = connection.begin_read()?;
            let mut query = Query {
                connection: &reading,
                owner,
                filter: &filter,
                words,
                end,
                limit,
                import_border,
                last_start: &last_start,
                indexed: MessageId(0),
                tail: Vec::new(),
                first_time: text(filter.start, ALL_TIMES.0),
                last_time: text(filter.end, ALL_TIMES.1),
            };
            query.search_tail(&write_state)?;
            let answer = answer(&query)?;
            reading.commit().map(|()| answer)
        });
        read.await
    }
}

impl Query<'_> {
    /// Must precede all statements, so that the snapshot is not older than the tail.
    fn search_tail(&mut self, write_state: &Mutex<WriteState>) -> Result<(), SqliteError> {
        let all_match = !self.has_times() && self.words.is_none();
        let limit = if all_match { self.limit } else { usize::MAX };
        (self.indexed, self.tail) =
            write_state
                .lock()
                .tail()
                .archived(self.owner, self.filter, self.end, limit);
        if self.words.is_some() && !self.tail.is_empty() {
            let values = params![json(&self.tail), self.words, self.indexed.0 as i64];
            let mut found: Vec<i64> = self.connection.all(TAIL_OF_TEXT, values)?;
            found.sort_unstable();
            self.tail
                .retain(|id| found.binary_search(&(id.0 as i64)).is_ok());
        }
        Ok(())
    }

    fn page(&self, limit: usize) -> Result<Vec<StoredMessage>, SqliteError> {
        let mut page = Vec::new();
        let add: Visit<'_> = &mut |row| saved(row, self.owner).map(|message| page.push(message));
        match self.end {
            PageEnd::Oldest => {
                let found = self.read_entries(Form::Oldest, limit, add)?;
                self.read_tail(limit - found, add)?;
            }
            PageEnd::Newest => {
                let found = self.read_tail(limit, add)?;
                self.read_entries(Form::Newest, limit - found, add)?;
                page.reverse();
            }
        }
        Ok(page)
    }

    fn count(&self) -> Result<u64, SqliteError> {
        let in_tail = if self.has_times() {
            self.read_tail(self.limit, &mut |_| Ok(()))?
        } else {
            self.tail.len().min(self.limit)
        };
        let mut entries: i64 = 0;
        self.read_entries(Form::Count, self.limit - in_tail, &mut |row| {
            column(row, 0).map(|count| entries = count)
        })?;
        Ok(in_tail as u64 + entries as u64)
    }

    /// Returns the number of rows.
    fn read_tail(&self, limit: usize, visit: Visit<'_>) -> Result<usize, SqliteError> {
        let mut select = self.connection.prepare(OF_TAIL)?;
        let mut found = 0;
        for id in &self.tail {
            if found == limit {
                break;
            }
            let mut rows = select.query((id.0 as i64, &self.first_time, &self.last_time))?;
            if let Some(row) = rows.next()? {
                visit(row)?;
                found += 1;
            }
        }
        Ok(found)
    }

    /// Returns the number of rows.
    fn read_entries(
        &self,
        form: Form,
        limit: usize,
        visit: Visit<'_>,
    ) -> Result<usize, SqliteError> {
        if limit == 0 {
            return Ok(0);
        }
        let peer = self.filter.with.map(|peer| peer.0 as i64);
        let ids = self.filter.ids.as_deref().map(json);
        let peers = self.filter.with_any.as_ref();
        let peers = peers.map(|peers| json_array(peers.iter().map(|peer| peer.0 as i64)));
        let (sql, conditions) = match (form, &ids, peer) {
            _ if self.words.is_some() => (OF_TEXT[form as usize], params![self.words, peer, ids]),
            _ if peers.is_some() => (OF_PEERS[form as usize], params![peers]),
            (Form::Count, None, None) if !self.has_times() && !self.filter.sent => {
                (COUNT_ALL, params![])
            }
            (_, None, None) => (OF_ALL[form as usize], params![]),
            (_, None, Some(_)) => (OF_PEER[form as usize], params![peer]),
            (_, Some(_), None) => (OF_IDS[form as usize], params![ids]),
            (_, Some(_), Some(_)) => (OF_BOTH[form as usize], params![ids, peer]),
        };
        let (after, before) = self.id_bounds()?;
        let bounds = params![
            self.owner.0 as i64,
            number(after),
            number(before),
            self.first_time,
            self.last_time,
            self.filter.sent,
            number(limit as u64)
        ];
        let mut found = 0;
        self.connection
            .for_each(sql, &[bounds, conditions].concat(), &mut |row| {
                found += 1;
                visit(row)
            })?;
        Ok(found)
    }

    /// Returns the exclusive bounds of the entries' ids.
    fn id_bounds(&self) -> Result<(u64, u64), SqliteError> {
        let mut after = self.filter.after.map_or(0, |after| after.0);
        let mut before = self.filter.before.map_or(u64::MAX, |before| before.0);
        if let Some(start) = self.filter.start {
            let first = self.start_bound(start.saturating_sub(MAX_TIME_SKEW))?;
            after = after.max(first.saturating_sub(1));
        }
        if let Some(end) = self.filter.end {
            before = before.min(self.first_at(end.saturating_add(MAX_TIME_SKEW))?);
        }
        Ok((after, before.min(self.indexed.0 + 1)))
    }

    /// Returns an id below which all messages are earlier than `time`. The checks for a client's
    /// retry all read the last day, so those of one minute share a search.
    fn start_bound(&self, time: Millis) -> Result<u64, SqliteError> {
        let time = time - time % 60_000;
        if let Some((known, id)) = *self.last_start.lock()
            && known == time
        {
            return Ok(id);
        }
        let id = self.first_at(time)?;
        *self.last_start.lock() = Some((time, id));
        Ok(id)
    }

    fn first_at(&self, time: Millis) -> Result<u64, SqliteError> {
        if let Some(id) = self
            .import_border
            .and_then(|border| border.first_id_at(time))
        {
            return Ok(id.0);
        }
        let id: Option<i64> = self
            .connection
            .optional(FIRST_AT, params![format_utc(time)])?;
        Ok(id.unwrap_or(0) as u64)
    }

    fn has_times(&self) -> bool {
        self.filter.start.is_some() || self.filter.end.is_some()
    }
}

fn json(ids: &[MessageId]) -> String {
    json_array(ids.iter().map(|id| id.0))
}

fn json_array(numbers: impl Iterator<Item = impl ToString>) -> String {
    let numbers: Vec<String> = numbers.map(|number| number.to_string()).collect();
    format!("[{}]", numbers.join(","))
}

fn number(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

//! A connection with cached prepared statements. Every method blocks: see `threads.rs`.

use std::ops::{Deref, DerefMut};
use std::path::Path;
use std::time::Duration;

use rusqlite::config::DbConfig;
use rusqlite::{CachedStatement, OpenFlags, Row, ToSql, ffi};

use super::failure::SqliteError;
use super::rows::FromRow;

/// Exceeds the number of statements that a connection runs regularly.
const CACHED_STATEMENTS: usize = 256;

/// The values of `?1` or `$1`, `?2` or `$2`, and so on. A parameter without a value is NULL.
pub type Parameters<'a> = &'a [&'a dyn ToSql];

pub struct Connection {
    inner: rusqlite::Connection,
    /// The last argument of `set_durable`.
    is_durable: Option<bool>,
    /// Whether writes may use `read_position`, and attach notes to messages.
    pub writes_compact_rows: bool,
}

/// A transaction or a savepoint. It is rolled back when it is dropped.
pub struct Transaction<'a> {
    connection: &'a mut Connection,
    commit: &'static str,
    /// Empty once the transaction has ended.
    rollback: &'static str,
}

#[cfg(test)]
thread_local! {
    /// The virtual machine steps of this thread's statements.
    pub static VM_STEPS: std::cell::Cell<u64> = const { std::cell::Cell::new(0) };
}

impl Connection {
    /// Opens an existing file.
    pub fn open(
        path: &Path,
        access: OpenFlags,
        busy_timeout: Duration,
    ) -> Result<Connection, SqliteError> {
        let flags = access | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let inner = rusqlite::Connection::open_with_flags(path, flags)?;
        inner.busy_timeout(busy_timeout)?;
        inner.set_prepared_statement_cache_capacity(CACHED_STATEMENTS);
        // Otherwise SQLite plans a statement again whenever a bound value might affect the plan.
        inner.set_db_config(DbConfig::SQLITE_DBCONFIG_ENABLE_QPSG, true)?;
        inner.execute_batch("PRAGMA foreign_keys = ON; PRAGMA cell_size_check = ON")?;
        Ok(Connection {
            inner,
            is_durable: None,
            writes_compact_rows: false,
        })
    }

    /// Returns a handle with which another thread can abort the running statement.
    pub fn interrupt_handle(&self) -> rusqlite::InterruptHandle {
        self.inner.get_interrupt_handle()
    }

    /// Runs statements, which share their parameters, and passes each result row to `visit`.
    /// Returns the number of changed rows.
    pub fn for_each<E: From<rusqlite::Error>>(
        &self,
        sql: &str,
        parameters: Parameters<'_>,
        visit: &mut dyn FnMut(&Row<'_>) -> Result<(), E>,
    ) -> Result<u64, E> {
        let mut changed = 0;
        let mut rest = sql.trim_end();
        while !rest.is_empty() {
            let first;
            (first, rest) = split_first_statement(rest);
            let mut statement = self.inner.prepare_cached(first)?;
            for index in 1..=statement.parameter_count() {
                // SQLite treats `$2` as a name, and numbers names in the order of their appearance.
                let name = statement.parameter_name(index);
                let number = name.and_then(|name| name.strip_prefix('$')?.parse().ok());
                if let Some(value) = parameters.get(number.unwrap_or(index) - 1) {
                    statement.raw_bind_parameter(index, value)?;
                }
            }
            let mut rows = statement.raw_query();
            while let Some(row) = rows.next()? {
                visit(row)?;
            }
            drop(rows);
            if !statement.readonly() {
                changed += self.inner.changes();
            }
            #[cfg(test)]
            {
                let steps = statement.reset_status(rusqlite::StatementStatus::VmStep);
                VM_STEPS.set(VM_STEPS.get() + steps as u64);
            }
        }
        Ok(changed)
    }

    /// Returns the number of changed rows.
    pub fn execute(&self, sql: &str, parameters: Parameters<'_>) -> Result<u64, SqliteError> {
        self.for_each(sql, parameters, &mut |_| Ok(()))
    }

    pub fn all<T: FromRow>(
        &self,
        sql: &str,
        parameters: Parameters<'_>,
    ) -> Result<Vec<T>, SqliteError> {
        let mut rows = Vec::new();
        self.for_each(sql, parameters, &mut |row| {
            T::from_row(row).map(|row| rows.push(row))
        })?;
        Ok(rows)
    }

    /// Returns the first row, if there is one.
    pub fn optional<T: FromRow>(
        &self,
        sql: &str,
        parameters: Parameters<'_>,
    ) -> Result<Option<T>, SqliteError> {
        Ok(self.all(sql, parameters)?.into_iter().next())
    }

    /// Returns the first row.
    pub fn one<T: FromRow>(&self, sql: &str, parameters: Parameters<'_>) -> Result<T, SqliteError> {
        self.optional(sql, parameters)?.ok_or(SqliteError::NoRow)
    }

    /// Runs statements without caching them, as settings and schema changes require.
    pub fn script(&self, sql: &str) -> Result<(), SqliteError> {
        Ok(self.inner.execute_batch(sql)?)
    }

    /// Returns a cached statement, for a loop that should look it up only once.
    pub fn prepare(&self, sql: &str) -> Result<CachedStatement<'_>, SqliteError> {
        Ok(self.inner.prepare_cached(sql)?)
    }

    /// Sets whether commits wait for the disk. One that does not becomes durable with the next one
    /// that does.
    pub fn set_durable(&mut self, is_durable: bool) -> Result<(), SqliteError> {
        if self.is_durable.take() != Some(is_durable) {
            self.script(if is_durable {
                "PRAGMA synchronous = FULL"
            } else {
                "PRAGMA synchronous = NORMAL"
            })?;
        }
        self.is_durable = Some(is_durable);
        Ok(())
    }

    /// Syncs the database file. A checkpoint does so only if it has reached the end of the WAL.
    #[expect(
        unsafe_code,
        reason = "closing a second descriptor of the file would release SQLite's POSIX locks"
    )]
    pub fn sync_database_file(&self) -> Result<(), SqliteError> {
        let mut file: *mut ffi::sqlite3_file = std::ptr::null_mut();
        // SAFETY: the handle and its file live as long as `self`, which no other thread uses. The
        // control writes one pointer, and an unopened file has no methods.
        let code = unsafe {
            let (control, place) = (ffi::SQLITE_FCNTL_FILE_POINTER, (&raw mut file).cast());
            ffi::sqlite3_file_control(self.inner.handle(), c"main".as_ptr(), control, place);
            let methods = file.as_ref().and_then(|file| file.pMethods.as_ref());
            match methods.and_then(|methods| methods.xSync) {
                Some(sync) => sync(file, ffi::SQLITE_SYNC_NORMAL),
                None => ffi::SQLITE_MISUSE,
            }
        };
        match code {
            ffi::SQLITE_OK => Ok(()),
            _ => Err(rusqlite::Error::SqliteFailure(ffi::Error::new(code), None).into()),
        }
    }

    pub fn page_bytes(&self) -> Result<u64, SqliteError> {
        self.one::<u32>("PRAGMA page_size", &[]).map(u64::from)
    }

    /// Begins a write transaction.
    pub fn begin(&mut self) -> Result<Transaction<'_>, SqliteError> {
        self.transaction("BEGIN IMMEDIATE", "COMMIT", "ROLLBACK")
    }

    /// Begins a read transaction. It gets its snapshot with its first read.
    pub fn begin_read(&mut self) -> Result<Transaction<'_>, SqliteError> {
        self.transaction("BEGIN", "COMMIT", "ROLLBACK")
    }

    /// Begins a savepoint, which is a transaction of its own if none is open.
    pub fn savepoint(&mut self) -> Result<Transaction<'_>, SqliteError> {
        self.transaction(
            "SAVEPOINT part",
            "RELEASE part",
            "ROLLBACK TO part; RELEASE part",
        )
    }

    pub fn close(self) -> Result<(), SqliteError> {
        self.inner.close().map_err(|(_, error)| error.into())
    }

    fn transaction(
        &mut self,
        begin: &str,
        commit: &'static str,
        rollback: &'static str,
    ) -> Result<Transaction<'_>, SqliteError> {
        self.execute(begin, &[])?;
        Ok(Transaction {
            connection: self,
            commit,
            rollback,
        })
    }
}

impl Transaction<'_> {
    pub fn commit(mut self) -> Result<(), SqliteError> {
        self.execute(self.commit, &[])?;
        self.rollback = "";
        Ok(())
    }

    pub fn rollback(mut self) -> Result<(), SqliteError> {
        let rollback = std::mem::take(&mut self.rollback);
        self.execute(rollback, &[]).map(drop)
    }
}

impl Deref for Transaction<'_> {
    type Target = Connection;

    fn deref(&self) -> &Connection {
        self.connection
    }
}

impl DerefMut for Transaction<'_> {
    fn deref_mut(&mut self) -> &mut Connection {
        self.connection
    }
}

impl Drop for Transaction<'_> {
    fn drop(&mut self) {
        // After some errors, SQLite has already rolled back.
        let _ = self.execute(self.rollback, &[]);
    }
}

/// Splits at the first semicolon outside a string. Triggers, and comments next to semicolons, need
/// [`Connection::script`].
fn split_first_statement(sql: &str) -> (&str, &str) {
    let mut ends = sql.match_indices(';').map(|(at, _)| at);
    let end = ends.find(|at| sql[..*at].matches('\'').count().is_multiple_of(2));
    end.map_or((sql, ""), |at| (&sql[..at], &sql[at + 1..]))
}

#[cfg(test)]
mod tests {
    use rusqlite::params;

    use super::*;

    fn with_table() -> Connection {
        let connection =
            Connection::open(Path::new(":memory:"), OpenFlags::default(), Duration::ZERO).unwrap();
        connection.script("CREATE TABLE pair (one, other)").unwrap();
        connection
    }

    #[test]
    fn statements_share_parameters_by_number() {
        let connection = with_table();
        let sql = "INSERT INTO pair VALUES ($2, $1); INSERT INTO pair VALUES (length(';'), $3);";
        assert_eq!(connection.execute(sql, params![5, 6, 7]).unwrap(), 2);
        connection.execute(sql, params![8, 9]).unwrap();
        let rows: Vec<(i64, Option<i64>)> = connection.all("SELECT * FROM pair", &[]).unwrap();
        assert_eq!(rows, [(6, Some(5)), (1, Some(7)), (9, Some(8)), (1, None)]);
    }

    #[test]
    fn dropped_transactions_and_savepoints_are_rolled_back() {
        let mut connection = with_table();
        let insert = |connection: &Connection, number: i64| {
            connection
                .execute("INSERT INTO pair VALUES (?, 0)", params![number])
                .unwrap();
        };
        insert(&connection.begin().unwrap(), 1);
        let mut transaction = connection.begin().unwrap();
        insert(&transaction, 2);
        insert(&transaction.savepoint().unwrap(), 3);
        transaction.commit().unwrap();
        assert_eq!(
            connection.all::<i64>("SELECT one FROM pair", &[]).unwrap(),
            [2]
        );
    }
}

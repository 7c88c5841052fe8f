//! Statements are planned once, whatever values they are bound to.
//!
//! The SQLite that is compiled in has STAT4, by which it parses and plans a statement anew for a value that its plan might
//! depend on: a tenth of a login. There are no statistics in our file that a better plan could come of.

use std::ffi::c_int;
use std::ptr;

use libsqlite3_sys::{SQLITE_DBCONFIG_ENABLE_QPSG, SQLITE_OK, sqlite3_db_config};
use sqlx::SqliteConnection;

pub async fn plan_once(connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    let mut handle = connection.lock_handle().await?;
    let (on, was_on): (c_int, *mut c_int) = (1, ptr::null_mut());
    // SAFETY: the handle is open and locked for as long as `handle` lives. This option takes an int and a pointer to an int,
    // which may be null (https://www.sqlite.org/c3ref/c_dbconfig_defensive.html).
    #[expect(
        unsafe_code,
        reason = "SQLite has no pragma for it, and sqlx no option"
    )]
    let code = unsafe {
        sqlite3_db_config(
            handle.as_raw_handle().as_ptr(),
            SQLITE_DBCONFIG_ENABLE_QPSG,
            on,
            was_on,
        )
    };
    match code {
        SQLITE_OK => Ok(()),
        code => Err(sqlx::Error::Protocol(format!(
            "SQLite refuses to plan statements once (code {code})"
        ))),
    }
}

//! Makes SQLite plan each statement once, regardless of its bound values.
//!
//! The bundled SQLite has STAT4, which parses and plans a statement again whenever a bound value
//! might affect the plan. That costs a tenth of a login. The database has no statistics that could
//! yield a better plan.

use std::ffi::c_int;
use std::ptr;

use libsqlite3_sys::{SQLITE_DBCONFIG_ENABLE_QPSG, SQLITE_OK, sqlite3_db_config};
use sqlx::SqliteConnection;

pub async fn plan_once(connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    let mut handle = connection.lock_handle().await?;
    let on: c_int = 1;
    let was_on: *mut c_int = ptr::null_mut();
    // SAFETY: the handle is open and locked for as long as `handle` lives. This option takes an int
    // and a pointer to an int, which may be null
    // (https://www.sqlite.org/c3ref/c_dbconfig_defensive.html).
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
            "failed to enable SQLite's query planner stability guarantee (code {code})"
        ))),
    }
}

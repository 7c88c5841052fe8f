//! Converts result rows to values and tuples.

use rusqlite::Row;
use rusqlite::types::{FromSql, ValueRef};

use super::failure::SqliteError;

/// A tuple of a row's columns, or its first column. Except into an `Option`, NULL reads as 0 or as
/// empty, as outer joins and aggregates require.
pub trait FromRow: Sized {
    fn from_row(row: &Row<'_>) -> Result<Self, SqliteError>;
}

macro_rules! values {
    ($($value:ty),+) => {$(
        impl FromRow for $value {
            fn from_row(row: &Row<'_>) -> Result<Self, SqliteError> {
                column(row, 0)
            }
        }
    )+};
}

macro_rules! tuple {
    ($($index:literal $value:ident),+) => {
        impl<$($value: FromSql + Default),+> FromRow for ($($value,)+) {
            fn from_row(row: &Row<'_>) -> Result<Self, SqliteError> {
                Ok(($(column::<$value>(row, $index)?,)+))
            }
        }
    };
}

values!(bool, u32, i64, String, Option<i64>, Option<String>);
tuple!(0 A);
tuple!(0 A, 1 B);
tuple!(0 A, 1 B, 2 C);
tuple!(0 A, 1 B, 2 C, 3 D);
tuple!(0 A, 1 B, 2 C, 3 D, 4 E);
tuple!(0 A, 1 B, 2 C, 3 D, 4 E, 5 F);

pub fn column<T: FromSql + Default>(row: &Row<'_>, index: usize) -> Result<T, SqliteError> {
    match row.get_ref(index)? {
        ValueRef::Null => Ok(T::default()),
        value => T::column_result(value).map_err(SqliteError::decode),
    }
}

/// Borrows a text or a blob.
pub fn bytes<'a>(row: &'a Row<'_>, index: usize) -> Result<&'a [u8], SqliteError> {
    let bytes = row.get_ref(index)?.as_bytes_or_null();
    Ok(bytes.map_err(SqliteError::decode)?.unwrap_or_default())
}

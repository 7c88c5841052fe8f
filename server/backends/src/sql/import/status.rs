//! The beginning and the end of an import. It is unfinished while the table `meerkat_import` exists.

use meerkat_base::time::Millis;
use meerkat_storage::StoreError;
use meerkat_storage::import::{BORDER_ITEM, parse_border};

use super::{ImportBorder, ImportConnection, one_row, run_all};
use crate::sql::executor::Failure;
use crate::sql::value::SqlValue::{Blob, Number};
use crate::sql::value::text;

const HAS_DATA: &str = "SELECT EXISTS (SELECT 1 FROM account WHERE domain <> 'meerkat.invalid')
    OR EXISTS (SELECT 1 FROM message) OR EXISTS (SELECT 1 FROM cold_file)";
const CREATE_MARKER: &[&str] = &[
    "CREATE TABLE meerkat_import (next_serial BIGINT NOT NULL)",
    "INSERT INTO meerkat_import (next_serial) VALUES (1)",
];

/// Returns whether an import has begun and is not finished.
pub async fn is_unfinished(sql: &mut dyn ImportConnection) -> Result<bool, Failure> {
    let select = sql.import_dialect().is_unfinished;
    Ok(one_row(sql, select, &[]).await?.boolean()?)
}

/// Rejects a database with an unfinished import, which lacks credentials and rosters.
pub async fn refuse_unfinished(sql: &mut dyn ImportConnection, place: &str) -> Result<(), Failure> {
    if !is_unfinished(sql).await? {
        return Ok(());
    }
    let why = format!(
        "{place} has an unfinished import: complete it with `meerkatctl import ... --finish`, or start over with an \
         empty database"
    );
    Err(StoreError::Unavailable(why).into())
}

/// Returns the border, or `None` if no import has begun.
pub async fn read_border(sql: &mut dyn ImportConnection) -> Result<Option<ImportBorder>, Failure> {
    let select = "SELECT value FROM shared_item WHERE collection = $1 AND key = $2";
    let key = [text(BORDER_ITEM.0), text(BORDER_ITEM.1)];
    let Some(mut row) = sql.rows(select, &key).await?.pop() else {
        return Ok(None);
    };
    Ok(Some(ImportBorder(parse_border(&row.blob()?)?)))
}

/// Begins a pass, and returns its border. Must be called inside a transaction.
pub async fn begin(
    sql: &mut dyn ImportConnection,
    place: &str,
    now: Millis,
) -> Result<ImportBorder, Failure> {
    let earlier = read_border(sql).await?;
    if !is_unfinished(sql).await? {
        let refusal = |why| StoreError::Conflict(format!("{place} {why}"));
        if earlier.is_some() {
            let why = "already has data from a finished import: import into an empty database";
            return Err(refusal(why).into());
        }
        if one_row(sql, HAS_DATA, &[]).await?.boolean()? {
            let why = "already has data: import into an empty database";
            return Err(refusal(why).into());
        }
        run_all(sql, CREATE_MARKER).await?;
        let set_up = sql.import_dialect().set_up;
        run_all(sql, set_up).await?;
    }
    // The clock may have been set back since the previous pass.
    let border = ImportBorder::at(now);
    let border = earlier.map_or(border, |earlier| earlier.max(border));
    let upsert = "INSERT INTO shared_item (collection, key, value) VALUES ($1, $2, $3)
        ON CONFLICT (collection, key) DO UPDATE SET value = $3";
    let value = Blob(border.0.0.to_string().into());
    sql.run(upsert, &[text(BORDER_ITEM.0), text(BORDER_ITEM.1), value])
        .await?;
    sql.run(sql.import_dialect().reserve_ids, &[Number(border.0.0)])
        .await?;
    Ok(border)
}

pub(super) async fn finish(sql: &mut dyn ImportConnection) -> Result<(), Failure> {
    let drops = ["DROP TABLE import_archive", "DROP TABLE meerkat_import"];
    sql.run(sql.import_dialect().finish, &[]).await?;
    run_all(sql, &drops).await
}

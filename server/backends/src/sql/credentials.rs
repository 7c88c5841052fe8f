//! The rows that a password login reads.

use meerkat_storage::Secrets;
use xmpp_core::sasl::{ScramHash, ScramKeys, ScramSecret};

use super::value::{InvalidRow, SqlRow};

/// Selects an account's credentials, or one row without any. For an unknown account, it selects
/// those of another account, so that the timing is the same.
pub const SECRETS: &str = "WITH asked (number, known, banned) AS (
        SELECT number, true, banned IS NOT NULL FROM account WHERE jid = $1
        UNION ALL SELECT (SELECT min(owner) FROM secret), false, false
        WHERE NOT EXISTS (SELECT 1 FROM account WHERE jid = $1)
    )
    SELECT known, banned, hash, salt, iterations, stored_key, server_key, saslprep_stored_key,
        saslprep_server_key
    FROM asked LEFT JOIN secret ON secret.owner = number";

/// Returns the account's credentials, or `None` if it is unknown. The rows are then another
/// account's, and are decoded all the same, so that both cases take equally long.
pub fn secrets_of(rows: Vec<SqlRow>) -> Result<Option<Secrets>, InvalidRow> {
    let (mut known, mut banned) = (false, false);
    let mut by_hash = Vec::new();
    for mut row in rows {
        (known, banned) = (row.boolean()?, row.boolean()?);
        let Some(hash) = row.optional(SqlRow::text)? else {
            continue;
        };
        match secret_of(&hash, &mut row) {
            Ok(secret) => by_hash.push(secret),
            Err(error) if known => return Err(error),
            Err(_) => {}
        }
    }
    Ok(known.then_some(Secrets { by_hash, banned }))
}

fn secret_of(hash: &str, row: &mut SqlRow) -> Result<ScramSecret, InvalidRow> {
    Ok(ScramSecret {
        hash: ScramHash::from_name(hash).ok_or(InvalidRow::Credentials)?,
        salt: row.blob()?.into(),
        iterations: u32::try_from(row.number()?).map_err(|_| InvalidRow::Credentials)?,
        stored_key: row.blob()?.into(),
        server_key: row.blob()?.into(),
        saslprep: row
            .optional(SqlRow::blob)?
            .zip(row.optional(SqlRow::blob)?)
            .map(|(stored_key, server_key)| ScramKeys {
                stored_key: stored_key.into(),
                server_key: server_key.into(),
            }),
    })
}

//! The rows that a password login reads.

use meerkat_storage::Secrets;
use xmpp_core::sasl::{ScramHash, ScramKeys, ScramSecret};

use super::value::InvalidRow;

/// known, banned, hash, salt, iterations, stored_key, server_key, saslprep_stored_key,
/// saslprep_server_key. An account may have no credentials.
pub type SecretRow = (
    bool,
    bool,
    Option<String>,
    Option<Vec<u8>>,
    Option<i32>,
    Option<Vec<u8>>,
    Option<Vec<u8>>,
    Option<Vec<u8>>,
    Option<Vec<u8>>,
);

/// Returns the account's credentials, or `None` if it is unknown. The rows are then another
/// account's, and are decoded all the same, so that both cases take equally long.
pub fn secrets_of(rows: Vec<SecretRow>) -> Result<Option<Secrets>, InvalidRow> {
    let (known, banned) = rows.first().map_or((false, false), |row| (row.0, row.1));
    let secrets = rows.into_iter().filter(|row| row.2.is_some());
    let by_hash: Option<_> = secrets.map(secret_of).collect();
    if !known {
        return Ok(None);
    }
    let by_hash = by_hash.ok_or(InvalidRow::Credentials)?;
    Ok(Some(Secrets { by_hash, banned }))
}

fn secret_of(row: SecretRow) -> Option<ScramSecret> {
    let (_, _, hash, salt, iterations, stored_key, server_key, prepared_stored, prepared_server) =
        row;
    let prepared = prepared_stored.zip(prepared_server);
    Some(ScramSecret {
        hash: ScramHash::from_name(&hash?)?,
        salt: salt?,
        iterations: u32::try_from(iterations?).ok()?,
        stored_key: stored_key?,
        server_key: server_key?,
        saslprep: prepared.map(|(stored_key, server_key)| ScramKeys {
            stored_key,
            server_key,
        }),
    })
}

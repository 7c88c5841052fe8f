//! Accounts and rooms.

use super::schema::{Schema, locate};
use crate::ejabberd::rooms::{NICKS, ROOMS, RoomReader};
use crate::erlang::parse_text;
use crate::record::{Account, Credential, Record};
use crate::sql::Row;
use crate::{Loss, RecordSink, RowError, SourceError, value};

/// Since 25.03, an account has one row for each type of credential.
pub fn read_accounts(schema: &Schema, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let key = schema.owner_columns("users");
    let sql = format!("SELECT * FROM users ORDER BY {}", key.join(", "));
    schema
        .database
        .for_each_group("users", &sql, &[], key, |rows| {
            let mut credentials = Vec::new();
            for row in rows {
                match credential(row) {
                    Ok(credential) => credentials.extend(credential),
                    Err(error) => sink.loss(Loss::new("credentials", error, locate(row)))?,
                }
            }
            let created = rows
                .iter()
                .filter_map(|row| row.time("created_at").ok())
                .min();
            let account = schema.owner(&rows[0]).map(|jid| Account {
                jid,
                credentials,
                created,
            });
            sink.row("accounts", locate(&rows[0]), account.map(Record::Account))
        })
}

pub fn read_rooms(schema: &Schema, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let mut rooms = RoomReader::default();
    schema.read("muc_registered", NICKS, sink, |row, _| {
        let user = value::bare_jid(row.text("jid")?)?;
        rooms.add_nick(row.text("host")?, &user, row.text("nick")?, locate(row));
        Ok(())
    })?;
    schema.read("muc_room", ROOMS, sink, |row, sink| {
        let jid = value::jid_of(row.text("name")?, row.text("host")?)?;
        let options = parse_text(row.bytes("opts")?).map_err(RowError::from)?;
        rooms.read_room(jid, &options, locate(row), sink)
    })?;
    rooms.finish(sink)
}

/// The column `type` is not needed, because the length of the keys implies the hash.
fn credential(row: &Row) -> Result<Option<Credential>, RowError> {
    let text = |column| row.text(column).map(str::to_owned);
    let (password, server_key, salt) = (text("password")?, text("serverkey")?, text("salt")?);
    if server_key.is_empty() && salt.is_empty() {
        return Ok((!password.is_empty()).then_some(Credential::Password(password)));
    }
    let columns = [password, server_key, salt, text("iterationcount")?];
    Ok(Some(Credential::ScramColumns(columns)))
}

//! Accounts and rooms.

use xmpp_core::BareJid;

use crate::ejabberd::rooms::{NICKS, ROOMS, RoomReader};
use crate::erlang::{Dump, DumpRow, Field};
use crate::record::{Account, Credential, Record};
use crate::{RecordSink, RowError, SourceError, value};

/// Since 25.03, an account has one record for each type of credential.
pub fn read_accounts(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let key = |row: &DumpRow<'_>| Ok((owner(row.field("us")?)?.to_string(), 0));
    let index = dump.index("passwd", "accounts", sink, key)?;
    for (name, _) in index.groups() {
        let (mut found, mut credentials) = (None, Vec::new());
        dump.read_group(&index, name, "credentials", sink, |row, _| {
            found = Some((owner(row.field("us")?)?, row.location()));
            credentials.extend(credential(row.field("password")?)?);
            Ok(())
        })?;
        if let Some((jid, location)) = found {
            let account = Account {
                jid,
                credentials,
                created: None,
            };
            sink.record(Record::Account(account), location)?;
        }
    }
    Ok(())
}

pub fn read_rooms(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let mut rooms = RoomReader::default();
    dump.read("muc_registered", NICKS, sink, |row, _| {
        let [user, scope] = row.field("us_host")?.tuple()?;
        let nick = row.field("nick")?.text()?;
        rooms.add_nick(&scope.text()?, &user.bare_jid()?, &nick, row.location());
        Ok(())
    })?;
    dump.read("muc_room", ROOMS, sink, |row, sink| {
        let jid = owner(row.field("name_host")?)?;
        rooms.read_room(jid, row.field("opts")?.term, row.location(), sink)
    })?;
    rooms.finish(sink)
}

/// Converts a key that begins with a localpart and a domain.
pub fn owner(key: Field<'_>) -> Result<BareJid, RowError> {
    let [local, domain] = match key.tuple() {
        Ok([local, domain, _]) => [local, domain],
        Err(_) => key.tuple()?,
    };
    value::jid_of(&local.text()?, &domain.text()?)
}

fn credential(password: Field<'_>) -> Result<Option<Credential>, RowError> {
    // The name of the hash is absent in old records, and the length of the keys implies it.
    if let Some([stored_key, server_key, salt, .., iterations]) = password.term.record("scram") {
        let text = |term| password.part(term).string();
        let iterations = password.part(iterations).unsigned()?.to_string();
        let columns = [
            text(stored_key)?,
            text(server_key)?,
            text(salt)?,
            iterations,
        ];
        return Ok(Some(Credential::ScramColumns(columns)));
    }
    let bytes = password
        .term
        .bytes()
        .ok_or_else(|| password.unexpected("a password"))?;
    let plain = value::text(password.name, &bytes)?;
    Ok((!plain.is_empty()).then(|| Credential::Password(plain.to_owned())))
}

//! Accounts and rooms.

use std::collections::BTreeMap;

use crate::erlang::{Dump, DumpRow, Field, RowFailure, Term};
use crate::jabberd::room;
use crate::record::{Account, Credential, Record, Room, RoomProtocol};
use crate::{Loss, RecordSink, RowError, SourceError};

/// The keys of a map of credentials, with the names of their hashes.
const HASHES: [(&str, &str); 5] = [
    ("sha", "SHA-1"),
    ("sha224", "SHA-224"),
    ("sha256", "SHA-256"),
    ("sha384", "SHA-384"),
    ("sha512", "SHA-512"),
];

pub fn read(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    dump.read("passwd", "accounts", sink, |row, sink| {
        let account = Account {
            jid: row.field("us")?.bare_jid()?,
            credentials: credentials(row.field("password")?)?,
            created: None,
        };
        Ok(sink.record(Record::Account(account), row.location())?)
    })?;
    dump.read("muc_room", "rooms", sink, |row, sink| {
        let jid = row.field("name_host")?.bare_jid()?;
        let room = room::from_options(jid, row.field("opts")?.term, &row.location(), sink)?;
        Ok(sink.record(Record::Room(Box::new(room)), row.location())?)
    })?;
    dump.read("muc_light_room", "rooms", sink, light_room)
}

fn credentials(password: Field<'_>) -> Result<Vec<Credential>, RowError> {
    let credential = match password.term {
        Term::Binary(bytes) if bytes.is_empty() => return Ok(Vec::new()),
        Term::Binary(_) => Credential::Password(password.string()?),
        Term::Map(_) => Credential::Scram(rfc_5803(password.term)?),
        // Passwords that were set before 3.7 have only SHA-1.
        term if term.record("scram").is_some() => {
            let [_, stored, server, salt, iterations] = password.tuple()?;
            let iterations = iterations.unsigned()?.to_string();
            Credential::ScramColumns([
                stored.string()?,
                server.string()?,
                salt.string()?,
                iterations,
            ])
        }
        _ => return Err(password.unexpected("a password or SCRAM credentials")),
    };
    Ok(vec![credential])
}

fn rfc_5803(map: &Term) -> Result<String, RowError> {
    let required = |map, name| Field::property(map, name).ok_or_else(|| RowError::missing(name));
    let iterations = required(map, "iteration_count")?.unsigned()?;
    let mut secrets = Vec::new();
    for (key, hash) in HASHES {
        if let Some(keys) = map.property(key) {
            let text = |name| required(keys, name)?.text();
            let (salt, stored, server) = (text("salt")?, text("stored_key")?, text("server_key")?);
            secrets.push(format!(
                "SCRAM-{hash}${iterations}:{salt}${stored}:{server}"
            ));
        }
    }
    Ok(secrets.join(" "))
}

fn light_room(row: &DumpRow<'_>, sink: &mut dyn RecordSink) -> Result<(), RowFailure> {
    let mut room = Room {
        jid: row.field("room")?.bare_jid()?,
        protocol: RoomProtocol::Light(light_config(row.field("config")?)?),
        subject: None,
        members: Vec::new(),
        vcard: None,
    };
    for entry in row.field("aff_users")?.list()? {
        match room::member(entry) {
            Ok(member) => room.members.push(member),
            Err(error) => sink.loss(Loss::new("room affiliations", error, row.location()))?,
        }
    }
    Ok(sink.record(Record::Room(Box::new(room)), row.location())?)
}

fn light_config(config: Field<'_>) -> Result<BTreeMap<String, String>, RowError> {
    let mut fields = BTreeMap::new();
    for entry in config.list()? {
        let [name, value] = entry.tuple()?;
        let text = match value.term {
            Term::Integer(number) => number.to_string(),
            Term::Float(number) => format!("{number:?}"),
            _ => value.string()?,
        };
        fields.insert(name.string()?, text);
    }
    Ok(fields)
}

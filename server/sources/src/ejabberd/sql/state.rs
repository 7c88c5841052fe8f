//! The data of accounts, other than archives and PEP.

use xmpp_core::date::parse_utc;
use xmpp_core::{Element, ns};

use super::schema::{Schema, locate, optional_element};
use crate::ejabberd::account;
use crate::ejabberd::shared_groups::{GROUPS, GroupReader, MEMBERS};
use crate::erlang::{Field, parse_text};
use crate::jabberd::{privacy, roster};
use crate::record::{AccountData, PushRegistration, Record};
use crate::sql::Row;
use crate::{Loss, RecordSink, RowError, SourceError, value};

type Converted = Result<Vec<AccountData>, RowError>;
type Converter = fn(&Row) -> Converted;

/// The tables that need no join and no order, each with the subject of its losses.
const UNORDERED: [(&str, &str, Converter); 6] = [
    ("users", "bans", password_ban),
    ("vcard", "vCards", vcard),
    ("private_storage", "private XML elements", private_xml),
    ("last", "last logouts", last_logout),
    ("archive_prefs", "archiving preferences", preferences),
    ("push_session", "push registrations", push_registration),
];

pub fn read(schema: &Schema, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let database = &schema.database;
    let mut reader = StateReader { schema, sink };
    for (table, subject, convert) in UNORDERED {
        database.scan(table, |row| reader.emit(subject, row, convert(row)))?;
    }
    reader.read_rosters()?;
    reader.read_privacy_lists()?;
    database.for_each("spool", "SELECT * FROM spool ORDER BY seq", &[], |row| {
        reader.emit("offline messages", row, offline_message(schema, row))
    })?;
    reader.read_shared_groups()
}

struct StateReader<'a> {
    schema: &'a Schema,
    sink: &'a mut dyn RecordSink,
}

impl StateReader<'_> {
    fn read_rosters(&mut self) -> Result<(), SourceError> {
        let database = &self.schema.database;
        let key = [self.schema.owner_columns("rosterusers"), &["jid"]].concat();
        let sql = format!(
            "SELECT rosterusers.*, grp FROM rosterusers LEFT JOIN rostergroups USING ({key}) \
             ORDER BY {key}",
            key = key.join(", ")
        );
        database.for_each_group("rosterusers", &sql, &[], &key, |rows| {
            self.emit("contacts", &rows[0], contact(rows))
        })
    }

    fn read_privacy_lists(&mut self) -> Result<(), SourceError> {
        let database = &self.schema.database;
        let sql = format!(
            "SELECT {owner}, list.name AS name, chosen.name AS default_name, item.* \
             FROM privacy_list list LEFT JOIN privacy_default_list chosen USING ({owner}) \
             JOIN privacy_list_data item ON item.id = list.id ORDER BY list.id",
            owner = self.schema.owner_columns("privacy_list").join(", ")
        );
        database.for_each_group("privacy_list", &sql, &[], &["id"], |rows| {
            self.emit("privacy lists", &rows[0], privacy_list(rows))
        })
    }

    fn read_shared_groups(&mut self) -> Result<(), SourceError> {
        let schema = self.schema;
        let mut groups = GroupReader::default();
        schema.read("sr_group", GROUPS, self.sink, |row, _| {
            let options = parse_text(row.bytes("opts")?).map_err(RowError::from)?;
            Ok(groups.add_group(
                row.text("name")?,
                schema.domain(row)?,
                &options,
                locate(row),
            )?)
        })?;
        schema.read("sr_user", MEMBERS, self.sink, |row, _| {
            let member = value::bare_jid(row.text("jid")?)?;
            groups.add_member(row.text("grp")?, schema.domain(row)?, member);
            Ok(())
        })?;
        groups.finish(self.sink)
    }

    fn emit(&mut self, subject: &str, row: &Row, data: Converted) -> Result<(), SourceError> {
        match data {
            Ok(data) => data.into_iter().try_for_each(|piece| {
                let record = self
                    .schema
                    .owner(row)
                    .map(|owner| Record::Data(owner, piece));
                self.sink.row(subject, locate(row), record)
            }),
            Err(error) => self.sink.loss(Loss::new(subject, error, locate(row))),
        }
    }
}

/// Converts the rows of one contact, of which there is one for each group.
fn contact(rows: &[Row]) -> Converted {
    let mut groups = Vec::new();
    for row in rows {
        groups.extend(row.optional("grp", Row::text)?.map(str::to_owned));
    }
    roster::from_sql(&rows[0], groups)
}

fn privacy_list(rows: &[Row]) -> Converted {
    let name = rows[0].text("name")?;
    let list = privacy::List {
        name: name.to_owned(),
        is_default: rows[0].optional("default_name", Row::text)? == Some(name),
        rules: rows
            .iter()
            .map(privacy::Rule::from_sql)
            .collect::<Result<_, _>>()?,
    };
    Ok(list.into_data(false))
}

fn password_ban(row: &Row) -> Converted {
    Ok(Vec::from_iter(account::ban_in_password(
        row.bytes("password")?,
    )))
}

fn vcard(row: &Row) -> Converted {
    let card = value::element(row.bytes("vcard")?)?;
    Ok(vec![AccountData::VCard(card)])
}

fn private_xml(row: &Row) -> Converted {
    let element = value::element(row.bytes("data")?);
    let namespace = row.bytes("namespace").unwrap_or_default();
    Ok(vec![account::private_row(namespace, element)?])
}

fn last_logout(row: &Row) -> Converted {
    let (seconds, status) = (row.unsigned("seconds")?, row.text("state")?);
    Ok(vec![account::last_logout(seconds, status)?])
}

fn preferences(row: &Row) -> Converted {
    let default = row.text("def")?;
    let always = parse_text(row.bytes("always")?)?;
    let never = parse_text(row.bytes("never")?)?;
    let (always, never) = (Field::new("always", &always), Field::new("never", &never));
    Ok(vec![account::archive_preferences(default, always, never)?])
}

fn push_registration(row: &Row) -> Converted {
    Ok(vec![AccountData::Push(PushRegistration {
        service: value::jid(row.text("service")?)?,
        node: Some(row.text("node")?.to_owned()).filter(|node| !node.is_empty()),
        options: optional_element(row, "xml")?,
    })])
}

/// Takes the time from the server's own `<delay/>`, because `created_at` has no time zone.
fn offline_message(schema: &Schema, row: &Row) -> Converted {
    let domain = schema.domain(row)?;
    let is_own_delay =
        |child: &Element| child.is("delay", ns::DELAY) && child.attribute("from") == Some(domain);
    let mut stanza = value::element(row.bytes("xml")?)?;
    let delay = stanza.elements().find(|child| is_own_delay(child));
    let time = match delay.and_then(|delay| parse_utc(delay.attribute("stamp")?)) {
        Some(time) => time,
        None => row.time("created_at")?,
    };
    stanza.retain(|child| !is_own_delay(child));
    Ok(vec![AccountData::OfflineMessage(time, stanza)])
}

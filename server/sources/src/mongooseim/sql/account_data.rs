//! The data of accounts, other than contacts, nodes and archives.

use super::{SqlSource, bare_jid, element, locate, read_children};
use crate::erlang::{Field, RowFailure, Term};
use crate::mongooseim::{stanzas, tables};
use crate::record::{AccountData, ArchiveMode, InboxEntry, Record};
use crate::sql::Row;
use crate::{RecordSink, RowError, SourceError, value};

const PREFERENCES: &str = "archiving preferences";

impl SqlSource {
    pub(super) fn read_account_data(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        self.read_table("private_storage", "private XML elements", sink, |row| {
            let data = AccountData::PrivateXml(element(row, "data")?);
            Ok(Record::Data(self.account(row)?, data))
        })?;
        self.read_table("last", "last logouts", sink, |row| {
            let time = row.unsigned("seconds")?.saturating_mul(1000);
            let data = AccountData::LastLogout(time, row.text("state")?.to_owned());
            Ok(Record::Data(self.account(row)?, data))
        })?;
        self.read_table("vcard", "vCards", sink, vcard)?;
        self.read_table("blocklist", "bans", sink, ban)?;
        self.read_table("muc_light_blocking", "MUC Light blocks", sink, light_block)?;
        self.read_table("inbox", "inbox entries", sink, inbox_entry)?;
        self.read_table(
            "event_pusher_push_subscription",
            "push registrations",
            sink,
            push,
        )?;
        self.read_ordered(
            ("offline_message", "timestamp, id"),
            "offline messages",
            sink,
            offline_message,
        )?;
        self.read_preferences(sink)
    }

    fn read_preferences(&self, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let mut rules = self.database.children("mam_config", "user_id")?;
        self.read_ordered(("mam_server_user", "id"), PREFERENCES, sink, |row, sink| {
            let (mut default, mut always, mut never) = (None, Vec::new(), Vec::new());
            read_children(&mut rules, row.integer("id")?, PREFERENCES, sink, |rule| {
                match (rule.text("remote_jid")?, rule.text("behaviour")?) {
                    ("", "A") => default = Some(ArchiveMode::Always),
                    ("", "N") => default = Some(ArchiveMode::Never),
                    ("", "R") => default = Some(ArchiveMode::Roster),
                    (jid, "A") => always.push(value::jid(jid)?),
                    (jid, "N") => never.push(value::jid(jid)?),
                    _ => return Err(RowError::unexpected("behaviour", "an archiving mode")),
                }
                Ok(())
            })?;
            if default.is_none() && always.is_empty() && never.is_empty() {
                return Ok(());
            }
            let owner = bare_jid(row, "user_name", "server")?;
            let data = AccountData::ArchivePreferences {
                default,
                always,
                never,
            };
            Ok(sink.record(Record::Data(owner, data), locate(row))?)
        })?;
        rules.finish(PREFERENCES, sink)
    }
}

fn vcard(row: &Row) -> Result<Record, RowError> {
    let data = AccountData::VCard(element(row, "vcard")?);
    Ok(Record::Data(bare_jid(row, "username", "server")?, data))
}

fn ban(row: &Row) -> Result<Record, RowError> {
    // An unreadable reason must not lift the ban.
    let reason = String::from_utf8_lossy(row.bytes("reason").unwrap_or_default());
    let data = AccountData::Ban(reason.into_owned());
    Ok(Record::Data(bare_jid(row, "luser", "lserver")?, data))
}

fn light_block(row: &Row) -> Result<Record, RowError> {
    let blocked = value::bare_jid(row.text("who")?)?;
    let data = match row.integer("what")? {
        1 => AccountData::BlockedLightRoom(blocked),
        2 => AccountData::BlockedLightUser(blocked),
        _ => return Err(RowError::unexpected("what", "1 (room) or 2 (user)")),
    };
    Ok(Record::Data(bare_jid(row, "luser", "lserver")?, data))
}

fn inbox_entry(row: &Row) -> Result<Record, RowError> {
    let box_name = match row.optional("box", Row::text)? {
        Some(name) => name,
        // Before 5.1, there was only this flag.
        None if row.optional("archive", Row::boolean)? == Some(true) => "archive",
        None => "inbox",
    };
    let data = AccountData::Inbox(Box::new(InboxEntry {
        peer: value::bare_jid(row.text("remote_bare_jid")?)?,
        message: element(row, "content")?,
        time: row.unsigned("timestamp")? / 1000,
        unread: row.unsigned("unread_count")?,
        box_name: box_name.to_owned(),
        muted_until: row.optional("muted_until", Row::unsigned)?.unwrap_or(0) / 1000,
    }));
    Ok(Record::Data(bare_jid(row, "luser", "lserver")?, data))
}

fn push(row: &Row) -> Result<Record, RowError> {
    let service = value::jid(row.text("pubsub_jid")?)?;
    let form = Term::from_json(&row.json("form")?);
    let data = stanzas::push_registration(service, row.text("node")?, Field::new("form", &form))?;
    Ok(Record::Data(value::bare_jid(row.text("owner_jid")?)?, data))
}

fn offline_message(row: &Row, sink: &mut dyn RecordSink) -> Result<(), RowFailure> {
    if stanzas::is_expired(row.optional("expire", Row::unsigned)?) {
        return Ok(tables::EXPIRED_MESSAGES.report(locate(row), 1, sink)?);
    }
    let owner = bare_jid(row, "username", "server")?;
    let sender = value::jid(row.text("from_jid")?)?;
    let message = stanzas::addressed(element(row, "packet")?, &sender, &owner.jid());
    let data = AccountData::OfflineMessage(row.unsigned("timestamp")? / 1000, message);
    Ok(sink.record(Record::Data(owner, data), locate(row))?)
}

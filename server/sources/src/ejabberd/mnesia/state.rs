//! The data of accounts, other than archives and PEP.

use super::owners::owner;
use crate::ejabberd::account;
use crate::ejabberd::shared_groups::{GROUPS, GroupReader, MEMBERS};
use crate::erlang::{Dump, DumpRow, Field, RowFailure};
use crate::jabberd::{privacy, roster};
use crate::record::{AccountData, PushRegistration, Record};
use crate::{RecordSink, RowError, SourceError};

type Converted = Result<Vec<AccountData>, RowError>;
type Converter = fn(&DumpRow<'_>) -> Converted;

/// The tables whose order does not matter, each with the subject of its losses.
const UNORDERED: [(&str, &str, Converter); 7] = [
    ("roster", "contacts", roster::from_dump),
    ("privacy", "privacy lists", privacy_lists),
    ("vcard", "vCards", vcard),
    ("private_storage", "private XML elements", private_xml),
    ("last_activity", "last logouts", last_logout),
    ("archive_prefs", "archiving preferences", preferences),
    ("push_session", "push registrations", push_registration),
];

pub fn read(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    read_password_bans(dump, sink)?;
    for (table, subject, convert) in UNORDERED {
        dump.read(table, subject, sink, |row, sink| {
            emit(row, convert(row)?, sink)
        })?;
    }
    dump.read_sorted(
        "offline_msg",
        "offline messages",
        sink,
        |row| {
            Ok((
                row.field("us")?.jid_text()?,
                row.field("timestamp")?.microseconds()?,
            ))
        },
        |row, sink| emit(row, offline_message(row)?, sink),
    )?;
    read_shared_groups(dump, sink)
}

fn emit(
    row: &DumpRow<'_>,
    data: Vec<AccountData>,
    sink: &mut dyn RecordSink,
) -> Result<(), RowFailure> {
    let owner = owner(row.field("us").or_else(|_| row.field("usns"))?)?;
    for piece in data {
        sink.record(Record::Data(owner.clone(), piece), row.location())?;
    }
    Ok(())
}

/// Unusable records were already reported with the accounts.
fn read_password_bans(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let ban = |row: &DumpRow<'_>| {
        let ban = account::ban_in_password(&row.optional("password")?.term.bytes()?)?;
        Some(Record::Data(owner(row.optional("us")?).ok()?, ban))
    };
    dump.reread("passwd", |row| {
        ban(row).map_or(Ok(()), |ban| sink.record(ban, row.location()))
    })
}

fn read_shared_groups(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let mut groups = GroupReader::default();
    dump.read("sr_group", GROUPS, sink, |row, _| {
        let [name, domain] = row.field("group_host")?.tuple()?;
        let options = row.field("opts")?.term;
        Ok(groups.add_group(&name.text()?, &domain.text()?, options, row.location())?)
    })?;
    dump.read("sr_user", MEMBERS, sink, |row, _| {
        let [name, domain] = row.field("group_host")?.tuple()?;
        groups.add_member(&name.text()?, &domain.text()?, owner(row.field("us")?)?);
        Ok(())
    })?;
    groups.finish(sink)
}

fn privacy_lists(row: &DumpRow<'_>) -> Converted {
    let lists = privacy::lists_from_dump(row)?.into_iter();
    Ok(lists.flat_map(|list| list.into_data(false)).collect())
}

fn vcard(row: &DumpRow<'_>) -> Converted {
    Ok(vec![AccountData::VCard(row.field("vcard")?.element()?)])
}

fn private_xml(row: &DumpRow<'_>) -> Converted {
    let [_, _, namespace] = row.field("usns")?.tuple()?;
    let (namespace, element) = (namespace.text()?, row.field("xml")?.element());
    Ok(vec![account::private_row(namespace.as_bytes(), element)?])
}

fn last_logout(row: &DumpRow<'_>) -> Converted {
    let (seconds, status) = (
        row.field("timestamp")?.unsigned()?,
        row.field("status")?.text()?,
    );
    Ok(vec![account::last_logout(seconds, &status)?])
}

fn preferences(row: &DumpRow<'_>) -> Converted {
    let default = row.field("default")?.text()?;
    let (always, never) = (row.field("always")?, row.field("never")?);
    Ok(vec![account::archive_preferences(&default, always, never)?])
}

fn push_registration(row: &DumpRow<'_>) -> Converted {
    Ok(vec![AccountData::Push(PushRegistration {
        service: row.field("service")?.jid()?,
        node: Some(row.field("node")?.string()?).filter(|node| !node.is_empty()),
        options: row.optional("xml").map(Field::element).transpose()?,
    })])
}

fn offline_message(row: &DumpRow<'_>) -> Converted {
    let mut stanza = row.field("packet")?.element()?;
    for address in ["from", "to"] {
        stanza.set_attribute(address, row.field(address)?.jid()?.as_str());
    }
    let time = row.field("timestamp")?.time()?;
    Ok(vec![AccountData::OfflineMessage(time, stanza)])
}

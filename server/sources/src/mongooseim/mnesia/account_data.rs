//! The data of accounts, other than PEP.

use xmpp_core::{BareJid, Jid};

use crate::erlang::{Dump, DumpRow, Field, RowFailure, Term};
use crate::jabberd::{privacy, roster};
use crate::mongooseim::{BLOCK_LIST, stanzas, tables};
use crate::record::{AccountData, ArchiveMode, Record};
use crate::{RecordSink, RowError, SourceError, value};

/// An account, and the data that one record has of it.
type Converted = Result<(BareJid, Vec<AccountData>), RowError>;
type Converter = fn(&DumpRow<'_>) -> Converted;

/// The tables whose order does not matter, each with the subject of its losses.
const UNORDERED: [(&str, &str, Converter); 8] = [
    ("roster", "contacts", contact),
    ("privacy", "privacy lists", privacy_lists),
    ("vcard", "vCards", vcard),
    ("private_storage", "private XML elements", private_xml),
    ("last_activity", "last logouts", last_logout),
    ("mam_prefs", "archiving preferences", preferences),
    ("push_subscription", "push registrations", push),
    ("muc_light_blocking", "MUC Light blocks", light_block),
];

pub fn read(dump: &Dump, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    for (table, subject, convert) in UNORDERED {
        dump.read(table, subject, sink, |row, sink| {
            let (owner, data) = convert(row)?;
            for piece in data {
                sink.record(Record::Data(owner.clone(), piece), row.location())?;
            }
            Ok(())
        })?;
    }
    let order = |row: &DumpRow<'_>| Ok((row.field("us")?.jid_text()?, micros(row, "timestamp")?));
    dump.read_sorted(
        "offline_msg",
        "offline messages",
        sink,
        order,
        offline_message,
    )
}

fn contact(row: &DumpRow<'_>) -> Converted {
    Ok((row.field("us")?.bare_jid()?, roster::from_dump(row)?))
}

fn privacy_lists(row: &DumpRow<'_>) -> Converted {
    let data = privacy::lists_from_dump(row)?.into_iter().flat_map(|list| {
        let is_block_list = list.name == BLOCK_LIST;
        list.into_data(is_block_list)
    });
    Ok((row.field("us")?.bare_jid()?, data.collect()))
}

fn vcard(row: &DumpRow<'_>) -> Converted {
    let data = AccountData::VCard(row.field("vcard")?.element()?);
    Ok((row.field("us")?.bare_jid()?, vec![data]))
}

fn private_xml(row: &DumpRow<'_>) -> Converted {
    let [user, domain, _namespace] = row.field("usns")?.tuple()?;
    let data = AccountData::PrivateXml(row.field("xml")?.element()?);
    Ok((value::jid_of(&user.text()?, &domain.text()?)?, vec![data]))
}

fn last_logout(row: &DumpRow<'_>) -> Converted {
    let time = row.field("timestamp")?.unsigned()?.saturating_mul(1000);
    let data = AccountData::LastLogout(time, row.field("status")?.string()?);
    Ok((row.field("us")?.bare_jid()?, vec![data]))
}

fn preferences(row: &DumpRow<'_>) -> Converted {
    let [domain, user] = row.field("host_user")?.tuple()?;
    let owner = value::jid_of(&user.text()?, &domain.text()?)?;
    let mode = row.field("default_mode")?;
    let default = match mode.term.atom() {
        Some("always") => ArchiveMode::Always,
        Some("never") => ArchiveMode::Never,
        Some("roster") => ArchiveMode::Roster,
        _ => return Err(mode.unexpected("an archiving mode")),
    };
    let jids = |name| -> Result<Vec<Jid>, RowError> {
        let rules = row.field(name)?.list()?.into_iter();
        rules.map(|rule| preference_jid(rule, &owner)).collect()
    };
    let data = AccountData::ArchivePreferences {
        default: Some(default),
        always: jids("always_rules")?,
        never: jids("never_rules")?,
    };
    Ok((owner, vec![data]))
}

/// A rule is a user of the owner's domain, or a JID's tuple with the domain first.
fn preference_jid(rule: Field<'_>, owner: &BareJid) -> Result<Jid, RowError> {
    match rule.term.clone() {
        Term::Tuple(mut parts) if parts.len() >= 2 => {
            parts.swap(0, 1);
            Term::Tuple(parts).jid()
        }
        _ => Ok(value::jid_of(&rule.text()?, owner.domain())?.jid()),
    }
}

fn push(row: &DumpRow<'_>) -> Converted {
    let service = row.field("pubsub_jid")?.jid()?;
    let node = row.field("pubsub_node")?.text()?;
    let data = stanzas::push_registration(service, &node, row.field("form")?)?;
    Ok((row.field("user_jid")?.bare_jid()?, vec![data]))
}

fn light_block(row: &DumpRow<'_>) -> Converted {
    let [kind, blocked] = row.field("item")?.tuple()?;
    let data = match kind.term.atom() {
        Some("room") => AccountData::BlockedLightRoom(blocked.bare_jid()?),
        Some("user") => AccountData::BlockedLightUser(blocked.bare_jid()?),
        _ => return Err(kind.unexpected("a room or a user")),
    };
    Ok((row.field("user")?.bare_jid()?, vec![data]))
}

fn offline_message(row: &DumpRow<'_>, sink: &mut dyn RecordSink) -> Result<(), RowFailure> {
    // The expiry is usually `never`.
    if stanzas::is_expired(micros(row, "expire").ok()) {
        return Ok(tables::EXPIRED_MESSAGES.report(row.location(), 1, sink)?);
    }
    let (owner, sender) = (row.field("us")?.bare_jid()?, row.field("from")?.jid()?);
    let message = stanzas::addressed(row.field("packet")?.element()?, &sender, &owner.jid());
    let data = AccountData::OfflineMessage(micros(row, "timestamp")? / 1000, message);
    Ok(sink.record(Record::Data(owner, data), row.location())?)
}

/// Reads a time, which older releases stored as a tuple.
fn micros(row: &DumpRow<'_>, name: &str) -> Result<u64, RowError> {
    let time = row.field(name)?;
    time.unsigned().or_else(|_| time.microseconds())
}

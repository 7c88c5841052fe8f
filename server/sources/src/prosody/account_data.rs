//! Rosters, block lists, vCards, private XML, archiving preferences and push registrations.

use xmpp_core::{BareJid, Element, ns};

use super::archives;
use super::field::Field;
use super::storage::{Document, Host};
use crate::lua::Value;
use crate::record::{AccountData, ArchiveMode, Contact, PushRegistration, Record};
use crate::{RecordSink, RowError, SourceError};

/// The fields of `mod_cloud_notify` itself. Other modules add fields for filters and encryption.
const PUSH_FIELDS: [&str; 9] = [
    "jid",
    "node",
    "options",
    "include_payload",
    "timestamp",
    "client_id",
    "resource",
    "language",
    "count",
];

pub fn read(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let preferences_store = format!("{}_prefs", archives::account_store(host));
    host.read_documents("roster", "rosters", sink, roster)?;
    host.read_documents("blocklist", "block lists", sink, block_list)?;
    host.read_documents("vcard", "vCards", sink, vcard)?;
    host.read_documents("vcard_muc", "vCards", sink, vcard)?;
    host.read_documents("private", "private XML elements", sink, private_xml)?;
    host.read_documents(
        &preferences_store,
        "archiving preferences",
        sink,
        preferences,
    )?;
    host.read_documents("cloud_notify", "push registrations", sink, push)
}

fn emit(
    document: &mut Document,
    data: impl IntoIterator<Item = AccountData>,
) -> Result<(), SourceError> {
    data.into_iter()
        .try_for_each(|data| document.emit(Ok(Record::Data(document.owner.clone(), data))))
}

fn roster(document: &mut Document) -> Result<(), SourceError> {
    let owner = document.owner.clone();
    let mut pending = document.root.metadata().get("pending");
    let contacts = document.convert_entries("contacts", document.root, |jid, item| {
        // A roster that was last saved before Prosody 0.10 has its requests beside the contacts.
        if jid.is("pending") && !item.get("subscription").is_true() {
            pending = item;
            return Ok(None);
        }
        contact(jid, item).map(Some)
    })?;
    emit(document, contacts.into_iter().flatten())?;
    let requests = document.convert_entries("subscription requests", pending, |jid, stanza| {
        request(&owner, jid, stanza)
    })?;
    emit(document, requests)
}

fn contact(jid: Field, item: Field) -> Result<AccountData, RowError> {
    let subscription = item.get("subscription");
    let (to, from) = match subscription.text()? {
        "none" => (false, false),
        "to" => (true, false),
        "from" => (false, true),
        "both" => (true, true),
        _ => return Err(subscription.unexpected("a subscription state")),
    };
    Ok(AccountData::Contact(Contact {
        jid: jid.bare_jid()?,
        name: item
            .get("name")
            .optional(Field::string)?
            .unwrap_or_default(),
        groups: item.get("groups").set()?,
        to,
        from,
        ask: item.get("ask").is_true(),
        approved: item.get("approved").is("true"),
    }))
}

/// Prosody 0.11 stores `true` instead of the stanza.
fn request(owner: &BareJid, jid: Field, stanza: Field) -> Result<AccountData, RowError> {
    let presence = match stanza.value {
        Value::Boolean(_) => Element::new("presence", ns::CLIENT),
        _ => stanza.element()?,
    };
    let presence = presence
        .attr("type", "subscribe")
        .attr("from", jid.bare_jid()?.as_str());
    Ok(AccountData::SubscriptionRequest(
        presence.attr("to", owner.as_str()),
    ))
}

fn block_list(document: &mut Document) -> Result<(), SourceError> {
    let jids = document.convert_entries("blocked JIDs", document.root, |jid, _| jid.jid())?;
    emit(
        document,
        (!jids.is_empty()).then_some(AccountData::Blocked(jids)),
    )
}

fn vcard(document: &mut Document) -> Result<(), SourceError> {
    let card = document.root.element().map(AccountData::VCard);
    document.emit(card.map(|card| Record::Data(document.owner.clone(), card)))
}

fn private_xml(document: &mut Document) -> Result<(), SourceError> {
    let elements =
        document.convert_entries("private XML elements", document.root, |_, stored| {
            stored.element()
        })?;
    emit(document, elements.into_iter().map(AccountData::PrivateXml))
}

fn preferences(document: &mut Document) -> Result<(), SourceError> {
    let default = document.root.metadata();
    let default = match default.value {
        Value::Nil => None,
        Value::Boolean(false) => Some(ArchiveMode::Never),
        _ if default.is("roster") => Some(ArchiveMode::Roster),
        _ => Some(ArchiveMode::Always),
    };
    let (mut always, mut never) = (Vec::new(), Vec::new());
    document.convert_entries("archiving preferences", document.root, |jid, choice| {
        let list = if choice.is_true() {
            &mut always
        } else {
            &mut never
        };
        jid.jid().map(|jid| list.push(jid))
    })?;
    emit(
        document,
        [AccountData::ArchivePreferences {
            default,
            always,
            never,
        }],
    )
}

fn push(document: &mut Document) -> Result<(), SourceError> {
    let mut extensions = Vec::new();
    let registrations =
        document.convert_entries("push registrations", document.root, |_, stored| {
            extensions.extend(
                stored
                    .set()?
                    .into_iter()
                    .filter(|name| !PUSH_FIELDS.contains(&name.as_str())),
            );
            Ok(AccountData::Push(PushRegistration {
                service: stored.get("jid").jid()?,
                node: stored.get("node").optional(Field::string)?,
                options: stored.get("options").optional(Field::element)?,
            }))
        })?;
    for name in extensions {
        document.lose(
            "push settings",
            format!("`{name}` is unset until the app enables push again"),
        )?;
    }
    emit(document, registrations)
}

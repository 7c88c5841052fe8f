//! The archives of accounts and rooms, and offline messages.

use std::collections::HashSet;

use xmpp_core::{BareJid, Element, ns};

use super::storage::{Host, ListItem, Shape};
use crate::record::{AccountData, ArchiveKind, ArchiveSummary, ArchivedMessage, Record};
use crate::{Loss, RecordSink, RowError, SourceError, value};

/// The list to which an [`ArchiveSummary::handle`] refers.
pub struct ArchiveHandle {
    pub host: String,
    pub store: &'static str,
    pub user: String,
    /// True for a non-anonymous room. In other rooms Prosody neither records nor reveals real JIDs,
    /// so one in a stored message could be the sender's forgery.
    has_real_senders: bool,
}

/// Returns the name of the accounts' archive store. `archive2` was the default before Prosody 0.10,
/// and `archive_store` keeps it in use.
pub fn account_store(host: &Host) -> &'static str {
    let mut names = ["archive", "archive2"].into_iter();
    names
        .find(|name| host.store(Shape::Lists, name).is_some())
        .unwrap_or("archive")
}

/// Lists a host's archives, and appends their handles to `handles`.
pub fn list(
    host: &Host,
    handles: &mut Vec<ArchiveHandle>,
    sink: &mut dyn RecordSink,
) -> Result<Vec<ArchiveSummary>, SourceError> {
    let mut non_anonymous = HashSet::new();
    host.inspect("config", |name, room| {
        if room.get("_data").get("whois").is("anyone") {
            non_anonymous.insert(name.to_owned());
        }
    })?;
    let mut summaries = Vec::new();
    for (name, kind) in [
        (account_store(host), ArchiveKind::Account),
        ("muc_log", ArchiveKind::Room),
    ] {
        let Some(store) = host.store(Shape::Lists, name) else {
            continue;
        };
        for user in store.users.keys() {
            let (messages, location) = (store.estimate(user)?, store.location_of(user));
            match value::jid_of(user, host.name) {
                _ if messages == 0 => {}
                Err(error) => {
                    sink.loss(Loss::new("archived messages", error, location).times(messages))?
                }
                Ok(owner) => {
                    let handle = handles.len() as u64;
                    summaries.push(ArchiveSummary {
                        owner,
                        kind,
                        messages,
                        location,
                        handle,
                    });
                    handles.push(ArchiveHandle {
                        host: host.name.to_owned(),
                        store: name,
                        user: user.clone(),
                        has_real_senders: non_anonymous.contains(user),
                    });
                }
            }
        }
    }
    Ok(summaries)
}

impl ArchiveHandle {
    pub fn convert(
        &self,
        archive: &ArchiveSummary,
        item: ListItem,
    ) -> Result<ArchivedMessage, RowError> {
        let mut stanza = message(item.element, &archive.owner)?;
        let mut real_sender = None;
        if archive.kind == ArchiveKind::Room {
            // Prosody appends its own element after those of the sender.
            let sender = stanza
                .elements()
                .filter(|child| self.has_real_senders && child.is("x", ns::MUC_USER))
                .last()
                .cloned();
            real_sender = sender
                .as_ref()
                .and_then(|child| child.find("item", ns::MUC_USER)?.attribute("jid"))
                .and_then(|jid| value::jid(jid).ok());
            stanza.remove("x", ns::MUC_USER);
            // It also has the sender's affiliation and role.
            stanza = stanza.children(sender);
            stanza.remove_attribute("to");
        }
        Ok(ArchivedMessage {
            id: item.key.ok_or_else(|| RowError::missing("key"))?,
            time: item.time,
            stanza,
            real_sender,
        })
    }
}

pub fn read_offline_messages(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let Some(store) = host.store(Shape::Lists, "offline") else {
        return Ok(());
    };
    store.users.keys().try_for_each(|user| {
        host.read_lists(&[store], user, &mut |_, location, item| {
            let record = item.and_then(|item| {
                let owner = value::jid_of(user, host.name)?;
                let stanza = message(item.element, &owner)?;
                Ok(Record::Data(
                    owner,
                    AccountData::OfflineMessage(item.time, stanza),
                ))
            });
            sink.row("offline messages", location, record)
        })
    })
}

fn message(stanza: Element, owner: &BareJid) -> Result<Element, RowError> {
    // With `muc_log_presences`, a room's list also has presence.
    if stanza.name() != "message" {
        return Err(RowError::unexpected("value", "a message"));
    }
    // A message to the sender's own account need not have `to` (RFC 6120 section 8.1.1.1).
    let to = stanza.attribute("to").is_none().then_some(owner.as_str());
    Ok(stanza.attr_opt("to", to))
}

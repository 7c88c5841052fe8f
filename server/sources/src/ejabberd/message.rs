//! Brings an archived message into the form in which ejabberd returns it.

use xmpp_core::{Element, Jid, ns};

use crate::record::{ArchiveKind, ArchiveSummary, ArchivedMessage};
use crate::{Loss, RecordSink, RowError, SourceError, value};

pub const ARCHIVED_MESSAGES: &str = "archived messages";

/// Removes the archives in which `send_message` stores the sender's copy if the sender is a domain.
pub fn without_domain_archives(
    mut archives: Vec<ArchiveSummary>,
    sink: &mut dyn RecordSink,
) -> Result<Vec<ArchiveSummary>, SourceError> {
    for archive in archives.extract_if(.., |archive| archive.owner.is_domain()) {
        let subject = "the server's copies of its own messages";
        let loss = Loss::new(subject, "no client can query them", archive.location);
        sink.transient(loss.times(archive.messages))?;
    }
    Ok(archives)
}

/// A row of an archive.
pub struct StoredMessage<'a> {
    pub id: String,
    pub microseconds: u64,
    pub stanza: Element,
    /// The other party or, in a room, the real sender. It may be empty.
    pub peer: &'a str,
    /// The sender's nick in a room. It is empty if the room itself sent the message.
    pub nick: &'a str,
}

impl StoredMessage<'_> {
    pub fn into_archived(mut self, archive: &ArchiveSummary) -> Result<ArchivedMessage, RowError> {
        if !self.stanza.is("message", ns::CLIENT) {
            return Err(RowError::unexpected("stanza", "a message"));
        }
        let mut real_sender = None;
        match archive.kind {
            ArchiveKind::Account => self.complete_addresses(archive.owner.as_str()),
            ArchiveKind::Room => {
                self.hide_sender(archive.owner.as_str())?;
                real_sender = Jid::parse(self.peer).ok().filter(|_| !self.nick.is_empty());
            }
        }
        Ok(ArchivedMessage {
            id: self.id,
            time: self.microseconds / 1000,
            stanza: self.stanza,
            real_sender,
        })
    }

    /// An absent address stands for the account (RFC 6120 section 8.1).
    fn complete_addresses(&mut self, account: &str) {
        for name in ["from", "to"] {
            if self.stanza.attribute(name).is_none() {
                self.stanza.set_attribute(name, account);
            }
        }
    }

    /// The stored stanza is from the sender's real JID, which an anonymous room must not reveal.
    fn hide_sender(&mut self, room: &str) -> Result<(), RowError> {
        let separator = if self.nick.is_empty() { "" } else { "/" };
        let occupant = value::jid(&[room, separator, self.nick].concat())?;
        self.stanza.set_attribute("from", occupant.as_str());
        self.stanza.remove_attribute("to");
        self.stanza.remove("x", ns::MUC_USER);
        Ok(())
    }
}

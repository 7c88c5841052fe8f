//! Message archives (XEP-0313).

use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Element, Jid};

use crate::Location;

/// The archive of one account or room.
#[derive(Debug, Clone)]
pub struct ArchiveSummary {
    /// The account or room.
    pub owner: BareJid,
    /// The kind of the owner.
    pub kind: ArchiveKind,
    /// The approximate number of messages, for the progress bar and for reports.
    pub messages: u64,
    /// The place of the archive in the source.
    pub location: Location,
    /// The reader's own key or index for the archive.
    pub handle: u64,
}

/// The kinds of archive owners.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ArchiveKind {
    /// An account.
    Account,
    /// A MUC or MUC Light room.
    Room,
}

/// One owner's copy of a message.
#[derive(Debug, Clone)]
pub struct ArchivedMessage {
    /// The archive ID, exactly as clients received it.
    pub id: String,
    /// The time at which the message was archived.
    pub time: Millis,
    /// The message. In an account's archive, it has `from` and `to`. In a room's, `from` is the
    /// room or the occupant's JID in it, and never the real sender.
    pub stanza: Element,
    /// In a room's archive, the sender's real JID, if the source records it.
    pub real_sender: Option<Jid>,
}

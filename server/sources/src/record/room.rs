//! MUC (XEP-0045) and MUC Light rooms.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Element};

use super::FormFields;

/// A room, without its archive.
#[derive(Debug, Clone)]
pub struct Room {
    /// The room's JID.
    pub jid: BareJid,
    /// The room's protocol and configuration.
    pub protocol: RoomProtocol,
    /// The subject of a MUC room.
    pub subject: Option<RoomSubject>,
    /// The affiliated JIDs.
    pub members: Vec<RoomMember>,
    /// The room's `<vCard/>` (XEP-0486).
    pub vcard: Option<Element>,
}

/// The protocol of a room, with its configuration.
#[derive(Debug, Clone)]
pub enum RoomProtocol {
    /// The fields of the owner's form (XEP-0045 section 16.5.3), with
    /// `muc#roomconfig_enablearchiving` if the source records it.
    Muc(FormFields),
    /// MUC Light's fields, such as `roomname` and `subject`.
    Light(BTreeMap<String, String>),
}

/// The subject of a MUC room.
#[derive(Debug, Clone)]
pub struct RoomSubject {
    /// The text.
    pub text: String,
    /// The nick of the occupant that set it.
    pub nick: Option<String>,
    /// The time at which it was set.
    pub time: Option<Millis>,
}

/// A JID with an affiliation.
#[derive(Debug, Clone)]
pub struct RoomMember {
    /// The user or domain.
    pub jid: BareJid,
    /// `owner`, `admin`, `member` or `outcast`.
    pub affiliation: String,
    /// The reserved nick.
    pub nick: Option<String>,
    /// The reason for the affiliation, such as for a ban.
    pub reason: Option<String>,
}

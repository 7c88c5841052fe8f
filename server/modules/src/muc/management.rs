//! The operator's requests that neither MUC nor MUC Light can express, and the state that they
//! store. A request and its reply are JSON in an IQ for [`Rooms::command`](super::Rooms::command).

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_storage::records::encode;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Kind, Stanza, StanzaError, Type};

use super::log::STORED;

const ELEMENT: &str = "manage";
const FIELD_NAME_BYTES: usize = 64;

/// A change to a room of either kind. Repeating it, as a failover may, changes nothing more.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RoomOperation {
    /// Adds members. The reply has a [`MemberOutcome`] for each.
    Add(Vec<BareJid>),
    /// Removes members. The reply has a [`MemberOutcome`] for each.
    Remove(Vec<BareJid>),
    /// Makes a member the only owner. The former owners become members.
    TransferOwnership(BareJid),
    /// Mutes a user, or unmutes it with `None`.
    Mute(BareJid, Option<Restriction>),
    /// Removes and bans a user, or lifts its ban with `None`.
    Ban(BareJid, Option<Restriction>),
    /// Freezes or unfreezes the room.
    Freeze(bool),
}

/// The effect of a batch on one user.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum MemberOutcome {
    /// The user was added or removed.
    Changed,
    /// The user was in the requested state already.
    Unchanged,
    /// The user is banned from the room.
    Banned,
    /// The user refuses to be added (MUC Light section 4.5).
    Blocked,
    /// A reach level keeps the room's messages from the user.
    OutOfReach,
    /// The room has reached `modules.muc.affiliations`.
    RoomFull,
    /// The user is an owner, and was not removed.
    Owner,
}

/// A user's mute or ban in a room.
#[derive(Clone, Serialize, Deserialize)]
pub struct Restriction {
    /// The time at which it ends, or `None` if it is permanent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Millis>,
    /// The operator's reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
}

/// The mutes or the bans of a room. An expired entry stays until the next change, without effect.
pub type Restrictions = BTreeMap<BareJid, Restriction>;

impl Restriction {
    /// Returns whether it has not ended yet.
    pub fn is_active(&self, now: Millis) -> bool {
        self.until.is_none_or(|until| now < until)
    }
}

impl RoomOperation {
    /// Returns the request for the room.
    pub fn to_stanza(&self) -> Stanza {
        Stanza::iq(Type::Set, "operator").with_child(&json_element(self))
    }

    pub(super) fn is_in(command: &Stanza) -> bool {
        command.kind == Kind::Iq && command.payload.has(ELEMENT, STORED)
    }

    pub(super) fn from_stanza(command: &Stanza) -> Result<RoomOperation, StanzaError> {
        let json = command.payload.text_of(ELEMENT, STORED).unwrap_or_default();
        serde_json::from_str(&json).map_err(|error| {
            StanzaError::bad_request().with_text(format!("invalid room operation: {error}"))
        })
    }
}

pub(super) fn json_element(value: &impl Serialize) -> Element {
    Element::new(ELEMENT, STORED).text(&String::from_utf8_lossy(&encode(value)))
}

/// Checks the name of a MUC Light room's custom field, which becomes an element beside `<version/>`.
pub fn check_field_name(name: &str) -> Result<(), StanzaError> {
    let is_valid = name.len() <= FIELD_NAME_BYTES
        && name.starts_with(|first: char| first.is_ascii_alphabetic())
        && (name.chars()).all(|it| it.is_ascii_alphanumeric() || matches!(it, '_' | '-'))
        && !matches!(name, "version" | "prev-version");
    if is_valid {
        return Ok(());
    }
    Err(StanzaError::bad_request().with_text(format!(
        "invalid field name {name:?}: use up to {FIELD_NAME_BYTES} ASCII letters, digits, _ and -, beginning with a letter; version and prev-version are reserved"
    )))
}

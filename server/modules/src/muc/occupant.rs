//! An occupant, its sessions, and the presence stanzas that represent it.

use std::sync::{Arc, OnceLock};

use cluster::{NodeId, SessionId};
use meerkat_router::session::{Addressing, Delivery, Session};
use meerkat_storage::MessageId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use xmpp_core::xml::escape;
use xmpp_core::{BareJid, Element, Jid, Stanza, Type, ns};

use super::affiliation::{Affiliation, Role};
use super::log::{Mark, STORED};

/// The status code for a nick that the room has changed. Only the occupant itself receives it.
const NICK_CHANGED: u16 = 210;

/// A real JID and the session bound to it. The session ID ensures that an old session that ends
/// late never removes its successor.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OccupantSession {
    pub jid: Jid,
    /// Node ID and session number. `None` for a remote occupant, from another server or a
    /// component.
    session: Option<(u32, u64)>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Occupant {
    /// The occupant JID, `room@service/nick`.
    pub address: Jid,
    /// The occupant ID (XEP-0421).
    pub id: String,
    pub affiliation: Affiliation,
    pub role: Role,
    /// Whether its presence is broadcast to other occupants.
    pub is_visible: bool,
    /// The sessions, each with its presence. Never empty. The last has the newest presence, which
    /// is the one broadcast.
    pub sessions: SmallVec<(OccupantSession, Stanza), 1>,
    /// The `<hats/>` element (XEP-0317).
    pub hats: Option<Box<Element>>,
    #[serde(skip)]
    pub cache: PresenceCache,
}

/// Values derived lazily from an occupant. A clone is empty, because an occupant is cloned in order
/// to be modified.
#[derive(Default)]
pub struct PresenceCache {
    /// The presence for other occupants, and whether it includes the real JID.
    presence: Mutex<Option<(bool, Arc<Delivery>)>>,
    hash: OnceLock<u64>,
}

/// Details that one presence carries in addition to the occupant's state.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct PresenceDetails {
    /// The ID of the stanza that the occupant sent. Echoed only to its own sessions.
    pub id: Option<String>,
    pub codes: Vec<u16>,
    pub actor: Option<String>,
    pub reason: Option<String>,
    pub new_nick: Option<String>,
    /// An additional child of `<x/>`.
    pub extra_child: Option<Element>,
}

/// The recipient of a presence.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PresenceRecipient {
    Other { sees_real_jids: bool },
    Own,
}

impl OccupantSession {
    pub fn new(jid: Jid, session: Option<SessionId>) -> OccupantSession {
        OccupantSession {
            jid,
            session: session.map(|id| (id.node.0, id.number)),
        }
    }

    pub fn of(session: &Session) -> OccupantSession {
        OccupantSession::new(session.jid.clone(), Some(session.id))
    }

    pub fn session(&self) -> Option<SessionId> {
        self.session.map(|(node, number)| SessionId {
            node: NodeId(node),
            number,
        })
    }

    pub fn node(&self) -> Option<NodeId> {
        self.session().map(|id| id.node)
    }
}

impl Clone for PresenceCache {
    fn clone(&self) -> PresenceCache {
        PresenceCache::default()
    }
}

impl PresenceDetails {
    pub fn with_code(code: u16) -> PresenceDetails {
        PresenceDetails {
            codes: vec![code],
            ..PresenceDetails::default()
        }
    }

    pub fn answering(stanza: &Stanza) -> PresenceDetails {
        PresenceDetails {
            id: stanza.id.as_deref().map(str::to_owned),
            ..PresenceDetails::default()
        }
    }

    /// Returns the note for the reply to an available presence. It has status 210 unless the
    /// occupant got exactly the requested nick (XEP-0045 sections 7.2.2 and 7.6).
    pub fn confirming(presence: &Stanza, address: &Jid) -> PresenceDetails {
        // The c2s reader marks a nick that was changed when the JID was parsed.
        let is_changed = presence
            .to
            .as_ref()
            .is_some_and(|requested| requested != address)
            || has_status(presence, NICK_CHANGED);
        PresenceDetails {
            codes: is_changed.then_some(NICK_CHANGED).into_iter().collect(),
            ..PresenceDetails::answering(presence)
        }
    }

    /// Writes the part of `<item/>` that follows its attributes.
    fn finish_item(&self, xml: &mut Vec<u8>) {
        if self.actor.is_none() && self.reason.is_none() {
            return xml.extend_from_slice(b"/>");
        }
        xml.push(b'>');
        if let Some(nick) = &self.actor {
            let actor = Element::new("actor", ns::MUC_USER).attr("nick", nick);
            actor.write(ns::MUC_USER, xml);
        }
        if let Some(reason) = &self.reason {
            let reason = Element::new("reason", ns::MUC_USER).text(reason);
            reason.write(ns::MUC_USER, xml);
        }
        xml.extend_from_slice(b"</item>");
    }
}

impl Occupant {
    pub fn nick(&self) -> &str {
        self.address.resource().unwrap_or_default()
    }

    pub fn newest(&self) -> &(OccupantSession, Stanza) {
        self.sessions.last().expect("an occupant has a session")
    }

    pub fn account(&self) -> BareJid {
        self.newest().0.jid.bare()
    }

    /// Returns the presence of a MUC Light member, which no client receives. It carries the
    /// position after which the member was added.
    pub fn member_presence(added_after: Option<Mark>) -> Stanza {
        let presence = Stanza::presence(Type::None);
        let Some(mark) = added_after else {
            return presence;
        };
        let added = Element::new("added", STORED)
            .attr("saved", mark.saved.0.to_string())
            .attr("unsaved", mark.unsaved.to_string());
        presence.with_child(&added)
    }

    /// Returns the position after which a MUC Light member was added, if the room knows it. Do not
    /// call this for other occupants, whose presence comes from their clients.
    pub fn added_after(&self) -> Option<Mark> {
        let added = self.newest().1.payload.get("added", STORED)?;
        Some(Mark {
            saved: MessageId(added.attribute("saved")?.parse().ok()?),
            unsaved: added.attribute("unsaved")?.parse().ok()?,
        })
    }

    pub fn occupant_sessions(&self) -> impl Iterator<Item = &OccupantSession> {
        self.sessions
            .iter()
            .map(|(occupant_session, _)| occupant_session)
    }

    pub fn id_element(&self) -> Element {
        Element::new("occupant-id", ns::OCCUPANT_ID).attr("id", &self.id)
    }

    /// Returns the presence that other occupants receive.
    pub fn presence_for_others(&self, sees_real_jids: bool) -> Arc<Delivery> {
        delivery(self.presence(
            Type::None,
            &PresenceDetails::default(),
            PresenceRecipient::Other { sees_real_jids },
        ))
    }

    pub fn cached_presence_for_others(&self, sees_real_jids: bool) -> Arc<Delivery> {
        let mut cached = self.cache.presence.lock();
        cached.take_if(|(has_real_jid, _)| *has_real_jid != sees_real_jids);
        cached
            .get_or_insert_with(|| (sees_real_jids, self.presence_for_others(sees_real_jids)))
            .1
            .clone()
    }

    pub fn clear_cached_presence(&self) {
        self.cache.presence.lock().take();
    }

    /// Returns a hash of the occupant's presence. All nodes compute the same value.
    pub fn presence_hash(&self) -> u64 {
        *self.cache.hash.get_or_init(|| {
            let (occupant_session, presence) = self.newest();
            let hats = self.hats.as_ref().map(|hats| hats.to_xml());
            let payload = String::from_utf8_lossy(presence.payload.bytes());
            let text = format!(
                "{} {payload} {}",
                occupant_session.jid,
                hats.unwrap_or_default()
            );
            cluster::rendezvous(&text, (self.affiliation as u64) << 8 | self.role as u64)
        })
    }

    pub fn presence(
        &self,
        type_: Type,
        note: &PresenceDetails,
        reader: PresenceRecipient,
    ) -> Stanza {
        let (occupant_session, presence) = self.newest();
        let is_own = reader == PresenceRecipient::Own;
        let has_left = type_ == Type::Unavailable && note.new_nick.is_none();
        let role = if has_left { Role::None } else { self.role };
        // Written without a tree, because a join needs this for every occupant.
        let mut xml = Vec::with_capacity(256);
        xml.extend_from_slice(b"<x xmlns='http://jabber.org/protocol/muc#user'><item");
        escape::attribute("affiliation", self.affiliation.as_str(), &mut xml);
        escape::attribute("role", role.as_str(), &mut xml);
        if !matches!(
            reader,
            PresenceRecipient::Other {
                sees_real_jids: false
            }
        ) {
            escape::attribute("jid", occupant_session.jid.as_str(), &mut xml);
        }
        if let Some(nick) = &note.new_nick {
            escape::attribute("nick", nick, &mut xml);
        }
        note.finish_item(&mut xml);
        let codes = note
            .codes
            .iter()
            .copied()
            .filter(|code| is_own || *code != NICK_CHANGED);
        let codes = is_own.then_some(110).into_iter().chain(codes);
        for child in codes.map(status).chain(note.extra_child.clone()) {
            child.write(ns::MUC_USER, &mut xml);
        }
        xml.extend_from_slice(b"</x>");
        // The status text of an available presence must not be repeated when the occupant is
        // removed.
        let mut stanza = if presence.type_ == type_ {
            presence.clone()
        } else {
            Stanza::presence(type_)
        };
        stanza.id = note.id.as_deref().filter(|_| is_own).map(Into::into);
        self.hats
            .iter()
            .filter(|_| !has_left)
            .for_each(|hats| stanza.payload.push(hats));
        stanza.payload.push_raw(&xml);
        xml.clear();
        xml.extend_from_slice(b"<occupant-id");
        escape::attribute("xmlns", ns::OCCUPANT_ID, &mut xml);
        escape::attribute("id", &self.id, &mut xml);
        xml.extend_from_slice(b"/>");
        stanza.payload.push_raw(&xml);
        stanza.with_from(self.address.clone())
    }
}

/// Wraps a room's stanza in a shared delivery without a timestamp.
pub fn delivery(stanza: Stanza) -> Arc<Delivery> {
    Arc::new(Delivery::shared(stanza, 0, Addressing::FullJid))
}

pub fn item(affiliation: Affiliation, role: Role) -> Element {
    Element::new("item", ns::MUC_USER)
        .attr("affiliation", affiliation.as_str())
        .attr("role", role.as_str())
}

pub fn status(code: u16) -> Element {
    Element::new("status", ns::MUC_USER).attr("code", code.to_string())
}

pub fn has_status(presence: &Stanza, code: u16) -> bool {
    let is_code = |child: &Element| {
        child.name() == "status"
            && child.attribute("code").and_then(|code| code.parse().ok()) == Some(code)
    };
    presence
        .payload
        .get("x", ns::MUC_USER)
        .is_some_and(|x| x.elements().any(is_code))
}

/// Returns the unavailable presence of an occupant of which only the occupant JID is known.
pub fn unavailable_presence(address: Jid, codes: &[u16]) -> Stanza {
    let x = Element::new("x", ns::MUC_USER).child(item(Affiliation::None, Role::None));
    Stanza::presence(Type::Unavailable)
        .with_from(address)
        .with_child(&x.children(codes.iter().copied().map(status)))
}

/// Returns the message that announces a configuration change (XEP-0045 section 10.2.1).
pub fn status_message(room: &BareJid, codes: Vec<u16>) -> Stanza {
    let x = Element::new("x", ns::MUC_USER).children(codes.into_iter().map(status));
    Stanza::message(Type::Groupchat)
        .with_from(room.jid())
        .with_child(&x)
}

/// Returns the avatar update element (XEP-0153 section 3.1). An empty hash means that there is no
/// avatar.
pub fn avatar_update(hash: &str) -> Element {
    Element::new("x", ns::VCARD_UPDATE).child(Element::new("photo", ns::VCARD_UPDATE).text(hash))
}

pub fn avatar_hash(presence: &Stanza) -> Option<String> {
    Some(
        presence
            .payload
            .get("x", ns::VCARD_UPDATE)?
            .find("photo", ns::VCARD_UPDATE)?
            .content(),
    )
}

/// Sets the avatar hash in a presence, and returns whether the presence changed. An empty
/// `<photo/>` from the client is an opt-out and is kept (XEP-0398 section 4). `was_cleared` means
/// that the server set the empty one.
pub fn replace_avatar(presence: &mut Stanza, hash: &str, was_cleared: bool) -> bool {
    let current = avatar_hash(presence);
    let has_opted_out = current.as_deref() == Some("") && !was_cleared;
    if has_opted_out || current.unwrap_or_default() == hash {
        return false;
    }
    presence
        .payload
        .retain(|child| child.ns != ns::VCARD_UPDATE);
    presence.payload.push(&avatar_update(hash));
    true
}

/// Removes the elements that only a room may add to presence (XEP-0045 section 17.3).
pub fn without_forged(presence: &Stanza) -> Stanza {
    let type_ = if presence.type_ == Type::Unavailable {
        Type::Unavailable
    } else {
        Type::None
    };
    let mut kept = Stanza {
        lang: presence.lang.clone(),
        payload: presence.payload.clone(),
        ..Stanza::presence(type_)
    };
    kept.payload.retain(|child| {
        !matches!(
            child.ns,
            ns::MUC | ns::MUC_USER | ns::OCCUPANT_ID | ns::HATS | "xmpp:prosody.im/protocol/hats:1"
        )
    });
    kept
}

//! Blocking of content that a room or a PubSub service relays for its author.

use xmpp_core::{Jid, Kind, Stanza, Type, ns};

use super::AccountInfo;
use super::privacy::Traffic;
use crate::boundary::{Authority, Boundary};
use crate::forwarded;
use crate::storable::FORWARDED_MENTIONS;

impl AccountInfo {
    /// Returns whether an incoming stanza is denied, because of its sender or of the author that it
    /// names. `resource` selects the list, as in [`AccountInfo::denies`].
    #[inline]
    pub fn denies_stanza(&self, resource: Option<&str>, stanza: &Stanza) -> bool {
        let Some(from) = stanza.from.as_ref().filter(|_| self.has_filters()) else {
            return false;
        };
        self.denies(resource, Traffic::inbound(stanza), from)
            || named_authors(stanza).any(|author| self.hides_author(resource, &author))
    }

    /// Returns whether messages written by `author` are hidden, whoever relays them. Only an entry
    /// for a JID has this effect: a rule against strangers must not silence the user's rooms.
    pub fn hides_author(&self, resource: Option<&str>, author: &Jid) -> bool {
        match &self.privacy {
            Some(privacy) => privacy.denies_by_jid(self, resource, Traffic::Message, author),
            None => self.is_on_block_list(author),
        }
    }
}

/// Returns the JIDs by which a relayed message names its author. A forwarded mention (XEP-0452) has
/// the occupant's JID and, from a non-anonymous room, the real one.
pub fn named_authors(stanza: &Stanza) -> impl Iterator<Item = Jid> {
    let may_be_mention = stanza.kind == Kind::Message && stanza.type_ != Type::Groupchat;
    let mention = may_be_mention
        .then(|| forwarded::unwrap("mentions", FORWARDED_MENTIONS, stanza))
        .flatten();
    let real_jid = mention.as_ref().and_then(|mention| {
        let user = mention.payload.get("x", ns::MUC_USER)?;
        Jid::parse(user.find("item", ns::MUC_USER)?.attribute("jid")?).ok()
    });
    let occupant = mention.and_then(|mention| mention.from);
    [named_author(stanza), occupant, real_jid]
        .into_iter()
        .flatten()
}

/// Returns the author that a relayed message names: a MUC Light member, the sender of a mediated
/// invitation or decline (XEP-0045 section 7.8.2), or the publisher of an item (XEP-0060 section
/// 7.1.2.3).
fn named_author(stanza: &Stanza) -> Option<Jid> {
    if stanza.kind != Kind::Message {
        return None;
    }
    if stanza.type_ == Type::Groupchat {
        let nick = stanza.from.as_ref()?.resource()?;
        let is_named = nick.contains('@')
            && Authority::of_room_message(stanza).is_subject_to(Boundary::BlockList);
        return is_named.then(|| Jid::parse(nick).ok())?;
    }
    if let Some(x) = stanza.payload.get("x", ns::MUC_USER) {
        let mediated = x
            .find("invite", ns::MUC_USER)
            .or_else(|| x.find("decline", ns::MUC_USER))?;
        return Jid::parse(mediated.attribute("from")?).ok();
    }
    let event = stanza.payload.get("event", ns::PUBSUB_EVENT)?;
    let items = event.find("items", ns::PUBSUB_EVENT)?;
    Jid::parse(
        items
            .find("item", ns::PUBSUB_EVENT)?
            .attribute("publisher")?,
    )
    .ok()
}

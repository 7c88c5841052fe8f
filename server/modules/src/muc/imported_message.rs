//! Converts a message from another server's room archive into the stored form of `log.rs`.

use meerkat_base::time::Millis;
use meerkat_router::StanzaIds;
use meerkat_storage::{AccountNumber, NewMessage};
use xmpp_core::{BareJid, ChildRef, Element, Jid, Stanza, ns};

use super::OccupantIds;
use super::affiliation::{Affiliation, Role};
use super::log::{IMPORTED, Mark, Message, STORED};

/// ejabberd repeats each `<stanza-id/>` as `<archived/>` in this namespace.
const MAM_DRAFT: &str = "urn:xmpp:mam:tmp";

/// A room whose archive is being imported.
pub struct ImportedRoom<'a> {
    /// The room's JID.
    pub jid: &'a BareJid,
    /// The room's account number.
    pub number: AccountNumber,
    /// `None` for MUC Light, which has no occupant IDs.
    pub occupant_ids: Option<&'a OccupantIds>,
}

impl ImportedRoom<'_> {
    /// Returns the stored form of an archived message.
    ///
    /// A known sender gets its new occupant ID, so that it can still correct or retract the
    /// message. The real JID is stored only where anonymous rooms hide it.
    pub fn message(
        &self,
        mut stanza: Stanza,
        real_sender: Option<&Jid>,
        former_id: Option<&str>,
        time: Millis,
    ) -> NewMessage {
        let from = stanza.from.take().filter(|from| from.bare() == *self.jid);
        let from = from.unwrap_or_else(|| self.jid.jid());
        // In MUC Light, the nick is the sender's bare JID.
        let member = from.resource().filter(|_| self.occupant_ids.is_none());
        let sender = real_sender.cloned().or_else(|| Jid::parse(member?).ok());
        let (affiliation, role) = recorded_privileges(&stanza);
        let payload = &mut stanza.payload;
        payload.retain(|child| !self.is_server_annotation(child, sender.as_ref()));
        if let (Some(ids), Some(sender)) = (self.occupant_ids, &sender)
            && from.is_full()
        {
            let id = ids.of(self.number, &sender.bare(), None);
            payload.retain(|child| child.ns != ns::OCCUPANT_ID);
            payload.push(&Element::new("occupant-id", ns::OCCUPANT_ID).attr("id", id));
        }
        StanzaIds::replace(&mut stanza, self.jid, former_id);
        let message = Message {
            mark: Mark::default(),
            request: IMPORTED,
            sender: sender.unwrap_or_else(|| from.clone()),
            time,
            stanza: stanza.with_from(from),
        };
        message.to_draft(self.number, affiliation, role)
    }

    /// Returns true for an element that this server adds itself, or in which the former server may
    /// have named the sender.
    fn is_server_annotation(&self, child: &ChildRef, sender: Option<&Jid>) -> bool {
        let is_room_or_sender = |from: Jid| {
            from.domain() == self.jid.domain() || sender.map(Jid::bare) == Some(from.bare())
        };
        match (child.ns, child.name) {
            (ns::MUC_USER | STORED | MAM_DRAFT, _) | (ns::STANZA_ID, "stanza-id") => true,
            (ns::DELAY, _) => (child.element().attribute("from"))
                .is_none_or(|from| Jid::parse(from).is_ok_and(is_room_or_sender)),
            _ => false,
        }
    }
}

/// Returns the sender's affiliation and role at the time (XEP-0313 section 5.1.2).
fn recorded_privileges(stanza: &Stanza) -> (Affiliation, Role) {
    let user = stanza.payload.get("x", ns::MUC_USER);
    let attribute = |name| user.as_ref()?.find("item", ns::MUC_USER)?.attribute(name);
    let affiliation = attribute("affiliation").and_then(Affiliation::parse);
    let role = attribute("role").and_then(Role::parse);
    (
        affiliation.unwrap_or(Affiliation::None),
        role.unwrap_or(Role::Participant),
    )
}

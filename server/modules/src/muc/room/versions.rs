//! Affiliation versioning (XEP-0463): a joining client receives the affiliations that changed since
//! its last visit.

use xmpp_core::{BareJid, Element, Stanza, StanzaError, Type, ns};

use super::Room;
use crate::muc::affiliation::Affiliation;
use crate::muc::record::{Member, version_text};

/// Maximum number of items per message.
const ITEMS: usize = 500;

impl Room {
    pub(super) fn version_element(&self, since: Option<u64>, until: u64) -> Element {
        let text = |version| version_text(self.number(), version);
        Element::new("mav", ns::MUC_VERSIONS)
            .attr_opt("since", since.map(text))
            .attr("until", text(until))
    }

    /// Returns the affiliation messages for a joining client whose `<x/>` requests them. After a
    /// removal they contain the full list instead of a delta, so that they do not reveal former
    /// entries.
    pub(super) fn affiliations_since(&self, x: &Element, reader: Affiliation) -> Vec<Stanza> {
        let Some(requested) = x.find("mav", ns::MUC_VERSIONS) else {
            return Vec::new();
        };
        if !reader.may_read_lists(self.record.config.non_anonymous) {
            return vec![
                self.own_message(Type::Error).with_child(
                    &StanzaError::forbidden()
                        .with_by(self.jid.jid())
                        .to_element(),
                ),
            ];
        }
        let known = requested.attribute("since").and_then(|text| {
            text.strip_prefix(&format!("{}-", self.number().0))?
                .parse()
                .ok()
        });
        let mut since = known.filter(|version| {
            (self.record.last_removal_version..=self.record.version).contains(version)
        });
        let is_visible = |member: &Member| {
            member.affiliation >= Affiliation::Member
                || (member.affiliation == Affiliation::Outcast && reader >= Affiliation::Admin)
        };
        let mut changed: Vec<_> = self
            .members
            .iter()
            .filter(|(_, member)| Some(member.changed) > since && is_visible(member))
            .collect();
        changed.sort_by_key(|(_, member)| member.changed);
        let message = |(number, part): (usize, &[(&BareJid, &Member)])| {
            let until = changed
                .get((number + 1) * ITEMS)
                .map_or(self.record.version, |(_, next)| next.changed - 1);
            let x = Element::new("x", ns::MUC_USER)
                .child(self.version_element(since.replace(until), until));
            self.own_message(Type::None)
                .with_child(&x.children(part.iter().map(|(jid, member)| item(jid, member))))
        };
        changed.chunks(ITEMS).enumerate().map(message).collect()
    }
}

pub fn item(jid: &BareJid, member: &Member) -> Element {
    Element::new("item", ns::MUC_USER)
        .attr("jid", jid.as_str())
        .attr("affiliation", member.affiliation.as_str())
        .attr_opt("nick", member.nick.as_ref())
}

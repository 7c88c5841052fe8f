//! Exposes a public vCard4 as a vcard-temp card (XEP-0292, "Mapping from vcard-temp to vCard4").
//! Without one, the card has the User Nickname (XEP-0172). Its photo comes from the avatar nodes.

use xmpp_core::{Element, StanzaError, ns};

use crate::pubsub::Request;
use crate::pubsub::config::Field;
use crate::pubsub::node::payload_of;

const NICK: &str = "http://jabber.org/protocol/nick";
const NAME_PARTS: [(&str, &str); 5] = [
    ("surname", "FAMILY"),
    ("given", "GIVEN"),
    ("additional", "MIDDLE"),
    ("prefix", "PREFIX"),
    ("suffix", "SUFFIX"),
];
const ADDRESS_PARTS: [(&str, &str); 7] = [
    ("pobox", "POBOX"),
    ("ext", "EXTADD"),
    ("street", "STREET"),
    ("locality", "LOCALITY"),
    ("region", "REGION"),
    ("code", "PCODE"),
    ("country", "CTRY"),
];

impl Request {
    /// Returns the card of an account that has stored none.
    pub(super) async fn derived_vcard(&mut self) -> Result<Option<Element>, StanzaError> {
        match self.public_profile().await? {
            None => self.nickname_card().await,
            profile => Ok(profile),
        }
    }

    /// Returns the account's vCard4 as a vcard-temp card, if its node is open. Not even the owner
    /// gets a restricted one: a client would publish it by writing it back with a new photo.
    async fn public_profile(&mut self) -> Result<Option<Element>, StanzaError> {
        if !self.is_open(ns::VCARD4_NODE).await? {
            return Ok(None);
        }
        let item = self.readable(ns::VCARD4_NODE, None).await?;
        let profile = item.as_ref().and_then(payload_of);
        Ok(
            profile
                .map(|profile| element("vCard").children(profile.elements().filter_map(convert))),
        )
    }

    /// Returns a card with the nickname, if the sender may read it. As with the profile, the owner
    /// gets only a public one.
    async fn nickname_card(&mut self) -> Result<Option<Element>, StanzaError> {
        if self.from.bare() == self.service && !self.is_open(NICK).await? {
            return Ok(None);
        }
        let item = self.readable(NICK, None).await?;
        let nick = item.as_ref().and_then(payload_of);
        let nick = nick.filter(|nick| nick.is("nick", NICK) && !nick.nodes().is_empty());
        Ok(nick.map(|nick| element("vCard").child(element("NICKNAME").text(&nick.content()))))
    }

    async fn is_open(&self, name: &str) -> Result<bool, StanzaError> {
        let node = self.find(name).await?;
        Ok(node.is_some_and(|node| node.config.text(Field::AccessModel) == "open"))
    }
}

fn convert(property: &Element) -> Option<Element> {
    let child = |name: &str| property.find(name, ns::VCARD4).map(Element::content);
    let part = |(from, to): (&str, &str)| Some(element(to).text(&child(from)?));
    let value = ["text", "uri", "date"].into_iter().find_map(child);
    let converted = element(&property.name().to_ascii_uppercase());
    Some(match property.name() {
        "fn" | "nickname" | "title" | "role" | "categories" | "note" | "url" | "bday" => {
            converted.text(&value?)
        }
        "n" => converted.children(NAME_PARTS.into_iter().filter_map(part)),
        "org" => converted.child(element("ORGNAME").text(&value?)),
        "impp" => element("JABBERID").text(value?.strip_prefix("xmpp:")?),
        "adr" => converted
            .children(place(property))
            .children(ADDRESS_PARTS.into_iter().filter_map(part)),
        "tel" => converted
            .children(place(property))
            .child(element("NUMBER").text(value?.trim_start_matches("tel:"))),
        "email" => converted
            .children(place(property))
            .child(element("INTERNET"))
            .child(element("USERID").text(&value?)),
        _ => return None,
    })
}

fn place(property: &Element) -> Option<Element> {
    let types = property
        .find("parameters", ns::VCARD4)?
        .find("type", ns::VCARD4)?;
    let place = types
        .elements()
        .map(Element::content)
        .find(|text| text == "home" || text == "work")?;
    Some(element(&place.to_ascii_uppercase()))
}

fn element(name: &str) -> Element {
    Element::new(name, ns::VCARD)
}

//! Exposes a public vCard4 as a vcard-temp card (XEP-0292, "Mapping from vcard-temp to vCard4").
//! The card's photo comes from the avatar nodes.

use xmpp_core::{Element, StanzaError, ns};

use crate::pubsub::Request;
use crate::pubsub::config::Field;
use crate::pubsub::node::payload_of;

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
    /// Returns the account's vCard4 as a vcard-temp card, if its node is open. Not even the owner
    /// gets a restricted one: a client would publish it by writing it back with a new photo.
    pub(super) async fn public_profile(&mut self) -> Result<Option<Element>, StanzaError> {
        let node = self.find(ns::VCARD4_NODE).await?;
        if node.is_none_or(|node| node.config.text(Field::AccessModel) != "open") {
            return Ok(None);
        }
        let item = self.readable(ns::VCARD4_NODE, None).await?;
        let profile = item.as_ref().and_then(payload_of);
        Ok(
            profile
                .map(|profile| element("vCard").children(profile.elements().filter_map(convert))),
        )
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

//! Stanzas inside stanzas (XEP-0297).

use xmpp_core::{Element, Payload, Stanza, date, ns};

/// `<NAME xmlns=NAMESPACE><forwarded>STANZA</forwarded></NAME>`, for constants that need no escaping.
pub fn wrap(name: &'static str, namespace: &'static str, stanza: &Stanza) -> Payload {
    let mut xml = Vec::with_capacity(stanza.payload.len_bytes() + 400);
    for part in [
        "<",
        name,
        " xmlns='",
        namespace,
        "'><forwarded xmlns='urn:xmpp:forward:0'>",
    ] {
        xml.extend_from_slice(part.as_bytes());
    }
    stanza.write_in(ns::CLIENT, &mut xml);
    for part in ["</forwarded></", name, ">"] {
        xml.extend_from_slice(part.as_bytes());
    }
    let mut payload = Payload::empty();
    payload.push_raw(&xml);
    payload
}

/// The stanza that [`wrap`] would have put there.
pub fn unwrap(name: &str, namespace: &str, outer: &Stanza) -> Option<Stanza> {
    outer
        .payload
        .get(name, namespace)?
        .find("forwarded", ns::FORWARD)?
        .elements()
        .find_map(as_stanza)
}

/// Libraries of components write an inner stanza in their stream's namespace as often as in that of clients.
pub fn as_stanza(element: &Element) -> Option<Stanza> {
    let content = [ns::CLIENT, ns::COMPONENT]
        .into_iter()
        .find(|content| *content == element.ns())?;
    let mut xml = Vec::new();
    element.write(content, &mut xml);
    Stanza::read(&xml).ok()
}

/// `<forwarded/>` with the time at which the stanza came.
pub fn with_delay(stanza: &Stanza, time: u64) -> Element {
    let mut xml = Vec::new();
    stanza.write_in(ns::CLIENT, &mut xml);
    let delay = Element::new("delay", ns::DELAY).attr("stamp", date::format_utc(time));
    Element::new("forwarded", ns::FORWARD)
        .child(delay)
        .children(Element::parse(&xml))
}

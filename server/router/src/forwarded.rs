//! Stanza Forwarding (XEP-0297).

use xmpp_core::{Element, Payload, Stanza, date, ns};

/// Builds `<NAME xmlns=NAMESPACE><forwarded>STANZA</forwarded></NAME>`. `name` and `namespace` are
/// not escaped.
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

/// Extracts a stanza that is wrapped as by [`wrap`].
pub fn unwrap(name: &str, namespace: &str, outer: &Stanza) -> Option<Stanza> {
    outer
        .payload
        .get(name, namespace)?
        .find("forwarded", ns::FORWARD)?
        .elements()
        .find_map(as_stanza)
}

/// Converts an element to a stanza. Accepts the client and the component namespace, because
/// component libraries use either for an inner stanza.
pub fn as_stanza(element: &Element) -> Option<Stanza> {
    let content = [ns::CLIENT, ns::COMPONENT]
        .into_iter()
        .find(|content| *content == element.ns())?;
    let mut xml = Vec::new();
    element.write(content, &mut xml);
    Stanza::read_trusted(&xml).ok()
}

/// Builds a `<forwarded/>` with a `<delay/>` for the stanza's arrival time.
pub fn with_delay(stanza: &Stanza, time: u64) -> Element {
    let mut xml = Vec::new();
    stanza.write_in(ns::CLIENT, &mut xml);
    let delay = Element::new("delay", ns::DELAY).attr("stamp", date::format_utc(time));
    Element::new("forwarded", ns::FORWARD)
        .child(delay)
        .children(Element::parse_trusted(&xml))
}

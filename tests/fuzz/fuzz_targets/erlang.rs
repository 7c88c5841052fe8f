#![no_main]
//! Fuzzes the parsers for Erlang terms, and the conversion of a term into XML.

use libfuzzer_sys::fuzz_target;
use meerkat_sources::erlang::{parse_external, parse_text};
use xmpp_core::Element;

fuzz_target!(|input: &[u8]| {
    let text = parse_text(input).ok();
    let indented = parse_text(&[b" \n", input].concat()).ok();
    assert_eq!(text, indented, "leading white space must be ignored");

    for term in [text, parse_external(input).ok()].into_iter().flatten() {
        if let Ok(element) = term.element() {
            let xml = element.to_xml();
            let parsed = Element::parse(xml.as_bytes()).expect("well-formed XML");
            assert_eq!(parsed.to_xml(), xml, "an element must round-trip");
        }
    }
});

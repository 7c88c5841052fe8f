#![no_main]
//! Fuzzes the parsers for Erlang terms and ejabberd's `compress_xml`, and the conversion into XML.

use libfuzzer_sys::fuzz_target;
use meerkat_sources::ejabberd::decompress;
use meerkat_sources::erlang::{parse_external, parse_text};
use xmpp_core::Element;

fuzz_target!(|input: &[u8]| {
    let text = parse_text(input).ok();
    let indented = parse_text(&[b" \n", input].concat()).ok();
    assert_eq!(text, indented, "leading white space must be ignored");

    let terms = [text, parse_external(input).ok()].into_iter().flatten();
    let stanza = decompress(input, "romeo@example.com", "juliet@example.com");
    for element in terms.map(|term| term.element()).chain([stanza]).flatten() {
        let xml = element.to_xml();
        let parsed = Element::parse_trusted(xml.as_bytes()).expect("well-formed XML");
        assert_eq!(parsed.to_xml(), xml, "an element must round-trip");
    }
});

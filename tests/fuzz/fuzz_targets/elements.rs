#![no_main]
//! Fuzzes the parsing of a standalone element. It must be accepted exactly when rxml accepts it,
//! and yield the same tree.

use libfuzzer_sys::fuzz_target;
use meerkat_fuzz::oracle;
use xmpp_core::Element;

fuzz_target!(|document: &str| {
    let ours = Element::parse_trusted(document.as_bytes());
    if let Ok(element) = &ours {
        let written = element.to_xml();
        let again = Element::parse_trusted(written.as_bytes()).expect("failed to parse our own output");
        assert_eq!(again.to_xml(), written, "canonical bytes are stable");
        assert_eq!(
            oracle::read(&written),
            Some(vec![oracle::tree(element)]),
            "rxml must parse our output to the same tree"
        );
    }
    // Skip intentional differences and rxml bugs, listed in xmpp-core/tests/properties/oracle.rs.
    let trimmed = document.trim_matches([' ', '\t', '\n', '\r']);
    let differs =
        trimmed.starts_with("<?xml") || trimmed.contains("<xml:") || trimmed.contains('\r');
    let limits = xmpp_core::Limits::default();
    let is_repaired = ours.is_ok() && Element::parse_input(document.as_bytes(), limits).is_err();
    if differs || is_repaired || oracle::declares_twice(trimmed) || oracle::has_long_reference(trimmed) {
        return;
    }
    match (&ours, oracle::read(trimmed)) {
        (Ok(ours), theirs) => assert_eq!(Some(vec![oracle::tree(ours)]), theirs),
        (Err(_), None) => {}
        (Err(error), Some(_)) => {
            let bounded = error.condition == xmpp_core::StreamCondition::PolicyViolation;
            // Whitespace around the element, in any notation.
            let behind = error
                .to_string()
                .ends_with("unexpected data after the element");
            let before = trimmed.starts_with("<![CDATA[") || trimmed.starts_with("&#");
            let expected = bounded || behind || before || oracle::has_names_beyond_ascii(trimmed);
            assert!(expected, "rejected input that rxml accepts: {error}");
        }
    }
});

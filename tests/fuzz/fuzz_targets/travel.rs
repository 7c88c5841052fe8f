#![no_main]
//! Checks that a forwarded message keeps its meaning, regardless of the namespace declarations in
//! the next stream's header.
//!
//! The input is a tape of choices from which documents are generated.

use std::assert_matches;

use libfuzzer_sys::fuzz_target;
use meerkat_fuzz::{oracle, tape};
use xmpp_core::xml::Fault;
use xmpp_core::{Frame, Limits, Scanner, ns};

const HEADER: &str =
    "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>";
const OTHER_HEADER: &str =
    "<s:stream xmlns='jabber:client' xmlns:s='http://etherx.jabber.org/streams' xmlns:p='urn:o'>";

/// Text in place of a namespace name is the only reason for a refusal that the tape can generate.
fn declares_text_as_namespace(document: &str) -> bool {
    let mut values = document.split("xmlns").skip(1).filter_map(|rest| {
        let quote = rest.chars().find(|it| matches!(it, '\'' | '"'))?;
        rest.split(quote).nth(1)
    });
    let schemes = ["urn:", "jabber:", "http:"];
    values.any(|value| !value.is_empty() && !schemes.iter().any(|it| value.starts_with(it)))
}

fuzz_target!(|data: &[u8]| {
    let content = tape::content(&mut tape::Tape(data));
    // rxml mishandles carriage returns: see xmpp-core/tests/properties/oracle.rs.
    let content = content.replace('\r', "\n");
    let original =
        format!("<message xmlns:p='urn:p' xmlns:q='urn:q' xmlns:x='urn:x'>{content}</message>");
    let mut scanner = Scanner::new(Limits::default());
    scanner.feed(HEADER.as_bytes());
    assert_matches!(scanner.next(), Ok(Some(Frame::Header(_))));
    scanner.feed(original.as_bytes());
    let expected = oracle::read(&format!("{HEADER}{original}</stream:stream>"));
    match scanner.next() {
        Ok(Some(Frame::Stanza(stanza))) => {
            let mut canonical = Vec::new();
            stanza.write(&mut canonical);
            let canonical = String::from_utf8(canonical).expect("canonical bytes are UTF-8");
            assert_eq!(
                oracle::read(&format!("{HEADER}{canonical}</stream:stream>")),
                expected
            );
            assert_eq!(
                oracle::read(&format!("{OTHER_HEADER}{canonical}</s:stream>")),
                expected
            );
        }
        // A client's stanza is refused if the parsers of its recipients would reject it.
        Ok(Some(Frame::Malformed(refused))) if refused.fault == Fault::Children => {
            assert_eq!(
                refused
                    .stanza
                    .payload
                    .text_of("text", ns::STANZAS)
                    .as_deref(),
                Some("a namespace name is not a valid URI")
            );
            assert!(
                declares_text_as_namespace(&original),
                "refused {original:?}"
            );
            let mut reply = Vec::new();
            let error = refused.error_reply().expect("a message gets an error");
            error.write(&mut reply);
            let reply = String::from_utf8(reply).expect("canonical bytes are UTF-8");
            assert!(oracle::read(&format!("{HEADER}{reply}</stream:stream>")).is_some());
        }
        Err(error) => {
            let bounded = error.condition == xmpp_core::StreamCondition::PolicyViolation;
            assert!(
                bounded || expected.is_none() || oracle::declares_twice(&original),
                "rejected {original:?}: {error}"
            );
        }
        Ok(None) => assert!(
            expected.is_none(),
            "scanner still expects input after {original:?}"
        ),
        other => panic!("{original:?} gave {other:?}"),
    }
});

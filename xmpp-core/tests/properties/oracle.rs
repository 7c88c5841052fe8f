//! Differential tests against rxml, a strict parser of restricted XML written for XMPP. Both
//! parsers must accept the same documents and produce the same trees.
//!
//! Intended differences:
//! * This crate rejects elements with the prefix `xml`: none exist, and the canonical form would
//!   need the prefix.
//! * This crate accepts names that the fourth and fifth editions of XML 1.0 both allow; rxml
//!   follows only the fifth.
//! * This crate refuses or repairs names that expat or libxml2 reject (see `recipients`).
//! * This crate limits attributes, declarations, elements and depth; the inputs here stay below the
//!   limits.
//!
//! Differences where rxml 0.14 is wrong:
//! * It accepts white space, or nothing, in CDATA or as a reference around the root element (XML
//!   1.0 section 2.8 allows only comments, processing instructions and literal white space there).
//! * It rejects character references of more than eight characters, including leading zeros.
//! * It accepts a tag that declares the default namespace twice (XML 1.0 section 3.1: unique
//!   attributes).
//! * It drops a carriage return without a line feed, and keeps one with a line feed after a bracket
//!   in CDATA (XML 1.0 section 2.11). The inputs here therefore have none; the transcripts cover
//!   them.

use proptest::prelude::*;
use xmpp_core::{Element, Frame, Limits, Scanner, Stanza};

use crate::properties::rxml::{declares_twice, read as oracle, tree};
use crate::properties::tape::{self, Tape};

const HEADER: &str =
    "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>";

proptest! {
    #![proptest_config(crate::properties::cases(3000))]

    #[test]
    fn elements_agree(tape in proptest::collection::vec(any::<u8>(), 0..300)) {
        let document = tape::element(&mut Tape(&tape));
        compare(&document)?;
    }

    #[test]
    fn soup_agrees(tape in proptest::collection::vec(any::<u8>(), 0..30)) {
        let soup = tape::soup(&mut Tape(&tape));
        let document = String::from_utf8_lossy(&soup);
        compare(&format!("<a>{document}</a>"))?;
        if document.starts_with('<') && !document.starts_with("<?xml") {
            compare(&document)?;
        }
    }

    /// The canonical form is equivalent to the input, in any stream.
    #[test]
    fn canonical_bytes_mean_the_same(tape in proptest::collection::vec(any::<u8>(), 0..300)) {
        let content = with_line_feeds(&tape::content(&mut Tape(&tape)));
        let original = format!("<message xmlns:p='urn:p' xmlns:q='urn:q' xmlns:x='urn:x'>{content}</message>");
        let Some(stanza) = read(&original) else {
            let expected = oracle(&format!("{HEADER}{original}</stream:stream>"));
            let is_repairable = Stanza::read_trusted(original.as_bytes()).is_ok()
                && Stanza::read_input(original.as_bytes(), Limits::default()).is_err();
            prop_assert!(expected.is_none() || declares_twice(&original) || is_repairable, "{original:?}");
            return Ok(());
        };
        let mut canonical = Vec::new();
        stanza.write(&mut canonical);
        let canonical = String::from_utf8(canonical).expect("UTF-8");
        for header in [HEADER, "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' xmlns:p='urn:other'>"] {
            let expected = oracle(&format!("{HEADER}{original}</stream:stream>"));
            prop_assert_eq!(&expected, &oracle(&format!("{header}{canonical}</stream:stream>")), "{:?}", original);
        }
        let again = Stanza::read_trusted(canonical.as_bytes()).expect("what was written is read");
        prop_assert_eq!(&again.payload, &stanza.payload);
        let elements: Vec<Element> = again.payload.children().map(|child| child.element()).collect();
        for (element, child) in elements.iter().zip(again.payload.children()) {
            let mut written = Vec::new();
            element.write("jabber:client", &mut written);
            prop_assert_eq!(&written, child.raw());
        }
    }
}

fn with_line_feeds(document: &str) -> String {
    document.replace("\r\n", "\n").replace('\r', "\n")
}

fn compare(document: &str) -> Result<(), TestCaseError> {
    let document = &with_line_feeds(document);
    let ours = Element::parse_trusted(document.as_bytes());
    let theirs = oracle(document);
    match (ours, theirs) {
        (Ok(_), Some(_))
            if Element::parse_input(document.as_bytes(), Limits::default()).is_err() => {}
        (Ok(ours), Some(theirs)) => prop_assert_eq!(vec![tree(&ours)], theirs, "{:?}", document),
        (Err(_), None) => {}
        (Err(_), Some(_)) if document.contains("<xml:") || declares_twice(document) => {}
        // Only the fifth edition allows this character in a name.
        (Err(error), Some(_))
            if document.contains('😀') && error.to_string().contains("an invalid name") => {}
        (Ok(_), None) => prop_assert!(false, "we accept, rxml refuses: {document:?}"),
        (Err(error), Some(_)) => {
            prop_assert!(false, "rxml accepts, we refuse: {document:?}: {error}")
        }
    }
    Ok(())
}

fn read(stanza: &str) -> Option<Stanza> {
    let mut scanner = Scanner::new(Limits::default());
    scanner.feed(HEADER.as_bytes());
    scanner.next().expect("a valid header");
    scanner.feed(stanza.as_bytes());
    match scanner.next() {
        Ok(Some(Frame::Stanza(stanza))) => Some(stanza),
        _ => None,
    }
}

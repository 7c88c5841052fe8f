use std::assert_matches;

use super::*;
use crate::Element;
use crate::stanza::Kind;

const HEADER: &[u8] =
    b"<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams'>";

fn open() -> Scanner {
    let mut scanner = Scanner::new(Limits::default());
    scanner.feed(HEADER);
    assert_matches!(scanner.next(), Ok(Some(Frame::Header(_))));
    scanner
}

fn is_element(frame: Result<Option<Frame>, StreamError>, name: &str) -> bool {
    matches!(frame, Ok(Some(Frame::Element(element))) if element.name() == name)
}

/// In a pipelined login, the bytes after `<auth/>` belong to the new stream (RFC 6120
/// section 6.4.6).
#[test]
fn restart_keeps_pipelined_input() {
    let mut scanner = open();
    let mut bytes = b"<auth/>\n<?xml version='1.0'?>".to_vec();
    bytes.extend_from_slice(HEADER);
    bytes.extend_from_slice(b"<presence/>");
    scanner.feed(&bytes);
    assert!(is_element(scanner.next(), "auth"));
    assert!(scanner.header_seen());
    scanner.reset();
    assert!(!scanner.header_seen());
    assert_matches!(scanner.next(), Ok(Some(Frame::Header(_))));
    assert_matches!(scanner.next(), Ok(Some(Frame::Stanza(stanza))) if stanza.kind == Kind::Presence
    );
    assert!(matches!(scanner.next(), Ok(None)) && scanner.is_idle());
}

/// A restart discards the scan state of an incomplete frame.
#[test]
fn restart_rescans_a_partial_header() {
    let mut scanner = open();
    scanner.feed(b"<auth/><stream:str");
    assert!(is_element(scanner.next(), "auth"));
    assert_matches!(scanner.next(), Ok(None));
    scanner.reset();
    scanner.feed(HEADER.strip_prefix(b"<stream:str").unwrap());
    assert_matches!(scanner.next(), Ok(Some(Frame::Header(_))));
}

/// RFC 6120 section 5.4.3.3: any bytes after `<starttls/>` are detected, and never parsed.
#[test]
fn bytes_after_starttls_are_returned_unparsed() {
    for after in [
        &b"<presence/>"[..],
        b"\x16\x03\x01\xff\xfe",
        b"\xc3",
        b"\n",
        b"",
    ] {
        let mut scanner = open();
        scanner.feed(&[b"<starttls/>", after].concat());
        assert!(is_element(scanner.next(), "starttls"));
        assert_eq!(scanner.take_rest(), after);
        assert!(scanner.is_idle());
    }
    let mut scanner = open();
    scanner.feed(b"<starttls/><presence ");
    assert!(is_element(scanner.next(), "starttls"));
    assert_matches!(scanner.next(), Ok(None));
    assert_eq!(scanner.take_rest(), b"<presence ");
    scanner.feed(b"<presence/>");
    assert_matches!(scanner.next(), Ok(Some(Frame::Stanza(_))));
}

#[test]
fn nothing_is_kept_between_stanzas() {
    let mut scanner = open();
    for bytes in [
        &b" "[..],
        b"\n\n",
        b"<presence/>",
        b"<presence/> ",
        b"<a>b</a>",
    ] {
        scanner.feed(bytes);
        while let Ok(Some(_)) = scanner.next() {}
        assert_eq!(scanner.memory(), 0);
    }
    scanner.feed(b"<presence");
    assert_matches!(scanner.next(), Ok(None));
    assert!(!scanner.is_idle());
}

/// After a stanza and one more byte, only that byte is buffered, not the whole segment.
#[test]
fn buffer_shrinks_after_a_large_segment() {
    let mut scanner = open();
    scanner.feed(format!("<message><body>{}</body></message><", "x".repeat(16_000)).as_bytes());
    while let Ok(Some(_)) = scanner.next() {}
    assert!(
        !scanner.is_idle() && scanner.memory() < 100,
        "{}",
        scanner.memory()
    );
}

#[test]
fn input_after_the_end_is_dropped() {
    let mut scanner = open();
    scanner.feed(b"</stream:stream><presence/>");
    assert_matches!(scanner.next(), Ok(Some(Frame::Close)));
    scanner.feed(b"<presence/>");
    assert_matches!(scanner.next(), Ok(None));
    assert_eq!((scanner.memory(), scanner.take_rest()), (0, Vec::new()));
    let mut scanner = open();
    scanner.feed(b"&");
    assert!(scanner.next().is_err());
    scanner.feed(&[b'x'; 100_000]);
    assert!(scanner.next().is_err() && scanner.is_idle());
}

#[test]
fn limits_change() {
    let mut scanner = Scanner::new(Limits {
        stanza_bytes: 20,
        ..Limits::default()
    });
    scanner.feed(HEADER);
    assert_matches!(scanner.next(), Ok(Some(_)));
    scanner.set_limits(Limits::default());
    scanner.feed(b"<presence><show>away</show></presence>");
    assert_matches!(scanner.next(), Ok(Some(Frame::Stanza(_))));
    scanner.set_limits(Limits {
        stanza_bytes: 20,
        ..Limits::default()
    });
    scanner.feed(b"<presence><show>away</show></presence>");
    assert_eq!(
        scanner.next().map_err(|error| error.condition).err(),
        Some(StreamCondition::PolicyViolation)
    );
}

#[test]
fn other_content_namespaces() {
    let mut scanner = Scanner::with_content(Limits::default(), ns::SERVER);
    scanner.feed(b"<stream:stream xmlns='jabber:server' xmlns:stream='http://etherx.jabber.org/streams' xmlns:db='jabber:server:dialback'>");
    scanner
        .feed(b"<message from='a' to='b'><body>x</body></message><db:result from='a' to='b'>y</db:result>");
    assert_matches!(scanner.next(), Ok(Some(Frame::Header(header))) if header.content_ns == ns::SERVER
    );
    let Ok(Some(Frame::Stanza(stanza))) = scanner.next() else {
        panic!("a stanza")
    };
    // A child that inherits the namespace of a server stream also inherits that of a client stream.
    assert_eq!(
        stanza.payload.get("body", ns::CLIENT),
        Some(Element::new("body", ns::CLIENT).text("x"))
    );
    assert!(is_element(scanner.next(), "result"));
}

/// This is the memory cost of an idle session, besides its connection.
#[test]
fn small_when_idle() {
    assert!(size_of::<Scanner>() <= 320, "{}", size_of::<Scanner>());
    assert!(
        size_of::<crate::Stanza>() <= 104,
        "{}",
        size_of::<crate::Stanza>()
    );
}

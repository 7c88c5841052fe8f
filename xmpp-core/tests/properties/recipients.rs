//! Every stanza that is forwarded is accepted by real expat, as ElementTree and ejabberd configure
//! it, and by real libxml2. `recipients.py` runs these parsers.

use std::io::Write;
use std::process::{Command, Stdio};

use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};
use xmpp_core::xml::{Fault, escape};
use xmpp_core::{Element, Frame, Limits, Scanner, Stanza, ns};

use crate::properties::tape::{self, Tape};

const CASES: usize = 10_000;

const BEGINNINGS: &[&str] = &[
    "",
    "urn:",
    "urn:xmpp:",
    "http://",
    "http://jabber.org/protocol/",
    "//",
    "a://[",
];
const URI_PARTS: &[&str] = &[
    "a",
    "b.c",
    "1",
    "80",
    "1.2.3.4",
    "99999999999",
    ":",
    ":",
    "/",
    "/",
    "?",
    "#",
    "@",
    "&",
    "%",
    "%4a",
    "[",
    "]",
    "::1]",
    "_",
    "+",
    "'",
];
/// Characters that have a meaning in XML or in a JID, or get one when a JID is normalized.
const ODD_CHARACTERS: &[char] = &[
    '}', '\n', '\t', '\r', ' ', 'é', '×', '\u{85}', '\u{2028}', '\u{2070}', '\u{feff}', '＜', '＆',
    '＇', '﹤', '≮', '😀',
];

const NAMESPACE: &str = "a namespace name is not a valid URI";
const XML_ID: &str = "the attribute 'xml:id' is not allowed";
const LONG_NAME: &str = "the name of an element or attribute is too long";

#[test]
fn forwarded_stanzas_are_accepted_by_expat_and_libxml2() {
    let seed = std::env::var("MEERKAT_SEED").map_or(1, |seed| seed.parse::<u64>().unwrap());
    let mut random = TestRng::from_seed(RngAlgorithm::ChaCha, &seed.to_le_bytes().repeat(4));
    let mut children: Vec<String> = (0..CASES)
        .map(|_| {
            let mut bytes = [0; 120];
            random.fill_bytes(&mut bytes);
            child(&mut Tape(&bytes))
        })
        .collect();
    for length in [50_000, 50_001] {
        let name = "n".repeat(length);
        children.push(format!(
            "<{name}>a</{name}><{}/>",
            "é".repeat(length / 2 + 1)
        ));
        children.push(format!("<x {name}='1'/>"));
        children.push(format!("<x xmlns:{name}='urn:a' {name}:y='1'/>"));
    }
    let (mut forwarded, mut accepted, mut refused) = (Vec::new(), 0, 0);
    for child in &children {
        let mut bytes = [0; 8];
        random.fill_bytes(&mut bytes);
        let attribute = stanza_attribute(&mut Tape(&bytes));
        let xml = format!("<message type='groupchat'{attribute}>{child}</message>");
        match scan(ns::CLIENT, &xml) {
            Some(Frame::Stanza(stanza)) => {
                accepted += 1;
                assert_eq!(stanza.payload, read(&xml).payload, "needs no repair");
                forwarded.push(stanza);
            }
            Some(Frame::Malformed(malformed)) => {
                refused += 1;
                forwarded.extend(malformed.error_reply());
                // An earlier release has forwarded this to other nodes, and stored it.
                let repaired = from_older_node(&malformed.stanza);
                let stored = read(&written(&malformed.stanza));
                assert_eq!(repaired.payload, stored.payload, "{xml:.500}");
                forwarded.push(repaired);
                if let Some(Frame::Stanza(relayed)) = scan(ns::SERVER, &xml) {
                    forwarded.push(relayed);
                }
            }
            _ => {}
        }
    }
    assert!(
        accepted > CASES / 5 && refused > CASES / 5,
        "{accepted} accepted, {refused} refused"
    );
    let forwarded: Vec<String> = forwarded.iter().map(written).collect();
    assert_eq!(rejections(&forwarded), "", "MEERKAT_SEED={seed}");
}

#[test]
fn each_parser_rejects_what_is_refused_for_its_sake() {
    for (parser, child, text) in [
        ("ElementTree", "<x xmlns='${namespace}'/>", NAMESPACE),
        ("fast_xml", "<x xmlns:p='a&#xA;b' p:y='1'/>", NAMESPACE),
        ("libxml2", "<x xmlns='urn:a#b#c'/>", NAMESPACE),
        ("libxml2", "<x xml:id='a'/>", XML_ID),
        ("libxml2", &format!("<{}/>", "n".repeat(50_001)), LONG_NAME),
    ] {
        let xml = format!("<message>{child}</message>");
        for content in [ns::CLIENT, ns::SERVER, ns::COMPONENT] {
            assert_eq!(
                refusal_of(content, &xml).as_deref(),
                Some(text),
                "{content}"
            );
        }
        let errors = [
            Stanza::read_input(xml.as_bytes(), Limits::default()).unwrap_err(),
            Element::parse_input(xml.as_bytes(), Limits::default()).unwrap_err(),
        ];
        for error in errors {
            assert_eq!(error.text.as_deref(), Some(text));
        }
        assert!(
            rejections(&[xml]).contains(&format!("{parser}: ")),
            "{parser}"
        );
    }
}

#[test]
fn repair_keeps_the_content() {
    let xml = "<message><body>a xmlns='}'</body><x xmlns='a}' xml:id='1' y='2'>b</x></message>";
    let repaired =
        "<message><body>a xmlns='}'</body><x xmlns='invalid-namespace:a%7D' y='2'>b</x></message>";
    assert_eq!(written(&read(xml)), repaired);
    assert_eq!(
        Element::parse_trusted(xml.as_bytes()).unwrap().to_xml(),
        repaired
    );
}

#[test]
fn peers_stanzas_are_repaired_if_an_error_would_harm_the_recipient() {
    for (start, name) in [
        ("presence", "presence"),
        ("message type='groupchat'", "message"),
        ("message type='error'", "message"),
        ("iq type='result' id='1'", "iq"),
    ] {
        let xml = format!("<{start}><x xmlns='}}'/></{name}>");
        assert_eq!(refusal_of(ns::CLIENT, &xml).as_deref(), Some(NAMESPACE));
        for content in [ns::SERVER, ns::COMPONENT] {
            let Some(Frame::Stanza(stanza)) = scan(content, &xml) else {
                panic!("{xml} was refused");
            };
            assert!(stanza.payload.has("x", "invalid-namespace:%7D"));
        }
    }
}

#[test]
fn escaping_may_enlarge_a_stanza_up_to_the_limit_of_other_servers() {
    let message = |text: &str| format!("<message><body><![CDATA[{text}]]></body></message>");
    let html = "<td>1</td>".repeat(15_000);
    let Some(Frame::Stanza(stanza)) = scan(ns::CLIENT, &message(&html)) else {
        panic!("150 KB were refused");
    };
    assert!(stanza.payload.len_bytes() > Limits::default().stanza_bytes);
    assert_eq!(stanza.payload.text_of("body", ns::CLIENT), Some(html));

    let quotes = "'".repeat(50_000);
    for xml in [
        message(&"&".repeat(100_000)),
        format!("<message id=\"{quotes}{quotes}\"/>"),
        format!("<message id=\"{quotes}\"><x y=\"{quotes}\"/></message>"),
    ] {
        let Some(Frame::Malformed(malformed)) = scan(ns::CLIENT, &xml) else {
            panic!("{xml:.40} got no stanza error");
        };
        assert!(written(&malformed.stanza).contains("too big"));
        assert!(written(&malformed.error_reply().unwrap()).len() < 512 << 10);
        assert!(Stanza::read_input(xml.as_bytes(), Limits::default()).is_err());
    }
}

#[test]
fn compact_form_has_the_same_text() {
    let text = format!("{}]]>\r\n]", "<&>".repeat(100));
    let element = Element::new("a", "").text(&text);
    let mut compact = Vec::new();
    element.write_compact("", &mut compact);
    assert!(compact.len() < text.len() + 60);
    assert_eq!(Element::parse_trusted(&compact), Ok(element));
}

fn child(tape: &mut Tape) -> String {
    match tape.byte() % 8 {
        0..=2 => format!("<x{}>a</x>", attribute("xmlns", &namespace(tape))),
        3 => format!(
            "<x><y{} p:z='1'/></x>",
            attribute("xmlns:p", &namespace(tape))
        ),
        4 => {
            let name = tape.choose(&["xml:id", "xml:space", "xml:base", "xml:lang", "xmlnsx"]);
            format!("<x{}/>", attribute(name, &namespace(tape)))
        }
        5 => {
            let code = u32::from(tape.byte()) << 8 | u32::from(tape.byte());
            let character = char::from_u32(code).unwrap_or('a');
            format!("<{}{character}/>", tape.choose(&["", "a"]))
        }
        _ => tape::content(tape),
    }
}

fn namespace(tape: &mut Tape) -> String {
    let mut name = tape.choose(BEGINNINGS).to_owned();
    for _ in 0..tape.byte() % 7 {
        match tape.byte() % 16 {
            0 => name.push(tape.choose(ODD_CHARACTERS)),
            1 => name.push(char::from(b' ' + tape.byte() % 96)),
            _ => name.push_str(tape.choose(URI_PARTS)),
        }
    }
    name
}

fn stanza_attribute(tape: &mut Tape) -> String {
    let odd = tape.choose(ODD_CHARACTERS);
    match tape.byte() % 16 {
        0 => attribute("to", &format!("a{odd}@b")),
        1 => attribute("to", &format!("a@b{odd}")),
        2 => attribute("to", &format!("a@b/{odd}")),
        3 => attribute(tape.choose(&["id", "xml:lang"]), &odd.to_string()),
        _ => String::new(),
    }
}

fn attribute(name: &str, value: &str) -> String {
    let mut out = Vec::new();
    escape::attribute(name, value, &mut out);
    String::from_utf8(out).unwrap()
}

fn scan(content: &'static str, xml: &str) -> Option<Frame> {
    let mut scanner = Scanner::with_content(Limits::default(), content);
    let header = format!(
        "<stream:stream xmlns='{content}' xmlns:stream='{}'>",
        ns::STREAM
    );
    scanner.feed([&header, xml].concat().as_bytes());
    scanner.next().unwrap();
    scanner.next().ok()?
}

fn refusal_of(content: &'static str, xml: &str) -> Option<String> {
    match scan(content, xml)? {
        Frame::Malformed(malformed) if malformed.fault == Fault::Children => {
            malformed.stanza.payload.text_of("text", ns::STANZAS)
        }
        _ => None,
    }
}

fn from_older_node(stanza: &Stanza) -> Stanza {
    let mut encoded = Vec::new();
    stanza.encode_internal(&mut encoded);
    Stanza::decode_internal(encoded.into()).unwrap()
}

fn read(xml: &str) -> Stanza {
    Stanza::read_trusted(xml.as_bytes()).unwrap()
}

fn written(stanza: &Stanza) -> String {
    let mut out = Vec::new();
    stanza.write(&mut out);
    String::from_utf8(out).unwrap()
}

/// Returns a line for each stanza and parser that rejects it.
fn rejections(stanzas: &[String]) -> String {
    let mut python = Command::new("python3")
        .args(["-c", include_str!("recipients.py")])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("failed to start python3");
    let input = stanzas.join("\0");
    python
        .stdin
        .take()
        .unwrap()
        .write_all(input.as_bytes())
        .unwrap();
    let output = python.wait_with_output().unwrap();
    assert!(
        output.status.success(),
        "recipients.py failed; it needs libxml2"
    );
    String::from_utf8(output.stdout).unwrap()
}

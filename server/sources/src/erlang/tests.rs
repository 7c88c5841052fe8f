//! Examples, limits and properties of both parsers.

use std::assert_matches;
use std::io::Write;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;

use super::limits::{DEPTH, TERM_BYTES, VALUES};
use super::*;

fn term(text: &str) -> Term {
    parse_text(text.as_bytes()).unwrap()
}

#[test]
fn every_notation_of_text_is_decoded() {
    let notations: [&[u8]; 8] = [
        b"<<\"R\xc3\xb6\\n\">>",
        b"<<82,195,\r\n   182,10>>.",
        br#"<<"R\303\xb6\^j">>"#,
        b"<<\"R\xf6\"/utf8,10>>",
        b"<<\"R\xc3\xb6\\n\"/utf8>>",
        br#"<<"R\x{F6}\n"/utf8>>"#,
        br#"["R",[<<195>>,182]|<<"\n">>]"#,
        b"'R\xf6\\n'",
    ];
    for notation in notations {
        assert_eq!(parse_text(notation).unwrap().text().unwrap(), "Rö\n");
    }
}

#[test]
fn dump_that_is_still_being_written_is_rejected() {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(b"{tables,[{t,[{attributes,[k]}]}]}.\n")
        .unwrap();
    let dump = Dump::open(file.path(), &Default::default()).unwrap();
    file.write_all(b"{t,1}.\n").unwrap();
    let error = dump.reread("t", |_| Ok(())).unwrap_err();
    assert!(error.to_string().contains("changed"));
}

#[test]
fn run_time_values_are_opaque() {
    let values = term("[<0.81.0>,#Ref<0.1.2.3>,#Fun<erl_eval.4.5>]");
    assert_eq!(values, Term::List(vec![Term::Opaque; 3]));
}

#[test]
fn expressions_and_damaged_terms_are_rejected() {
    for text in [
        "halt()", "1+1", "X", "{a,}", "[a}", "<<256>>", "a. b.", "-", "#{a}",
    ] {
        assert_matches!(
            parse_text(text.as_bytes()),
            Err(TermError::Syntax(_)),
            "{text}"
        );
    }
    assert_eq!(parse_text(b"{a,<<\"b\\"), Err(TermError::Truncated));
}

/// Erlang/OTP 25 wrote both encodings of this term, with `minor_version` 1 and 2.
#[test]
fn terms_from_erlang_are_decoded() {
    let expected = term(r#"{a,"b",7,-300,5000000000,1.5,#{k=>[<<"v">>]}}"#);
    for encoded in [
        "836807640001616B000162610762FFFFFED46E050000F2052A01463FF800\
         000000000074000000016400016B6C000000016D00000001766A",
        "8368077701616B000162610762FFFFFED46E050000F2052A01463FF80000\
         00000000740000000177016B6C000000016D00000001766A",
    ] {
        assert_eq!(
            parse_external(&hex::decode(encoded).unwrap()).unwrap(),
            expected
        );
    }
}

#[test]
fn depth_is_limited() {
    let text = |depth| ["{".repeat(depth), "a".to_owned(), "}".repeat(depth)].concat();
    let external = |depth| [vec![131], [104, 1].repeat(depth), vec![106]].concat();
    assert!(parse_text(text(DEPTH).as_bytes()).is_ok());
    assert!(parse_external(&external(DEPTH)).is_ok());
    assert_eq!(
        parse_text(text(DEPTH + 1).as_bytes()),
        Err(TermError::TooDeep)
    );
    assert_eq!(
        parse_external(&external(DEPTH + 1)),
        Err(TermError::TooDeep)
    );
}

#[test]
fn size_is_limited() {
    let string = format!("\"{}\"", "a".repeat(VALUES));
    assert_eq!(parse_text(string.as_bytes()), Err(TermError::TooLarge));
    assert_eq!(
        parse_text(&vec![0; TERM_BYTES + 1]),
        Err(TermError::TooLarge)
    );
    assert_eq!(
        parse_external(&[131, 108, 255, 255, 255, 255]),
        Err(TermError::Truncated)
    );
    assert_eq!(
        parse_external(&compress(&[106], TERM_BYTES + 1)),
        Err(TermError::TooLarge)
    );
    assert_eq!(
        parse_external(&compress(&[106; 1000], 1)),
        Err(TermError::Compression)
    );
}

#[test]
fn both_forms_of_xmlel_yield_the_same_element() {
    let expected = crate::value::element(b"<p:a xmlns:p='urn:p'>&lt;<b/></p:a>").unwrap();
    for text in [
        r#"{xmlel,<<"p:a">>,[{<<"xmlns:p">>,<<"urn:p">>}],[{xmlcdata,<<"<">>},{xmlel,"b",[],[]}]}"#,
        r#"{xmlel,"p:a",#{"xmlns:p"=>"urn:p"},[{xmlcdata,["<"],cdata},{xmlel,"b",#{},[]}]}"#,
    ] {
        assert_eq!(term(text).element().unwrap(), expected);
    }
}

#[test]
fn invalid_xmlel_is_rejected() {
    for text in [
        r#"{xmlel,"a",[{"b='c' d","e"}],[]}"#,
        r#"{xmlel,"a",[b],[]}"#,
        r#"{xmlel,"1",[],[]}"#,
        r#"{xmlel,"a",[],[{xmlcdata,<<255>>}]}"#,
    ] {
        assert!(term(text).element().is_err(), "{text}");
    }
}

#[test]
fn every_form_of_jid_is_decoded() {
    for text in [
        r#""a@b/c""#,
        r#"{"a","b","c"}"#,
        r#"{jid,"a","b","c"}"#,
        r#"{jid,"A","B","c","a","b","c"}"#,
    ] {
        assert_eq!(term(text).jid().unwrap().as_str(), "a@b/c");
        assert_eq!(term(text).bare_jid().unwrap().as_str(), "a@b");
    }
    assert!(term("undefined").jid().is_err());
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 128,
        rng_seed: RngSeed::Fixed(131),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn every_encoding_round_trips(term in terms()) {
        let [text, external, compressed] = encodings(&term);
        prop_assert_eq!(&parse_text(&text)?, &term);
        prop_assert_eq!(&parse_external(&external)?, &term);
        prop_assert_eq!(&parse_external(&compressed)?, &term);
    }

    #[test]
    fn truncation_is_detected(term in terms(), cut in any::<Index>()) {
        for bytes in encodings(&Term::Tuple(vec![term])) {
            let start = &bytes[..cut.index(bytes.len())];
            prop_assert!(parse_text(start).is_err() && parse_external(start).is_err());
        }
    }

    #[test]
    fn damage_never_panics(term in terms(), place in any::<Index>(), byte in any::<u8>()) {
        for mut bytes in encodings(&term) {
            *place.get_mut(&mut bytes) = byte;
            for parsed in parse_text(&bytes).into_iter().chain(parse_external(&bytes)) {
                let _ = (parsed.element(), parsed.jid(), parsed.time());
            }
        }
    }
}

fn terms() -> impl Strategy<Value = Term> {
    let leaf = prop_oneof![
        vec(any::<char>(), 0..6).prop_map(|name| Term::Atom(name.into_iter().collect())),
        (-i128::MAX..i128::MAX).prop_map(Term::Integer),
        (-1e9..1e9).prop_map(Term::Float),
        vec(any::<u8>(), 0..20).prop_map(Term::Binary),
    ];
    leaf.prop_recursive(4, 32, 4, |inner| {
        prop_oneof![
            vec(inner.clone(), 0..4).prop_map(Term::List),
            vec(inner.clone(), 0..4).prop_map(Term::Tuple),
            vec((inner.clone(), inner), 0..3).prop_map(Term::Map),
        ]
    })
}

fn encodings(term: &Term) -> [Vec<u8>; 3] {
    let tagged = encode(term);
    [
        print(term).into_bytes(),
        [&[131], &tagged[..]].concat(),
        compress(&tagged, tagged.len()),
    ]
}

fn print(term: &Term) -> String {
    let join = |items: &[Term]| items.iter().map(print).collect::<Vec<_>>().join(",\n ");
    match term {
        Term::Atom(name) => format!("'{}'", name.replace('\\', "\\\\").replace('\'', "\\'")),
        Term::Integer(value) => value.to_string(),
        Term::Float(value) => format!("{value:.17e}"),
        Term::Binary(bytes) => format!("<<\"{}\">>", bytes.escape_ascii()),
        Term::List(items) => format!("[{}]", join(items)),
        Term::Tuple(items) => format!("{{{}}}", join(items)),
        Term::Map(entries) => {
            let entries = entries
                .iter()
                .map(|(key, value)| print(key) + " => " + &print(value));
            format!("#{{{}}}", entries.collect::<Vec<_>>().join(","))
        }
        Term::Opaque => unreachable!(),
    }
}

fn encode(term: &Term) -> Vec<u8> {
    let sized = |tag: u8, size: usize, data: &[u8]| {
        [&[tag][..], &(size as u32).to_be_bytes(), data].concat()
    };
    let join = |items: &[Term]| items.iter().flat_map(encode).collect::<Vec<_>>();
    match term {
        Term::Atom(name) => [&[119, name.len() as u8], name.as_bytes()].concat(),
        Term::Integer(value) => [
            &[110, 16, u8::from(*value < 0)][..],
            &value.abs().to_le_bytes(),
        ]
        .concat(),
        Term::Float(value) => [&[70][..], &value.to_be_bytes()].concat(),
        Term::Binary(bytes) => sized(109, bytes.len(), bytes),
        Term::List(items) => [sized(108, items.len(), &join(items)), vec![106]].concat(),
        Term::Tuple(items) => sized(105, items.len(), &join(items)),
        Term::Map(entries) => {
            let terms = entries.iter().flat_map(|(key, value)| [key, value]);
            sized(
                116,
                entries.len(),
                &terms.flat_map(encode).collect::<Vec<_>>(),
            )
        }
        Term::Opaque => unreachable!(),
    }
}

fn compress(tagged: &[u8], declared_size: usize) -> Vec<u8> {
    let header = [&[131, 80][..], &(declared_size as u32).to_be_bytes()].concat();
    let mut encoder = ZlibEncoder::new(header, Compression::fast());
    encoder.write_all(tagged).unwrap();
    encoder.finish().unwrap()
}

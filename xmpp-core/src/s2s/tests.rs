use std::assert_matches;

use super::dialback::{Dialback, Secret, Verdict, unsolicited};
use super::incoming::{self, Host, Incoming};
use super::outgoing::{self, Failure, Outgoing, Purpose};
use super::*;
use crate::{Limits, Scanner, ns};

const HEADER: &str = "<stream:stream xmlns='jabber:server' xmlns:stream='http://etherx.jabber.org/streams' \
    xmlns:db='jabber:server:dialback' from='capulet.lit' to='montague.lit' id='65b3' version='1.0'>";
const AUTH: &str = "<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='EXTERNAL'>";

/// A host that serves `montague.lit`. The peer's certificate is valid for the given domain.
struct Montague(&'static str);

impl Host for Montague {
    fn admit(&self, ours: &str, _: Option<&str>) -> Result<(), StreamError> {
        if ours == "montague.lit" {
            Ok(())
        } else {
            Err(StreamCondition::HostUnknown.into())
        }
    }

    fn is_certified(&self, theirs: &str) -> bool {
        theirs == self.0
    }

    fn stream_id(&self) -> String {
        "65b3".into()
    }
}

fn pair() -> Pair {
    Pair::new("montague.lit", "capulet.lit").unwrap()
}

/// Feeds each stream in turn, as after a restart. Returns the last step or first error, and all
/// output.
fn play<S, E>(
    streams: &[&str],
    mut handle: impl FnMut(crate::Frame, &mut Vec<u8>) -> Result<S, E>,
) -> (Result<S, E>, String) {
    let mut last = None;
    let mut out = Vec::new();
    for stream in streams {
        let mut scanner = Scanner::with_content(Limits::default(), ns::SERVER);
        scanner.feed(stream.as_bytes());
        while let (None | Some(Ok(_)), Some(frame)) = (&last, scanner.next().unwrap()) {
            last = Some(handle(frame, &mut out));
        }
    }
    (last.unwrap(), String::from_utf8(out).unwrap())
}

fn receive(
    certified: &'static str,
    streams: &[&str],
) -> (Result<incoming::Step, StreamError>, String) {
    let mut incoming = Incoming::new(true, 524_288);
    play(streams, |frame, out| {
        incoming.handle_frame(frame, &Montague(certified), out)
    })
}

fn initiate(
    purpose: Purpose,
    is_encrypted: bool,
    answer: &str,
) -> (Result<outgoing::Step, Failure>, String) {
    let mut outgoing = Outgoing::new(pair(), purpose, is_encrypted);
    play(&[&format!("{HEADER}{answer}")], |frame, out| {
        outgoing.handle_frame(frame, out)
    })
}

fn to_send() -> Purpose {
    Purpose::Send {
        preferred: Proof::External,
        secret: Secret::new(b"secret"),
    }
}

#[test]
fn key_matches_xep_0185_example() {
    let secret = Secret::new(b"s3cr3tf0rd14lb4ck");
    let pair = Pair::new("example.org", "xmpp.example.com").unwrap();
    let key = "37c69b1cf07a3f67c04a5ef5902fa5114f2c76fe4a2686482ba5b89323075643";
    assert_eq!(secret.verify(&pair, "D60000229F", key), Verdict::Valid);
    assert_eq!(secret.verify(&pair, "D60000229E", key), Verdict::Invalid);
}

#[test]
fn bidi_has_one_namespace_for_the_offer_and_another_for_the_request() {
    let first = format!("{HEADER}<bidi xmlns='urn:xmpp:bidi'/>{AUTH}Y2FwdWxldC5saXQ=</auth>");
    let (step, written) = receive("capulet.lit", &[&first, HEADER]);
    assert_eq!(step, Ok(incoming::Step::Authenticated(pair())));
    assert_eq!(
        written
            .matches("<bidi xmlns='urn:xmpp:features:bidi'/>")
            .count(),
        1
    );

    let offer = "<stream:features><bidi xmlns='urn:xmpp:features:bidi'/></stream:features>";
    let (_, written) = initiate(to_send(), true, offer);
    assert!(written.starts_with(
        "<bidi xmlns='urn:xmpp:bidi'/><db:result from='montague.lit' to='capulet.lit'>"
    ));
}

#[test]
fn external_authenticates_the_certified_domain_and_no_other() {
    let (_, written) = receive("verona.lit", &[&format!("{HEADER}{AUTH}=</auth>")]);
    assert!(
        !written.contains("EXTERNAL") && written.contains("<invalid-mechanism/>"),
        "{written}"
    );
    let (_, written) = receive(
        "capulet.lit",
        &[&format!("{HEADER}{AUTH}dmVyb25hLmxpdA==</auth>")],
    );
    assert!(written.contains("<invalid-authzid/>"), "{written}");
    let (step, _) = receive(
        "capulet.lit",
        &[
            &format!("{HEADER}{AUTH}=</auth>"),
            &HEADER.replace("capulet", "verona"),
        ],
    );
    assert_eq!(step.unwrap_err().condition, StreamCondition::InvalidFrom);
}

#[test]
fn tls_is_required_in_both_directions() {
    let (step, written) = initiate(
        to_send(),
        false,
        "<stream:features/><failure xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>",
    );
    assert_eq!(
        (step, written.as_str()),
        (
            Err(Failure::NoTls),
            "<starttls xmlns='urn:ietf:params:xml:ns:xmpp-tls'/>"
        )
    );

    let mut incoming = Incoming::new(false, 524_288);
    let claim = format!("{HEADER}<db:result from='capulet.lit' to='montague.lit'>key</db:result>");
    let (step, _) = play(&[&claim], |frame, out| {
        incoming.handle_frame(frame, &Montague(""), out)
    });
    assert_eq!(
        step.unwrap_err().condition,
        StreamCondition::PolicyViolation
    );
    let claimed = incoming::Step::Dialback(Dialback::Claim {
        pair: pair(),
        key: "key".into(),
    });
    assert_eq!(receive("", &[&claim]).0, Ok(claimed));
}

#[test]
fn dialback_response_must_match_the_request() {
    let verify = |answer: &str| {
        let purpose = Purpose::Verify {
            id: "7".into(),
            key: "key".into(),
        };
        initiate(
            purpose,
            true,
            &format!("<stream:features/><db:{answer} to='montague.lit' type='valid'/>"),
        )
        .0
    };
    assert_matches!(
        verify("verify from='capulet.lit' id='7'"),
        Ok(outgoing::Step::Done(_))
    );
    for other in [
        "verify from='capulet.lit' id='8'",
        "verify from='verona.lit' id='7'",
        "result from='capulet.lit'",
    ] {
        assert_eq!(verify(other), Err(Failure::Protocol(unsolicited())));
    }
}

#[test]
fn stanza_must_match_both_domains_of_one_pair() {
    let pairs = [pair(), Pair::new("mantua.lit", "verona.lit").unwrap()];
    let find = |addresses: &str| {
        let stanza = Stanza::read_trusted(format!("<message {addresses}/>").as_bytes()).unwrap();
        find_pair(pairs.iter(), &stanza).map_err(|error| error.condition)
    };
    assert_eq!(find("from='a@verona.lit/x' to='b@mantua.lit'"), Ok(1));
    assert_eq!(
        find("from='a@verona.lit' to='b@montague.lit'"),
        Err(StreamCondition::InvalidFrom)
    );
    assert_eq!(
        find("from='a@verona.lit' to='b@capulet.lit'"),
        Err(StreamCondition::HostUnknown)
    );
    assert_eq!(
        find("to='b@mantua.lit'"),
        Err(StreamCondition::ImproperAddressing)
    );
}

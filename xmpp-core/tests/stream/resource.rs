//! The authenticated stream: its header, binding, resumption, and premature requests.

use xmpp_core::{Condition, StanzaError};

use crate::stream::driver::*;

fn bind(id: &str, resource: &str) -> String {
    format!(
        "<iq type='set' id='{id}'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'>{resource}</bind></iq>"
    )
}

fn refusal(id: &str, type_: &str, condition: &str) -> String {
    format!(
        "<iq id='{id}' type='error'><error type='{type_}'>\
         <{condition} xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></iq>"
    )
}

#[test]
fn server_generates_a_missing_resource() {
    for nothing in [
        "",
        "<resource/>",
        "<resource></resource>",
        "<resource>&#x9;</resource>",
    ] {
        let mut server = with_romeo(&Setup::open(), &[]);
        server.feed(bind("1", nothing).as_bytes());
        let output = server.take_output();
        let jid = server.established.expect("established").jid;
        assert!(output.contains(&format!("<jid>{jid}</jid>")), "{output}");
        assert_eq!(jid.bare_str(), "romeo@localhost");
    }
}

#[test]
fn invalid_resource_is_sanitized() {
    let long = "x".repeat(1100);
    let longest = "x".repeat(1023);
    let all = [
        ("a&#x9;b", "ab"),
        (long.as_str(), longest.as_str()),
        ("My phone \u{2764}\u{fe0f}\u{200d}", "My phone \u{2764}"),
    ];
    for (wanted, expected) in all {
        let bound = format!(
            "<iq id='1' type='result'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'>\
             <jid>romeo@localhost/{expected}</jid></bind></iq>"
        );
        with_romeo(
            &Setup::open(),
            &[
                C(&bind("1", &format!("<resource>{wanted}</resource>"))),
                S(&bound),
            ],
        );
    }
    let longest = format!("<resource>{longest}</resource>");
    let setup = Setup {
        bind_error: Some(StanzaError::conflict()),
        ..Setup::open()
    };
    with_romeo(
        &setup,
        &[
            C(&bind("1", &longest)),
            S(&refusal("1", "cancel", "conflict")),
        ],
    );
}

#[test]
fn ten_binds_may_be_refused() {
    let setup = Setup {
        bind_error: Some(StanzaError::resource_constraint_wait()),
        ..Setup::open()
    };
    let mut server = with_romeo(&setup, &[]);
    let request = bind("1", "<resource>orchard</resource>");
    for _ in 0..9 {
        server.feed(request.as_bytes());
        assert_eq!(
            server.take_output(),
            refusal("1", "wait", "resource-constraint")
        );
    }
    server.feed(request.as_bytes());
    assert!(server.closed && server.take_output().contains("<policy-violation "));
}

#[test]
fn header_after_login_must_match_the_account() {
    let second = |header: &str, output: &str| {
        let mut server = Server::new(&Setup::open());
        server.feed(CLIENT_HEADER.as_bytes());
        server.feed(ROMEO.as_bytes());
        server.take_output();
        server.feed_by_byte(header.as_bytes());
        assert_eq!(server.take_output(), output, "{header}");
        server
    };
    let with = |attributes: &str| CLIENT_HEADER.replace(" to='localhost'", attributes);
    let to_romeo = HEADER.replace(" version='1.0' ", " to='romeo@localhost' version='1.0' ");
    let features = format!("{HEADER}{FEATURES}");
    second(&with(""), &features);
    let mut server = second(
        &with(" from='ROMEO@localhost/x' xml:lang='de'"),
        &format!("{to_romeo}{FEATURES}"),
    );
    server.feed(bind("1", "").as_bytes());
    assert_eq!(
        server.established.expect("established").lang.as_deref(),
        Some("de")
    );

    let to_juliet = to_romeo.replace("romeo", "juliet");
    second(
        &with(" from='juliet@localhost'"),
        &format!("{to_juliet}{}", stream_error("invalid-from")),
    );
    // A `from` that names no account is ignored.
    second(&with(" from='@'"), &features);
    let to_domain = to_romeo.replace("romeo@", "");
    second(
        &with(" from='localhost'"),
        &format!("{to_domain}{FEATURES}"),
    );
    second(
        &with(" to='elsewhere'"),
        &format!("{HEADER}{}", stream_error("host-unknown")),
    );
    let mut server = Server::new(&Setup::open());
    server.feed(format!("{CLIENT_HEADER}{ROMEO}").as_bytes());
    server.feed(with(" to='tokens.example'").as_bytes());
    assert!(
        server.closed && server.take_output().contains("<not-authorized "),
        "another domain's stream"
    );
}

#[test]
fn before_binding_only_the_server_and_own_account_are_addressable() {
    let unexpected = |id: &str, from: &str, kind: &str| {
        format!(
            "<{kind}{from} id='{id}' type='error'><error type='wait'>\
             <unexpected-request xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></{kind}>"
        )
    };
    with_romeo(
        &Setup::open(),
        &[
            C("<iq type='get' id='1'><query xmlns='jabber:iq:roster'/></iq>"),
            S(&unexpected("1", "", "iq")),
            C(
                "<iq type='set' id='2' to='localhost'><session xmlns='urn:ietf:params:xml:ns:xmpp-session'/></iq>",
            ),
            S(&unexpected("2", " from='localhost'", "iq")),
            C("<message id='3' to='romeo@localhost' from='juliet@localhost'/>"),
            S(&unexpected("3", " from='romeo@localhost'", "message")),
            C("<iq type='result' id='4'/>"),
            C("<iq type='get' id='5'/>"),
            S(&refusal("5", "modify", "bad-request")),
        ],
    );
    for stanza in [
        "<message to='juliet@localhost'><body>hi</body></message>",
        "<message to='romeo@localhost/orchard'/>",
        "<iq type='get' id='1' to='juliet@localhost'><ping xmlns='urn:xmpp:ping'/></iq>",
        "<iq type='set' id='1' to='juliet@localhost'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>",
        "<presence/>",
    ] {
        let server = with_romeo(
            &Setup::open(),
            &[C(stanza), S(&stream_error("not-authorized"))],
        );
        assert!(server.closed, "{stanza}");
    }
}

#[test]
fn premature_and_unsupported_elements_are_rejected() {
    let failed = |condition: &str| {
        format!(
            "<failed xmlns='urn:xmpp:sm:3'><{condition} xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></failed>"
        )
    };
    let server = with_romeo(
        &Setup::open(),
        &[
            C("<enable xmlns='urn:xmpp:sm:3'/>"),
            S(&failed("unexpected-request")),
            C("<r xmlns='urn:xmpp:sm:3'/>"),
            S(&failed("unexpected-request")),
            C("<resume xmlns='urn:xmpp:sm:3' h='x'/>"),
            S(&failed("bad-request")),
            C("<inactive xmlns='urn:xmpp:csi:0'/>"),
            C(&bind("1", "<resource>orchard</resource>")),
            S(
                "<iq id='1' type='result'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'>\
               <jid>romeo@localhost/orchard</jid></bind></iq>",
            ),
        ],
    );
    assert!(server.established.is_some());
    with_romeo(
        &Setup::open(),
        &[C(ROMEO), S(&stream_error("unsupported-stanza-type"))],
    );
    with_romeo(
        &Setup::open(),
        &[
            C("<foo xmlns='bar'/>"),
            S(&stream_error("unsupported-stanza-type")),
        ],
    );
}

#[test]
fn resumption_succeeds_or_falls_back_to_bind() {
    let resume = "<resume xmlns='urn:xmpp:sm:3' previd='some-long-sm-id' h='7'/>";
    let server = with_romeo(&Setup::open(), &[C(resume)]);
    let established = server.established.expect("established");
    assert!(established.resumed && established.jid.as_str() == "romeo@localhost");
    assert_eq!(
        server.events.last().map(String::as_str),
        Some("resume some-long-sm-id of romeo@localhost from 7")
    );

    let setup = Setup {
        resume_error: Some((Condition::ItemNotFound, Some(9))),
        ..Setup::open()
    };
    let server = with_romeo(
        &setup,
        &[
            C(resume),
            S("<failed xmlns='urn:xmpp:sm:3' h='9'>\
               <item-not-found xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></failed>"),
            C(&bind("1", "<resource>balcony</resource>")),
            S(
                "<iq id='1' type='result'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'>\
               <jid>romeo@localhost/balcony</jid></bind></iq>",
            ),
        ],
    );
    assert!(!server.established.expect("established").resumed);

    let setup = Setup {
        resumption: false,
        ..Setup::open()
    };
    with_romeo(
        &setup,
        &[
            C(resume),
            S("<failed xmlns='urn:xmpp:sm:3'>\
               <feature-not-implemented xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></failed>"),
        ],
    );
}

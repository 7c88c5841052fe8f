use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;

#[test]
fn messages_and_stanzas_arrive() {
    let server = ProcessServer::start();
    server.account("juliet");
    server.account("romeo");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    let send = [
        "stanza",
        "sendMessage",
        "--from",
        "romeo@localhost",
        "--to",
        "juliet@localhost",
        "--body",
    ];
    let sent = server.ctl(&[&send[..], &["a < b & \"c\""]].concat()).done();
    let received = juliet.read_until("</message>");
    assert!(
        received.contains("<body>a &lt; b &amp; \"c\"</body>"),
        "{received}"
    );
    assert!(
        received.contains("from='romeo@localhost'") && received.contains("type='chat'"),
        "{received}"
    );
    let id = sent
        .trim_end()
        .strip_prefix("Sent, with id ")
        .expect("an id");
    assert!(received.contains(&format!("id='{id}'")), "{received}");

    let from_server = [
        "stanza",
        "sendMessage",
        "--from",
        "localhost",
        "--to",
        "juliet@localhost",
        "--body",
        "b",
    ];
    let result = server.json(&from_server);
    let id = result["stanza"]["sendMessage"]["id"]
        .as_str()
        .expect("an id");
    assert!(
        juliet
            .read_until("</message>")
            .contains(&format!("id='{id}'"))
    );

    let stanza = "<message from='romeo@localhost' to='juliet@localhost/balcony' id='n' type='headline'>\
                  <subject>News</subject></message>";
    assert_eq!(
        server
            .ctl(&["stanza", "sendStanza", "--stanza", stanza])
            .done(),
        "Sent, with id n\n"
    );
    assert!(
        juliet
            .read_until("</message>")
            .contains("<subject>News</subject>")
    );
}

/// A message sent on behalf of an account is treated as its own: its clients get carbons, and it is
/// archived.
#[test]
fn message_sent_for_an_account_is_carbon_copied_and_archived() {
    let server = ProcessServer::start();
    server.account("juliet");
    server.account("romeo");
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    romeo.appear();
    romeo.send("<iq type='set' id='c'><enable xmlns='urn:xmpp:carbons:2'/></iq>");
    romeo.read_until("id='c'");
    let send = [
        "stanza",
        "sendMessage",
        "--from",
        "romeo@localhost",
        "--to",
        "juliet@localhost",
        "--body",
    ];
    server.ctl(&[&send[..], &["- first point"]].concat()).done();
    let copy = romeo.read_until("</message>");
    assert!(
        copy.contains("<sent xmlns='urn:xmpp:carbons:2'>")
            && copy.contains("<body>- first point</body>"),
        "{copy}"
    );
    romeo.send("<iq type='set' id='m'><query xmlns='urn:xmpp:mam:2'/></iq>");
    let archive = romeo.read_until("</fin>");
    assert!(archive.contains("<body>- first point</body>"), "{archive}");
}

/// Like any other message, it is queued for an offline recipient.
#[test]
fn message_to_an_offline_user_is_queued() {
    let server = ProcessServer::start();
    server.account("juliet");
    let send = [
        "stanza",
        "sendMessage",
        "--from",
        "localhost",
        "--to",
        "juliet@localhost",
        "--body",
        "later",
    ];
    server.ctl(&send).done();
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    assert!(
        juliet
            .read_until("</message>")
            .contains("<body>later</body>")
    );
}

#[test]
fn message_to_a_refused_domain_names_the_policy() {
    let server = ProcessServer::start_with(&[("MEERKAT__S2S__POLICY", "refuse")]);
    let send = [
        "stanza",
        "sendMessage",
        "--from",
        "localhost",
        "--to",
        "romeo@montague.invalid",
        "--body",
        "b",
    ];
    assert_eq!(
        server.ctl(&send).refused(),
        "federation with montague.invalid is refused by s2s.policy or an [[s2s.remote]] entry"
    );
}

#[test]
fn the_operator_gets_the_error_that_a_client_would() {
    let server = ProcessServer::start();
    server.account("juliet");
    server.account("romeo");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.send(
        "<iq type='set' id='b'><block xmlns='urn:xmpp:blocking'><item jid='romeo@localhost'/></block></iq>",
    );
    juliet.read_until("id='b'");
    let send = [
        "stanza",
        "sendMessage",
        "--from",
        "romeo@localhost",
        "--to",
        "juliet@localhost",
        "--body",
        "b",
    ];
    assert_eq!(
        server.ctl(&send).refused(),
        "the stanza was rejected: service-unavailable"
    );
}

#[test]
fn invalid_stanzas_and_jids_are_rejected() {
    let server = ProcessServer::start();
    server.account("juliet");
    let message = |from: &str, to: &str, body: &str| {
        server.ctl(&[
            "stanza",
            "sendMessage",
            "--from",
            from,
            "--to",
            to,
            "--body",
            body,
        ])
    };
    let unknown = "there is no account nobody@localhost";
    assert_eq!(
        message("nobody@localhost", "juliet@localhost", "b").refused(),
        unknown
    );
    assert_eq!(
        message("juliet@localhost", "nobody@localhost", "b").refused(),
        unknown
    );
    let nowhere = "this server does not serve the domain nowhere";
    assert_eq!(
        message("juliet@localhost", "a@nowhere", "b").refused(),
        nowhere
    );
    assert_eq!(
        message("a@nowhere", "juliet@localhost", "b").refused(),
        nowhere
    );

    let stanza = |xml: &str| {
        server
            .ctl(&["stanza", "sendStanza", "--stanza", xml])
            .refused()
    };
    assert_eq!(
        stanza("<message to='juliet@localhost'/>"),
        "the stanza has no `from` attribute"
    );
    assert_eq!(
        stanza("<message from='localhost'/>"),
        "the stanza has no `to` attribute"
    );
    for bad in [
        "",
        "hello",
        "<message",
        "<message><!-- --></message>",
        "<presence/><presence/>",
        "<a/>",
    ] {
        assert!(stanza(bad).starts_with("invalid stanza: "), "{bad}");
    }
    let large = format!(
        "<message from='localhost' to='juliet@localhost'><body>{}</body></message>",
        "x".repeat(100_000)
    );
    let server = ProcessServer::start_with(&[("MEERKAT__LIMITS__STANZA_BYTES", "10000")]);
    let refused = server
        .ctl(&["stanza", "sendStanza", "--stanza", &large])
        .refused();
    assert_eq!(refused, "a stanza must be at most 10000 bytes");
}

#[test]
fn a_client_answers_an_iq() {
    let server = ProcessServer::start();
    server.account("juliet");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    let query = "<query xmlns='jabber:iq:version'/>";
    let iq = format!(
        "<iq type='get' id='v' from='localhost' to='juliet@localhost/balcony'>{query}</iq>"
    );
    let answering = std::thread::spawn(move || {
        for answer in [
            "type='result'><query xmlns='jabber:iq:version'><name>c</name></query></iq>",
            "type='error'/>",
        ] {
            let request = juliet.read_until("</iq>");
            let id = request
                .split("id='")
                .nth(1)
                .and_then(|rest| rest.split('\'').next())
                .expect("an id");
            juliet.send(&format!("<iq to='localhost' id='{id}' {answer}"));
        }
        juliet
    });
    let output = server
        .ctl(&["stanza", "sendStanza", "--stanza", &iq])
        .done();
    assert!(
        output.contains("type='result'") && output.contains("<name>c</name>"),
        "{output}"
    );
    assert!(
        output.contains("id='v'") && output.contains("from='juliet@localhost/balcony'"),
        "{output}"
    );
    let output = server.json(&["stanza", "sendStanza", "--stanza", &iq]);
    assert_eq!(output["stanza"]["sendStanza"]["id"], "v");
    let answer = output["stanza"]["sendStanza"]["answer"]
        .as_str()
        .expect("an answer");
    assert!(answer.contains("type='error'"), "{answer}");
    let _juliet = answering.join().expect("the client responded");

    let refused = |from: &str, to: &str| {
        let iq = format!("<iq type='get' id='v' from='{from}' to='{to}'>{query}</iq>");
        server
            .ctl(&["stanza", "sendStanza", "--stanza", &iq])
            .refused()
    };
    assert_eq!(
        refused("localhost", "juliet@localhost/away"),
        "there is no session juliet@localhost/away"
    );
}

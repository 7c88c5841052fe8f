//! Spam reports (XEP-0377), from the block request to the operator's terminal.

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use serde_json::{Value, json};

fn report(client: &mut BlockingClient, jid: &str, report: &str) {
    client.send(&format!(
        "<iq type='set' id='block'><block xmlns='urn:xmpp:blocking'><item jid='{jid}'>{report}</item></block></iq>"
    ));
    let answer = client.read_until("/>");
    assert!(answer.contains("type='result'"), "{answer}");
}

/// Returns the reports sorted by JID and without times, because two reports can have the same
/// timestamp.
fn list(server: &ProcessServer, options: &[&str]) -> Vec<Value> {
    let mut answer = server.json(&[&["report", "list"], options].concat());
    let Value::Array(mut reports) = answer["report"]["list"].take() else {
        panic!("no list")
    };
    assert!(
        reports.is_sorted_by_key(|report| report["time"].to_string()),
        "{reports:?}"
    );
    for report in &mut reports {
        report
            .as_object_mut()
            .and_then(|fields| fields.remove("time"))
            .expect("a time");
    }
    reports.sort_by_key(|report| report["jid"].to_string());
    reports
}

#[test]
fn reports_are_listed_filtered_and_deleted() {
    let server = ProcessServer::start();
    server.account("juliet");
    server.account("romeo");
    assert_eq!(server.ctl(&["report", "list"]).done(), "");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    let current = "<report xmlns='urn:xmpp:reporting:1' reason='urn:xmpp:reporting:spam'><text>Sells poison</text>\
        <stanza-id xmlns='urn:xmpp:sid:0' by='juliet@localhost' id='s1'/></report>";
    report(&mut juliet, "apothecary@mantua.example", current);
    report(&mut juliet, "paris@verona.example", "");
    report(
        &mut romeo,
        "tybalt@verona.example",
        "<report xmlns='urn:xmpp:reporting:0'><abuse/></report>",
    );

    let spam = json!({
        "reporter": "juliet@localhost", "jid": "apothecary@mantua.example", "reason": "spam",
        "text": "Sells poison", "stanzaIds": ["s1"],
    });
    let abuse = json!({
        "reporter": "romeo@localhost", "jid": "tybalt@verona.example", "reason": "abuse", "text": "", "stanzaIds": [],
    });
    assert_eq!(list(&server, &[]), [spam, abuse.clone()]);
    assert_eq!(
        list(&server, &["--limit", "1"]),
        std::slice::from_ref(&abuse)
    );
    assert_eq!(
        list(&server, &["--jid", "verona.example"]),
        std::slice::from_ref(&abuse)
    );
    let text = server
        .ctl(&["report", "list", "--jid", "apothecary@mantua.example"])
        .done();
    let line = "juliet@localhost reported apothecary@mantua.example, reason \"spam\", text \"Sells poison\", \
        stanza IDs [\"s1\"]\n";
    assert_eq!(text.split_once("  ").map(|(_time, rest)| rest), Some(line));

    let delete = ["report", "delete", "--jid", "mantua.example"];
    assert_eq!(server.ctl(&delete).done(), "Reports deleted: 1\n");
    assert_eq!(
        server.ctl(&delete).refused(),
        "there is no report about mantua.example"
    );
    assert_eq!(list(&server, &[]), [abuse]);
    server
        .ctl(&["account", "removeUser", "--user", "romeo@localhost"])
        .done();
    assert_eq!(server.ctl(&["report", "list"]).done(), "");
}

#[test]
fn an_account_keeps_its_newest_reports_and_one_for_each_jid() {
    let server =
        ProcessServer::start_with(&[("MEERKAT__MODULES__BLOCKING__REPORTS_PER_ACCOUNT", "2")]);
    server.account("juliet");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    let long = format!(
        "<report xmlns='urn:xmpp:reporting:1'><text>{}</text></report>",
        "é".repeat(3_000)
    );
    for jid in ["a.example", "b.example", "c.example", "c.example"] {
        report(&mut juliet, jid, &long);
    }
    let kept = |jid: &str| {
        let text = "é".repeat(1_000);
        json!({ "reporter": "juliet@localhost", "jid": jid, "reason": "unspecified", "text": text, "stanzaIds": [] })
    };
    assert_eq!(list(&server, &[]), [kept("b.example"), kept("c.example")]);
}

#[test]
fn the_text_of_a_report_cannot_control_the_terminal() {
    let server = ProcessServer::start();
    server.account("juliet");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    let text = "<text>a&#x9b;2J&#10;b&#13;&#x202e;\"&lt;c&gt;</text>";
    report(
        &mut juliet,
        "a.example",
        &format!("<report xmlns='urn:xmpp:reporting:1' reason='x'>{text}</report>"),
    );
    for options in [&["report", "list"][..], &["report", "list", "--json"]] {
        let printed = server.ctl(options).done();
        assert!(
            printed.contains(r#""a\u009b2J\nb\r\u202e\"<c>""#),
            "{printed}"
        );
        assert_eq!(printed.lines().count(), 1, "{printed}");
    }
    assert_eq!(list(&server, &[])[0]["text"], "a\u{9b}2J\nb\r\u{202e}\"<c>");
}

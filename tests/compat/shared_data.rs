//! The records of `tests/compat/shared_data.py`. The transcript shows groups, block lists, bans and
//! conversations; these checks cover the effects that no command prints.

use std::path::Path;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use serde_json::Value;

use crate::compat::recorded::text;

pub fn is_recorded(version: &Path) -> bool {
    version.join("sqlite-shared.json").is_file()
}

pub fn is_in_effect(server: &ProcessServer, version: &Path, store: &str) {
    let values = text(version, &format!("{store}-shared.json"));
    let values: Value = serde_json::from_str(&values).expect("JSON");
    let value = |key: &str| values[key].as_str().expect("a string");

    // The group's reach level applies.
    let mut balthasar = BlockingClient::login(server.client_port(), "balthasar", "street");
    balthasar.send("<message to='romeo@localhost' type='chat'><body>News</body></message>");
    balthasar.read_until("<not-allowed ");

    // The occupant ID depends on the stored key, and on the marker of the first deletion.
    let join = "<x xmlns='http://jabber.org/protocol/muc'/>";
    balthasar.send(&format!(
        "<presence to='servants@conference.localhost/Balthasar'>{join}</presence>"
    ));
    let presence = balthasar.read_until("</presence>");
    assert!(presence.contains(value("occupantId")), "{presence}");

    let refusal = register(server, value("invitation"), "sampson");
    assert!(
        refusal.contains("type='error'"),
        "a deleted name: {refusal}"
    );
    let reply = register(server, value("invitation"), "gregory");
    assert!(reply.contains("type='result'"), "{reply}");
    let group = [
        "group",
        "details",
        "--domain",
        "localhost",
        "--name",
        "Servants",
    ];
    let group = server.json(&group).to_string();
    assert!(group.contains("gregory"), "{group}");
}

/// Registers with an invitation (XEP-0445), and returns the start tag of the reply.
fn register(server: &ProcessServer, token: &str, name: &str) -> String {
    let mut client = BlockingClient::connected(server.client_port(), "localhost");
    let mut request = |id: &str, payload: String| {
        client.send(&format!("<iq type='set' id='{id}'>{payload}</iq>"));
        client.read_until("<iq ");
        client.read_until(">")
    };
    let preauth = format!("<preauth xmlns='urn:xmpp:pars:0' token='{token}'/>");
    let reply = request("token", preauth);
    assert!(reply.contains("type='result'"), "{reply}");
    let fields = format!("<username>{name}</username><password>a long secret</password>");
    request(
        "account",
        format!("<query xmlns='jabber:iq:register'>{fields}</query>"),
    )
}

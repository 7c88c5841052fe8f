//! The records of `tests/compat/app_data.py`. An export shows that they are stored; these checks
//! show that the server still interprets them correctly.

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;

const ROOM: &str = "feast@conference.localhost";

pub fn is_in_effect(server: &ProcessServer) {
    let login = |name, resource| BlockingClient::login(server.client_port(), name, resource);
    let mut capulet = login("capulet", "hall");
    let mut peter = login("peter", "kitchen");

    let archive = send_iq(
        &mut capulet,
        "type='set'",
        "<query xmlns='urn:xmpp:mam:2'/>",
    );
    assert!(
        archive.contains("<retracted ") && !archive.contains("baggage"),
        "{archive}"
    );
    let inbox = send_iq(
        &mut capulet,
        "type='get'",
        "<inbox xmlns='urn:xmpp:inbox:1'/>",
    );
    assert!(
        inbox.contains("Thursday") && !inbox.contains("Wednesday"),
        "{inbox}"
    );

    // The request reads the list of earlier profile files.
    let avatar = "<request xmlns='urn:xmpp:http:upload:0' filename='new.png' size='7'>\
                  <profile xmlns='urn:xmpp:http:upload:purpose:0'/></request>";
    let slot = send_iq(&mut capulet, "type='get' to='upload.localhost'", avatar);
    assert!(slot.contains("<put "), "{slot}");

    let history = send_iq(
        &mut capulet,
        &format!("type='set' to='{ROOM}'"),
        "<query xmlns='urn:xmpp:mam:2'/>",
    );
    assert!(
        history.contains("affiliation='owner'") && history.contains("role='moderator'"),
        "{history}"
    );
    let form = send_iq(
        &mut peter,
        &format!("type='get' to='{ROOM}'"),
        "<query xmlns='jabber:iq:register'/>",
    );
    let switch = form
        .split_once("}offline")
        .and_then(|(_, rest)| rest.split_once("</field>"));
    assert!(
        switch.is_some_and(|(field, _)| field.ends_with("<value>1</value>")),
        "{form}"
    );

    // The default privacy list denies messages from a roster group.
    let mut mercutio = login("mercutio", "street");
    mercutio.send("<message to='capulet@localhost' type='chat'><body>A plague</body></message>");
    assert!(
        mercutio
            .read_until("</message>")
            .contains("<service-unavailable ")
    );

    // The push registration has an encryption key.
    let mut service = login("herald", "push");
    peter.send(
        "<message to='capulet@localhost' type='chat'><body>Supper is served</body></message>",
    );
    let notification = service.read_until("</iq>");
    assert!(
        notification.contains("<encrypted xmlns='tigase:push:encrypt:0'"),
        "{notification}"
    );
}

/// Sends an IQ and returns everything received up to the end of the response. A ping marks that
/// end.
pub fn send_iq(client: &mut BlockingClient, attributes: &str, payload: &str) -> String {
    client.send(&format!("<iq {attributes} id='request'>{payload}</iq>"));
    let received = client.read_until("id='request'");
    client.send("<iq type='get' id='end'><ping xmlns='urn:xmpp:ping'/></iq>");
    received + &client.read_until("id='end'")
}

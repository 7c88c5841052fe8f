//! Upload URLs for the web client at http://localhost, where a browser would refuse the self-signed
//! certificate.

use std::io::{Read, Write};
use std::net::TcpStream;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::http::http_request;
use meerkat_tests::process::server::ProcessServer;

const LOGIN: &str =
    "<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>AGp1bGlldABzZWNyZXQ=</auth>";
const BIND: &str = "<iq xmlns='jabber:client' type='set' id='b'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/></iq>";

fn slot_request(domain: &str) -> String {
    format!(
        "<iq xmlns='jabber:client' type='get' id='s' to='upload.{domain}'>\
         <request xmlns='urn:xmpp:http:upload:0' filename='a.txt' size='6'/></iq>"
    )
}

fn attribute(xml: &str, start: &str) -> String {
    let value = xml
        .split(start)
        .nth(1)
        .and_then(|rest| rest.split('\'').next());
    value
        .unwrap_or_else(|| panic!("no {start} in {xml}"))
        .replace("&amp;", "&")
}

fn urls(slot: &str) -> [String; 2] {
    ["<put url='", "<get url='"].map(|start| attribute(slot, start))
}

fn connect(server: &ProcessServer) -> TcpStream {
    let address = server.json(&["status"])["server"]["status"]["http"][0]["address"].clone();
    let stream = TcpStream::connect(address.as_str().expect("an address")).expect("a connection");
    stream
        .set_read_timeout(Some(std::time::Duration::from_mins(1)))
        .expect("a timeout");
    stream
}

fn read_until(stream: &mut TcpStream, end: &str) -> String {
    let mut text = String::new();
    while !text.contains(end) {
        let mut buffer = [0; 4096];
        let read = stream.read(&mut buffer).expect("a response");
        assert_ne!(read, 0, "no {end} in {text}");
        text.push_str(&String::from_utf8_lossy(&buffer[..read]));
    }
    text
}

fn over_websocket(server: &ProcessServer, host: &str, domain: &str) -> [String; 2] {
    let mut stream = connect(server);
    let handshake = format!(
        "GET /ws-xmpp HTTP/1.1\r\nHost: {host}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
         Sec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: xmpp\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"
    );
    stream.write_all(handshake.as_bytes()).expect("sent");
    read_until(&mut stream, "\r\n\r\n");
    let mut exchange = |xml: &str, end: &str| {
        let length = match u8::try_from(xml.len()) {
            Ok(short @ ..126) => vec![0x80 | short],
            _ => [&[0x80_u8 | 126][..], &(xml.len() as u16).to_be_bytes()].concat(),
        };
        stream
            .write_all(&[&[0x81_u8][..], &length, &[0; 4], xml.as_bytes()].concat())
            .expect("sent");
        read_until(&mut stream, end)
    };
    let open =
        format!("<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='{domain}' version='1.0'/>");
    for (xml, end) in [
        (&*open, "features>"),
        (LOGIN, "<success"),
        (&*open, "features>"),
        (BIND, "</iq>"),
    ] {
        exchange(xml, end);
    }
    urls(&exchange(&slot_request(domain), "</slot>"))
}

fn over_bosh(server: &ProcessServer, host: &str) -> [String; 2] {
    let mut rid = 0;
    let mut post = |attributes: &str, payload: &str| {
        rid += 1;
        let body = format!(
            "<body xmlns='http://jabber.org/protocol/httpbind' xmlns:xmpp='urn:xmpp:xbosh' rid='{rid}' {attributes}>\
             {payload}</body>"
        );
        let head = format!(
            "POST /http-bind HTTP/1.1\r\nHost: {host}\r\nContent-Length: {}\r\n\r\n",
            body.len()
        );
        let mut stream = connect(server);
        stream.write_all((head + &body).as_bytes()).expect("sent");
        read_until(&mut stream, "</body>")
    };
    let created = post(
        "to='localhost' wait='10' hold='1' ver='1.6' xmpp:version='1.0'",
        "",
    );
    let sid = format!("sid='{}'", attribute(&created, " sid='"));
    post(&sid, LOGIN);
    post(&format!("{sid} to='localhost' xmpp:restart='true'"), "");
    post(&sid, BIND);
    urls(&post(&sid, &slot_request("localhost")))
}

#[track_caller]
fn assert_below(urls: &[String; 2], base: &str) {
    assert!(
        urls.iter().all(|url| url.starts_with(base)),
        "{urls:?} are not below {base}"
    );
}

#[test]
fn only_a_local_page_gets_plain_urls() {
    let server =
        ProcessServer::start_with(&[("MEERKAT__GENERAL__HOSTS", "localhost,example.test")]);
    server.account("juliet");
    let register = [
        "account",
        "registerUser",
        "--domain",
        "example.test",
        "--username",
        "juliet",
    ];
    server.ctl_with_input(&register, "secret\n").done();
    // The port is the one that the browser used, as with `docker run -p 8080:5280`.
    let [put, get] = over_websocket(&server, "localhost:8080", "localhost");
    let path = |url: &str| {
        url.strip_prefix("http://localhost:8080")
            .expect("the page's origin")
            .to_owned()
    };
    assert_eq!(http_request(&server, "PUT", &path(&put), "tototo"), "201");
    assert_eq!(http_request(&server, "GET", &path(&get), ""), "200");
    assert_below(
        &over_websocket(&server, "[::1]:5280", "localhost"),
        "http://[::1]:5280/upload/",
    );
    assert_below(
        &over_bosh(&server, "127.0.0.1:5280"),
        "http://127.0.0.1:5280/upload/",
    );

    assert_below(
        &over_websocket(&server, "chat.example.test", "localhost"),
        "https://localhost:",
    );
    // By default nginx sends the address of its upstream as the host.
    assert_below(
        &over_websocket(&server, "127.0.0.1:5280", "example.test"),
        "https://example.test:",
    );
    let mut native = BlockingClient::login(server.client_port(), "juliet", "balcony");
    native.send(&slot_request("localhost"));
    assert_below(&urls(&native.read_until("</slot>")), "https://localhost:");
}

#[test]
fn a_configured_url_applies_to_a_local_page() {
    let server = ProcessServer::start_with(&[(
        "MEERKAT__MODULES__UPLOAD__BASE_URL",
        "https://files.example.test",
    )]);
    server.account("juliet");
    assert_below(
        &over_websocket(&server, "localhost:5280", "localhost"),
        "https://files.example.test/upload/",
    );
}

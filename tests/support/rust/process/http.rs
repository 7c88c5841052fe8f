//! Upload slots, and requests to a server's HTTP port.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpStream};

use crate::client::BlockingClient;
use crate::process::server::ProcessServer;
use crate::wait::TIMEOUT;

/// Sends an HTTP request and returns the response's status code.
pub fn http_request(server: &ProcessServer, method: &str, path: &str, body: &str) -> String {
    let http = server.json(&["status"])["server"]["status"]["http"][0]["address"].clone();
    let mut stream = TcpStream::connect(http.as_str().expect("an address")).expect("a connection");
    let length = body.len();
    let head = format!(
        "{method} {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: {length}\r\n\r\n"
    );
    stream.write_all((head + body).as_bytes()).expect("sent");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");
    answer.split(' ').nth(1).expect("a status").to_owned()
}

/// Sends a GET request to the server's first listener of this kind. Returns the whole response.
pub fn get(server: &ProcessServer, listener: &str, path: &str) -> String {
    let status = server.json(&["status"]);
    // A metrics listener is reported as a plain address, and the others as objects.
    let entry = &status["server"]["status"][listener][0];
    let address = entry.get("address").unwrap_or(entry).as_str();
    let address: SocketAddr = address.expect("a listener").parse().expect("an address");
    let mut stream =
        TcpStream::connect((Ipv4Addr::LOCALHOST, address.port())).expect("a connection");
    stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    let request = format!("GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).expect("sent");
    let mut response = String::new();
    stream.read_to_string(&mut response).expect("a response");
    response
}

/// Requests an upload slot and returns the paths of its PUT and GET URLs.
pub fn slot(server: &ProcessServer, file: &str, size: u64) -> (String, String) {
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.send(&format!(
        "<iq type='get' id='s' to='upload.localhost'>\
         <request xmlns='urn:xmpp:http:upload:0' filename='{file}' size='{size}'/></iq>"
    ));
    let answer = juliet.read_until("</iq>");
    let url = |name: &str| {
        let after = answer
            .split(&format!("<{name} url='"))
            .nth(1)
            .expect("a URL");
        let url = after
            .split('\'')
            .next()
            .expect("its end")
            .replace("&amp;", "&");
        url[url.find("/upload/").expect("a path")..].to_owned()
    };
    (url("put"), url("get"))
}

//! Upload slots, and requests to a server's HTTP port.

use std::io::{Read, Write};
use std::net::TcpStream;

use crate::client::BlockingClient;
use crate::process::server::ProcessServer;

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

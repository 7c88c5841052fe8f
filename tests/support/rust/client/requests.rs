//! The XML of stream negotiation, for tests that pipeline it or examine the answers themselves.

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use xmpp_core::ns::{BIND, SASL, SM};

use crate::xml::{CLIENT, STREAM};

pub fn header(domain: &str) -> String {
    format!("<stream:stream xmlns='{CLIENT}' xmlns:stream='{STREAM}' to='{domain}' version='1.0'>")
}

pub fn plain(name: &str, password: &str) -> String {
    let message = BASE64.encode(format!("\0{name}\0{password}"));
    format!("<auth xmlns='{SASL}' mechanism='PLAIN'>{message}</auth>")
}

/// Returns the payload of the IQ.
pub fn bind(resource: &str) -> String {
    format!("<bind xmlns='{BIND}'><resource>{resource}</resource></bind>")
}

pub fn enable(attributes: &str) -> String {
    format!("<enable xmlns='{SM}' {attributes}/>")
}

pub fn resume(id: &str, h: u64) -> String {
    format!("<resume xmlns='{SM}' previd='{id}' h='{h}'/>")
}

//! Recognizes this tool's requests by their first and last bytes, and answers them from templates.

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use memchr::{memchr, memmem};

use crate::error::{LoadError, Result};
use crate::xmpp::login::{SASL, sasl_text};
use crate::xmpp::scan;
use crate::xmpp::scram::{self, Algorithm, Keys};

const MESSAGE_START: &[u8] = b"<message to='";
const MESSAGE_END: &[u8] = b"</message>";
/// The start and end of every other request. The first match applies.
const STEPS: [(&str, &str, Step); 7] = [
    ("<?xml", "streams'>", Step::Open),
    ("<auth", "</auth>", Step::Auth),
    ("<response", "</response>", Step::Proof),
    ("<iq type='set' id='bind'", "</iq>", Step::Bind),
    ("<iq", "</iq>", Step::Ping),
    ("<presence/", ">", Step::Presence),
    ("</stream:stream", ">", Step::Close),
];
/// All accounts share one salt, so the server derives one key, at startup.
const SALT: &str = "Zmxvb3I=";
const ITERATIONS: u32 = 4096;

/// A complete unit of a client's input.
#[derive(Debug, PartialEq, Eq)]
pub enum Request<'a> {
    /// All complete messages of a read. Each of this tool's senders has one recipient, so only the
    /// first message's address is read.
    Messages { user: &'a [u8], bytes: &'a [u8] },
    /// Any other element.
    Step(Step, &'a [u8]),
}

/// A step of a login or logout.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    Open,
    Auth,
    Proof,
    Bind,
    Presence,
    Ping,
    Close,
}

/// The state of a connection's login.
#[derive(Default)]
pub struct Login {
    /// The user name. Empty before SASL.
    pub user: String,
    /// The SCRAM messages so far, which the server signs (RFC 5802, section 3).
    transcript: String,
}

/// Builds the responses to [`Step`]s.
pub struct Responder {
    keys: Keys,
}

impl Request<'_> {
    /// Returns the first request and the input after it, or `None` if the request is incomplete.
    pub fn split(input: &[u8]) -> Result<Option<(Request<'_>, &[u8])>> {
        if let Some(address) = input.strip_prefix(MESSAGE_START) {
            let Some(last) = memmem::rfind(input, MESSAGE_END) else {
                return Ok(None);
            };
            let at = memchr(b'@', address).ok_or(LoadError::Framing("a message has no user"))?;
            let user = &address[..at];
            let (bytes, rest) = input.split_at(last + MESSAGE_END.len());
            return Ok(Some((Request::Messages { user, bytes }, rest)));
        }
        // Every start in `STEPS` lies within the first tag.
        if memchr(b'>', input).is_none() {
            return Ok(None);
        }
        let (_, end, step) = STEPS
            .into_iter()
            .find(|(start, ..)| input.starts_with(start.as_bytes()))
            .ok_or(LoadError::Framing("an unsupported element"))?;
        Ok(memmem::find(input, end.as_bytes()).map(|position| {
            let (element, rest) = input.split_at(position + end.len());
            (Request::Step(step, element), rest)
        }))
    }
}

impl Responder {
    /// Derives the SCRAM keys of `password`.
    pub fn new(password: &str) -> Result<Responder> {
        let keys = scram::derive(Algorithm::Sha1, password, SALT, ITERATIONS)?;
        Ok(Responder { keys })
    }

    /// Returns the response to `element`.
    pub fn respond(&self, step: Step, element: &[u8], login: &mut Login) -> Result<String> {
        Ok(match step {
            Step::Open if login.user.is_empty() => header(&format!(
                "<mechanisms xmlns='{SASL}'><mechanism>SCRAM-SHA-1</mechanism></mechanisms>"
            )),
            Step::Open => header(
                "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/><sm xmlns='urn:xmpp:sm:3'/>",
            ),
            Step::Auth => challenge(&sasl_text(element, "auth")?, login)?,
            Step::Proof => self.success(&sasl_text(element, "response")?, login)?,
            Step::Bind => format!(
                "<iq type='result' id='bind'><bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'>\
                 <jid>{}@localhost/floor</jid></bind></iq>",
                login.user
            ),
            Step::Presence => "<presence/>".into(),
            Step::Ping => {
                let id = scan::attribute_text(element, "id").unwrap_or_default();
                format!("<iq type='result' id='{id}'/>")
            }
            Step::Close => "</stream:stream>".into(),
        })
    }

    fn success(&self, response: &str, login: &Login) -> Result<String> {
        let (without_proof, _) = response
            .split_once(",p=")
            .ok_or(LoadError::Scram("the response has no proof"))?;
        let signed = format!("{},{without_proof}", login.transcript);
        let signature = self.keys.server_signature(Algorithm::Sha1, &signed);
        let last = BASE64.encode(format!("v={signature}"));
        Ok(format!("<success xmlns='{SASL}'>{last}</success>"))
    }
}

fn header(features: &str) -> String {
    format!(
        "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' \
         version='1.0'><stream:features>{features}</stream:features>"
    )
}

fn challenge(first: &str, login: &mut Login) -> Result<String> {
    let (user, nonce) = first
        .strip_prefix("n,,n=")
        .and_then(|rest| rest.split_once(",r="))
        .ok_or(LoadError::Scram("the first message is malformed"))?;
    let challenge = format!("r={nonce}floor,s={SALT},i={ITERATIONS}");
    login.user = user.into();
    login.transcript = format!("n={user},r={nonce},{challenge}");
    let challenge = BASE64.encode(challenge);
    Ok(format!("<challenge xmlns='{SASL}'>{challenge}</challenge>"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn complete_messages_are_one_request() {
        let two =
            "<message to='juliet@localhost'>1</message><message to='juliet@localhost'>2</message>";
        for rest in [
            "",
            "<message to='juliet@localhost'>3</mess",
            "</stream:stream>",
        ] {
            let input = format!("{two}{rest}");
            let expected = Request::Messages {
                user: b"juliet",
                bytes: two.as_bytes(),
            };
            let split = Request::split(input.as_bytes()).unwrap();
            assert_eq!(split, Some((expected, rest.as_bytes())));
        }
    }

    #[test]
    fn incomplete_request_waits_for_more_input() {
        for request in [
            "<message to='juliet@localhost'><body/></message>",
            "<iq type='set' id='bind'><bind/></iq>",
            "<presence/>",
            "</stream:stream>",
        ] {
            let request = request.as_bytes();
            for length in 0..request.len() {
                assert_eq!(Request::split(&request[..length]).unwrap(), None);
            }
            assert!(Request::split(request).unwrap().is_some());
        }
    }

    #[test]
    fn unsupported_element_is_an_error() {
        assert!(Request::split(b"<enable xmlns='urn:xmpp:sm:3'/>").is_err());
    }
}

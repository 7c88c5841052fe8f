//! A client stream that may be refused or closed at any point. A refusal is a result, and only
//! silence or invalid XML is an error.

use std::time::Duration;

use aws_lc_rs::hmac;
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_tests::client::{Client, requests};
use meerkat_tests::xml::{Node, Received, STREAM};
use xmpp_core::ns::{SASL, SM};

pub type Outcome<T = ()> = Result<T, String>;

const SASL2: &str = "urn:xmpp:sasl:2";
const FAST: &str = "urn:xmpp:fast:0";
const HASHED_TOKEN: &str = "HT-SHA-256-NONE";
/// The limit for an answer, on the paused clock.
const TIMEOUT: Duration = Duration::from_secs(30);

pub enum Credential<'a> {
    Password(&'a str),
    Token(&'a str),
    /// The certificate of the connection.
    Certificate,
}

/// The state with which a session is resumed (XEP-0198).
#[derive(Clone)]
pub struct Resumption {
    id: String,
    received: u32,
}

pub struct Stream {
    client: Client,
    domain: &'static str,
    /// The stream's name in the trace, if there is one.
    traced_as: Option<String>,
    /// The stanzas that arrived and answered no request.
    pub unread: Vec<Node>,
    pub resumption: Option<Resumption>,
    pub is_closed: bool,
    /// Distinguishes the phones of an account.
    pub phone: usize,
}

impl Stream {
    pub async fn open(
        client: Client,
        domain: &'static str,
        traced_as: Option<String>,
    ) -> Outcome<Stream> {
        let mut stream = Stream {
            client,
            domain,
            traced_as,
            unread: Vec::new(),
            resumption: None,
            is_closed: false,
            phone: 0,
        };
        stream.restart().await?;
        Ok(stream)
    }

    async fn restart(&mut self) -> Outcome {
        self.client.restart();
        let header = requests::header(self.domain);
        self.ask(&header, is_features).await.map(drop)
    }

    /// Tries a password. Only a stream that goes on to bind needs the restart of `authenticate`.
    pub async fn try_password(&mut self, user: &str, password: &str) -> Outcome<bool> {
        let request = requests::plain(user, password);
        let answer = self.ask(&request, |node| node.ns == SASL).await?;
        Ok(answer.is_some_and(|answer| answer.name == "success"))
    }

    pub async fn authenticate(&mut self, user: &str, password: &str) -> Outcome<bool> {
        let is_accepted = self.try_password(user, password).await?;
        if is_accepted {
            self.restart().await?;
        }
        Ok(is_accepted)
    }

    pub async fn authenticate_by_certificate(&mut self) -> Outcome<bool> {
        let request = format!("<auth xmlns='{SASL}' mechanism='EXTERNAL'>=</auth>");
        let answer = self.ask(&request, |node| node.ns == SASL).await?;
        let is_accepted = answer.is_some_and(|answer| answer.name == "success");
        if is_accepted {
            self.restart().await?;
        }
        Ok(is_accepted)
    }

    /// Authenticates by SASL2, and returns `<success/>`. If it binds with a password, it also
    /// requests a token.
    pub async fn authenticate_phone(
        &mut self,
        user: &str,
        credential: Credential<'_>,
        binds: bool,
    ) -> Outcome<Option<Node>> {
        let (mechanism, response, fast) = match credential {
            Credential::Password(password) => (
                "PLAIN",
                format!("\0{user}\0{password}").into_bytes(),
                binds
                    .then(|| format!("<request-token xmlns='{FAST}' mechanism='{HASHED_TOKEN}'/>")),
            ),
            Credential::Certificate => (
                "EXTERNAL",
                format!("{user}@{}", self.domain).into_bytes(),
                None,
            ),
            Credential::Token(token) => {
                let key = hmac::Key::new(hmac::HMAC_SHA256, token.as_bytes());
                let proof = hmac::sign(&key, b"Initiator");
                (
                    HASHED_TOKEN,
                    [user.as_bytes(), b"\0", proof.as_ref()].concat(),
                    Some(format!("<fast xmlns='{FAST}'/>")),
                )
            }
        };
        let request = format!(
            "<authenticate xmlns='{SASL2}' mechanism='{mechanism}'>\
             <initial-response>{}</initial-response>\
             <user-agent id='d4565fa7-4d72-4749-b3d3-{:012}'/>{}{}</authenticate>",
            BASE64.encode(response),
            self.phone,
            fast.unwrap_or_default(),
            if binds {
                "<bind xmlns='urn:xmpp:bind:0'/>"
            } else {
                ""
            },
        );
        let answer = self.ask(&request, |node| node.ns == SASL2).await?;
        let success = answer.filter(|answer| answer.name == "success");
        if success.is_some() {
            self.until(is_features).await?;
        }
        Ok(success)
    }

    pub async fn bind(&mut self, resource: &str) -> Outcome<bool> {
        let request = requests::bind(resource);
        self.set(self.domain, &request).await
    }

    /// Enables resumption, and sends initial presence.
    pub async fn go_online(&mut self) -> Outcome {
        let request = requests::enable("resume='true'");
        let answer = self.ask(&request, |node| node.ns == SM).await?;
        let id = answer.as_ref().and_then(|answer| answer.attribute("id"));
        let id = id
            .ok_or("a new session cannot enable resumption")?
            .to_owned();
        self.resumption = Some(Resumption { id, received: 0 });
        self.send("<presence/>").await;
        Ok(())
    }

    pub async fn resume(&mut self, session: Resumption) -> Outcome<bool> {
        let Resumption { id, received } = &session;
        let request = requests::resume(id, u64::from(*received));
        let answer = self.ask(&request, |node| node.ns == SM).await?;
        self.resumption = Some(session);
        Ok(answer.is_some_and(|answer| answer.name == "resumed"))
    }

    /// Closes the stream, and waits until the server has done so too.
    pub async fn close(&mut self) -> Outcome {
        self.ask("</stream:stream>", |_| false).await.map(drop)
    }

    /// Returns whether the server accepts an IQ of type `set`.
    pub async fn set(&mut self, to: &str, payload: &str) -> Outcome<bool> {
        Ok(self.request("set", to, payload).await?.is_some())
    }

    /// Returns the result of an IQ, or `None` if it is refused.
    pub async fn request(&mut self, type_: &str, to: &str, payload: &str) -> Outcome<Option<Node>> {
        let request = format!("<iq type='{type_}' id='request' to='{to}'>{payload}</iq>");
        let is_answer = |node: &Node| node.name == "iq" && node.attribute("id") == Some("request");
        let answer = self.ask(&request, is_answer).await?;
        Ok(answer.filter(|answer| answer.attribute("type") == Some("result")))
    }

    /// Answers an IQ with an empty result.
    pub async fn confirm(&mut self, request: &Node) {
        let [id, from] = ["id", "from"].map(|name| request.attribute(name).unwrap_or_default());
        self.send(&format!("<iq type='result' id='{id}' to='{from}'/>"))
            .await;
    }

    /// Returns the answer, or `None` if the server closes the stream instead.
    pub async fn ask(
        &mut self,
        text: &str,
        is_answer: impl Fn(&Node) -> bool,
    ) -> Outcome<Option<Node>> {
        self.send(text).await;
        let answer = self.until(is_answer).await;
        answer.map_err(|error| format!("{error}, after {text}"))
    }

    /// A failed write means that the server has closed the stream, which the next read reports.
    pub async fn send(&mut self, text: &str) {
        if let Some(name) = &self.traced_as {
            println!("{name} > {text}");
        }
        self.client.send(text).await;
    }

    /// Returns the unread stanzas, including all that have arrived by now.
    pub async fn drain(&mut self) -> Outcome<Vec<Node>> {
        while let Some(node) = self.next(Duration::ZERO).await? {
            self.unread.push(node);
        }
        Ok(std::mem::take(&mut self.unread))
    }

    async fn until(&mut self, is_answer: impl Fn(&Node) -> bool) -> Outcome<Option<Node>> {
        loop {
            match self.next(TIMEOUT).await? {
                Some(node) if is_answer(&node) => return Ok(Some(node)),
                Some(node) => self.unread.push(node),
                None if self.is_closed => return Ok(None),
                None => return Err("the server does not answer".to_owned()),
            }
        }
    }

    async fn next(&mut self, within: Duration) -> Outcome<Option<Node>> {
        while !self.is_closed {
            let Some(received) = self.client.receive(within).await? else {
                break;
            };
            if let Some(name) = &self.traced_as {
                println!("{name} < {received}");
            }
            match (received, &mut self.resumption) {
                (Received::Header(_), _) => {}
                (Received::Close | Received::End, _) => self.is_closed = true,
                (Received::Element(node), Some(session)) if node.is("r", SM) => {
                    let answer = format!("<a xmlns='{SM}' h='{}'/>", session.received);
                    self.send(&answer).await;
                }
                (Received::Element(node), session) => {
                    if let Some(session) = session {
                        session.received += u32::from(node.is_stanza());
                    }
                    return Ok(Some(node));
                }
            }
        }
        Ok(None)
    }
}

fn is_features(node: &Node) -> bool {
    node.is("features", STREAM)
}

/// Returns the element and all elements within it.
pub fn descendants(node: &Node) -> Vec<&Node> {
    let within = node.elements().flat_map(descendants);
    std::iter::once(node).chain(within).collect()
}

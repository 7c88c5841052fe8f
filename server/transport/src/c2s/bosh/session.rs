//! One BOSH session: turns requests into a stream in `rid` order, and the stream's output into
//! responses.
//!
//! At most one request is held, and content is always sent on the newest. The client therefore
//! sends a new request after each response with content, which confirms that response.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use meerkat_config::Bosh;
use meerkat_net::socket::Socket;
use meerkat_net::socket::bosh::{BoshOutput, BoshSocket};
use meerkat_net::socket::memory::{self, MemorySocket};
use sha1::{Digest, Sha1};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep_until};
use xmpp_core::framing::{Piece, pieces};
use xmpp_core::{Element, forms, ns};

use super::{HTTPBIND, TRY_AGAIN, number, terminate};

const XBOSH: &str = "urn:xmpp:xbosh";
/// Maximum number of concurrent requests, and of responses that are kept for retransmission
/// (section 14.3).
const REQUESTS: usize = 2;
const VERSION: (u32, u32) = (1, 11);
/// How long the first and the last request wait for the stream, regardless of `wait`.
const OPEN_CLOSE_TIMEOUT: Duration = Duration::from_secs(5);
/// The part of a request that need not be content, and does not count against the rate limit.
const WRAPPER_BYTES: usize = 1_024;

pub struct Request {
    pub rid: u64,
    pub body: Element,
    /// The size of the body as it was received.
    pub bytes: usize,
    pub is_encrypted: bool,
    pub reply: oneshot::Sender<String>,
}

pub struct BoshSession {
    to_server: MemorySocket,
    to_client: Arc<BoshOutput>,
    /// Bytes that the stream has not consumed yet, and their limit.
    input: Vec<u8>,
    input_bytes: usize,
    header: Element,
    /// The attributes of the session creation response, until it is sent.
    greeting: String,
    /// The `rid` of the last processed request.
    rid: u64,
    held: Option<oneshot::Sender<String>>,
    /// A request that arrived before its predecessor.
    early: Option<Request>,
    answers: VecDeque<(u64, String)>,
    /// The hash of the next request's key (section 15).
    key: Option<String>,
    wait: Duration,
    inactivity: Duration,
    /// The time at which the held request is answered. If none is held, the session ends then.
    until: Instant,
    is_encrypted: bool,
    stage: Stage,
}

#[derive(PartialEq)]
enum Stage {
    Open,
    /// The client has terminated the session, and its last request waits for the end of the stream.
    Closing,
    Closed,
}

impl BoshSession {
    /// Creates a session from its first request (section 7).
    pub fn new(
        sid: &str,
        first: Request,
        settings: &Bosh,
        longest: Duration,
        request_bytes: usize,
        peer: SocketAddr,
    ) -> (BoshSession, Socket) {
        let Request {
            rid,
            body,
            is_encrypted,
            reply,
            ..
        } = first;
        let hold = number(&body, "hold").unwrap_or(1).min(1);
        let wait = number(&body, "wait")
            .unwrap_or(u64::MAX)
            .min(settings.wait_seconds.into())
            .min(longest.as_secs());
        let theirs = body
            .attribute("ver")
            .and_then(|ver| ver.split_once('.'))
            .and_then(|(major, minor)| major.parse().ok().zip(minor.parse().ok()));
        let (major, minor) = theirs.unwrap_or(VERSION).min(VERSION);
        let inactivity = settings.inactivity_seconds;
        let mut greeting = format!(
            " xmlns:xmpp='{XBOSH}' sid='{sid}' wait='{wait}' hold='{hold}' requests='{REQUESTS}' ver='{major}.{minor}' \
             inactivity='{inactivity}' polling='1' xmpp:version='1.0' xmpp:restartlogic='true'"
        ).into_bytes();
        xmpp_core::xml::escape::attribute(
            "from",
            body.attribute("to").unwrap_or_default(),
            &mut greeting,
        );
        let header = Element::new("open", ns::FRAMING)
            .attr_opt("to", body.attribute("to"))
            .attr_opt("from", body.attribute("from"))
            .attr_opt("xml:lang", body.lang())
            .attr("version", "1.0");
        let (from_client, to_server) = memory::pair(peer);
        let to_client = Arc::<BoshOutput>::default();
        let socket = Socket::Bosh(Box::new(BoshSocket {
            from_client,
            to_client: to_client.clone(),
        }));
        let session = BoshSession {
            to_server,
            to_client,
            input: header.to_xml().into_bytes(),
            input_bytes: REQUESTS * request_bytes,
            header,
            greeting: String::from_utf8_lossy(&greeting).into_owned(),
            rid,
            held: Some(reply),
            early: None,
            answers: VecDeque::new(),
            key: body.attribute("newkey").map(str::to_ascii_lowercase),
            wait: Duration::from_secs(wait * hold),
            inactivity: Duration::from_secs(inactivity.into()),
            until: Instant::now() + OPEN_CLOSE_TIMEOUT,
            is_encrypted,
            stage: Stage::Open,
        };
        (session, socket)
    }

    pub async fn run(mut self, mut requests: mpsc::Receiver<Request>) {
        while self.stage != Stage::Closed {
            tokio::select! {
                _ = self.to_server.writable(), if !self.input.is_empty() => {
                    let taken = self.to_server.try_write(&self.input).unwrap_or(self.input.len());
                    self.input = self.input.split_off(taken);
                }
                Some(request) = requests.recv() => self.handle(request),
                () = self.to_client.written.notified() => {}
                () = sleep_until(self.until) => self.handle_timeout(),
            }
            // Do not send content on a closed connection: a live client repeats that request.
            if self.to_client.is_ready() && self.held.as_ref().is_some_and(|held| !held.is_closed())
            {
                self.answer_with_content();
            }
        }
        self.to_client.close();
    }

    fn handle_timeout(&mut self) {
        let continues = self.held.is_some() && self.stage == Stage::Open;
        self.answer(if continues { "" } else { " type='terminate'" }, &[]);
        if !continues {
            self.stage = Stage::Closed;
        }
    }

    /// Orders requests by `rid`, and handles retransmissions (section 14).
    fn handle(&mut self, request: Request) {
        let repeated = match request.rid.checked_sub(self.rid) {
            // Section 19.1. The session stays open, or anyone who saw the sid could end it.
            _ if self.is_encrypted && !request.is_encrypted => {
                return drop(request.reply.send(terminate("policy-violation")));
            }
            Some(0) if self.held.is_some() => self.held.replace(request.reply),
            Some(2) => self.early.replace(request).map(|former| former.reply),
            Some(1) => {
                return [request]
                    .into_iter()
                    .chain(self.early.take())
                    .for_each(|request| self.process(request));
            }
            _ => {
                return match self.answers.iter().find(|(rid, _)| *rid == request.rid) {
                    Some((_, answer)) => drop(request.reply.send(answer.clone())),
                    None => self.fail(request, "item-not-found"),
                };
            }
        };
        _ = repeated.map(|former| former.send(TRY_AGAIN.to_owned()));
    }

    fn process(&mut self, request: Request) {
        let body = &request.body;
        if let Some(expected) = &self.key {
            if body
                .attribute("key")
                .is_none_or(|key| hex::encode(Sha1::digest(key)) != *expected)
            {
                return self.fail(request, "item-not-found");
            }
            self.key = body
                .attribute("newkey")
                .or(body.attribute("key"))
                .map(str::to_ascii_lowercase);
        }
        if self.input.len() > self.input_bytes {
            return self.fail(request, "policy-violation");
        }
        self.to_client.confirm();
        self.answer("", &[]);
        self.rid = request.rid;
        self.held = Some(request.reply);
        self.until = Instant::now() + self.wait;
        let start = self.input.len();
        let restart = body.attribute_ns("restart", XBOSH);
        if restart.and_then(forms::parse_boolean) == Some(true) {
            self.header.write("", &mut self.input);
        } else {
            // A stanza without a namespace is treated as `jabber:client`. Escaping must not make it
            // exceed the stream's size limit.
            body.elements()
                .for_each(|element| element.write_compact(HTTPBIND, &mut self.input));
        }
        // White space stands for the rest of the request, so that the stream's limits count it. An
        // empty request is a keepalive, because a hidden browser tab could not answer a ping in time.
        let end = start + request.bytes.saturating_sub(WRAPPER_BYTES).max(1);
        self.input.resize(end.max(self.input.len()), b' ');
        if body.attribute("type") == Some("terminate") {
            self.input.extend(Piece::End.standalone().concat());
            self.stage = Stage::Closing;
            self.until = Instant::now() + OPEN_CLOSE_TIMEOUT;
        }
    }

    fn answer_with_content(&mut self) {
        let is_closed = self.to_client.is_closed();
        let written = self.to_client.take();
        let mut content = Vec::new();
        let mut end = is_closed.then_some(" type='terminate'");
        for piece in pieces(&written) {
            match piece {
                Piece::Header(_) => {}
                Piece::End => end = end.or(Some(" type='terminate'")),
                Piece::Element(element) => {
                    if element.starts_with(b"<stream:error") {
                        end = Some(" type='terminate' condition='remote-stream-error'");
                    }
                    piece
                        .standalone()
                        .iter()
                        .for_each(|part| content.extend_from_slice(part));
                }
            }
        }
        match end {
            Some(_) => self.stage = Stage::Closed,
            // The content is never confirmed, so it stays queued for the next session.
            None if self.stage == Stage::Closing => return,
            None => {}
        }
        self.answer(end.unwrap_or_default(), &content);
    }

    fn answer(&mut self, attributes: &str, content: &[u8]) {
        let Some(held) = self.held.take() else { return };
        let greeting = std::mem::take(&mut self.greeting);
        let content = String::from_utf8_lossy(content);
        let answer = format!("<body xmlns='{HTTPBIND}'{greeting}{attributes}>{content}</body>");
        self.answers.truncate(REQUESTS - 1);
        self.answers.push_front((self.rid, answer.clone()));
        let _ = held.send(answer);
        self.until = Instant::now() + self.inactivity;
    }

    fn fail(&mut self, request: Request, condition: &str) {
        let _ = request.reply.send(terminate(condition));
        self.answer(" type='terminate' condition='other-request'", &[]);
        self.stage = Stage::Closed;
    }
}

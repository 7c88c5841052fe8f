//! BOSH (XEP-0124, XEP-0206): routes each request to its session, on any node.
//!
//! A `sid` identifies the session's node. Another node relays the request with one command, and
//! receives the response with a second. A request that is held for a minute therefore does not
//! occupy a slot for requests between nodes.

mod session;

use std::future::ready;
use std::mem::DropGuard;
use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use cluster::NodeId;
use meerkat_base::random::random_id;
use meerkat_base::task::Task;
use meerkat_router::peers::{NodeCommand, PEER_REQUEST_TIMEOUT};
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;
use xmpp_core::framing::Piece;
use xmpp_core::{Element, Frame, Limits, Scanner, StreamCondition, StreamError};

use super::{C2s, WebClient, WebPeer};
use crate::overload::refuse_login;
use session::{BoshSession, Request};

const HTTPBIND: &str = "http://jabber.org/protocol/httpbind";
/// Size limit of a request, as a multiple of the stanza size limit.
const STANZAS: usize = 4;
/// Capacity of a session's request queue.
const QUEUED: usize = 8;
/// Timeout for a relayed request, in seconds. It is longer than any node holds a request.
const RELAY_SECONDS: u32 = 130;
/// A recoverable error, after which the client repeats its request (section 17.3).
pub const TRY_AGAIN: &str = "<body xmlns='http://jabber.org/protocol/httpbind' type='error'/>";

#[derive(Default)]
pub(super) struct BoshSessions {
    by_sid: Mutex<HashMap<String, mpsc::Sender<Request>>>,
    /// Requests relayed to other nodes. Each has an open connection here, which limits their
    /// number.
    relayed: Mutex<HashMap<u64, oneshot::Sender<String>>>,
}

/// Passes a request to the node that has its session.
const RELAY_REQUEST: NodeCommand<RelayedRequest, bool> = NodeCommand::new("boshRequest");
/// Returns the response to the node that has relayed the request.
const RELAY_ANSWER: NodeCommand<RelayedAnswer, bool> = NodeCommand::new("boshAnswer");

#[derive(Serialize, Deserialize)]
struct RelayedRequest {
    /// The ID of the relaying node.
    from: u32,
    /// The number that the answer repeats.
    number: u64,
    body: String,
    /// Whether the client's connection is encrypted.
    is_encrypted: bool,
}

#[derive(Serialize, Deserialize)]
struct RelayedAnswer {
    number: u64,
    body: String,
}

impl C2s {
    /// Returns the size limit of a BOSH request body, in bytes.
    pub fn bosh_request_bytes(&self) -> usize {
        STANZAS * self.settings.load().limits.stanza_bytes
    }

    /// Handles a BOSH request, and returns the response body. Errors are ordinary responses
    /// (section 17.2). No request is held longer than `longest`.
    pub async fn answer_bosh(
        self: &Arc<Self>,
        bytes: &[u8],
        client: WebClient,
        longest: Duration,
    ) -> String {
        let is_encrypted = client.peer.tls.is_some();
        let (request, answer) = match self.read_bosh(bytes, is_encrypted) {
            Ok(read) => read,
            Err(condition) => return terminate(condition),
        };
        match request
            .body
            .attribute("sid")
            .map(|sid| sid.split_once('-')?.0.parse().ok().map(NodeId))
        {
            None => self.begin_bosh(request, client, longest),
            Some(Some(node)) if node != self.router.node() => {
                drop(request);
                return self
                    .relay(
                        node,
                        String::from_utf8_lossy(bytes).into_owned(),
                        is_encrypted,
                    )
                    .await;
            }
            Some(_) => self.bosh.dispatch(request),
        }
        answer.await.unwrap_or_else(|_| terminate("item-not-found"))
    }

    pub(super) fn handle_relayed_bosh(self: &Arc<Self>) {
        RELAY_REQUEST.handle(&self.router, self, |c2s, _, request| {
            c2s.dispatch_relayed(request);
            ready(true)
        });
        RELAY_ANSWER.handle(&self.router, self, |c2s, _, answer| {
            if let Some(waiting) = c2s.bosh.relayed.lock().remove(&answer.number) {
                let _ = waiting.send(answer.body);
            }
            ready(true)
        });
    }

    /// Handles a request that another node has relayed for a session of this node.
    fn dispatch_relayed(&self, relayed: RelayedRequest) {
        let (router, from, number) = (self.router.clone(), NodeId(relayed.from), relayed.number);
        let read = self.read_bosh(relayed.body.as_bytes(), relayed.is_encrypted);
        let answer = read.map(|(request, answer)| {
            self.bosh.dispatch(request);
            answer
        });
        Task::isolated("BOSH response").spawn(async move {
            let body = async { answer?.await.map_err(|_| "item-not-found") }
                .await
                .unwrap_or_else(terminate);
            let answer = RelayedAnswer { number, body };
            RELAY_ANSWER
                .run_on(&router, from, &answer, PEER_REQUEST_TIMEOUT)
                .await
        });
    }

    fn read_bosh(
        &self,
        bytes: &[u8],
        is_encrypted: bool,
    ) -> Result<(Request, oneshot::Receiver<String>), &'static str> {
        let limits = self.settings.load().limits;
        let mut scanner = Scanner::framed(Limits {
            stanza_bytes: self.bosh_request_bytes(),
            elements: STANZAS * limits.elements,
            depth: limits.depth + 1,
            ..limits
        });
        Piece::Header(b"")
            .standalone()
            .into_iter()
            .chain([bytes])
            .for_each(|part| scanner.feed(part));
        let body = match scanner.next().and_then(|_| scanner.next()) {
            Ok(Some(Frame::Element(body))) if body.is("body", HTTPBIND) => body,
            Err(error) if error.condition == StreamCondition::PolicyViolation => {
                return Err("policy-violation");
            }
            _ => return Err("bad-request"),
        };
        // Section 14.1.
        let rid = number(&body, "rid")
            .filter(|rid| *rid < 1 << 53)
            .ok_or("bad-request")?;
        let (reply, answer) = oneshot::channel();
        Ok((
            Request {
                rid,
                body,
                bytes: bytes.len(),
                is_encrypted,
                reply,
            },
            answer,
        ))
    }

    fn begin_bosh(self: &Arc<Self>, request: Request, client: WebClient, longest: Duration) {
        if self.memory_pressure().refuses_logins() {
            let error = refuse_login(self.metrics());
            self.metrics().stream_error(&error);
            return drop(request.reply.send(terminate_with(&error)));
        }
        let WebClient {
            peer,
            local_origin,
            protection,
            rate,
        } = client;
        let config = self.settings.load().config.clone();
        let mut all = self.bosh.by_sid.lock();
        let has_room = all.len() < config.modules.bosh.sessions as usize;
        if !has_room {
            self.refuse(peer.address, LimitKind::Sessions);
        }
        let permit = match request
            .body
            .attribute("to")
            .filter(|to| !to.is_empty())
            .map(xmpp_core::jid::prepare_domain)
        {
            None => Err("improper-addressing"),
            Some(Ok(domain)) if self.router.is_served(&domain) => self
                .admit(&peer)
                .filter(|_| has_room)
                .ok_or("policy-violation"),
            Some(_) => Err("host-unknown"),
        };
        let permit = match permit {
            Ok(permit) => permit,
            Err(condition) => return drop(request.reply.send(terminate(condition))),
        };
        let sid = format!("{}-{}", self.router.node().0, random_id());
        let (sender, requests) = mpsc::channel(QUEUED);
        all.insert(sid.clone(), sender);
        drop(all);
        let (session, socket) = BoshSession::new(
            &sid,
            request,
            &config.modules.bosh,
            longest,
            self.bosh_request_bytes(),
            peer.address,
        );
        // A session's requests use many connections, so channel binding is not possible.
        let peer = WebPeer {
            tls: peer.tls.map(|_| xmpp_core::sasl::TlsInfo::of_proxy()),
            ..peer
        };
        self.serve_web_stream(
            socket,
            WebClient {
                peer,
                local_origin,
                protection,
                rate,
            },
            None,
        );
        let c2s = self.clone();
        Task::isolated("BOSH session").spawn(async move {
            let _ = Task::isolated("BOSH requests")
                .catch(session.run(requests))
                .await;
            c2s.bosh.by_sid.lock().remove(&sid);
            drop(permit);
        });
    }

    async fn relay(&self, node: NodeId, body: String, is_encrypted: bool) -> String {
        let router = &self.router;
        let (waiting, mut answer) = oneshot::channel();
        let (relayed, number) = (&self.bosh.relayed, router.cluster().next_session().number);
        let is_up = || router.cluster().nodes().contains(&node);
        relayed.lock().insert(number, waiting);
        // The client may disconnect, which cancels this future.
        let _entry = DropGuard::new(number, |number| _ = relayed.lock().remove(&number));
        let own = router.clone();
        let request = RelayedRequest {
            from: router.node().0,
            number,
            body,
            is_encrypted,
        };
        // Use a separate task, so that the command is cleaned up even if the client disconnects.
        if is_up()
            && matches!(
                Task::isolated("BOSH relay")
                    .spawn(async move {
                        RELAY_REQUEST
                            .run_on(&own, node, &request, PEER_REQUEST_TIMEOUT)
                            .await
                    })
                    .await,
                Ok(Some(_))
            )
        {
            for _ in (0..RELAY_SECONDS).take_while(|_| is_up()) {
                if let Ok(body) = timeout(Duration::from_secs(1), &mut answer).await {
                    return body.unwrap_or_default();
                }
            }
        }
        if is_up() {
            TRY_AGAIN.to_owned()
        } else {
            terminate("item-not-found")
        }
    }
}

impl BoshSessions {
    fn dispatch(&self, request: Request) {
        let session = self
            .by_sid
            .lock()
            .get(request.body.attribute("sid").unwrap_or_default())
            .cloned();
        if let Some(Err(mpsc::error::TrySendError::Full(request))) =
            session.map(|session| session.try_send(request))
        {
            let _ = request.reply.send(TRY_AGAIN.to_owned());
        }
    }
}

pub fn terminate(condition: &str) -> String {
    format!("<body xmlns='{HTTPBIND}' type='terminate' condition='{condition}'/>")
}

/// Returns the response that ends a session with a stream error (XEP-0206 section 6).
fn terminate_with(error: &StreamError) -> String {
    let error = Piece::Element(&error.to_xml()).standalone().concat();
    let error = String::from_utf8_lossy(&error);
    format!(
        "<body xmlns='{HTTPBIND}' type='terminate' condition='remote-stream-error'>{error}</body>"
    )
}

fn number(body: &Element, name: &str) -> Option<u64> {
    body.attribute(name)?.trim().parse().ok()
}

//! One session of a phone. It responds to messages whenever it reads, also during its own requests.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::Arc;
use std::task::{Context, Poll};

use tokio::time::timeout;

use super::fleet::Shared;
use super::id::{Id, Part};
use super::stanzas::{self, Conversation, POSITIONS, PRIVATE};
use crate::error::{LoadError, Result};
use crate::xmpp::login::LoginOptions;
use crate::xmpp::scan;
use crate::xmpp::session::Session;

pub struct App {
    pub phone: usize,
    pub shared: Arc<Shared>,
    session: Session,
    unsent: VecDeque<String>,
}

/// The response to an IQ.
pub struct Answer {
    id: Vec<u8>,
    pub stanza: Vec<u8>,
    /// The number of MAM results that preceded it.
    pub archived: usize,
}

impl App {
    pub async fn log_in(shared: Arc<Shared>, phone: usize) -> Result<App> {
        let options = LoginOptions {
            account: shared.account(phone),
            resource: &format!("phone.{phone}"),
            presence: false,
            acknowledge_every: Some(1),
        };
        let session = shared.dialer(phone).log_in(options).await?;
        Ok(App {
            phone,
            shared,
            session,
            unsent: VecDeque::new(),
        })
    }

    /// Queues a stanza, which is written when the app next reads.
    pub fn send(&mut self, stanza: String) {
        self.unsent.push_back(stanza);
    }

    /// Reads and responds until the session fails. It is safe to cancel.
    pub async fn hold(&mut self) -> LoadError {
        poll_fn(|cx| {
            self.poll(cx, |_| {})
                .err()
                .map_or(Poll::Pending, Poll::Ready)
        })
        .await
    }

    /// Sends IQs together, and returns their responses in the same order, including errors.
    pub async fn try_requests(
        &mut self,
        step: &'static str,
        requests: impl IntoIterator<Item = String>,
    ) -> Result<Vec<Answer>> {
        let mut answers = Vec::new();
        for request in requests {
            let id = scan::attribute(request.as_bytes(), "id").unwrap_or_default();
            answers.push(Answer {
                id: id.to_vec(),
                stanza: Vec::new(),
                archived: 0,
            });
            self.send(request);
        }
        self.until(step, |stanza| {
            record(&mut answers, stanza);
            answers.iter().all(|answer| !answer.stanza.is_empty())
        })
        .await?;
        Ok(answers)
    }

    /// Like `try_requests`, but fails if a response is an error.
    pub async fn requests(
        &mut self,
        step: &'static str,
        requests: impl IntoIterator<Item = String>,
    ) -> Result<Vec<Answer>> {
        let answers = self.try_requests(step, requests).await?;
        answers.iter().try_for_each(|answer| answer.check(step))?;
        Ok(answers)
    }

    pub async fn request(&mut self, step: &'static str, request: String) -> Result<Answer> {
        Ok(self.requests(step, [request]).await?.remove(0))
    }

    /// Joins the rooms together. Returns `true` if that created one.
    pub async fn join(&mut self, rooms: &[String]) -> Result<bool> {
        for room in rooms {
            self.send(stanzas::join(room, &self.shared.nick(self.phone)));
        }
        let (mut joined, mut created, mut outcome) = (0, false, Ok(()));
        self.until("join", |stanza| {
            if !stanza.starts_with(b"<presence") {
                return false;
            }
            // A contact that is restarting may bounce this phone's presence meanwhile.
            let from = scan::attribute(scan::start_tag(stanza), "from").unwrap_or_default();
            let is_from_room = || rooms.iter().any(|room| from.starts_with(room.as_bytes()));
            match scan::attribute(scan::start_tag(stanza), "type") {
                Some(b"error") if is_from_room() => outcome = Err(refusal("join", stanza)),
                Some(_) => {}
                None => {
                    for status in scan::elements(stanza, "status") {
                        let code = scan::attribute(status, "code");
                        joined += usize::from(code == Some(b"110"));
                        created |= code == Some(b"201");
                    }
                }
            }
            joined == rooms.len() || outcome.is_err()
        })
        .await?;
        outcome.map(|()| created)
    }

    /// Waits for the requested acknowledgements, and counts the missing ones as faults.
    pub async fn settle(&mut self) -> Result<()> {
        let limit = self.shared.delivery_timeout;
        let acknowledged = poll_fn(|cx| match self.poll(cx, |_| {}) {
            Ok(()) if self.session.awaiting_acknowledgement() > 0 => Poll::Pending,
            outcome => Poll::Ready(outcome),
        });
        let outcome = timeout(limit, acknowledged).await.unwrap_or(Ok(()));
        self.shared.ledger().tally.faults.unacknowledged += self.session.awaiting_acknowledgement();
        outcome
    }

    pub fn shrink(&mut self) {
        self.session.shrink();
    }

    pub async fn close(mut self) {
        // Otherwise the server would deliver the last messages again.
        self.session.acknowledge();
        self.session.close().await;
    }

    /// Passes the stanzas that belong to no exchange to `done`, until it returns `true`.
    async fn until(
        &mut self,
        step: &'static str,
        mut done: impl FnMut(&[u8]) -> bool,
    ) -> Result<()> {
        let limit = self.shared.dialer(self.phone).step_timeout;
        let mut finished = false;
        let reading = poll_fn(
            |cx| match self.poll(cx, |stanza| finished |= done(stanza)) {
                Ok(()) if !finished => Poll::Pending,
                outcome => Poll::Ready(outcome),
            },
        );
        timeout(limit, reading)
            .await
            .map_err(|_| LoadError::Timeout(step))?
    }

    fn poll(&mut self, cx: &mut Context<'_>, mut on_other: impl FnMut(&[u8])) -> Result<()> {
        self.session.poll_stanzas(cx, |stanza, _| {
            match receive(&self.shared, self.phone, stanza) {
                Some(responses) => self.unsent.extend(responses),
                None => on_other(stanza),
            }
        })?;
        // A write that blocks is continued by the next poll.
        for stanza in self.unsent.drain(..) {
            if self.shared.separate_writes {
                let _ = self.session.poll_flush(cx)?;
            }
            self.session
                .outbox()
                .stanza()
                .extend_from_slice(stanza.as_bytes());
            if stanza.starts_with("<message") {
                self.session.request_acknowledgement_when_due();
            }
        }
        let _ = self.session.poll_flush(cx)?;
        Ok(())
    }
}

impl Answer {
    pub fn is_error(&self) -> bool {
        scan::attribute(scan::start_tag(&self.stanza), "type") == Some(b"error")
    }

    pub fn check(&self, step: &'static str) -> Result<()> {
        if self.is_error() {
            return Err(refusal(step, &self.stanza));
        }
        Ok(())
    }

    pub fn mutual_contacts(&self) -> usize {
        scan::elements(&self.stanza, "item")
            .filter(|item| scan::attribute(item, "subscription") == Some(b"both"))
            .count()
    }

    pub fn bookmarks(&self) -> usize {
        scan::elements(&self.stanza, "conference").count()
    }
}

/// Adds an IQ response or a MAM result to the unanswered request that it belongs to.
fn record(answers: &mut [Answer], stanza: &[u8]) -> Option<()> {
    let mut open = answers.iter_mut().filter(|answer| answer.stanza.is_empty());
    if stanza.starts_with(b"<iq") {
        let id = scan::attribute(scan::start_tag(stanza), "id")?;
        open.find(|answer| answer.id == id)?.stanza = stanza.to_vec();
    } else if stanza.starts_with(b"<message") {
        let id = scan::attribute(scan::elements(stanza, "result").next()?, "queryid")?;
        open.find(|answer| answer.id == id)?.archived += 1;
    }
    Some(())
}

/// Accounts for a stanza. Returns the responses to it, or `None` if it belongs to no exchange.
fn receive(shared: &Shared, phone: usize, stanza: &[u8]) -> Option<Vec<String>> {
    let mut ledger = shared.ledger();
    ledger.tally.received_bytes += stanza.len() as u64;
    if stanza.starts_with(b"<presence") {
        ledger.tally.presences += 1;
        return None;
    }
    let tag = scan::start_tag(stanza);
    let kind = scan::attribute(tag, "type")?;
    ledger.tally.events += u64::from(kind == b"headline");
    let id = Id::decode(scan::attribute(tag, "id")?, shared.run)?;
    if kind == b"error" {
        if id.part != Part::Position {
            ledger.tally.error(phone, refusal("message", stanza));
            return Some(Vec::new());
        }
        ledger.tally.rejected_positions += 1;
    }
    let from_room = kind == b"groupchat";
    let Some(marker) = ledger.arrived(phone, id, from_room) else {
        return Some(Vec::new());
    };
    let responses = respond(shared, phone, stanza, id.with(marker), from_room);
    if responses.is_none() {
        ledger
            .tally
            .error(phone, "a message has no stanza ID; is archiving enabled?");
    }
    responses
}

/// Returns the receipt, marker and read position for a message that the user has read.
fn respond(
    shared: &Shared,
    phone: usize,
    message: &[u8],
    marker: Id,
    from_room: bool,
) -> Option<Vec<String>> {
    let text = |tag, name| str::from_utf8(scan::attribute(tag, name)?).ok();
    let id = |part| marker.with(part).encode(shared.run);
    let tag = scan::start_tag(message);
    let from = text(tag, "from")?;
    let bare = from.split('/').next()?;
    let stanza_id = text(scan::elements(message, "stanza-id").last()?, "id")?;
    let (mut responses, archive) = if from_room {
        let room = Conversation::Group(bare.into());
        (vec![room.marker(&id(marker.part), stanza_id)], bare.into())
    } else {
        let contact = Conversation::Chat(from.into());
        let of = text(tag, "id")?;
        let receipt = contact.receipt(&id(Part::Receipt), of);
        (
            vec![receipt, contact.marker(&id(marker.part), of)],
            shared.jid(phone),
        )
    };
    let item = stanzas::position_item(bare, &archive, stanza_id);
    responses.push(stanzas::publish(
        &id(Part::Position),
        POSITIONS,
        &item,
        PRIVATE,
    ));
    Some(responses)
}

fn refusal(step: &'static str, stanza: &[u8]) -> LoadError {
    // An error may repeat the whole request before its condition.
    let error = memchr::memmem::find(stanza, b"<error").unwrap_or(0);
    let tag = scan::excerpt(scan::start_tag(stanza));
    let answer = format!("{tag}>{}", scan::excerpt(&stanza[error..]));
    LoadError::Refused { step, answer }
}

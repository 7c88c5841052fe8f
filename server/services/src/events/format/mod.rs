//! The JSON format of events, documented in `docs/features/events.md` and specified in
//! `priv/events.schema.json`.

mod content;
mod push;
mod report;
mod room;

use std::borrow::Cow;
use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_base::topic::Topic;
use meerkat_router::StanzaIds;
use meerkat_storage::events::Event;
use meerkat_storage::outbox::{AccountEvent, OutboxEvent, SavedMessage, ShardSet};
use meerkat_storage::{AccountNumber, MessageId, OutboxRow, Owner};
use smallvec::SmallVec;
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Jid, Stanza};

use super::RemovedMessages;
use super::head::{bare, head};
use super::json::{Object, Pairs};
pub use push::PushDetails;
pub use report::report_event;
pub use room::{RoomChange, RoomSettings};

/// The version of the event format. Within a version, fields may be added but never removed.
pub const SCHEMA: i64 = 1;

/// The estimated size of an event in bytes, excluding its variable-length strings.
const BASE_CAPACITY: usize = 400;

/// Converts outbox rows and best-effort events to JSON events.
pub struct EventFormatter {
    ids: StanzaIds,
    /// The size above which an event omits its stanza.
    max_bytes: usize,
}

impl EventFormatter {
    /// Creates a formatter that omits the stanza from events larger than `max_bytes`.
    pub fn new(ids: StanzaIds, max_bytes: usize) -> EventFormatter {
        EventFormatter { ids, max_bytes }
    }

    /// Appends the events of one row to `out`, for these shards. `takes` selects them by their
    /// topic and by the bare JID of an account or room that they belong to. The events of `removed`
    /// messages have no content.
    ///
    /// Returns `None` if the row is corrupt.
    pub fn events(
        &self,
        removed: &RemovedMessages,
        row: &OutboxRow,
        shards: ShardSet,
        takes: impl Fn(Topic, &str) -> bool,
        out: &mut Vec<Event>,
    ) -> Option<()> {
        for (item, index) in row.items()?.into_iter().zip(0..) {
            // The id encodes the row's position and the index in the row, so it is stable across
            // retries.
            let id = || {
                let place = MessageId(row.position.0 << 20 | index);
                self.ids.encode(AccountNumber(u64::MAX), place)
            };
            match item {
                // Subscription stanzas queued for a remote server are stored like messages, but
                // produce no event.
                OutboxEvent::Message(message) if message.stanza.starts_with(b"<presence") => {}
                OutboxEvent::Message(mut message) => {
                    let is_removed = removed.empty(&mut message);
                    self.message(&message, is_removed, shards, &takes, out);
                }
                OutboxEvent::Account(event)
                    if takes(Topic::Account, event.account.as_str())
                        && shards.has_account_events() =>
                {
                    out.push(account(&id(), &event));
                }
                OutboxEvent::Room(event)
                    if takes(Topic::Room, event.room.as_str()) && shards.has_account_events() =>
                {
                    out.push(room::format(&id(), &event));
                }
                OutboxEvent::Report(event)
                    if takes(Topic::Report, event.account.as_str())
                        && shards.has_account_events() =>
                {
                    out.push(report::format(&id(), &event));
                }
                OutboxEvent::Account(_) | OutboxEvent::Room(_) | OutboxEvent::Report(_) => {}
            }
        }
        Some(())
    }

    fn message(
        &self,
        message: &SavedMessage,
        is_removed: bool,
        shards: ShardSet,
        takes: &impl Fn(Topic, &str) -> bool,
        out: &mut Vec<Event>,
    ) {
        let stanza = match str::from_utf8(&message.stanza) {
            Ok(stanza) => Cow::Borrowed(stanza),
            Err(_) => String::from_utf8_lossy(&message.stanza),
        };
        let head = head(&stanza);
        let from = head.from.as_deref().unwrap_or_default();
        let to = head.to.as_deref().unwrap_or_default();
        // A message that its recipient refused belongs only to its sender.
        let is_received = message.owners.iter().any(|owner| !owner.role.sent);
        let is_taken = takes(Topic::MessageAccepted, bare(from))
            || (is_received && takes(Topic::MessageAccepted, bare(to)));
        let is_accepted = is_taken && shards.has_conversation(bare(from), bare(to));
        let is_archived = |owner: &Owner| {
            owner.role.archived
                && takes(Topic::MessageArchived, owner_jid(owner, from, to))
                && shards.has_archive(owner_jid(owner, from, to))
        };
        if !is_accepted && !message.owners.iter().any(is_archived) {
            return;
        }
        let mut common = Object::with_capacity(BASE_CAPACITY / 2);
        common.add("from", from).add("to", to);
        common.add(
            "type",
            truncate_with_ellipsis(head.type_.as_deref().unwrap_or("normal")),
        );
        common.add("message_id", head.id.as_deref().map(truncate_with_ellipsis));
        if is_removed {
            common.add("removed", true);
        }
        let parsed = Stanza::read_trusted(&message.stanza).ok();
        let content = parsed.map(|parsed| content::describe(&parsed, &mut common));
        let mut with_stanza = Object::with_capacity(stanza.len() * 9 / 8 + 16);
        with_stanza.add("stanza", &stanza);
        let reported = MessageFields {
            content,
            common,
            time: format_utc(message.time),
            stanza: with_stanza,
            stanza_bytes: stanza.len(),
            from,
            to,
        };
        let ids: Vec<(&str, String)> = message
            .owners
            .iter()
            .map(|owner| (owner_jid(owner, from, to), self.id(owner, message.id)))
            .collect();
        if is_accepted {
            out.push(self.accepted(&reported, message, &ids));
        }
        let archived = message
            .owners
            .iter()
            .zip(&ids)
            .filter(|(owner, _)| is_archived(owner));
        out.extend(
            archived.map(|(owner, (account, id))| self.archived(&reported, owner, account, id)),
        );
    }

    fn id(&self, owner: &Owner, id: MessageId) -> String {
        self.ids.encode(owner.account, id)
    }

    /// Builds the `message.accepted` event. Its id is the recipient's stanza id, or the sender's if
    /// the recipient does not store the message.
    fn accepted(
        &self,
        reported: &MessageFields,
        message: &SavedMessage,
        ids: &[(&str, String)],
    ) -> Event {
        let recipients = message
            .owners
            .iter()
            .position(|owner| !owner.role.sent)
            .unwrap_or(0);
        let id = ids.get(recipients).map_or("", |(_, id)| id);
        let one = bare(reported.from);
        let other = bare(reported.to);
        // The row does not record why: the recipient may block the sender, or not exist.
        let is_sender_only = one != other && message.owners.iter().all(|owner| owner.role.sent);
        let key = if one <= other {
            format!("{one} {other}")
        } else {
            format!("{other} {one}")
        };
        self.with_stanza(Topic::MessageAccepted, key, id, reported, |event| {
            event.add("stanza_ids", Pairs(ids));
            if is_sender_only {
                event.add("sender_only", true);
            }
        })
    }

    fn archived(&self, reported: &MessageFields, owner: &Owner, account: &str, id: &str) -> Event {
        let (direction, with) = if owner.role.sent {
            ("sent", bare(reported.to))
        } else {
            ("received", bare(reported.from))
        };
        self.with_stanza(
            Topic::MessageArchived,
            account.to_owned(),
            id,
            reported,
            |event| {
                event
                    .add("account", account)
                    .add("direction", direction)
                    .add("with", with);
            },
        )
    }

    fn with_stanza(
        &self,
        topic: Topic,
        key: String,
        id: &str,
        reported: &MessageFields,
        more: impl Fn(&mut Object),
    ) -> Event {
        let form = |stanza: Option<&Object>, content: Option<&Object>| {
            let mut event = start_event(
                topic,
                Some(id),
                &reported.time,
                BASE_CAPACITY
                    + stanza.map_or(0, Object::len)
                    + content.map_or(0, Object::len)
                    + reported.common.len(),
            );
            event.append(&reported.common);
            more(&mut event);
            match content {
                Some(content) => event.append(content),
                None => event.add("body", ()).add("body_omitted", true),
            };
            match stanza {
                Some(stanza) => event.append(stanza),
                None => event
                    .add("stanza", ())
                    .add("omitted_bytes", reported.stanza_bytes),
            };
            event.finish()
        };
        let mut payload = form(Some(&reported.stanza), reported.content.as_ref());
        // The body is omitted first, because the stanza contains it.
        if payload.len() + key.len() > self.max_bytes {
            payload = form(Some(&reported.stanza), None);
        }
        if payload.len() + key.len() > self.max_bytes {
            payload = form(None, None);
        }
        Event {
            topic,
            key,
            payload,
        }
    }
}

/// The fields shared by all events of one message, serialized once.
struct MessageFields<'m> {
    common: Object,
    /// `body` and the other content, unless the stanza is corrupt.
    content: Option<Object>,
    time: String,
    stanza: Object,
    stanza_bytes: usize,
    from: &'m str,
    to: &'m str,
}

/// Returns the bare JID of an owner of the message with these addresses.
fn owner_jid<'m>(owner: &Owner, from: &'m str, to: &'m str) -> &'m str {
    bare(if owner.role.sent { from } else { to })
}

fn start_event(topic: Topic, id: Option<&str>, time: &str, room: usize) -> Object {
    let mut event = Object::with_capacity(room);
    event.add("schema", SCHEMA).add("event", topic.as_str());
    if let Some(id) = id {
        event.add("id", id);
    }
    event.add("time", time);
    event
}

fn account(id: &str, event: &AccountEvent) -> Event {
    let mut form = start_event(
        Topic::Account,
        Some(id),
        &format_utc(event.time),
        BASE_CAPACITY,
    );
    form.add("account", event.account.as_str())
        .add("action", event.change.as_str());
    if let Some(reason) = &event.reason {
        form.add("reason", reason);
    }
    Event {
        topic: Topic::Account,
        key: event.account.to_string(),
        payload: form.finish(),
    }
}

/// A best-effort event. It is compact so that many can be queued, and only the sending task formats
/// it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BestEffortEvent {
    /// A message was delivered to sessions.
    Delivered {
        /// The delivered message.
        message: MessageSummary,
        /// The account's number and the message id, if the message was saved for the account.
        saved: Option<(AccountNumber, MessageId)>,
        /// The full JIDs of the receiving sessions.
        sessions: SmallVec<Jid, 2>,
    },
    /// A message was queued for an account that has no session to receive it.
    Push {
        /// The queued message.
        message: MessageSummary,
        /// Its content.
        details: Arc<PushDetails>,
        /// Whether the account has muted the conversation.
        is_muted: bool,
    },
    /// A room accepted a message that no connected session of a member receives.
    RoomPush {
        /// The message, with the member as its account.
        message: MessageSummary,
        /// The sender's real JID, unless it is hidden from the member's domain.
        sender: Option<Jid>,
        /// The content of the message.
        details: Arc<PushDetails>,
        /// Whether the member's settings for the room silence this message.
        is_muted: bool,
    },
    /// The presence of a session changed.
    Presence {
        /// The full JID of the session.
        session: Jid,
        /// The new presence, or `None` if the session became unavailable.
        presence: Option<PresenceSummary>,
    },
    /// A session was opened or closed.
    Session {
        /// The full JID of the session.
        session: Jid,
        /// True if it was opened, false if it was closed.
        opened: bool,
    },
}

/// The attributes of a message that delivery events report.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MessageSummary {
    /// The receiving account.
    pub account: BareJid,
    /// The `from` attribute.
    pub from: Option<Jid>,
    /// The `id` attribute.
    pub id: Option<Arc<str>>,
    /// The message type, such as `chat`.
    pub type_: &'static str,
}

/// The presence of an available session.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PresenceSummary {
    /// The `<show/>` value, or `None` for plain availability.
    pub show: Option<String>,
    /// The status text.
    pub status: Option<String>,
    /// The presence priority.
    pub priority: i8,
}

impl BestEffortEvent {
    /// Returns the bare JID of the account that the event belongs to.
    pub fn account(&self) -> &str {
        match self {
            BestEffortEvent::Delivered { message, .. }
            | BestEffortEvent::Push { message, .. }
            | BestEffortEvent::RoomPush { message, .. } => message.account.as_str(),
            BestEffortEvent::Presence { session, .. }
            | BestEffortEvent::Session { session, .. } => session.bare_str(),
        }
    }

    /// Returns the topic to which the event is published.
    pub fn topic(&self) -> Topic {
        match self {
            BestEffortEvent::Delivered { .. } => Topic::MessageDelivered,
            BestEffortEvent::Push { .. } => Topic::Push,
            BestEffortEvent::RoomPush { .. } => Topic::RoomPush,
            BestEffortEvent::Presence { .. } => Topic::Presence,
            BestEffortEvent::Session { .. } => Topic::Session,
        }
    }
}

impl EventFormatter {
    /// Formats a best-effort event that occurred at `time`. `push_body` adds the text to push events.
    pub fn best_effort(&self, passing: &BestEffortEvent, time: Millis, push_body: bool) -> Event {
        let topic = passing.topic();
        let time = format_utc(time);
        match passing {
            BestEffortEvent::Delivered {
                message,
                saved,
                sessions,
            } => {
                let id = saved.map(|(owner, id)| self.ids.encode(owner, id));
                let mut event = start_event(topic, id.as_deref(), &time, BASE_CAPACITY);
                message.write_fields(&mut event, message.from.as_ref());
                event.add("sessions", Vec::from_iter(sessions.iter().map(Jid::as_str)));
                Event {
                    topic,
                    key: message.account.to_string(),
                    payload: event.finish(),
                }
            }
            BestEffortEvent::Push {
                message,
                details,
                is_muted,
            } => {
                let mut event = start_event(topic, None, &time, BASE_CAPACITY);
                message.write_fields(&mut event, message.from.as_ref());
                event.add("muted", is_muted);
                details.write_fields(&mut event, push_body);
                Event {
                    topic,
                    key: message.account.to_string(),
                    payload: event.finish(),
                }
            }
            BestEffortEvent::RoomPush {
                message,
                sender,
                details,
                is_muted,
            } => {
                let mut event = start_event(topic, None, &time, BASE_CAPACITY);
                message.write_fields(&mut event, sender.as_ref());
                event.add("room", message.from.as_ref().map(Jid::bare_str));
                event.add("muted", is_muted);
                details.write_fields(&mut event, push_body);
                Event {
                    topic,
                    key: message.account.to_string(),
                    payload: event.finish(),
                }
            }
            BestEffortEvent::Presence { session, presence } => {
                session_event(topic, &time, session, |event| {
                    event.add("available", presence.is_some());
                    let Some(PresenceSummary {
                        show,
                        status,
                        priority,
                    }) = presence
                    else {
                        return;
                    };
                    event.add("show", show.as_deref().unwrap_or("available"));
                    event.add("priority", priority);
                    if let Some(status) = status {
                        event.add("status", truncate(status));
                    }
                })
            }
            BestEffortEvent::Session { session, opened } => {
                session_event(topic, &time, session, |event| {
                    event.add("action", if *opened { "opened" } else { "closed" });
                })
            }
        }
    }
}

impl MessageSummary {
    fn write_fields(&self, event: &mut Object, sender: Option<&Jid>) {
        event
            .add("account", self.account.as_str())
            .add("from", self.from.as_ref().map(Jid::as_str))
            .add("sender", sender.map(Jid::bare_str));
        event
            .add("type", self.type_)
            .add("message_id", self.id.as_deref().map(truncate_with_ellipsis));
    }
}

fn session_event(topic: Topic, time: &str, session: &Jid, more: impl Fn(&mut Object)) -> Event {
    let mut event = start_event(topic, None, time, BASE_CAPACITY);
    let account = bare(session.as_str());
    event
        .add("account", account)
        .add("session", session.as_str());
    more(&mut event);
    Event {
        topic,
        key: account.to_owned(),
        payload: event.finish(),
    }
}

/// Truncates a client-supplied string, which would otherwise make the event size unbounded.
fn truncate(text: &str) -> &str {
    const MOST_BYTES: usize = 1_024;
    &text[..text.floor_char_boundary(MOST_BYTES)]
}

/// Truncates like `truncate` and appends an ellipsis, so that a truncated id is not mistaken for a
/// complete one.
fn truncate_with_ellipsis(text: &str) -> Cow<'_, str> {
    match truncate(text) {
        short if short.len() < text.len() => Cow::Owned(format!("{short}\u{2026}")),
        _ => Cow::Borrowed(text),
    }
}

#[cfg(test)]
mod tests;

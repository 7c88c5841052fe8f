//! The feeds, gateways and rooms on other servers from which a user has asked to get messages. They
//! write without a message from the user, so each request is stored with the account.
//!
//! Subscriptions and registrations are stored even while nothing is refused, so that they hold when
//! the rules are turned on. A membership is stored at the first join after that. An account keeps
//! its latest 1,000 records.

use meerkat_router::Router;
use meerkat_router::storable::FORWARDED_MENTIONS;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, Type, ns};

use super::approach::{event_node, is_key_node, pubsub_action};

const COLLECTION: &str = "requested senders";
const KEY: &str = "senders";
/// The oldest sources of an account are dropped beyond these limits.
const MAX_SOURCES: usize = 1_000;
const MAX_NAME_BYTES: usize = 128 << 10;
/// Only this much of a request's ID is stored.
const MAX_ID_CHARS: usize = 40;
/// MUC/Sub, with which ejabberd's rooms send their messages to users who have not joined.
const MUC_SUB: &str = "urn:xmpp:mucsub:0";
/// Stanza Headers and Internet Metadata (XEP-0131).
const HEADERS: &str = "http://jabber.org/protocol/shim";

/// A sender whose messages a user has asked for.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "camelCase")]
enum Source {
    /// A PubSub node (XEP-0060 section 6.1), or with an empty name all nodes of a service. Its
    /// events pass.
    Feed { jid: BareJid, node: String },
    /// A gateway (XEP-0100 section 4.1) or a room (XEP-0045 section 7.10). Everything from it
    /// passes, and for a domain also from its users.
    Registration { jid: BareJid },
    /// A room that has named the user as a member. Its mentions pass (XEP-0452).
    Membership { jid: BareJid },
}

/// A stored source.
#[derive(Serialize, Deserialize)]
struct Entry {
    #[serde(flatten)]
    source: Source,
    /// The ID of the IQ that has added it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    request: Option<String>,
}

/// The changes that a stanza makes to an account's sources.
#[derive(Default)]
pub struct Changes {
    added: Option<Source>,
    /// The ID of the IQ that asks for `added`.
    request: Option<String>,
    removed: Vec<Source>,
    /// The recipient and the ID of a request that has failed.
    failed: Option<(BareJid, String)>,
}

impl Changes {
    /// Reads a user's request. It counts before its result, which the first event may overtake.
    pub fn of_request(stanza: &Stanza, to: &Jid) -> Option<Changes> {
        let query =
            (stanza.payload.first()).filter(|_| stanza.type_ == Type::Set && to.is_bare())?;
        let jid = to.bare();
        let (source, begins) = match (query.ns, query.name) {
            (ns::PUBSUB, _) => {
                let action = pubsub_action(stanza)?;
                let begins = match action.name() {
                    "subscribe" => true,
                    "unsubscribe" => false,
                    _ => return None,
                };
                (feed(&jid, &action)?, begins)
            }
            (ns::REGISTER, _) if query.element().find("remove", ns::REGISTER).is_some() => {
                let membership = Source::Membership { jid: jid.clone() };
                return Some(Changes {
                    removed: vec![membership, Source::Registration { jid }],
                    ..Changes::default()
                });
            }
            (ns::REGISTER, _) | (MUC_SUB, "subscribe") => (Source::Registration { jid }, true),
            (MUC_SUB, "unsubscribe") => (Source::Registration { jid }, false),
            _ => return None,
        };
        Some(Changes {
            request: request_id(stanza),
            ..Changes::of(source, begins)
        })
    }

    /// Reads an error, which withdraws the source that the failed request has added.
    pub fn of_error(stanza: &Stanza, from: &Jid) -> Option<Changes> {
        let is_failure = stanza.kind == Kind::Iq && stanza.is_error() && from.is_bare();
        let request = request_id(stanza).filter(|_| is_failure)?;
        Some(Changes {
            failed: Some((from.bare(), request)),
            ..Changes::default()
        })
    }

    /// Reads the affiliation in a room's self-presence (XEP-0045 section 7.2.2).
    pub fn of_presence(stanza: &Stanza, from: &Jid) -> Option<Changes> {
        if stanza.kind != Kind::Presence {
            return None;
        }
        let x = stanza.payload.get("x", ns::MUC_USER)?;
        x.elements()
            .find(|it| it.attribute("code") == Some("110"))?;
        let affiliation = x.find("item", ns::MUC_USER)?.attribute("affiliation")?;
        let is_member = matches!(affiliation, "member" | "admin" | "owner");
        Some(Changes::of(
            Source::Membership { jid: from.bare() },
            is_member,
        ))
    }

    fn of(source: Source, begins: bool) -> Changes {
        let mut changes = Changes::default();
        if begins {
            changes.added = Some(source);
        } else {
            changes.removed.push(source);
        }
        changes
    }

    /// Stores the changes. Those that change nothing cost only a read.
    pub async fn store(&self, account: AccountNumber, router: &Router) -> Result<(), StoreError> {
        let apply = |stored: &mut Option<Vec<Entry>>| {
            let mut sources = stored.take().unwrap_or_default();
            sources.retain(|entry| !self.removes(entry));
            if let Some(source) = self.added.clone()
                && !sources.iter().any(|entry| entry.source == source)
            {
                let request = self.request.clone();
                sources.push(Entry { source, request });
            }
            let mut bytes = 0;
            let newest = sources.iter().rev().take(MAX_SOURCES);
            let kept = newest.take_while(|entry| {
                bytes += entry.source.name_bytes();
                bytes <= MAX_NAME_BYTES
            });
            let dropped = sources.len() - kept.count();
            sources.drain(..dropped);
            *stored = (!sources.is_empty()).then_some(sources);
            dropped
        };
        if collection(account, router).update(KEY, apply).await? > 0 {
            tracing::info!(
                account = account.0,
                "dropped the oldest of an account's remote feeds and registrations"
            );
        }
        Ok(())
    }

    fn removes(&self, entry: &Entry) -> bool {
        let has_failed = |(jid, id): &(BareJid, String)| {
            entry.source.jid() == jid && entry.request.as_ref() == Some(id)
        };
        self.removed.contains(&entry.source) || self.failed.as_ref().is_some_and(has_failed)
    }
}

/// Returns whether the account has asked for this stanza.
pub async fn is_requested(
    account: AccountNumber,
    stanza: &Stanza,
    from: &Jid,
    router: &Router,
) -> Result<bool, StoreError> {
    let entries: Option<Vec<Entry>> = collection(account, router).read(KEY).await?;
    let is_sender = |jid: &BareJid| jid.as_str() == from.bare_str();
    Ok(entries.iter().flatten().any(|entry| match &entry.source {
        Source::Feed { jid, node } => is_sender(jid) && is_event_of(node, stanza),
        Source::Registration { jid } => is_sender(jid) || jid.as_str() == from.domain(),
        Source::Membership { jid } => is_sender(jid) && stanza.payload.has_ns(FORWARDED_MENTIONS),
    }))
}

impl Source {
    fn jid(&self) -> &BareJid {
        let (Source::Feed { jid, .. } | Source::Registration { jid } | Source::Membership { jid }) =
            self;
        jid
    }

    fn name_bytes(&self) -> usize {
        match self {
            Source::Feed { jid, node } => jid.as_str().len() + node.len(),
            Source::Registration { jid } | Source::Membership { jid } => jid.as_str().len(),
        }
    }
}

fn request_id(stanza: &Stanza) -> Option<String> {
    let id = stanza.id.as_deref()?;
    Some(id.chars().take(MAX_ID_CHARS).collect())
}

/// Returns `None` for a subscription that an app makes by itself, and for a name that would
/// displace other sources.
fn feed(service: &BareJid, subscription: &Element) -> Option<Source> {
    let node = subscription.attribute("node").unwrap_or_default();
    (!is_key_node(node) && node.len() <= MAX_NAME_BYTES / 64).then(|| Source::Feed {
        jid: service.clone(),
        node: node.to_owned(),
    })
}

/// The event of a collection names the subscribed PubSub node in a header (XEP-0248).
fn is_event_of(node: &str, stanza: &Stanza) -> bool {
    let names_node = |headers: Element| {
        (headers.elements())
            .any(|it| it.attribute("name") == Some("Collection") && it.content() == node)
    };
    stanza.kind == Kind::Message
        && event_node(stanza).is_some_and(|published| {
            node.is_empty()
                || published == node
                || stanza
                    .payload
                    .get("headers", HEADERS)
                    .is_some_and(names_node)
        })
}

fn collection(owner: AccountNumber, router: &Router) -> Collection<'_> {
    Collection::new(router.store(), owner, COLLECTION)
}

//! Determines which stanzas warrant a push notification, and extracts the data that the
//! notification and its filters need.
//!
//! A visible notification needs a body, encryption, a file, a call or a request for attention.
//! Invitations, subscription requests, forwarded mentions and being added to a MUC Light room count
//! too. A `<no-store/>` message, and a Jingle offer to one resource, notify only the devices whose
//! session receives them.

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::storable::{FORWARDED_MENTIONS, JINGLE_MESSAGE, JINGLE_MESSAGE_1};
use meerkat_services::conversation::reference::{Reference, may_be_retraction};
use meerkat_services::xmpp_uri;
use meerkat_storage::MessageId;
use xmpp_core::{BareJid, ChildRef, Element, Jid, Kind, Stanza, Type, ns};

use super::read::MessageIds;

/// Length of the body prefix that is kept and searched for a nick.
const BODY_CHARACTERS: usize = 1_000;
/// Maximum number of messages per conversation that are kept for the mention filter.
pub const EXCERPTS: usize = 64;
/// Maximum number of mentions read per message.
const MENTIONS: usize = 16;
/// A call with a longer id is announced, but does not ring.
const CALL_ID_BYTES: usize = 256;
const JINGLE: &str = "urn:xmpp:jingle:1";
/// Further payloads that apps show to their user.
const SHOWN_WITHOUT_BODY: [(&str, &str); 7] = [
    // Files: XEP-0066 and XEP-0447.
    ("jabber:x:oob", "x"),
    ("urn:xmpp:sfs:0", "file-sharing"),
    // XEP-0224.
    ("urn:xmpp:attention:0", "attention"),
    // Group calls and missed group calls: XEP-0482, and its predecessor in Dino 0.4.
    ("urn:xmpp:call-invites:0", "invite"),
    ("urn:xmpp:call-invites:0", "retract"),
    ("urn:xmpp:call-message:1", "propose"),
    ("urn:xmpp:call-message:1", "retract"),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    /// The app may synchronize in the background, but displays nothing.
    Silent,
    High,
    Call,
}

/// The reason for a notification. If a stanza has several, the last in this list applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Topic {
    /// The device's session is about to end unless it is resumed, or the server has lost it.
    KeepAlive,
    /// A read marker, a reaction or a retraction.
    Update,
    Chat,
    Groupchat,
    /// A room message in which the room has found a mention of this recipient.
    Mention,
    /// A room forwards a message that mentions an absent member (XEP-0452).
    ForwardedMention,
    Subscription,
    Invitation,
    MissedCall,
    Call,
}

/// The data for a notification: the newest message of a conversation, which also represents the
/// earlier ones.
#[derive(Clone)]
pub struct Notification {
    pub from: Jid,
    /// The real JID of a room message's sender. Available only on the room's owner node.
    pub author: Option<Jid>,
    pub ids: MessageIds,
    pub topic: Topic,
    /// `None` for an encrypted message, whose body is only a fallback.
    pub body: Option<Arc<str>>,
    /// The sender of a mediated invitation.
    pub inviter: Option<BareJid>,
    pub call: Option<Arc<Call>>,
    /// The room messages that this represents, oldest first.
    pub excerpts: Vec<Arc<Excerpt>>,
    /// The recipient's nick and occupant id in the room, where known.
    pub nick: Option<String>,
    pub occupant_id: Option<String>,
    /// Whether this represents several conversations, in which case no per-conversation filter may
    /// drop it.
    pub is_mixed: bool,
    pub messages: u64,
    pub id: MessageId,
    /// The time of the first message.
    pub time: Millis,
    /// The time that another client of the account gets to show the message first.
    pub grace: Millis,
}

/// A call that is proposed or retracted (XEP-0353).
pub struct Call {
    pub id: String,
    pub media: Vec<&'static str>,
    pub time: Millis,
}

/// The parts of a room message that can contain a mention.
pub struct Excerpt {
    pub from: Jid,
    pub body: Option<Arc<str>>,
    /// JIDs and occupant ids.
    pub mentioned: Vec<String>,
    /// Whether the message mentions the whole room, or is encrypted so that only the app can detect
    /// a mention.
    pub may_mention_all: bool,
}

impl Topic {
    pub fn of(stanza: &Stanza) -> Option<Topic> {
        if stanza.kind == Kind::Presence {
            return (stanza.type_ == Type::Subscribe).then_some(Topic::Subscription);
        }
        if stanza.kind == Kind::Iq {
            // A call or a file that is offered to one resource (XEP-0166 section 6.2).
            let jingle = stanza
                .payload
                .get("jingle", JINGLE)
                .filter(|_| stanza.type_ == Type::Set)?;
            return (jingle.attribute("action") == Some("session-initiate")).then_some(Topic::Chat);
        }
        if matches!(stanza.type_, Type::Error | Type::Headline) {
            return None;
        }
        let topic = stanza
            .payload
            .children()
            .filter_map(|child| Topic::of_child(&child))
            .max()?;
        // The body of a retraction or a reaction is only a fallback (XEP-0428).
        let is_update = topic == Topic::Chat
            && (may_be_retraction(stanza) || stanza.payload.has_ns(ns::REACTIONS))
            && matches!(
                Reference::of(stanza),
                Some(Reference::Retraction(_) | Reference::Reaction(_))
            );
        let topic = if is_update { Topic::Update } else { topic };
        match stanza.type_ {
            // Markers and reactions in a room do not justify a notification, and a room message
            // never rings a device.
            Type::Groupchat => (topic > Topic::Update).then_some(Topic::Groupchat),
            _ => Some(topic),
        }
    }

    fn of_child(child: &ChildRef) -> Option<Topic> {
        match (child.ns, child.name) {
            // The service messages of MUC Light have an empty body.
            (ns::CLIENT, "body") => (!child.raw().ends_with(b"/>")).then_some(Topic::Chat),
            (namespace, name) if SHOWN_WITHOUT_BODY.contains(&(namespace, name)) => {
                Some(Topic::Chat)
            }
            (JINGLE_MESSAGE | JINGLE_MESSAGE_1, "propose") => Some(Topic::Call),
            (JINGLE_MESSAGE | JINGLE_MESSAGE_1, "retract") => Some(Topic::MissedCall),
            (ns::CONFERENCE, _) => Some(Topic::Invitation),
            (ns::MUC_USER, "x") => child
                .element()
                .find("invite", ns::MUC_USER)
                .map(|_| Topic::Invitation),
            (FORWARDED_MENTIONS, "mentions") => Some(Topic::ForwardedMention),
            (ns::CHAT_MARKERS, "displayed") | (ns::REACTIONS | ns::RETRACTION, _) => {
                Some(Topic::Update)
            }
            _ => is_encryption(child).then_some(Topic::Chat),
        }
    }

    pub fn priority(self) -> Priority {
        match self {
            Topic::KeepAlive | Topic::Update => Priority::Silent,
            Topic::Call => Priority::Call,
            _ => Priority::High,
        }
    }
}

impl Notification {
    pub fn new(from: Jid, topic: Topic, time: Millis) -> Notification {
        Notification {
            from,
            author: None,
            ids: MessageIds::default(),
            topic,
            body: None,
            inviter: None,
            call: None,
            excerpts: Vec::new(),
            nick: None,
            occupant_id: None,
            is_mixed: false,
            messages: u64::from(topic.priority() > Priority::Silent),
            id: MessageId::default(),
            time,
            grace: 0,
        }
    }

    pub fn of(stanza: &Stanza, id: Option<MessageId>, time: Millis) -> Option<Notification> {
        let topic = Topic::of(stanza)?;
        let mut notification = Notification {
            id: id.unwrap_or_default(),
            ..Notification::new(stanza.from.clone()?, topic, time)
        };
        notification.ids = MessageIds::of(stanza);
        let is_encrypted = stanza.payload.children().any(|child| is_encryption(&child));
        if !is_encrypted
            && topic != Topic::Update
            && let Some(body) = stanza
                .payload
                .text_of("body", ns::CLIENT)
                .filter(|body| !body.is_empty())
        {
            notification.body = Some(truncated(&body, BODY_CHARACTERS).into());
        }
        match topic {
            Topic::Groupchat => notification.excerpts.push(Arc::new(Excerpt::of(
                stanza,
                &notification,
                is_encrypted,
            ))),
            Topic::Invitation => notification.inviter = inviter(stanza),
            Topic::Call | Topic::MissedCall => {
                notification.call = Call::of(stanza, time).map(Arc::new)
            }
            _ => {}
        }
        Some(notification)
    }

    pub fn priority(&self) -> Priority {
        self.topic.priority()
    }

    /// Returns whether this is for a groupchat. A private message also comes from a room's JID, but
    /// is a separate conversation.
    pub fn is_groupchat(&self) -> bool {
        matches!(
            self.topic,
            Topic::Groupchat | Topic::Mention | Topic::ForwardedMention
        )
    }

    pub fn is_denied_by(&self, account: &AccountInfo) -> bool {
        account.denies(None, Traffic::Message, &self.from)
            || self
                .author
                .as_ref()
                .is_some_and(|author| account.hides_author(None, author))
            || self
                .inviter
                .as_ref()
                .is_some_and(|inviter| account.hides_author(None, &inviter.jid()))
    }

    pub fn is_same_conversation(&self, other: &Notification) -> bool {
        self.from.bare_str() == other.from.bare_str() && self.is_groupchat() == other.is_groupchat()
    }

    pub fn merge(mut self, mut newer: Notification) -> Notification {
        let messages = self.messages + newer.messages;
        let id = self.id.max(newer.id);
        let time = self.time.min(newer.time);
        let grace = self.grace.min(newer.grace);
        let is_same = self.is_same_conversation(&newer);
        let is_mixed = self.is_mixed || newer.is_mixed || !is_same;
        let mut excerpts = std::mem::take(&mut self.excerpts);
        excerpts.append(&mut newer.excerpts);
        while excerpts.len() > EXCERPTS {
            excerpts.remove(least_important(
                excerpts.iter().map(|excerpt| !excerpt.mentioned.is_empty()),
            ));
        }
        // A call that was cancelled must not ring.
        let ends_call = is_same
            && newer.topic == Topic::MissedCall
            && self.call.as_ref().map(|call| &call.id) == newer.call.as_ref().map(|call| &call.id);
        // A later message must not hide a mention from the filter.
        let hides_mention =
            is_same && newer.topic == Topic::Groupchat && self.topic > Topic::Groupchat;
        let prefers_newer = ends_call || (newer.priority() >= self.priority() && !hides_mention);
        let ids = if newer.priority() > Priority::Silent {
            &newer.ids
        } else {
            &self.ids
        }
        .clone();
        let visible = if prefers_newer { newer } else { self };
        Notification {
            messages,
            id,
            ids,
            time,
            grace,
            is_mixed,
            excerpts,
            ..visible
        }
    }
}

impl Call {
    fn of(stanza: &Stanza, time: Millis) -> Option<Call> {
        let action = stanza.payload.children().find(|child| {
            matches!(
                (child.ns, child.name),
                (JINGLE_MESSAGE | JINGLE_MESSAGE_1, "propose" | "retract")
            )
        })?;
        let action = action.element();
        let is_offered = |media: &&str| {
            action
                .elements()
                .any(|child| child.attribute("media") == Some(*media))
        };
        Some(Call {
            id: action
                .attribute("id")
                .filter(|id| id.len() <= CALL_ID_BYTES)?
                .to_owned(),
            media: ["audio", "video"].into_iter().filter(is_offered).collect(),
            time,
        })
    }
}

impl Excerpt {
    /// Reads references (XEP-0372), explicit mentions (XEP-0513) and replies (XEP-0461).
    fn of(stanza: &Stanza, notification: &Notification, is_encrypted: bool) -> Excerpt {
        let is_mention = |child: &ChildRef| {
            child.is("reference", "urn:xmpp:reference:0")
                || child.is("mention", "urn:xmpp:mentions:0")
                || child.is("reply", ns::REPLY)
        };
        let mut mentioned = Vec::new();
        let mut may_mention_all = is_encrypted;
        for child in stanza.payload.children().filter(is_mention).take(MENTIONS) {
            let mention = child.element();
            let uri = mention
                .attribute("uri")
                .filter(|_| mention.attribute("type") == Some("mention"));
            let jid = mention
                .attribute("jid")
                .or(mention.attribute("to"))
                .and_then(|jid| Jid::parse(jid).ok());
            let jids = uri
                .into_iter()
                .flat_map(xmpp_uri::candidate_jids)
                .chain(jid);
            mentioned.extend(jids.map(|jid| jid.as_str().to_owned()));
            mentioned.extend(
                mention
                    .attribute("occupantid")
                    .map(|id| truncated(id, 128).to_owned()),
            );
            may_mention_all |= mention.attribute("mentions") == Some("urn:xmpp:mentions:0#channel");
        }
        Excerpt {
            from: notification.from.clone(),
            body: notification.body.clone(),
            mentioned,
            may_mention_all,
        }
    }
}

/// Returns the index of the message to drop when too many are kept: the oldest without an explicit
/// mention, otherwise the oldest. The newest is always kept.
pub fn least_important(has_mention: impl ExactSizeIterator<Item = bool>) -> usize {
    let older = has_mention.len().saturating_sub(1);
    has_mention
        .take(older)
        .position(|has_mention| !has_mention)
        .unwrap_or(0)
}

pub fn truncated(text: &str, characters: usize) -> &str {
    text.char_indices()
        .nth(characters)
        .and_then(|(end, _)| text.get(..end))
        .unwrap_or(text)
}

fn inviter(stanza: &Stanza) -> Option<BareJid> {
    let x: Element = stanza.payload.get("x", ns::MUC_USER)?;
    Some(
        Jid::parse(x.find("invite", ns::MUC_USER)?.attribute("from")?)
            .ok()?
            .bare(),
    )
}

fn is_encryption(child: &ChildRef) -> bool {
    matches!(
        child.ns,
        ns::ENCRYPTION | ns::OMEMO | ns::OMEMO_LEGACY | ns::OPENPGP | "jabber:x:encrypted"
    )
}

//! The ways in which a stanza from another server can reach a user, and what is left of one that
//! must pass although its sender may not write.
//!
//! Unavailable presence and cancellations of subscriptions always pass, without their text. A
//! stranger who is not listed may also request public data such as OMEMO keys, and send headlines
//! that hold only an event of a PubSub service or of OMEMO's nodes. These are neither stored nor
//! pushed.

use xmpp_core::{BareJid, ChildRef, Element, Jid, Kind, Payload, Stanza, StanzaError, Type, ns};

/// Jingle (XEP-0166).
const JINGLE: &str = "urn:xmpp:jingle:1";
const INITIATE: &str = "session-initiate";
/// Explicit Message Encryption (XEP-0380).
const ENCRYPTION: &str = "urn:xmpp:eme:0";
/// Multiparty Jingle (XEP-0272).
const MUJI: &str = "urn:xmpp:jingle:muji:0";

/// The effect that a stanza would have on its recipient. Every stanza has one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Approach {
    /// A message or an invitation, which may be stored and cause a push notification.
    Message,
    /// A subscription request.
    Request,
    /// Presence, a headline with only a PEP event, or an IQ that reaches a client or changes the
    /// account's data. It does not count as a first contact.
    Signal,
    /// A stanza that no user sees, such as a request for encryption keys. Only a block list stops
    /// it.
    Lookup,
    /// An error or an IQ result.
    Answer,
    /// Unavailable presence, or the cancellation of a subscription. It always passes, so that no
    /// state is left behind.
    End,
}

impl Approach {
    pub fn of(stanza: &Stanza) -> Approach {
        let is_for_account = stanza.to.as_ref().is_some_and(Jid::is_bare);
        match (stanza.kind, stanza.type_) {
            (_, Type::Error | Type::Result) => Approach::Answer,
            (_, Type::Unavailable | Type::Unsubscribe | Type::Unsubscribed) => Approach::End,
            (_, Type::Subscribe) => Approach::Request,
            (_, Type::Probe) => Approach::Lookup,
            (_, Type::Get) if is_for_account => Approach::Lookup,
            (_, Type::Set) if is_for_account && changes_harmless_subscription(stanza) => {
                Approach::Lookup
            }
            // A client rejects these unless it has the session.
            (_, Type::Set)
                if !is_for_account && jingle_action(stanza).is_some_and(|it| it != INITIATE) =>
            {
                Approach::Lookup
            }
            // Other types are stored, whatever their payload.
            (Kind::Message, Type::Headline) if is_plain_event(stanza) => {
                // The user may have subscribed to a service before an import or an upgrade. Apps
                // ignore the events of other services.
                let is_from_service = stanza.from.as_ref().is_some_and(Jid::is_domain);
                if is_from_service || event_node(stanza).is_some_and(|node| is_key_node(&node)) {
                    Approach::Lookup
                } else {
                    Approach::Signal
                }
            }
            (Kind::Message, _) => Approach::Message,
            (Kind::Presence | Kind::Iq, _) => Approach::Signal,
        }
    }
}

/// Removes all text. The payload is rebuilt from the few elements that the protocol needs, because
/// an app may show any other.
pub fn strip(stanza: &mut Stanza) {
    let kept = match stanza.type_ {
        // The token of an invitation (XEP-0379).
        Type::Subscribe => (stanza.payload.attribute_of("preauth", ns::PREAUTH, "token"))
            .map(|token| Element::new("preauth", ns::PREAUTH).attr("token", &*token)),
        Type::Unavailable => (stanza.payload.get("x", ns::MUC_USER)).map(|x| departure(&x)),
        Type::Error => (stanza.error()).map(|it| StanzaError::new(it.condition).to_element()),
        _ => None,
    };
    stanza.payload = Payload::from_elements(kept.as_slice());
    stanza.lang = None;
    if stanza.kind == Kind::Presence {
        stanza.id = None;
    }
}

/// Returns what a client needs to learn that it has left a room (XEP-0045 section 7.14).
fn departure(x: &Element) -> Element {
    let item = x.find("item", ns::MUC_USER).map(|item| {
        let affiliation = (item.attribute("affiliation"))
            .filter(|it| matches!(*it, "owner" | "admin" | "member" | "outcast"));
        Element::new("item", ns::MUC_USER)
            .attr("affiliation", affiliation.unwrap_or("none"))
            .attr("role", "none")
    });
    let codes = (x.elements()).filter_map(|it| it.attribute("code")?.parse::<u16>().ok());
    let status = |code: u16| Element::new("status", ns::MUC_USER).attr("code", code.to_string());
    let x = Element::new("x", ns::MUC_USER).children(item);
    x.children(codes.map(status))
}

/// Returns the PubSub node of a message's event.
pub fn event_node(stanza: &Stanza) -> Option<String> {
    let event = stanza.payload.get("event", ns::PUBSUB_EVENT)?;
    let change = event.elements().next()?;
    Some(change.attribute("node").unwrap_or_default().to_owned())
}

/// Returns whether a PubSub node has OMEMO keys (XEP-0384). Apps subscribe to those of strangers by
/// themselves, and show none of their events.
pub fn is_key_node(node: &str) -> bool {
    node.starts_with(ns::OMEMO) || node.starts_with(ns::OMEMO_LEGACY)
}

/// Returns the first child of a `<pubsub/>` request, if the IQ is one.
pub fn pubsub_action(stanza: &Stanza) -> Option<Element> {
    let request = stanza.payload.first().filter(|_| stanza.kind == Kind::Iq)?;
    let pubsub = request
        .is("pubsub", ns::PUBSUB)
        .then(|| request.element())?;
    let action = pubsub.elements().next().cloned();
    action.filter(|action| action.ns() == ns::PUBSUB)
}

/// Returns the user on whose behalf a room sends an invitation (XEP-0045 section 7.8.2).
pub fn inviter(stanza: &Stanza) -> Option<Jid> {
    if stanza.kind != Kind::Message {
        return None;
    }
    let x = stanza.payload.get("x", ns::MUC_USER)?;
    Jid::parse(x.find("invite", ns::MUC_USER)?.attribute("from")?).ok()
}

/// Returns whether an IQ starts a call or a file transfer.
pub fn is_call(stanza: &Stanza) -> bool {
    jingle_action(stanza).is_some_and(|action| action == INITIATE)
}

/// Returns the room of a group call, in which the participants call each other's real JIDs.
pub fn room_of_group_call(stanza: &Stanza) -> Option<BareJid> {
    let jingle = stanza
        .payload
        .get("jingle", JINGLE)
        .filter(|_| is_call(stanza))?;
    BareJid::parse(jingle.find("muji", MUJI)?.attribute("room")?).ok()
}

/// Returns whether a message is an empty OMEMO message (XEP-0384 section 5.5.3), which apps send by
/// themselves.
pub fn is_key_transport(stanza: &Stanza) -> bool {
    let is_key = |child: &ChildRef| {
        matches!(child.ns, ns::OMEMO | ns::OMEMO_LEGACY)
            && child.element().elements().all(|it| it.name() == "header")
    };
    let is_metadata = |child: &ChildRef| matches!(child.ns, ns::HINTS | ns::STANZA_ID | ENCRYPTION);
    stanza.payload.children().any(|child| is_key(&child))
        && (stanza.payload.children()).all(|child| is_key(&child) || is_metadata(&child))
}

/// Returns whether a message has a user's content. Apps send receipts, markers and empty OMEMO
/// messages by themselves, also to spammers.
pub fn is_written_by_user(stanza: &Stanza) -> bool {
    let is_message = stanza.kind == Kind::Message && stanza.type_ != Type::Error;
    is_message
        && stanza.payload.children().any(|child| match child.name {
            "body" | "propose" => true,
            "encrypted" => child.element().elements().any(|it| it.name() == "payload"),
            _ => false,
        })
}

/// Returns the users whom the owner of a PubSub node subscribes to it (XEP-0060 section 8.8.2).
pub fn subscribed_by_owner(stanza: &Stanza) -> Vec<Jid> {
    let request =
        (stanza.type_ == Type::Set).then(|| stanza.payload.get("pubsub", ns::PUBSUB_OWNER));
    let lists = request.iter().flatten().flat_map(Element::elements);
    let subscribed = lists
        .flat_map(Element::elements)
        .filter(|it| it.attribute("subscription") == Some("subscribed"));
    subscribed
        .filter_map(|it| Jid::parse(it.attribute("jid")?).ok())
        .collect()
}

fn jingle_action(stanza: &Stanza) -> Option<String> {
    let request = stanza
        .payload
        .first()
        .filter(|_| stanza.type_ == Type::Set)?;
    let jingle = request.is("jingle", JINGLE).then(|| request.element())?;
    jingle.attribute("action").map(str::to_owned)
}

/// A subscription to another PubSub node can send its owner a request for approval.
fn changes_harmless_subscription(stanza: &Stanza) -> bool {
    pubsub_action(stanza).is_some_and(|action| match action.name() {
        "subscribe" => action.attribute("node").is_some_and(is_key_node),
        name => name == "unsubscribe",
    })
}

/// Returns whether a message has one PubSub event, and nothing else that an app would show.
fn is_plain_event(stanza: &Stanza) -> bool {
    let is_metadata = |name| matches!(name, "headers" | "delay" | "addresses" | "no-store");
    let mut content = stanza.payload.children().filter(|it| !is_metadata(it.name));
    let is_one_change = |event: Element| event.elements().count() == 1;
    (content.next())
        .is_some_and(|it| it.is("event", ns::PUBSUB_EVENT) && is_one_change(it.element()))
        && content.next().is_none()
}

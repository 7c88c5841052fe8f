//! The fields that describe a message, so that a consumer needs no XML parser.

use std::borrow::Cow;

use meerkat_router::storable::LIGHT_AFFILIATIONS;
use xmpp_core::{Element, Jid, Stanza, Type, ns};

use super::super::head::{bare, unescaped};
use super::super::json::{Object, Pairs};
use super::truncate_with_ellipsis;
use crate::conversation::content::reactions_of;
use crate::conversation::{MessageContent, MessageKind};

/// Writes the fields `kind` and `target_id`.
pub(super) fn write_kind(kind: &MessageKind, event: &mut Object) {
    let (name, target) = match kind {
        MessageKind::Message => ("message", None),
        MessageKind::System => ("system", None),
        MessageKind::Membership => ("membership", None),
        MessageKind::Edit(id) => ("edit", Some(id)),
        MessageKind::Removal(id) => ("removal", Some(id)),
        MessageKind::Reaction(id) => ("reaction", Some(id)),
        MessageKind::Read(id) => ("read", Some(id)),
        MessageKind::Receipt(id) => ("receipt", Some(id)),
    };
    event.add("kind", name);
    if let Some(id) = target {
        event.add("target_id", truncate_with_ellipsis(id));
    }
}

/// Adds the sender, the room and the kind of a stored message to `event`. Returns the content
/// separately, because an event may be too large for it.
pub(super) fn describe(stanza: &Stanza, event: &mut Object) -> Object {
    let from = stanza.from.as_ref().map_or("", Jid::bare_str);
    // Only rooms store groupchat messages. They replace any `<x/>` of the sender with their own
    // (XEP-0313 section 5.1.2), whereas in other messages it may be forged.
    let is_in_room =
        stanza.type_ == Type::Groupchat && stanza.to.as_ref().is_some_and(|to| to.as_str() == from);
    if is_in_room {
        let user = stanza.payload.get("x", ns::MUC_USER);
        let item = user.as_ref().and_then(|user| user.elements().next());
        let sender = item.and_then(|item| item.attribute("jid"));
        event
            .add("room", from)
            .add("sender", sender.map_or(from, bare));
    } else {
        event.add("sender", from);
    }
    let kind = MessageKind::of(stanza, is_in_room);
    write_kind(&kind, event);

    let mut content = Object::with_capacity(stanza.payload.len_bytes());
    content.add("body", body(stanza));
    if kind == MessageKind::Membership
        && let Some(changes) = stanza.payload.get("x", LIGHT_AFFILIATIONS)
    {
        write_members(&changes, &mut content);
    }
    if matches!(kind, MessageKind::Reaction(_)) {
        if let Some(emoji) = reactions_of(stanza) {
            content.add("reactions", emoji);
        }
    } else if MessageContent::without_body(stanza) != MessageContent::default() {
        write_parts(&MessageContent::of(stanza), &mut content);
    }
    content
}

/// Writes the parts that a plain message lacks, in the form that the API has.
fn write_parts(parts: &MessageContent, content: &mut Object) {
    content.add("text", parts.body.as_deref());
    if !parts.attachments.is_empty() {
        content.add("attachments", &parts.attachments);
    }
    if let Some(reply) = &parts.reply_to {
        content.add("reply_to", reply);
    }
    if !parts.mentions.is_empty() {
        content.add("mentions", &parts.mentions);
    }
    if let Some(data) = &parts.data {
        content.add("data", data);
    }
    if parts.encrypted {
        content.add("encrypted", true);
    }
}

/// Returns the first body that has text. The usual one, without attributes, needs no parser.
fn body(stanza: &Stanza) -> Option<Cow<'_, str>> {
    let plain = || {
        let children = str::from_utf8(stanza.payload.bytes()).ok()?;
        let (text, rest) = children.strip_prefix("<body>")?.split_once('<')?;
        (rest.starts_with('/') && !text.is_empty()).then(|| unescaped(text))
    };
    plain().or_else(|| {
        let bodies = stanza
            .payload
            .children()
            .filter(|it| it.is("body", ns::CLIENT));
        let mut texts = bodies.map(|body| body.element().content());
        texts.find(|text| !text.is_empty()).map(Cow::Owned)
    })
}

fn write_members(changes: &Element, content: &mut Object) {
    let users: Vec<(String, &str)> = changes
        .elements()
        .filter_map(|user| Some((user.content(), user.attribute("affiliation")?)))
        .collect();
    content.add("members", Pairs(&users));
}

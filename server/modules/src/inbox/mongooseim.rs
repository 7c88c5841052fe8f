//! MongooseIM's inbox protocol, for apps that were written for it.

use meerkat_base::time::Millis;
use meerkat_router::hooks::{Iq, IqResult};
use meerkat_router::{StanzaIds, forwarded};
use xmpp_core::forms::{self, Submitted, field, option, parse_boolean, unreadable, value};
use xmpp_core::{Element, Jid, Stanza, StanzaError, Type, date};

use super::conversations::{self, ARCHIVE, BIN, Conversation, Conversations, LastMessage};
use super::{counts, flush_bin, paginate, send};

pub const INBOX: &str = "erlang-solutions.com:xmpp:inbox:0";
pub const CONVERSATION: &str = "erlang-solutions.com:xmpp:inbox:0#conversation";

pub async fn answer(
    iq: &Iq<'_>,
    conversations: &Conversations<'_>,
    more_boxes: &[String],
) -> IqResult {
    let boxes: Vec<&str> = [conversations::INBOX, ARCHIVE, BIN]
        .into_iter()
        .chain(more_boxes.iter().map(String::as_str))
        .collect();
    match (
        iq.query.ns(),
        iq.query.name(),
        iq.is_set,
        iq.query.attribute("jid"),
    ) {
        (namespace, _, false, None) => Ok(Some(
            Element::new("query", namespace).child(form(namespace, &boxes)),
        )),
        (INBOX, "inbox" | "query", true, _) => list(iq, conversations, &boxes).await,
        (INBOX, "empty-bin", true, _) => empty_bin(conversations).await,
        (CONVERSATION, _, _, Some(peer)) => {
            let peer = Jid::parse(peer).map_err(|_| unreadable("jid"))?.bare();
            let found = conversations.read(&peer).await?;
            match (found, iq.query.name()) {
                (found, "reset") if iq.is_set => reset(found, conversations).await,
                (None, _) => Err(StanzaError::item_not_found()
                    .with_text(format!("there is no conversation with {peer}"))),
                (Some(conversation), _) if iq.is_set => {
                    change(iq, conversation, conversations, &boxes).await
                }
                (Some(conversation), _) => show(iq, conversation, conversations).await,
            }
        }
        _ => Err(StanzaError::bad_request()),
    }
}

fn form(namespace: &str, boxes: &[&str]) -> Element {
    let preset = |type_, var, text| field(type_, var, "").child(value(text));
    let own = match namespace {
        INBOX => vec![
            field("text-single", "start", ""),
            field("text-single", "end", ""),
            preset("text-single", "hidden_read", "false"),
            preset("list-single", "order", "desc").children(["asc", "desc"].map(option)),
        ],
        _ => vec![
            preset("boolean", "read", "false"),
            preset("text-single", "mute", "0"),
        ],
    };
    let choice = preset("list-single", "box", "all")
        .child(option("all"))
        .children(boxes.iter().map(option));
    forms::form("form", INBOX)
        .children(own)
        .child(choice)
        .child(preset("boolean", "archive", "false"))
}

async fn list(iq: &Iq<'_>, conversations: &Conversations<'_>, boxes: &[&str]) -> IqResult {
    let empty = forms::form("submit", INBOX);
    let form = Submitted::within(&iq.query).unwrap_or(Submitted(&empty));
    let times = read(form, "start", date::parse_clamped)?.unwrap_or(0)
        ..=read(form, "end", date::parse_clamped)?.unwrap_or(Millis::MAX);
    let is_ascending = read(form, "order", |order| {
        ["asc", "desc"].contains(&order).then_some(order == "asc")
    })? == Some(true);
    let hides_read = read(form, "hidden_read", parse_boolean)? == Some(true);
    let wanted = read(form, "box", |name| {
        boxes
            .iter()
            .copied()
            .chain(["all"])
            .find(|known| *known == name)
    })?;
    let wanted = wanted.or(read(form, "archive", parse_boolean)?.map(archive_or_inbox));
    let mut all = conversations.list().await?;
    all.retain(|one| times.contains(&one.time) && (!hides_read || one.unread > 0));
    all.retain(|one| {
        wanted.map_or(one.box_name != BIN, |wanted| {
            wanted == "all" || wanted == one.box_name
        })
    });
    let (page, set) = paginate(iq, all, is_ascending)?;
    let now = conversations.router.now();
    let counts = ["count", "active-conversations", "unread-messages"]
        .into_iter()
        .zip(counts(&page));
    let fin = Element::new("fin", INBOX)
        .child(set)
        .children(counts.map(|(name, count)| Element::new(name, INBOX).text(&count)));
    let entry = |one: &Conversation, last| {
        let last = forward(conversations, one, last);
        let result = Element::new("result", INBOX)
            .attr("unread", one.unread.to_string())
            .attr_opt("queryid", query_id(iq));
        vec![result.child(last).children(properties(INBOX, one, now))]
    };
    send(iq, conversations, &page, entry, fin).await
}

/// Wraps the last message. Apps read its archive ID from its `<stanza-id/>`.
fn forward(
    conversations: &Conversations<'_>,
    conversation: &Conversation,
    mut last: LastMessage,
) -> Element {
    let archive = conversations.archive_jid(conversation);
    StanzaIds::replace(&mut last.stanza, archive, Some(&last.stanza_id));
    forwarded::with_delay(&last.stanza, conversation.time)
}

/// Reads a form field. The error text is the one that MongooseIM clients expect.
fn read<T>(
    form: Submitted,
    var: &str,
    parse: impl FnOnce(&str) -> Option<T>,
) -> Result<Option<T>, StanzaError> {
    form.read(var, parse).map_err(|error| {
        error.with_text(format!(
            "Invalid inbox form field value, field={var}, value={}",
            form.text(var).unwrap_or_default()
        ))
    })
}

async fn show(
    iq: &Iq<'_>,
    conversation: Conversation,
    conversations: &Conversations<'_>,
) -> IqResult {
    let last = match iq.query.attribute("complete").and_then(parse_boolean) {
        Some(true) => conversations.last_message(&conversation).await?,
        _ => None,
    };
    let query = Element::new("query", CONVERSATION).attr("jid", conversation.peer.as_str());
    let query = query.children(last.map(|last| forward(conversations, &conversation, last)));
    Ok(Some(query.children(properties(
        CONVERSATION,
        &conversation,
        conversations.router.now(),
    ))))
}

/// Changes the properties of a conversation, and notifies the account's available sessions before
/// the result is sent.
async fn change(
    iq: &Iq<'_>,
    mut conversation: Conversation,
    conversations: &Conversations<'_>,
    boxes: &[&str],
) -> IqResult {
    let now = conversations.router.now();
    iq.query
        .elements()
        .next()
        .ok_or_else(|| StanzaError::bad_request().with_text("no property is set"))?;
    for property in iq.query.elements() {
        let text = property.content();
        let changed = match (property.name(), text.trim()) {
            ("box", name) => boxes.contains(&name).then(|| conversation.move_to(name)),
            ("archive", text) => parse_boolean(text)
                .map(|is_archived| conversation.move_to(archive_or_inbox(is_archived))),
            ("read", text) => {
                parse_boolean(text).map(|is_read| conversation.set_read(is_read, now))
            }
            ("mute", text) => text.parse::<u32>().ok().map(|seconds| {
                conversation.settings.muted_until = now + u64::from(seconds) * 1_000
            }),
            _ => None,
        };
        changed.ok_or_else(|| unreadable(property.name()))?;
    }
    conversations.store_settings(&conversation).await?;
    notify(conversations, &conversation, Some(iq));
    Ok(None)
}

/// Sends the properties of a conversation to the account's available sessions. `iq` is the request
/// that changed them.
pub fn notify(conversations: &Conversations<'_>, conversation: &Conversation, iq: Option<&Iq<'_>>) {
    let (router, own) = (conversations.router, &conversations.account.jid);
    let x = Element::new("x", CONVERSATION)
        .attr("jid", conversation.peer.as_str())
        .attr_opt("queryid", iq.and_then(query_id))
        .children(properties(CONVERSATION, conversation, router.now()));
    let push = Stanza {
        id: iq.and_then(|iq| iq.stanza.id.clone()),
        ..Stanza::message(Type::None)
    }
    .with_from(own.jid())
    .with_to(own.jid());
    router.to_available(own, push.with_child(&x));
}

async fn reset(found: Option<Conversation>, conversations: &Conversations<'_>) -> IqResult {
    if let Some(mut conversation) = found {
        conversation.set_read(true, conversations.router.now());
        conversations.store_settings(&conversation).await?;
    }
    Ok(Some(Element::new("reset", CONVERSATION)))
}

async fn empty_bin(conversations: &Conversations<'_>) -> IqResult {
    let deleted = flush_bin(conversations.account, Millis::MAX, conversations.router).await?;
    Ok(Some(Element::new("empty-bin", INBOX).child(
        Element::new("num", INBOX).text(&deleted.to_string()),
    )))
}

fn properties(namespace: &str, conversation: &Conversation, now: Millis) -> [Element; 4] {
    let until = conversation.settings.muted_until;
    let all = [
        ("read", (conversation.unread == 0).to_string()),
        ("box", conversation.box_name.clone()),
        ("archive", (conversation.box_name == ARCHIVE).to_string()),
        (
            "mute",
            if until > now {
                date::format_utc(until)
            } else {
                "0".to_owned()
            },
        ),
    ];
    all.map(|(name, text)| Element::new(name, namespace).text(&text))
}

fn archive_or_inbox<'a>(is_archived: bool) -> &'a str {
    if is_archived {
        ARCHIVE
    } else {
        conversations::INBOX
    }
}

fn query_id<'a>(iq: &'a Iq<'_>) -> Option<&'a str> {
    iq.query.attribute("queryid").or(iq.stanza.id.as_deref())
}

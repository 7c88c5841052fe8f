//! Inbox (XEP-0430): an account's conversations, with their last messages and unread counts.
//! `mongooseim.rs` implements MongooseIM's protocol.
//!
//! Conversations are computed from the archives on request, so the inbox adds no work to message
//! routing.

mod bin;
mod conversations;
pub mod imported;
mod mongooseim;
mod read_position;
mod replay;
pub(crate) mod unread;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::random::random_id;
use meerkat_config::Config;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::session::Delivery;
use meerkat_router::{Router, forwarded};
use meerkat_services::archive::rsm::Page;
use meerkat_services::archive::send_results;
use xmpp_core::{Element, Stanza, StanzaError, Type, forms, ns};

pub use bin::flush_bin;
use conversations::BIN;
pub use conversations::{Conversation, ConversationPage, Conversations, LastMessage};

const INBOX: &str = "urn:xmpp:inbox:1";
const PAGE: usize = 1_000;
/// Size limit for all messages of one response.
const PAGE_BYTES: usize = 4 << 20;

pub struct Inbox {
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for Inbox {
    fn name(&self) -> &'static str {
        "inbox"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(INBOX, Scope::Account);
        registry.feature(mongooseim::INBOX, Scope::Both);
        for namespace in [INBOX, mongooseim::INBOX, mongooseim::CONVERSATION] {
            registry.answer_iq(namespace, Scope::Account, self.clone());
        }
    }
}

impl AnswerIq for Inbox {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(async move {
            let conversations = Conversations {
                account: iq.own(StanzaError::forbidden())?,
                router,
            };
            match iq.query.ns() {
                INBOX => list(iq, &conversations).await,
                _ => {
                    mongooseim::answer(
                        iq,
                        &conversations,
                        &self.live.load_full().modules.inbox.boxes,
                    )
                    .await
                }
            }
        })
    }
}

/// Answers an inbox query (XEP-0430 section 3.1).
async fn list(iq: &Iq<'_>, conversations: &Conversations<'_>) -> IqResult {
    iq.require_get()?;
    let flag = |name| {
        iq.query
            .attribute(name)
            .map(|text| forms::parse_boolean(text).ok_or_else(|| forms::unreadable(name)))
            .transpose()
    };
    let is_unread_only = flag("unread-only")? == Some(true);
    let with_messages = flag("messages")? != Some(false);
    let mut all = conversations.list().await?;
    all.retain(|conversation| conversation.box_name != BIN);
    let [total, unread, all_unread] = counts(&all);
    all.retain(|conversation| !is_unread_only || conversation.unread > 0);
    let (page, set) = paginate(iq, all, false)?;
    let fin = Element::new("fin", INBOX)
        .attr("total", total)
        .attr("unread", unread)
        .attr("all-unread", all_unread)
        .child(set);
    let entry = |conversation: &Conversation, last: LastMessage| {
        let entry = Element::new("entry", INBOX)
            .attr("unread", conversation.unread.to_string())
            .attr("jid", conversation.peer.as_str())
            .attr("id", &last.stanza_id);
        let result = Element::new("result", ns::MAM)
            .attr_opt("queryid", iq.stanza.id.as_deref())
            .attr("id", last.stanza_id)
            .child(forwarded::with_delay(&last.stanza, conversation.time));
        [entry]
            .into_iter()
            .chain(with_messages.then_some(result))
            .collect()
    };
    send(iq, conversations, &page, entry, fin).await
}

/// Counts all conversations, the conversations with unread messages, and the unread messages.
fn counts(all: &[Conversation]) -> [String; 3] {
    let unread = || {
        all.iter()
            .map(|conversation| conversation.unread as usize)
            .filter(|unread| *unread > 0)
    };
    [all.len(), unread().count(), unread().sum()].map(|count| count.to_string())
}

fn paginate(
    iq: &Iq<'_>,
    all: Vec<Conversation>,
    is_ascending: bool,
) -> Result<(Vec<Conversation>, Element), StanzaError> {
    let key = |one: &Conversation| {
        format!(
            "{:016x}/{}",
            if is_ascending { one.time } else { !one.time },
            one.peer
        )
    };
    let mut keyed: Vec<_> = all.into_iter().map(|one| (key(&one), one)).collect();
    keyed.sort_by(|one, other| one.0.cmp(&other.0));
    Ok(Page::parse(&iq.query, PAGE)?.select(keyed))
}

/// Sends one message per conversation, followed by the IQ result. `entry` builds the children of
/// each message.
async fn send(
    iq: &Iq<'_>,
    conversations: &Conversations<'_>,
    page: &[Conversation],
    entry: impl Fn(&Conversation, LastMessage) -> Vec<Element>,
    fin: Element,
) -> IqResult {
    let session = iq.session.ok_or_else(StanzaError::service_unavailable)?;
    let mut results = Vec::new();
    let mut bytes = 0;
    for conversation in page {
        let Some(last) = conversations.last_message(conversation).await? else {
            continue;
        };
        bytes += last.stanza.payload.len_bytes();
        if bytes > PAGE_BYTES {
            return Err(StanzaError::not_acceptable().with_text(format!(
                "request pages of at most {} conversations",
                results.len()
            )));
        }
        let message = Stanza::message(Type::None)
            .with_from(iq.from.to_bare())
            .with_to(iq.from.clone())
            .with_id(&random_id());
        let message = entry(conversation, last)
            .iter()
            .fold(message, Stanza::with_child);
        results.push(Arc::new(Delivery::result(
            message,
            conversations.router.now(),
            None,
        )));
    }
    send_results(session, results).await;
    Ok(Some(fin))
}

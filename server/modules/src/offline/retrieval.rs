//! Flexible Offline Message Retrieval (XEP-0013). Conversations and Monal only purge, because they
//! catch up from the archive. Apps built on Smack count, fetch and then remove their messages.

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_router::account_cache::AccountInfo;
use meerkat_router::backlog::{OfflineCursor, is_stored_error};
use meerkat_router::hooks::registry::{Identity, info};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::session::{Delivery, PutResult, Session};
use meerkat_router::{Router, stanza_error};
use meerkat_services::archive::send_results;
use meerkat_storage::{MessageId, StoreError, StoredMessage};
use xmpp_core::{Element, Jid, Stanza, StanzaError, date, forms, ns};

pub const FLEXIBLE_OFFLINE: &str = "http://jabber.org/protocol/offline";
/// Maximum number of headers in one response, oldest first. A client gets the next ones after it
/// has removed these messages.
const MAX_HEADERS: usize = 4_096;

/// A pass over the offline messages that a session's privacy list allows.
struct Retrieval {
    cursor: OfflineCursor,
    /// The requested messages, or `None` for all.
    only: Option<BTreeSet<MessageId>>,
    account: Arc<AccountInfo>,
    session: Arc<Session>,
    router: Arc<Router>,
}

struct OfflineMessage {
    id: MessageId,
    node: String,
    stanza: Stanza,
}

struct DiscoNode;

/// Returns the name and handler of the accounts' service discovery node.
pub fn disco_node() -> (&'static str, Box<dyn AnswerIq>) {
    (FLEXIBLE_OFFLINE, Box::new(DiscoNode))
}

impl AnswerIq for DiscoNode {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(disco(iq, router))
    }
}

/// Answers service discovery requests for the node [`FLEXIBLE_OFFLINE`] (sections 2.2 and 2.3).
async fn disco(iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
    iq.require_get()?;
    let mut retrieval = Retrieval::open(iq, None, router).await?;
    let mut count = 0;
    let mut headers = Vec::new();
    while let Some(page) = retrieval.next_page().await? {
        count += page.len();
        let header = |OfflineMessage { node, stanza, .. }| {
            Element::new("item", ns::DISCO_ITEMS)
                .attr("jid", retrieval.account.jid.as_str())
                .attr("node", node)
                .attr_opt("name", stanza.from.as_ref().map(Jid::as_str))
        };
        let room = MAX_HEADERS - headers.len();
        headers.extend(page.into_iter().take(room).map(header));
    }
    retrieval.session.set_retrieves_offline();
    let answer = match iq.query.ns() {
        ns::DISCO_ITEMS => Element::new("query", ns::DISCO_ITEMS).children(headers),
        _ => {
            let identity = Identity {
                category: "automation",
                type_: "message-list",
                name: None,
            };
            let count = forms::text_field("number_of_messages", "", count);
            info(&[identity], &[FLEXIBLE_OFFLINE])
                .child(forms::form("result", FLEXIBLE_OFFLINE).child(count))
        }
    };
    Ok(Some(answer.attr("node", FLEXIBLE_OFFLINE)))
}

/// Handles view, remove, fetch and purge requests (sections 2.4 to 2.7).
pub async fn answer(iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
    let account = iq.own(StanzaError::forbidden())?;
    let request = iq
        .query
        .elements()
        .next()
        .filter(|child| child.ns() == FLEXIBLE_OFFLINE);
    match (iq.query.name(), request.map(Element::name), iq.is_set) {
        ("offline", Some("item"), false) => {
            let ids = existing_items(iq, "view", router).await?;
            Retrieval::open(iq, Some(ids), router).await?.send().await
        }
        ("offline", Some("item"), true) => {
            let ids = existing_items(iq, "remove", router).await?;
            ids.into_iter()
                .for_each(|id| router.store().acknowledged(account.number, id));
            Ok(None)
        }
        ("offline", Some("fetch"), _) => {
            let retrieval = Retrieval::open(iq, None, router).await?;
            retrieval.session.set_retrieves_offline();
            retrieval.send().await
        }
        ("offline", Some("purge"), true) => purge(account, router)
            .await
            .map(|()| None)
            .map_err(|error| stanza_error(&error)),
        _ => Err(StanzaError::bad_request()
            .with_text("expected fetch or view in an IQ get, or purge or remove in an IQ set")),
    }
}

/// Empties the offline queue. The archive keeps the messages. It has no errors, so they stay
/// (delivery: never-looks-delivered).
async fn purge(account: &AccountInfo, router: &Arc<Router>) -> Result<(), StoreError> {
    let mut cursor = OfflineCursor::open(account.jid.clone(), account.number, router).await?;
    while let Some(page) = cursor.next_page(router).await? {
        page.iter()
            .filter(|saved| !is_stored_error(saved))
            .for_each(|saved| router.store().acknowledged(account.number, saved.id));
    }
    Ok(())
}

/// Returns the ids of the requested messages. All are checked first, so that a rejected request has
/// no effect.
async fn existing_items(
    iq: &Iq<'_>,
    action: &str,
    router: &Arc<Router>,
) -> Result<BTreeSet<MessageId>, StanzaError> {
    let mut retrieval = Retrieval::open(iq, None, router).await?;
    let not_found =
        || StanzaError::item_not_found().with_text("there is no offline message with this node");
    let mut ids = BTreeSet::new();
    for item in iq.query.elements() {
        let is_item = item.is("item", FLEXIBLE_OFFLINE) && item.attribute("action") == Some(action);
        let node = item.attribute("node").filter(|_| is_item).ok_or_else(|| {
            StanzaError::bad_request()
                .with_text(format!("each item needs a node and the action {action}"))
        })?;
        let id = node
            .split_once('/')
            .and_then(|(_, id)| router.stanza_ids().decode(retrieval.account.number, id));
        ids.insert(id.ok_or_else(not_found)?);
    }
    let mut missing = ids.clone();
    while !missing.is_empty() {
        for message in retrieval.next_page().await?.ok_or_else(not_found)? {
            missing.remove(&message.id);
        }
    }
    Ok(ids)
}

impl Retrieval {
    async fn open(
        iq: &Iq<'_>,
        only: Option<BTreeSet<MessageId>>,
        router: &Arc<Router>,
    ) -> Result<Retrieval, StanzaError> {
        let account = iq.own(StanzaError::forbidden())?.clone();
        let session = iq.session.ok_or_else(StanzaError::forbidden)?.clone();
        let cursor = OfflineCursor::open(account.jid.clone(), account.number, router).await;
        let cursor = cursor.map_err(|error| stanza_error(&error))?;
        Ok(Retrieval {
            cursor,
            only,
            account,
            session,
            router: router.clone(),
        })
    }

    async fn next_page(&mut self) -> Result<Option<Vec<OfflineMessage>>, StanzaError> {
        let page = self
            .cursor
            .next_page(&self.router)
            .await
            .map_err(|error| stanza_error(&error))?;
        Ok(page.map(|page| {
            page.iter()
                .filter_map(|saved| self.message(saved))
                .collect()
        }))
    }

    fn message(&self, saved: &StoredMessage) -> Option<OfflineMessage> {
        if self
            .only
            .as_ref()
            .is_some_and(|only| !only.contains(&saved.id))
        {
            return None;
        }
        let stanza = self.router.queued_stanza(&self.session, saved)?;
        if self
            .account
            .denies_stanza(self.session.jid.resource(), &stanza)
        {
            return None;
        }
        // Section 2.3: clients may sort by the node, so it begins with the time.
        let id = self
            .router
            .stanza_ids()
            .encode(self.account.number, saved.id);
        Some(OfflineMessage {
            id: saved.id,
            node: format!("{}/{id}", date::format_utc(saved.time)),
            stanza,
        })
    }

    /// Sends the messages, and then the result. They stay in the queue (section 2.5).
    async fn send(mut self) -> IqResult {
        while let Some(page) = self.next_page().await? {
            let results = page.into_iter().map(
                |OfflineMessage {
                     node, mut stanza, ..
                 }| {
                    // A sender must not be able to name another message for the client to remove.
                    stanza.payload.retain(|child| child.ns != FLEXIBLE_OFFLINE);
                    let item = Element::new("item", FLEXIBLE_OFFLINE).attr("node", node);
                    stanza
                        .payload
                        .push(&Element::new("offline", FLEXIBLE_OFFLINE).child(item));
                    Arc::new(Delivery::result(stanza, self.router.now(), None))
                },
            );
            let results = results.collect();
            if send_results(&self.session, results).await == PutResult::Gone {
                break;
            }
        }
        Ok(None)
    }
}

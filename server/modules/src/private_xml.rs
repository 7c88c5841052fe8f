//! Private XML Storage (XEP-0049): elements that only their account can read, keyed by name and
//! namespace. If PEP is enabled, bookmarks are mapped to those of XEP-0402.

use std::collections::BTreeMap;
use std::sync::Arc;

use arc_swap::ArcSwap;
use bytes::Bytes;
use meerkat_config::Config;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady};
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_storage::refusal::KEY_BYTES;
use meerkat_storage::{AccountNumber, StoreError, Write};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Element, StanzaError, ns};

use crate::pubsub::{Pubsub, Request};

/// The collection that stores an account's private XML.
pub const COLLECTION: &str = "private";

pub struct PrivateXml {
    pub live: Arc<ArcSwap<Config>>,
    pub pep: Option<Arc<Pubsub>>,
}

impl Module for PrivateXml {
    fn name(&self) -> &'static str {
        "private"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature(ns::PRIVATE, Scope::Both);
        if self.pep.is_some() {
            registry.feature("urn:xmpp:bookmarks:1#compat", Scope::Account);
        }
        registry.answer_iq(ns::PRIVATE, Scope::Account, self);
    }
}

impl AnswerIq for PrivateXml {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let owner = match iq.own(StanzaError::forbidden()) {
            Ok(account) => account.number,
            Err(error) => return MaybeReady::Now(Err(error)),
        };
        match &self.pep {
            _ if iq.is_set => MaybeReady::later(self.set(owner, iq, router)),
            Some(pep) if iq.query.elements().map(is_bookmark_list).eq([true]) => {
                MaybeReady::later(async {
                    Ok(Some(Element::new("query", ns::PRIVATE).child(
                        Request::of_iq(pep, iq, router)?.bookmarks().await?,
                    )))
                })
            }
            _ => MaybeReady::later(read(owner, &iq.query, router)),
        }
    }
}

impl PrivateXml {
    async fn set(&self, owner: AccountNumber, iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
        let mut elements = by_key(&iq.query)?;
        let (limit_bytes, limit_elements) = {
            let limits = &self.live.load().limits;
            (
                limits.private_bytes as usize,
                limits.private_elements as usize,
            )
        };
        if elements
            .values()
            .any(|element| element.xml.len() > limit_bytes)
        {
            router.metrics().limit_reached(LimitKind::PrivateBytes);
            return Err(limit_error(format!(
                "a private element is limited to {limit_bytes} bytes"
            )));
        }
        let stored = router
            .store()
            .items(owner, COLLECTION)
            .await
            .map_err(|error| stanza_error(&error))?;
        let is_new = |(key, element): &(&String, &StoredValue)| {
            !element.is_empty && stored.iter().all(|(stored, _)| stored != *key)
        };
        if elements
            .iter()
            .filter(is_new)
            .any(|(key, _)| key.len() > KEY_BYTES)
        {
            return Err(limit_error(format!(
                "name and namespace together are limited to {KEY_BYTES} bytes"
            )));
        }
        if stored.len() + elements.iter().filter(is_new).count() > limit_elements {
            router.metrics().limit_reached(LimitKind::PrivateElements);
            return Err(limit_error(format!(
                "an account can have at most {limit_elements} private elements"
            )));
        }
        let lists = iq
            .query
            .elements()
            .filter(|element| is_bookmark_list(element))
            .cloned();
        if let Some((pep, list)) = self
            .pep
            .as_ref()
            .zip(lists.reduce(|one, other| one.children(other.elements().cloned())))
        {
            elements.remove(&key_of(&list)?);
            let mut request = Request::of_iq(pep, iq, router)?;
            let set = request.set_bookmarks(&list).await;
            iq.then(request.send_notifications());
            set?;
        }
        for (key, element) in elements {
            let limit_bytes = (limit_bytes * limit_elements) as u64;
            let write = element.write(owner, key, limit_bytes);
            router
                .store()
                .write(write)
                .await
                .map_err(|error| match error {
                    StoreError::Full(reached) => {
                        router.metrics().limit_reached(LimitKind::PrivateBytes);
                        limit_error(reached.to_string())
                    }
                    error => stanza_error(&error),
                })?;
        }
        Ok(None)
    }
}

/// Returns all stored elements. They lack the bookmarks that PEP stores.
pub async fn read_all(account: &AccountInfo, router: &Router) -> Result<Vec<Element>, StoreError> {
    let mut elements = Vec::new();
    for (key, value) in router.store().items(account.number, COLLECTION).await? {
        // One key may hold several elements.
        let all =
            Element::parse_trusted(&[b"<all>", &*value, b"</all>"].concat()).map_err(|_| {
                StoreError::Corrupt(format!("failed to parse {key} of {}", account.jid))
            })?;
        elements.extend(all.elements().cloned());
    }
    Ok(elements)
}

async fn read(owner: AccountNumber, query: &Element, router: &Router) -> IqResult {
    // Section 2.3: one namespace at a time.
    let mut wanted = query.elements();
    let (Some(wanted), None) = (wanted.next(), wanted.next()) else {
        return Err(StanzaError::bad_request());
    };
    let key = key_of(wanted)?;
    let stored = router
        .store()
        .item(owner, COLLECTION, &key)
        .await
        .map_err(|error| stanza_error(&error))?;
    let Some(stored) = stored else {
        // An element that was never stored is returned empty (delivery: login-always-answered).
        let empty = Element::new(wanted.name(), wanted.ns());
        return Ok(Some(Element::new("query", ns::PRIVATE).child(empty)));
    };
    let xml = [b"<query xmlns='jabber:iq:private'>", &*stored, b"</query>"].concat();
    match Element::parse_trusted(&xml) {
        Ok(query) => Ok(Some(query)),
        Err(error) => {
            tracing::error!(owner = owner.0, %key, ?error, "failed to parse a stored private XML element");
            Err(retry_later_error())
        }
    }
}

/// The value for one key: one or more elements with the same name and namespace.
#[derive(Default)]
struct StoredValue {
    xml: String,
    /// The value is a single empty element. It need not be stored, since a missing key reads the
    /// same.
    is_empty: bool,
}

impl StoredValue {
    fn add(&mut self, element: &Element) {
        let is_empty = *element == Element::new(element.name(), element.ns());
        self.is_empty = self.xml.is_empty() && is_empty;
        self.xml.push_str(&element.to_xml());
    }

    fn write(self, owner: AccountNumber, key: String, limit_bytes: u64) -> Write {
        let collection = COLLECTION.to_owned();
        if self.is_empty {
            Write::RemoveItem {
                owner,
                collection,
                key,
            }
        } else {
            Write::SetItem {
                owner,
                collection,
                key,
                value: Bytes::from(self.xml),
                limit_bytes,
            }
        }
    }
}

fn by_key(query: &Element) -> Result<BTreeMap<String, StoredValue>, StanzaError> {
    let mut kept: BTreeMap<String, StoredValue> = BTreeMap::new();
    for element in query.elements() {
        kept.entry(key_of(element)?).or_default().add(element);
    }
    // Section 2.3: the request must contain an element.
    if kept.is_empty() {
        Err(StanzaError::not_acceptable())
    } else {
        Ok(kept)
    }
}

/// Returns the storage key: name and namespace. Each element must have its own namespace
/// (section 2.3).
pub fn key_of(element: &Element) -> Result<String, StanzaError> {
    match element.ns() {
        "" | ns::PRIVATE => Err(StanzaError::not_acceptable()),
        namespace => Ok(format!("{} {namespace}", element.name())),
    }
}

fn is_bookmark_list(element: &Element) -> bool {
    element.is("storage", ns::BOOKMARKS_LEGACY)
}

fn limit_error(reason: String) -> StanzaError {
    StanzaError::not_acceptable().with_text(reason)
}

#[cfg(test)]
mod tests {
    use crate::testing::{Client, TestServer};

    const PREFS: &str = "<exodus xmlns='exodus:prefs'><defaultnick>Hamlet</defaultnick></exodus>";

    async fn hamlet(server: &TestServer) -> Client {
        server.account("hamlet@example.com").await;
        server.bind("hamlet@example.com/denmark").await
    }

    fn query(inside: &str) -> String {
        format!("<query xmlns='jabber:iq:private'>{inside}</query>")
    }

    async fn get(client: &mut Client, inside: &str) -> String {
        client.send_iq("get", None, &query(inside)).await
    }

    async fn set(client: &mut Client, inside: &str) -> String {
        client.send_iq("set", None, &query(inside)).await
    }

    #[tokio::test(start_paused = true)]
    async fn stored_element_is_returned_and_missing_element_is_empty() {
        let server = TestServer::new().await;
        let mut hamlet = hamlet(&server).await;
        let empty = query("<exodus xmlns='exodus:prefs'/>");
        assert_eq!(
            get(&mut hamlet, "<exodus xmlns='exodus:prefs'><what/></exodus>").await,
            empty
        );
        assert_eq!(set(&mut hamlet, PREFS).await, "");
        assert_eq!(
            get(&mut hamlet, "<exodus xmlns='exodus:prefs'/>").await,
            query(PREFS)
        );
        // A different name or namespace is a different key.
        assert_eq!(
            get(&mut hamlet, "<a xmlns='exodus:prefs'/>").await,
            query("<a xmlns='exodus:prefs'/>")
        );
        assert_eq!(
            get(&mut hamlet, "<exodus xmlns='b'/>").await,
            query("<exodus xmlns='b'/>")
        );
        assert_eq!(set(&mut hamlet, "<exodus xmlns='exodus:prefs'/>").await, "");
        assert_eq!(
            get(&mut hamlet, "<exodus xmlns='exodus:prefs'/>").await,
            empty
        );
    }

    /// Section 2.3: a set or result may contain several elements of a namespace; a get only one.
    #[tokio::test(start_paused = true)]
    async fn set_accepts_several_elements_and_get_only_one() {
        let server = TestServer::new().await;
        let mut hamlet = hamlet(&server).await;
        let both = "<a xmlns='x' n='1'/><a xmlns='x' n='2'/>";
        assert_eq!(
            set(&mut hamlet, &format!("{both}<b xmlns='x'>3</b>")).await,
            ""
        );
        assert_eq!(get(&mut hamlet, "<a xmlns='x'/>").await, query(both));
        assert_eq!(
            get(&mut hamlet, "<b xmlns='x'/>").await,
            query("<b xmlns='x'>3</b>")
        );
        assert_eq!(
            get(&mut hamlet, "<a xmlns='x'/><b xmlns='x'/>").await,
            "modify bad-request"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn request_without_element_or_namespace_is_rejected() {
        let server = TestServer::new().await;
        let mut hamlet = hamlet(&server).await;
        assert_eq!(get(&mut hamlet, "").await, "modify bad-request");
        assert_eq!(set(&mut hamlet, "").await, "modify not-acceptable");
        assert_eq!(set(&mut hamlet, "<a/>").await, "modify not-acceptable");
        assert_eq!(
            set(&mut hamlet, "<a xmlns=''/>").await,
            "modify not-acceptable"
        );
        assert_eq!(get(&mut hamlet, "<a/>").await, "modify not-acceptable");
    }

    /// The error is the same whether or not the account exists.
    #[tokio::test(start_paused = true)]
    async fn other_accounts_cannot_read_or_write() {
        let server = TestServer::new().await;
        server.account("macbeth@example.com").await;
        let mut hamlet = hamlet(&server).await;
        for to in ["macbeth@example.com", "nobody@example.com"] {
            for type_ in ["get", "set"] {
                let answer = hamlet.send_iq(type_, Some(to), &query(PREFS)).await;
                assert_eq!(answer, "auth forbidden", "{type_} {to}");
            }
        }
    }

    #[tokio::test(start_paused = true)]
    async fn size_and_count_are_limited() {
        let server = TestServer::configured(|config| {
            config.limits.private_bytes = 1024;
            config.limits.private_elements = 2;
        })
        .await;
        let mut hamlet = hamlet(&server).await;
        let large = format!("<a xmlns='x'>{}</a>", "x".repeat(1024));
        assert_eq!(set(&mut hamlet, &large).await, "modify not-acceptable");
        assert_eq!(
            set(&mut hamlet, "<a xmlns='x'>1</a><b xmlns='x'>1</b>").await,
            ""
        );
        assert_eq!(
            set(&mut hamlet, "<c xmlns='x'>1</c>").await,
            "modify not-acceptable"
        );
        let long = format!("<a xmlns='{}'>1</a>", "x".repeat(2_500));
        assert_eq!(set(&mut hamlet, &long).await, "modify not-acceptable");
        // Replacements and empty elements do not count towards the limit.
        assert_eq!(
            set(&mut hamlet, "<a xmlns='x'>2</a><c xmlns='x'/>").await,
            ""
        );
        assert_eq!(set(&mut hamlet, "<a xmlns='x'/>").await, "");
        assert_eq!(set(&mut hamlet, "<c xmlns='x'>1</c>").await, "");
    }
}

//! Namespace Delegation (XEP-0355, admin mode): a component handles the IQs of some namespaces in
//! place of the server.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use arc_swap::ArcSwap;
use futures_util::future::join_all;
use meerkat_base::task::Task;
use meerkat_config::{Component, Config, DelegatedNamespace};
use meerkat_router::federation::{Destination, RouteEvent};
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnRemote, RoutedStanza, Verdict};
use meerkat_router::session::Delivery;
use meerkat_router::{Router, forwarded};
use parking_lot::Mutex;
use xmpp_core::{Element, Jid, Kind, Stanza, StanzaError, Type, ns};

/// Sections 7.2.4 and 7.2.5: the disco nodes of accounts, and their items.
const BARE_INFO: &str = "urn:xmpp:delegation:2:bare:disco#info:*";
const BARE_ITEMS: &str = "urn:xmpp:delegation:2:bare:disco#items:*";
/// Timeout for a component's contribution to a client's disco request.
const NESTED_TIMEOUT: Duration = Duration::from_secs(2);

/// Cached disco#info results by component and node (section 7.2), valid until the component
/// reconnects.
type Nested = HashMap<(Jid, String), Vec<Element>>;

#[derive(Clone)]
pub struct Delegation {
    pub live: Arc<ArcSwap<Config>>,
    pub nested: Arc<Mutex<Nested>>,
}

impl Module for Delegation {
    fn name(&self) -> &'static str {
        "delegation"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_received(self.clone());
        registry.on_remote(self);
    }
}

impl OnRemote for Delegation {
    /// Announces the delegated namespaces to a component that has connected (section 4.2).
    fn on_component(&self, component: &Component, instance: &Jid, router: &Arc<Router>) {
        if component.delegate.is_empty() {
            return;
        }
        let delegation = Element::new("delegation", ns::DELEGATION)
            .children(component.delegate.iter().map(announcement));
        for host in self.live.load().hosts_of(component) {
            let message = Stanza::message(Type::None)
                .with_from(host.jid())
                .with_to(component.name.jid());
            router
                .federation()
                .answer(Some(instance), message.with_child(&delegation));
        }
    }

    fn on_route(&self, destination: &Destination, _: RouteEvent, _: &Arc<Router>) {
        if let Destination::Component(name) = destination {
            self.nested
                .lock()
                .retain(|(component, _), _| component != name);
        }
    }
}

impl OnReceived for Delegation {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        match routed.stanza.type_ {
            Type::Get | Type::Set => self
                .delegate(routed, router)
                .unwrap_or(MaybeReady::Now(Verdict::Pass)),
            _ => MaybeReady::Now(Verdict::Pass),
        }
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl Delegation {
    /// Forwards a request in a delegated namespace. Returns `None` if the server must handle it.
    fn delegate<'a>(
        &'a self,
        routed: &'a RoutedStanza,
        router: &'a Arc<Router>,
    ) -> Option<MaybeReady<'a, Verdict>> {
        let request = &routed.stanza;
        let config = self.live.load();
        let from = request.from.as_ref()?;
        let query = request.payload.first()?;
        let to = Some(request.to.clone().unwrap_or_else(|| from.to_bare())).filter(Jid::is_bare)?;
        config
            .components_of(to.domain())
            .find(|component| !component.delegate.is_empty())?;
        let host = Jid::new(None, to.domain(), None).ok()?;
        let namespace = match (query.ns, to.is_domain()) {
            (ns::DISCO_INFO, is_domain)
                if request.type_ == Type::Get && query.element().attribute("node").is_none() =>
            {
                let may_see =
                    is_domain || routed.recipient.as_ref()?.shows_presence_to(&from.bare());
                return may_see.then(|| {
                    if routed.instance().is_none() {
                        return MaybeReady::later(
                            self.answer_info(request, host, is_domain, router),
                        );
                    }
                    // The answer may need a reply that follows on the requester's own stream
                    // (delivery: no-self-wait).
                    let (module, request, router) = (self.clone(), request.clone(), router.clone());
                    Task::isolated("delegated discovery").spawn(async move {
                        module.answer_info(&request, host, is_domain, &router).await
                    });
                    MaybeReady::Now(Verdict::Done)
                });
            }
            (ns::DISCO_INFO, false) => BARE_INFO,
            (ns::DISCO_ITEMS, false) => BARE_ITEMS,
            (namespace, _) => namespace,
        };
        let is_for = |delegated: &DelegatedNamespace| {
            delegated.namespace == namespace
                && delegated
                    .attributes
                    .iter()
                    .all(|name| query.element().attribute(name).is_some())
        };
        let manager = config
            .components_of(to.domain())
            .find(|component| component.delegate.iter().any(is_for))?;
        // Section 4.3.1: the managing component's own requests go to the server.
        if routed.instance().is_some() && config.component(from.domain()) == Some(manager) {
            return None;
        }
        let manager = manager.name.jid();
        Some(MaybeReady::later(async move {
            if !routed.until_turn().await {
                return Verdict::Drop;
            }
            forward(request.clone(), host, manager, router)
                .map_or(Verdict::Refuse(StanzaError::service_unavailable()), |()| {
                    Verdict::Done
                })
        }))
    }

    /// Answers disco#info. For a delegated namespace, the component's features replace the server's
    /// (section 7.2).
    async fn answer_info(
        &self,
        request: &Stanza,
        host: Jid,
        is_domain: bool,
        router: &Arc<Router>,
    ) -> Verdict {
        let config = self.live.load_full();
        let delegated: Vec<(Jid, &String)> = config
            .components_of(host.as_str())
            .flat_map(|component| {
                component
                    .delegate
                    .iter()
                    .map(|delegated| (component.name.jid(), &delegated.namespace))
            })
            .filter(|(_, namespace)| !namespace.starts_with(ns::DELEGATION))
            .collect();
        let (own, scope) = if is_domain {
            (router.modules().server_info(), "")
        } else {
            (router.modules().account_info(), "bare")
        };
        let is_delegated = |var: &str| {
            delegated
                .iter()
                .any(|(_, namespace)| var.split('#').next() == Some(namespace))
        };
        let mut parts: Vec<Element> = own
            .elements()
            .filter(|part| !part.attribute("var").is_some_and(is_delegated))
            .cloned()
            .collect();
        parts.extend(
            is_domain.then(|| Element::new("feature", ns::DISCO_INFO).attr("var", ns::DELEGATION)),
        );
        let requested: Vec<_> = delegated
            .iter()
            .map(|(manager, namespace)| {
                self.nested_info(
                    &host,
                    (
                        manager.clone(),
                        format!("{}:{scope}:{namespace}", ns::DELEGATION),
                    ),
                    router,
                )
            })
            .collect();
        for part in join_all(requested).await.into_iter().flatten() {
            if !parts.contains(&part) {
                parts.push(part);
            }
        }
        Box::pin(
            router
                .send(request.result_with(&Element::new("query", ns::DISCO_INFO).children(parts))),
        )
        .await;
        Verdict::Done
    }

    async fn nested_info(
        &self,
        host: &Jid,
        key: (Jid, String),
        router: &Arc<Router>,
    ) -> Vec<Element> {
        if let Some(known) = self.nested.lock().get(&key) {
            return known.clone();
        }
        let query = Element::new("query", ns::DISCO_INFO).attr("node", &key.1);
        let request = Stanza::iq(Type::Get, "")
            .with_from(host.clone())
            .with_to(key.0.clone())
            .with_child(&query);
        let Ok(Some(answer)) =
            tokio::time::timeout(NESTED_TIMEOUT, router.send_and_wait(request)).await
        else {
            return Vec::new();
        };
        let Some(info) = answer
            .payload
            .get("query", ns::DISCO_INFO)
            .filter(|_| !answer.is_error())
        else {
            return Vec::new();
        };
        self.nested
            .lock()
            .entry(key)
            .or_insert(info.elements().cloned().collect())
            .clone()
    }
}

fn announcement(
    DelegatedNamespace {
        namespace,
        attributes,
    }: &DelegatedNamespace,
) -> Element {
    let filters = attributes
        .iter()
        .map(|name| Element::new("attribute", ns::DELEGATION).attr("name", name));
    Element::new("delegated", ns::DELEGATION)
        .attr("namespace", namespace)
        .children(filters)
}

/// Forwards a request to the managing component (section 4.3). Returns `None` if the component is
/// unavailable.
fn forward(request: Stanza, host: Jid, manager: Jid, router: &Arc<Router>) -> Option<()> {
    let expected = router.expect_answer(&manager)?;
    let payload = forwarded::wrap("delegation", ns::DELEGATION, &request);
    let outer = Stanza {
        payload,
        ..Stanza::iq(Type::Set, expected.id())
            .with_from(host)
            .with_to(manager)
    };
    router
        .federation()
        .send(&Arc::new(Delivery::new(outer, router.now())))
        .ok()?;
    let router = router.clone();
    let request = Stanza {
        payload: xmpp_core::Payload::empty(),
        ..request
    };
    Task::isolated("delegated request").spawn(async move {
        let outer = expected
            .with_timeout()
            .await
            .filter(|outer| !outer.is_error());
        let answer =
            outer.and_then(|outer| forwarded::unwrap("delegation", ns::DELEGATION, &outer));
        match answer.filter(|answer| is_answer_to(&request, answer)) {
            Some(answer) => {
                _ = router
                    .send(Stanza {
                        from: request.to,
                        ..answer
                    })
                    .await
            }
            None => {
                router
                    .bounce(&request, &StanzaError::service_unavailable())
                    .await
            }
        }
    });
    Some(())
}

/// Returns whether `answer` matches `request`. A component may use another entity's JID only to
/// answer a forwarded request.
fn is_answer_to(request: &Stanza, answer: &Stanza) -> bool {
    let requested = request
        .to
        .clone()
        .or(request.from.as_ref().map(Jid::to_bare));
    matches!(
        (answer.kind, answer.type_),
        (Kind::Iq, Type::Result | Type::Error)
    ) && (&answer.id, &answer.to) == (&request.id, &request.from)
        && (answer.from.is_none() || answer.from == requested)
}

//! Delayed Delivery (XEP-0203): removes `<delay/>` elements that are forged in the server's name.
//! Genuine ones are added where stanzas are held (`router/src/backlog.rs`,
//! `transport/src/c2s/hibernation.rs`).

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Sender, Verdict};
use xmpp_core::{Jid, ns};

pub struct Delay;

impl Module for Delay {
    fn name(&self) -> &'static str {
        "delay"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self);
    }
}

/// Removes a `<delay/>` that claims to be from a local domain (section 6). Others are passed on
/// unverified.
impl OnSent for Delay {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let payload = &mut routed.stanza.payload;
        if payload.has("delay", ns::DELAY) {
            let ours = |by: Jid| by.is_domain() && router.is_served(by.domain());
            payload.retain(|child| {
                let by = || {
                    child
                        .element()
                        .attribute("from")
                        .and_then(|by| Jid::parse(by).ok())
                };
                !(child.is("delay", ns::DELAY) && by().is_some_and(ours))
            });
        }
        MaybeReady::Now(Verdict::Pass)
    }
}

impl OnReceived for Delay {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        match routed.sender {
            Sender::Remote(_) => self.on_sent(routed, router),
            _ => MaybeReady::Now(Verdict::Pass),
        }
    }
}

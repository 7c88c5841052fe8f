//! Registers the `pubsub.DOMAIN` service (XEP-0060). It shares its implementation with PEP.

use std::sync::Arc;

use cluster::LostSession;
use meerkat_config::HostedService;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Service};
use meerkat_router::hooks::{
    AnswerIq, Iq, IqResult, MaybeReady, OnReceived, OnSession, RoutedStanza, Verdict,
};
use meerkat_router::session::Session;
use xmpp_core::{BareJid, ns};

use super::maintenance::PubsubHooks;
use crate::pubsub::{Pubsub, Request};

pub struct PubsubService {
    pub pubsub: Arc<Pubsub>,
    pub enabled: bool,
}

impl Module for PubsubService {
    fn name(&self) -> &'static str {
        "pubsub"
    }

    /// Installs the hooks even if the service is disabled: accounts have PEP nodes, and other
    /// cluster nodes may have the service enabled.
    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_pubsub(Box::new(PubsubHooks(self.pubsub.clone())));
        registry.on_account_removal(Arc::new(PubsubHooks(self.pubsub.clone())));
        registry.on_session(self.clone());
        if self.enabled {
            let iq = [
                ns::PUBSUB,
                ns::PUBSUB_OWNER,
                ns::DISCO_INFO,
                ns::DISCO_ITEMS,
            ]
            .map(|namespace| (namespace, self.clone() as _));
            registry.service(
                HostedService::Pubsub,
                Service {
                    iq: iq.into_iter().collect(),
                    message: Some(self),
                    ..Service::default()
                },
            );
        }
    }
}

impl AnswerIq for PubsubService {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(Request::answer_iq(&self.pubsub, iq, router))
    }
}

impl OnReceived for PubsubService {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        Request::answer_approval(&self.pubsub, routed, router)
            .unwrap_or(MaybeReady::Now(Verdict::Pass))
    }
}

impl OnSession for PubsubService {
    fn on_node_down<'a>(
        &'a self,
        _: &'a [LostSession],
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        self.pubsub.restore_remote_listeners(router);
        MaybeReady::Now(())
    }

    fn on_node_crash(&self, lost: &[LostSession], router: &Arc<Router>) {
        self.pubsub.recover(lost, router);
    }

    fn on_stop(&self) -> Option<Vec<BareJid>> {
        (!self.pubsub.has_unfinished_events()).then(Vec::new)
    }

    fn on_transfer_out(&self, session: &Session) -> Option<String> {
        self.pubsub.transfer_out(session)
    }

    fn on_transfer_in(&self, session: &Arc<Session>, known: Option<&str>, router: &Arc<Router>) {
        self.pubsub.resume(session, known, router);
    }

    fn on_ended<'a>(&'a self, session: &'a Arc<Session>, _: &'a Arc<Router>) -> MaybeReady<'a, ()> {
        self.pubsub.remove_session(session);
        MaybeReady::Now(())
    }
}

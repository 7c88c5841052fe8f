//! Restrictions for anonymous users (XEP-0175 section 3): nothing is stored for them, and they can
//! reach only the domains that the operator allows.

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::{Config, HostedService};
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnSent, RoutedStanza, Verdict};
use meerkat_services::archive::MAM_1;
use xmpp_core::{Kind, Stanza, StanzaError, Type, ns};

pub struct AnonymousUsers {
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for AnonymousUsers {
    fn name(&self) -> &'static str {
        "guests"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self);
    }
}

impl OnSent for AnonymousUsers {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let user = routed
            .sender_account
            .as_ref()
            .filter(|account| account.is_guest());
        let refusal = user.and_then(|user| self.refusal(&routed.stanza, user.jid.domain(), router));
        MaybeReady::Now(refusal.map_or(Verdict::Pass, |reason| {
            Verdict::Refuse(StanzaError::not_allowed().with_text(reason))
        }))
    }
}

impl AnonymousUsers {
    fn refusal(&self, stanza: &Stanza, own: &str, router: &Router) -> Option<&'static str> {
        let to = stanza.to.as_ref().map_or(own, |to| to.domain());
        let is_for_server = to == own
            && stanza
                .to
                .as_ref()
                .is_none_or(|to| to.is_bare() && stanza.kind == Kind::Iq);
        let may_reach = match &self.live.load().auth.anonymous.may_reach {
            Some(domains) => domains.iter().any(|pattern| pattern.matches(to)),
            None => {
                to == own || router.service_domains().find(to) == Some((HostedService::Muc, own))
            }
        };
        match (stanza.type_, stanza.payload.first().map(|query| query.ns)) {
            (Type::Subscribe | Type::Subscribed | Type::Unsubscribe | Type::Unsubscribed, _) => {
                Some("anonymous users cannot have contacts")
            }
            (Type::Result, _) | (Type::Set, Some(ns::SESSION | ns::CARBONS | ns::MAM | MAM_1))
                if is_for_server =>
            {
                None
            }
            (Type::Set, _) if is_for_server => Some("anonymous users cannot store data"),
            (Type::Get, Some(ns::UPLOAD)) => Some("anonymous users cannot upload files"),
            _ => (!is_for_server && !may_reach)
                .then_some("anonymous users cannot send to that domain"),
        }
    }
}

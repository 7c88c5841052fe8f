//! Personal Eventing Protocol (XEP-0163, XEP-0222, XEP-0223). Each account is a PubSub service, and
//! its contacts are notified of the nodes that their clients are interested in. Also adds the
//! avatar hash to presence (XEP-0398).

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::ClientFeatures;
use meerkat_router::hooks::registry::{Identity, Module, RegistryBuilder, Scope};
use meerkat_router::hooks::*;
use meerkat_router::session::Session;
use xmpp_core::{BareJid, Jid, Kind, Stanza, Type, ns};

use crate::pubsub::{FEATURES, Pubsub, Request};

const OWN_FEATURES: [&str; 8] = [
    "http://jabber.org/protocol/pubsub#access-presence",
    "http://jabber.org/protocol/pubsub#access-roster",
    "http://jabber.org/protocol/pubsub#auto-subscribe",
    "http://jabber.org/protocol/pubsub#filtered-notifications",
    "http://jabber.org/protocol/pubsub#presence-notifications",
    "http://jabber.org/protocol/pubsub#presence-subscribe",
    "urn:xmpp:bookmarks:1#compat-pep",
    "urn:xmpp:bookmarks-conversion:0",
];

pub struct Pep(pub Arc<Pubsub>);

impl Module for Pep {
    fn name(&self) -> &'static str {
        "pep"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        // Older clients look for this identity on the domain.
        registry.identity(
            Identity {
                category: "pubsub",
                type_: "pep",
                name: None,
            },
            Scope::Both,
        );
        FEATURES
            .iter()
            .chain(&OWN_FEATURES)
            .for_each(|feature| registry.feature(feature, Scope::Account));
        registry.answer_iq(ns::PUBSUB, Scope::Account, self.clone());
        registry.answer_iq(ns::PUBSUB_OWNER, Scope::Account, self.clone());
        registry.on_sent(self.clone());
        registry.on_received(self.clone());
        registry.on_remote(self.clone());
        registry.on_session(self);
    }
}

impl AnswerIq for Pep {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(Request::answer_iq(&self.0, iq, router))
    }
}

impl OnSent for Pep {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        match (
            routed.stanza.kind,
            routed.stanza.type_,
            &routed.sender_account,
        ) {
            (Kind::Presence, Type::None, Some(account)) => {
                self.0.stamp_presence(&mut routed.stanza, account, router)
            }
            _ => MaybeReady::Now(Verdict::Pass),
        }
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl OnReceived for Pep {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        match (
            routed.stanza.kind,
            &routed.recipient,
            &routed.sender_account,
        ) {
            (Kind::Message, Some(account), Some(sender)) if account.number == sender.number => {
                // The recipient of a message may have been read without its roster.
                routed.recipient = Some(sender.clone());
                Request::answer_approval(&self.0, routed, router)
                    .unwrap_or(MaybeReady::Now(Verdict::Pass))
            }
            _ => MaybeReady::Now(Verdict::Pass),
        }
    }
}

impl OnRemote for Pep {
    fn on_contact_presence(
        &self,
        contact: &Jid,
        account: &BareJid,
        presence: &Stanza,
        router: &Arc<Router>,
    ) {
        self.0
            .handle_remote_presence(contact, account, presence.type_, router);
    }

    fn on_capabilities(
        &self,
        contact: &Jid,
        account: &BareJid,
        info: &Arc<ClientFeatures>,
        router: &Arc<Router>,
    ) {
        self.0.listen_remote(contact, account, info, router);
    }
}

impl OnSession for Pep {
    fn on_bound<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        self.0.load_avatar(session.jid.bare(), router)
    }

    fn on_available<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        self.0.listen(session, router);
        MaybeReady::Now(())
    }

    fn on_capabilities(&self, session: &Arc<Session>, router: &Arc<Router>) {
        self.0.listen(session, router);
    }

    fn on_unavailable(&self, session: &Session, _: &Stanza) {
        self.0.unlisten(session);
    }
}

//! `modules.mam.enforce`: removes from a visible message whatever would keep it out of the
//! archive. All later hooks, and other nodes, then treat it like any other message.

use std::sync::Arc;

use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use meerkat_router::storable::{enforce_archiving, has_visible_content};
use xmpp_core::{Jid, Kind, Stanza, Type};

pub struct ArchiveEnforcement(pub Arc<Config>);

impl Module for ArchiveEnforcement {
    fn name(&self) -> &'static str {
        "archive enforcement"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self);
    }
}

impl OnSent for ArchiveEnforcement {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if (routed.sender_account.as_ref())
            .is_some_and(|it| self.0.enforces_archive(it.jid.domain()))
        {
            enforce(&mut routed.stanza, router);
        }
        MaybeReady::Now(Verdict::Pass)
    }
}

impl OnReceived for ArchiveEnforcement {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if (routed.recipient.as_ref()).is_some_and(|it| self.0.enforces_archive(it.jid.domain())) {
            enforce(&mut routed.stanza, router);
        }
        MaybeReady::Now(Verdict::Pass)
    }
}

fn enforce(stanza: &mut Stanza, router: &Router) {
    if stanza.kind != Kind::Message || !has_visible_content(stanza) {
        return;
    }
    // Announcements and PubSub events come from bare JIDs.
    let is_client = |jid: &&Jid| jid.is_full() && jid.local().is_some();
    let [from, to] = [&stanza.from, &stanza.to].map(|jid| jid.as_ref().filter(is_client));
    let is_from_local = from.is_some_and(|from| router.is_served(from.domain()));
    let is_to_client = to.is_some_and(|to| !router.has_rooms_at(to.domain()));
    // Apps show these types too.
    stanza.type_ = match stanza.type_ {
        Type::Headline if from.is_some() => Type::Normal,
        Type::Groupchat if is_from_local && is_to_client => Type::Normal,
        Type::Groupchat if is_from_local => Type::Groupchat,
        // A room has an archive of its own.
        Type::Groupchat | Type::Headline | Type::Error => return,
        other => other,
    };
    enforce_archiving(stanza);
}

//! `modules.mam.enforce`: removes from a message with a body whatever would keep it out of the
//! archive. All later hooks, and other nodes, then treat it like any other message.

use std::sync::Arc;

use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use meerkat_router::storable::remove_storage_hints;
use xmpp_core::{Jid, Kind, Stanza, Type, ns};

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
    if stanza.kind != Kind::Message || !stanza.payload.has("body", ns::CLIENT) {
        return;
    }
    // Apps show these types too. Announcements and PubSub events come from bare JIDs.
    let is_client = |jid: &Jid| jid.is_full() && jid.local().is_some();
    let is_local_client = |jid: &Option<Jid>| {
        (jid.as_ref()).is_some_and(|jid| is_client(jid) && router.is_served(jid.domain()))
    };
    stanza.type_ = match stanza.type_ {
        Type::Headline if stanza.from.as_ref().is_some_and(is_client) => Type::Normal,
        Type::Groupchat if is_local_client(&stanza.from) && is_local_client(&stanza.to) => {
            Type::Normal
        }
        // A room's own domain decides.
        Type::Groupchat | Type::Headline | Type::Error => return,
        other => other,
    };
    remove_storage_hints(stanza);
}

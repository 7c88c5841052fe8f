//! Lets users of an external authentication backend receive stanzas before their first login.

use std::sync::Arc;

use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use meerkat_router::{Router, retry_later_error};
use meerkat_services::accounts::AccountManager;
use xmpp_core::{Kind, Type};

pub struct ExternalAccounts(pub Arc<AccountManager>);

impl Module for ExternalAccounts {
    fn name(&self) -> &'static str {
        "external accounts"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self);
    }
}

/// Handles a client's subscription request, which never gets past the sent hooks.
impl OnSent for ExternalAccounts {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if routed.stanza.type_ == Type::Subscribe && !routed.is_recipient_hidden {
            self.on_received(routed, router)
        } else {
            MaybeReady::Now(Verdict::Pass)
        }
    }
}

impl OnReceived for ExternalAccounts {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let is_kept = routed.stanza.kind == Kind::Message || routed.stanza.type_ == Type::Subscribe;
        let to = routed
            .stanza
            .to
            .as_ref()
            .filter(|to| is_kept && routed.recipient.is_none() && to.local().is_some());
        let Some(to) = to
            .filter(|to| router.is_served(to.domain()))
            .map(|to| to.bare())
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        MaybeReady::later(async move {
            let looked_up = self.0.look_up(&to).await;
            match (router.accounts().find(&to).get().await, looked_up) {
                (Err(_), _) | (Ok(None), Err(_)) => Verdict::Refuse(
                    retry_later_error().with_text("the authentication backend is unavailable"),
                ),
                (Ok(recipient), _) => {
                    routed.recipient = recipient;
                    Verdict::Pass
                }
            }
        })
    }
}

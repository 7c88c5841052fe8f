//! Server-assisted Message Displayed Synchronization (XEP-0490): publishes the displayed mark that
//! a client attaches to a message.
//!
//! Unlike most hooks, this one writes to the store: the mark must not end up in archives or
//! carbons. The write runs beside the save of the message, so that they can share a commit.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::deferred_writes::is_receipt_or_marker;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{MaybeReady, OnSent, RoutedStanza, Verdict};
use meerkat_router::session::OverlapKind;
use xmpp_core::{Element, Kind, ns};

use crate::pubsub::{Pubsub, Request};

pub struct Displayed(pub Arc<Pubsub>);

impl Module for Displayed {
    fn name(&self) -> &'static str {
        "displayed"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.feature("urn:xmpp:mds:server-assist:0", Scope::Account);
        registry.on_sent(self);
    }
}

impl OnSent for Displayed {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let stanza = &mut routed.stanza;
        let (Kind::Message, Some(account), Some(mark)) = (
            stanza.kind,
            &routed.sender_account,
            stanza.payload.get("displayed", ns::DISPLAYED),
        ) else {
            return MaybeReady::Now(Verdict::Pass);
        };
        stanza.payload.retain(|child| child.ns != ns::DISPLAYED);
        // An error may quote another entity's mark.
        if stanza.is_error() {
            return MaybeReady::Now(Verdict::Pass);
        }
        let item = Element::new("item", ns::PUBSUB)
            .attr(
                "id",
                stanza
                    .to
                    .as_ref()
                    .map_or(account.jid.as_str(), |to| to.as_str()),
            )
            .child(mark);
        let query = Element::new("pubsub", ns::PUBSUB).child(
            Element::new("publish", ns::PUBSUB)
                .attr("node", ns::DISPLAYED)
                .child(item),
        );
        let mut request = Request::new(&self.0, account.jid.clone(), Some(account.clone()), router);
        let session = routed.session().cloned();
        request.own_session = session.as_ref().map(|session| session.id);
        if session.is_some() && is_receipt_or_marker(&routed.stanza) {
            request.deferral = router.deferred_writes().defer(account.jid.as_str());
        }
        let sender = session.clone();
        let publish = Box::pin(async move {
            // Ignore failure: the message matters more than the mark, which the next one replaces.
            let _ = request.answer(&query, true).await;
            if let Some(sender) = sender {
                sender.inbound.until_turn_of_overlap().await;
            }
            request.send_notifications().await;
        });
        MaybeReady::later(async move {
            match session {
                Some(session) => {
                    session
                        .spawn_overlap(OverlapKind::PartOfMessage, publish)
                        .await
                }
                None => publish.await,
            }
            Verdict::Pass
        })
    }
}

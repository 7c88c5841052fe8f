//! Applies the limits to routed stanzas.

use std::ops::ControlFlow;
use std::sync::Arc;

use xmpp_core::{Element, Jid, Kind, Payload, StanzaError, Type, ns};

use super::Reachability;
use crate::boundary::Boundary;
use crate::hooks::{RoutedStanza, Sender, Verdict};
use crate::message::unavailable;
use crate::session::Delivery;
use crate::{Handled, Router, retry_later_error};

impl Router {
    /// Screens an account's stanza before the *sent* hooks. Returns `None` if routing continues.
    pub(crate) async fn screen_sent(
        self: &Arc<Self>,
        routed: &mut RoutedStanza,
    ) -> Option<Handled> {
        let (from, to) = (routed.stanza.from.as_ref()?, routed.stanza.to.as_ref()?);
        if !routed.is_subject_to(Boundary::Reach) {
            return None;
        }
        let Ok(reachability) = self.reachability(from, to).await else {
            return Some(self.refuse(routed, &routed.refusal_if_unchecked()));
        };
        let error = reachability.error()?;
        // The request of an admin command is exempt, so its reply is too.
        if self.take_answer(&routed.stanza) || self.relay_push_registration(routed) {
            return Some(Handled::Now);
        }
        if reachability == Reachability::RecipientHidden {
            // The sender's archive and carbons must be the same as for a missing account.
            routed.is_recipient_hidden = true;
            return None;
        }
        Some(self.refuse_as_room(routed, &error))
    }

    /// Screens a stanza before its recipient is looked up.
    pub(crate) async fn screen_received(
        self: &Arc<Self>,
        mut routed: Box<RoutedStanza>,
        to: &Jid,
    ) -> ControlFlow<Handled, Box<RoutedStanza>> {
        if let Some(from) = self.unscreened_sender(&routed, to) {
            let Ok(reachability) = self.reachability(from, to).await else {
                return ControlFlow::Break(self.refuse(&routed, &retry_later_error()));
            };
            routed.is_recipient_hidden = reachability != Reachability::Reachable;
        }
        if !routed.is_recipient_hidden {
            return ControlFlow::Continue(routed);
        }
        if matches!(routed.stanza.type_, Type::Unsubscribe | Type::Unsubscribed) {
            // Otherwise the subscription would take effect again when the limit is lifted.
            routed.stanza.payload = Payload::empty();
            return ControlFlow::Continue(routed);
        }
        ControlFlow::Break(self.answer_as_missing(routed, to.clone()).await)
    }

    /// Returns the sender, unless the stanza is exempt or has passed [`Router::screen_sent`].
    fn unscreened_sender<'a>(&self, routed: &'a RoutedStanza, to: &Jid) -> Option<&'a Jid> {
        let stanza = &routed.stanza;
        let from = stanza.from.as_ref();
        let from = from.filter(|_| routed.is_subject_to(Boundary::Reach));
        from.filter(|from| match routed.sender {
            Sender::Session(_) => false,
            // Only an account's stanza passes the *sent* hooks.
            Sender::Operator(_) => from.local().is_none(),
            // Streams are kept alive and confirmed with pings between domains.
            Sender::Remote(_) => {
                !(from.is_domain() && to.is_domain() && stanza.payload.has_ns(ns::PING))
            }
            // Services pass on their users' content. The rest are replies, notices and push.
            Sender::Server => !stanza.is_error() && self.service(from.domain()).is_some(),
        })
    }

    /// Handles a stanza as if its recipient did not exist (delivery: no-account-probing).
    async fn answer_as_missing(self: &Arc<Self>, routed: Box<RoutedStanza>, to: Jid) -> Handled {
        let is_account = to.local().is_some() && self.is_served(to.domain());
        match routed.stanza.kind {
            Kind::Message if is_account => self.message(routed, to).await,
            Kind::Message => {
                self.archive_for_sender(routed, Verdict::Refuse(unavailable()))
                    .await
            }
            Kind::Iq if is_account && to.is_bare() => Box::pin(self.iq(*routed, to)).await,
            Kind::Presence if is_account || routed.stanza.type_ != Type::None => Handled::Now,
            Kind::Iq | Kind::Presence => self.refuse_as_room(&routed, &unavailable()),
        }
    }

    /// Sends the error for a stanza. A join gets it in the form that a room would use.
    pub fn refuse_as_room(self: &Arc<Self>, routed: &RoutedStanza, error: &StanzaError) -> Handled {
        let stanza = &routed.stanza;
        // Clients recognize the reply to a join by its `<x/>` (XEP-0045 section 7.2.5).
        let is_join = stanza.kind == Kind::Presence && stanza.payload.has("x", ns::MUC);
        let reply = is_join.then(|| stanza.error_reply(error)).flatten();
        let reply = reply.map(|reply| reply.with_child(&Element::new("x", ns::MUC)));
        match (reply, &routed.sender) {
            (Some(reply), Sender::Session(session)) => {
                session.put_rejection(Arc::new(Delivery::new(reply, self.now())), error);
            }
            (Some(reply), Sender::Remote(_)) => self.federation().answer(routed.instance(), reply),
            _ => return self.refuse(routed, error),
        }
        self.metrics.stanza_error(error.condition);
        Handled::Now
    }
}

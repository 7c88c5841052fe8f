//! IQ routing after the *received* hooks: an IQ is answered on behalf of the server or an account,
//! or passed to a session (RFC 6120 section 8.2.3, RFC 6121 section 8.5).

use std::sync::Arc;

use meerkat_base::future::Fut;
use parking_lot::Mutex;
use xmpp_core::{Condition, Jid, Payload, Stanza, StanzaError, Type};

use crate::hooks::{Iq, IqResult, RoutedStanza, Sender, Target, Verdict};
use crate::message::unavailable;
use crate::peers::Audience;
use crate::session::{Delivery, PutResult, Session};
use crate::{Handled, Router, SessionLocation};

impl Router {
    pub(crate) async fn iq(self: &Arc<Self>, routed: RoutedStanza, to: Jid) -> Handled {
        let is_request = matches!(routed.stanza.type_, Type::Get | Type::Set);
        if self.take_answer(&routed.stanza) {
            return Handled::Now;
        }
        if to.is_full() && to.local().is_some() {
            return self.iq_to_session(routed, &to, is_request);
        }
        if !is_request {
            // Section 8.2.3: a result or an error is never answered.
            self.server_iqs.answer(&routed.stanza);
            return Handled::Now;
        }
        let IqOutcome { result, mut after } = self.answer(&routed, &to).await;
        if routed.until_turn().await
            && let Some((session, reply)) = self.reply_if_room(&routed, result)
        {
            // The request counts as handled once its reply waits, so the effects of a change must
            // come first (delivery: no-self-wait).
            if let Some(effects) = after.take_if(|_| routed.stanza.type_ == Type::Set) {
                effects.await;
            }
            session.put_waiting(reply).await;
        }
        if let Some(after) = after {
            after.await;
        }
        Handled::Now
    }

    /// Sends the result or error of an IQ to its requester. May wait for space in the requester's
    /// mailbox.
    pub async fn reply(self: &Arc<Self>, routed: &RoutedStanza, result: IqResult) {
        if let Some((session, reply)) = self.reply_if_room(routed, result) {
            session.put_waiting(reply).await;
        }
    }

    /// Like [`Router::reply`], but returns a reply that has to wait, with its session.
    fn reply_if_room<'a>(
        self: &Arc<Self>,
        routed: &'a RoutedStanza,
        result: IqResult,
    ) -> Option<(&'a Arc<Session>, Arc<Delivery>)> {
        match result {
            Ok(element) => {
                let payload =
                    element.map_or_else(Payload::empty, |element| Payload::from_element(&element));
                let reply = Stanza {
                    payload,
                    ..routed.stanza.result()
                };
                match &routed.sender {
                    // A reply may wait for space in the requester's own mailbox, which blocks no
                    // other session.
                    Sender::Session(session) => {
                        let reply = Delivery::new(reply, self.now()).traced(routed.span.context());
                        let reply = Arc::new(reply);
                        if session.put_if_room(&reply).is_none() {
                            return Some((session, reply));
                        }
                    }
                    Sender::Remote(_) => self.federation().answer(routed.instance(), reply),
                    Sender::Server | Sender::Operator(_) => _ = self.take_answer(&reply),
                }
            }
            Err(error) => {
                self.apply_verdict(routed, Verdict::Refuse(error));
            }
        }
        None
    }

    fn iq_to_session(
        self: &Arc<Self>,
        routed: RoutedStanza,
        to: &Jid,
        is_request: bool,
    ) -> Handled {
        let _fence = self.peers().hold_fence();
        let audience = if is_request {
            self.iq_audience(&routed, to)
        } else {
            Some(Audience::All)
        };
        let is_answered = match (audience, self.locate_jid(to)) {
            (None, _) | (_, SessionLocation::Gone) => false,
            (Some(audience), SessionLocation::Local(session)) => {
                put_iq(&routed, &session, audience)
            }
            (Some(audience), SessionLocation::Remote(session)) => {
                self.peers().send_iq(&routed, session, audience, is_request)
            }
        };
        if is_answered || !is_request {
            return Handled::Now;
        }
        self.apply_verdict(&routed, Verdict::Refuse(unavailable()))
    }

    /// Returns which sessions the sender may query. With `strict_iq` (RFC 6121 section 8.5.3.1), a
    /// presence subscriber may query all sessions, and any other sender only those that sent it
    /// directed presence.
    fn iq_audience(&self, routed: &RoutedStanza, to: &Jid) -> Option<Audience> {
        let domains = self.domains.load();
        if !domains
            .by_name
            .get(to.domain())
            .is_some_and(|d| d.strict_iq)
        {
            return Some(Audience::All);
        }
        let from = routed.stanza.from.as_ref()?;
        let recipient = routed.recipient.as_ref()?;
        Some(if recipient.shows_presence_to(&from.bare()) {
            Audience::All
        } else {
            Audience::Directed
        })
    }

    async fn answer(self: &Arc<Self>, routed: &RoutedStanza, to: &Jid) -> IqOutcome {
        let stanza = &routed.stanza;
        let (Some(from), Some(child)) = (&stanza.from, stanza.payload.first()) else {
            return IqOutcome::immediate(Err(StanzaError::new(Condition::BadRequest)));
        };
        routed.span.set("xmpp.namespace", &child.ns);
        let registry = self.modules();
        let service = self.service(to.domain());
        let target = match (to.local(), &routed.recipient) {
            (None, _) => match service.and_then(|_| self.service_domains.find(to.domain())) {
                Some((_, domain)) => Target::Service(domain.to_owned()),
                None => Target::Server(to.domain().to_owned()),
            },
            (Some(_), Some(account)) if account.jid == from.bare() || routed.is_privileged => {
                Target::Own(account.clone())
            }
            (Some(_), Some(account)) => Target::Other {
                account: account.clone(),
                subscribed: account.shows_presence_to(&from.bare()),
            },
            (Some(_), None) => Target::NoAccount(to.bare()),
        };
        let hook = match (&target, service) {
            (_, Some(service)) => service.iq.get(child.ns),
            (Target::Server(_), None) => registry.server_iq.get(child.ns).map(|(_, hook)| hook),
            _ => registry.account_iq.get(child.ns).map(|(_, hook)| hook),
        };
        // Always reply (delivery: iq-always-answered).
        let Some(hook) = hook else {
            return IqOutcome::immediate(Err(unavailable()));
        };
        let is_set = stanza.type_ == Type::Set;
        let query = child.element();
        let session = routed.session();
        let behind = Mutex::default();
        let iq = Iq {
            stanza,
            from,
            target,
            is_set,
            query,
            session,
            deferral: routed.deferral,
            after_reply: behind,
        };
        let result = hook.answer(&iq, self).get().await;
        IqOutcome {
            result,
            after: iq.after_reply.into_inner(),
        }
    }
}

/// Delivers an IQ to a session on this node. Returns whether the session took it.
fn put_iq(routed: &RoutedStanza, session: &Session, audience: Audience) -> bool {
    let may_ask = audience == Audience::All
        || routed
            .stanza
            .from
            .as_ref()
            .is_some_and(|from| session.has_directed(from));
    may_ask && session.put(routed.delivery()) == PutResult::Accepted
}

struct IqOutcome {
    result: IqResult,
    /// Work that the module runs after the reply.
    after: Option<Fut<'static, ()>>,
}

impl IqOutcome {
    fn immediate(result: IqResult) -> IqOutcome {
        IqOutcome {
            result,
            after: None,
        }
    }
}

//! Stanzas that end a relationship, which pass a block in both directions. Otherwise the
//! subscription or membership would take effect again when the block is lifted.

use std::sync::Arc;

use meerkat_base::task::Task;
use meerkat_router::Router;
use meerkat_router::hooks::{RoutedStanza, Verdict};
use meerkat_router::session::Delivery;
use meerkat_router::storable::LIGHT_AFFILIATIONS;
use tokio::sync::Semaphore;
use xmpp_core::{Element, Jid, Kind, Stanza, StanzaError, Type, ns};

/// Maximum number of requests to blocked remote entities that await their reply.
const MAX_PENDING_REQUESTS: usize = 1_024;

/// Returns whether the stanza cancels or denies a presence subscription (RFC 6121 sections 3.2 and
/// 3.3).
pub fn is_cancellation(stanza: &Stanza) -> bool {
    stanza.kind == Kind::Presence && matches!(stanza.type_, Type::Unsubscribe | Type::Unsubscribed)
}

/// Returns whether the stanza cancels a PubSub subscription (XEP-0060 section 6.2).
pub fn is_pubsub_cancellation(stanza: &Stanza) -> bool {
    has_only(stanza, "pubsub", ns::PUBSUB, |child| {
        child.is("unsubscribe", ns::PUBSUB)
    })
}

/// Returns whether the stanza cancels a PubSub subscription or a registration (XEP-0077
/// section 3.2), or leaves a MUC Light room.
pub fn is_leave_request(stanza: &Stanza) -> bool {
    let removes_sender = |user: &Element| {
        let named = Jid::parse(user.content().trim()).ok();
        user.attribute("affiliation") == Some("none")
            && named.as_ref().map(Jid::bare_str) == stanza.from.as_ref().map(Jid::bare_str)
    };
    is_pubsub_cancellation(stanza)
        || has_only(stanza, "query", ns::REGISTER, |child| {
            child.is("remove", ns::REGISTER)
        })
        || has_only(stanza, "query", LIGHT_AFFILIATIONS, removes_sender)
}

/// Returns whether the stanza is an IQ set that no client receives, with this one action.
fn has_only(
    stanza: &Stanza,
    name: &str,
    namespace: &str,
    is_action: impl Fn(&Element) -> bool,
) -> bool {
    (stanza.kind, stanza.type_) == (Kind::Iq, Type::Set)
        && stanza.to.as_ref().is_some_and(Jid::is_bare)
        && stanza.payload.child_count() == 1
        && stanza
            .payload
            .get(name, namespace)
            .is_some_and(|query| query.elements().count() == 1 && query.elements().all(&is_action))
}

/// Sends leave requests to blocked entities on other servers and components. The block would drop the reply, so
/// the server awaits it, and passes on only the outcome (delivery: iq-always-answered).
pub struct LeaveRequests(Arc<Semaphore>);

impl Default for LeaveRequests {
    fn default() -> LeaveRequests {
        LeaveRequests(Arc::new(Semaphore::new(MAX_PENDING_REQUESTS)))
    }
}

impl LeaveRequests {
    pub fn send(&self, routed: &RoutedStanza, to: &Jid, router: &Arc<Router>) -> Verdict {
        let is_answered_here = router.is_ours(to.domain()) && !router.is_component(to.domain());
        let Some(session) = routed.session().filter(|_| !is_answered_here) else {
            return Verdict::Pass;
        };
        let route = router
            .federation()
            .find_route(session.jid.domain(), to.domain());
        if let Err(error) =
            route.and_then(|route| router.federation().count_new_domain(routed, &route))
        {
            return Verdict::Refuse(error);
        }
        let Ok(permit) = self.0.clone().try_acquire_owned() else {
            return Verdict::Refuse(
                StanzaError::resource_constraint_wait()
                    .with_text("too many requests to blocked entities are pending"),
            );
        };
        let request = routed.stanza.clone();
        let session = session.clone();
        let router = router.clone();
        Task::isolated("blocking request").spawn(async move {
            let error = match router.send_and_wait(request.clone()).await {
                Some(answer) => answer
                    .error()
                    .map(|error| StanzaError::new(error.condition).with_type(error.type_)),
                None => Some(StanzaError::remote_server_timeout()),
            };
            drop(permit);
            let reply = match error {
                Some(error) => request.error_reply(&error),
                None => Some(request.result()),
            };
            if let Some(reply) = reply {
                session.put(Arc::new(Delivery::new(reply, router.now())));
            }
        });
        Verdict::Done
    }
}

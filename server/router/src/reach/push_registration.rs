//! Lets apps register with their vendor's push service (XEP-0357 section 4.2) at every level. The
//! server relays the request, so that the service can send nothing but its reply.

use std::sync::Arc;

use meerkat_base::task::Task;
use tokio::sync::Semaphore;
use xmpp_core::{Stanza, StanzaError, Type, ns};

use crate::hooks::RoutedStanza;
use crate::session::Delivery;
use crate::{Router, retry_later_error};

/// The ad-hoc commands of Conversations' and Tigase's push services.
const COMMANDS: [&str; 5] = [
    "register-push-fcm",
    "unregister-push-fcm",
    "register-push-apns",
    "register-device",
    "unregister-device",
];
/// Maximum number of requests that await their reply.
const MAX_PENDING: usize = 1_024;

pub(super) struct PushRegistrations(Arc<Semaphore>);

impl Default for PushRegistrations {
    fn default() -> PushRegistrations {
        PushRegistrations(Arc::new(Semaphore::new(MAX_PENDING)))
    }
}

impl Router {
    /// Handles a client's registration with a push service. Returns `false` for any other stanza.
    pub(super) fn relay_push_registration(self: &Arc<Self>, routed: &RoutedStanza) -> bool {
        let (Some(session), Some(account), Some(to)) =
            (routed.session(), &routed.sender_account, &routed.stanza.to)
        else {
            return false;
        };
        let is_external = !self.is_ours(to.domain()) || self.is_component(to.domain());
        let has_push = self.routes.config().modules.push.enabled && !account.is_guest();
        if !(has_push && is_external && to.is_domain() && is_registration(&routed.stanza)) {
            return false;
        }
        let pending = self.reach.push_registrations.0.clone();
        let admitted = (self
            .federation()
            .find_route(session.jid.domain(), to.domain()))
        .and_then(|route| self.federation().count_new_domain(routed, &route))
        .and_then(|()| pending.try_acquire_owned().map_err(|_| retry_later_error()));
        let Ok(permit) = admitted.inspect_err(|error| _ = self.refuse(routed, error)) else {
            return true;
        };
        let (request, session, router) = (routed.stanza.clone(), session.clone(), self.clone());
        Task::isolated("push registration").spawn(async move {
            let reply = match router.send_and_wait(request.clone()).await {
                Some(answer) => Some(Stanza {
                    type_: answer.type_,
                    payload: answer.payload,
                    ..request.result()
                }),
                None => request.error_reply(&StanzaError::remote_server_timeout()),
            };
            drop(permit);
            if let Some(reply) = reply {
                session.put(Arc::new(Delivery::new(reply, router.now())));
            }
        });
        true
    }
}

fn is_registration(stanza: &Stanza) -> bool {
    stanza.type_ == Type::Set
        && stanza
            .payload
            .get("command", ns::COMMANDS)
            .is_some_and(|command| {
                command
                    .attribute("node")
                    .is_some_and(|node| COMMANDS.contains(&node))
            })
}

//! Directed presence (RFC 6121 section 4.6): presence to one entity, which also gets unavailable
//! presence when the session ends.

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_router::hooks::{RoutedStanza, Verdict};
use meerkat_router::session::Session;
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Jid, Stanza, StanzaError, Type};

use super::priority;

/// Tracks the recipient of directed presence, unless broadcasts reach it anyway (section 4.6.3).
/// The router delivers the stanza.
pub fn sent(
    session: &Session,
    stanza: &Stanza,
    to: &Jid,
    limit: usize,
    router: &Arc<Router>,
) -> Verdict {
    if stanza.type_ == Type::Unavailable {
        session.set_directed(to, false, limit);
        return Verdict::Pass;
    }
    if let Err(error) = priority(stanza) {
        return Verdict::Refuse(error);
    }
    // Input can be queued behind a response. No unavailable presence would follow it any more.
    if session.ended().is_some() {
        return Verdict::Drop;
    }
    let info = session.info.load();
    let is_subscriber = session.is_available()
        && info
            .as_deref()
            .is_some_and(|info| info.shows_presence_to(&to.bare()));
    let is_routable = router.is_ours(to.domain())
        || router
            .federation()
            .find_route(session.jid.domain(), to.domain())
            .is_ok();
    // MUC rooms track their own sessions, and a hook notifies them when one ends.
    if is_subscriber
        || !is_routable
        || router.has_rooms_at(to.domain())
        || session.set_directed(to, true, limit)
    {
        return Verdict::Pass;
    }
    router.metrics().limit_reached(LimitKind::DirectedPresences);
    // An entity that would never get the unavailable presence must not get this one.
    let text = format!("directed presence is limited to {limit} recipients");
    Verdict::Refuse(StanzaError::resource_constraint_wait().with_text(text))
}

/// Stops tracking an entity that has sent unavailable presence (section 4.6.1).
pub fn handle_unavailable(routed: &RoutedStanza, router: &Arc<Router>) {
    let (Some(from), Some(to)) = (&routed.stanza.from, &routed.stanza.to) else {
        return;
    };
    if to.is_full() {
        router.forget_directed(to, from);
    }
}

//! Presence (RFC 6121 section 4): broadcasts a client's presence to its contacts and to the
//! account's other clients, and sends unavailable presence when its session ends for any reason.

mod directed;
mod probe;

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use cluster::{ClusterError, Presence};
use meerkat_config::Config;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, OnSession, RoutedStanza, Verdict};
use meerkat_router::presence_broadcast::unavailable_from;
use meerkat_router::session::{OwnPresence, Session, Wants};
use meerkat_router::{Router, in_doubt, retry_later_error};
use tokio::time::{Instant, sleep};
use xmpp_core::{Kind, Stanza, StanzaError, Type, ns};

/// How long presence waits for the session table beyond `cluster.quorum_wait_ms`.
const LATE_CHANGE_TIMEOUT: Duration = Duration::from_secs(7);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub struct PresenceModule {
    pub live: Arc<ArcSwap<Config>>,
}

impl Module for PresenceModule {
    fn name(&self) -> &'static str {
        "presence"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self.clone());
        registry.on_session(self);
    }
}

impl OnSent for PresenceModule {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let Some(session) = routed.session().cloned() else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let stanza = &routed.stanza;
        match (stanza.kind, stanza.type_, &stanza.to) {
            (Kind::Presence, Type::None, None) => match priority(stanza) {
                Ok(priority) => MaybeReady::later(available(session, stanza, priority, router)),
                Err(error) => MaybeReady::Now(Verdict::Refuse(error)),
            },
            (Kind::Presence, Type::Unavailable, None) => {
                MaybeReady::later(unavailable(session, stanza, router))
            }
            // A hidden recipient must not get unavailable presence when the session ends.
            _ if routed.is_recipient_hidden => MaybeReady::Now(Verdict::Pass),
            (Kind::Presence, Type::None | Type::Unavailable, Some(to)) => {
                let limit = self.live.load().limits.directed_presences as usize;
                MaybeReady::Now(directed::sent(&session, stanza, to, limit, router))
            }
            // An error without a recipient.
            (Kind::Presence, Type::Error, None) => MaybeReady::Now(Verdict::Drop),
            _ => MaybeReady::Now(Verdict::Pass),
        }
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl OnReceived for PresenceModule {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        match (routed.stanza.kind, routed.stanza.type_) {
            (Kind::Presence, Type::Probe) => MaybeReady::later(probe::answer(routed, router)),
            (Kind::Presence, Type::Unavailable) => {
                directed::handle_unavailable(routed, router);
                MaybeReady::Now(Verdict::Pass)
            }
            _ => MaybeReady::Now(Verdict::Pass),
        }
    }

    fn ignores_messages(&self) -> bool {
        true
    }
}

impl OnSession for PresenceModule {
    fn on_bound<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::later(router.refresh_session(session))
    }

    fn on_ending<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        let stanza = unavailable_from(&session.jid);
        MaybeReady::later(async move {
            broadcast_unavailable(session, &stanza, router).await;
        })
    }
}

/// Handles initial and subsequent presence (sections 4.2.2 and 4.4.2).
async fn available(
    session: Arc<Session>,
    stanza: &Stanza,
    priority: i8,
    router: &Arc<Router>,
) -> Verdict {
    if session.info.load().is_none() {
        // Loading the account failed at bind time or after a change, so retry.
        router.refresh_session(&session).await;
        if session.info.load().is_none() {
            return Verdict::Refuse(retry_later_error());
        }
    }
    let before = session.presence().map(|presence| presence.priority);
    let was = before.map_or(Presence::None, class);
    let is = class(priority);
    // Buffer live messages from the moment the session table marks the session as `Willing`, so
    // that they are delivered after the offline messages.
    let backlog = is == Presence::Willing && was != is && session.begin_backlog();
    session.set_changes_presence(true);
    // Clients ignore an error for their presence, and never repeat it (delivery: served-or-closed).
    let reclassified = match reclassify(&session, was, is, router).await {
        // Until the table has the change, the session only receives more than it asked for.
        Err(ClusterError::NoQuorum) if was == Presence::Willing => Ok(false),
        Err(ClusterError::NoQuorum) => Box::pin(until_reclassified(&session, is, router)).await,
        reclassified => reclassified,
    };
    let first_willing = match reclassified {
        Ok(first) => first,
        Err(error) => {
            session.set_changes_presence(false);
            if backlog {
                router.read_or_release_backlog(&session, false);
            }
            return match error {
                // This closes the session.
                ClusterError::NoQuorum => Verdict::Refuse(in_doubt()),
                ClusterError::Unknown | ClusterError::Stopped => Verdict::Done,
            };
        }
    };
    let own_presence = OwnPresence {
        stanza: Arc::new(stanza.clone()),
        priority,
    };
    let is_visible = broadcast_presence(&session, own_presence, router);
    session.set_changes_presence(false);
    if is_visible && before.is_none() {
        send_contact_presence(&session, router).await;
        for (_, hook) in &router.modules().session {
            hook.on_available(&session, router).get().await;
        }
    }
    if backlog {
        router.read_or_release_backlog(&session, first_willing);
    } else if first_willing {
        router.deliver_backlog(&session);
    }
    Verdict::Done
}

/// Updates the session's presence class in the session table, if it has changed. If another session
/// becomes the first available one with non-negative priority, that one gets the offline messages.
/// Returns true if this session must get them.
async fn reclassify(
    session: &Session,
    was: Presence,
    is: Presence,
    router: &Arc<Router>,
) -> Result<bool, ClusterError> {
    if was == is {
        return Ok(false);
    }
    let first = router
        .cluster()
        .presence(&session.jid, session.id, is)
        .await?;
    if let Some(next) = first.next_willing {
        router.send_backlog_to(next);
    }
    Ok(first.first_willing)
}

/// Waits for a change that `reclassify` has given up on, and that the cluster keeps retrying. A
/// second command would only queue behind it. Returns the same as `reclassify`.
async fn until_reclassified(
    session: &Session,
    is: Presence,
    router: &Router,
) -> Result<bool, ClusterError> {
    let (account, deadline) = (session.jid.bare(), Instant::now() + LATE_CHANGE_TIMEOUT);
    while session.ended().is_none() {
        let entries = router.cluster().find(&account);
        let own = entries.iter().find(|entry| entry.session == session.id);
        if own.is_some_and(|own| own.presence == is) {
            return Ok(router.first_willing(&account) == Some(session.id));
        }
        if Instant::now() >= deadline {
            return Err(ClusterError::NoQuorum);
        }
        sleep(POLL_INTERVAL).await;
    }
    Err(ClusterError::Unknown)
}

/// Stores and broadcasts the session's presence. Returns false if the session has ended: its
/// unavailable presence has been sent, or is about to be.
fn broadcast_presence(session: &Session, presence: OwnPresence, router: &Arc<Router>) -> bool {
    let _permit = session.presence_lock.lock();
    if session.ended().is_some() {
        return false;
    }
    if !session.is_willing() {
        session.set_willing_at(router.now());
    }
    session.set_presence(Some(presence.clone()));
    session.set_wants(Wants::Presence, true);
    let info = session.info.load_full();
    router.broadcast(&presence.stanza, session, info.as_deref());
    true
}

/// Sends a newly available session the presence of its contacts and of the account's other
/// resources (section 4.3.1).
async fn send_contact_presence(session: &Session, router: &Arc<Router>) {
    let Some(info) = session.info.load_full() else {
        return;
    };
    let seen = info.watched_accounts();
    router.peers().skip_earlier_ends(session, &seen);
    router.probe_contacts(&seen, session, &info).await;
}

/// Handles unavailable presence from a client (section 4.5.2).
async fn unavailable(session: Arc<Session>, stanza: &Stanza, router: &Arc<Router>) -> Verdict {
    if session.ended().is_some() {
        return Verdict::Done;
    }
    if let Some(was) = broadcast_unavailable(&session, stanza, router).await {
        // Without a quorum, the session table is corrected when the session ends.
        let _ = reclassify(&session, class(was), Presence::None, router).await;
    }
    Verdict::Done
}

/// Sends unavailable presence, once, to the session's subscribers and to the recipients of its
/// directed presence. Returns the previous priority if the session was available.
async fn broadcast_unavailable(
    session: &Session,
    stanza: &Stanza,
    router: &Arc<Router>,
) -> Option<i8> {
    let info = session.info.load_full();
    // A session that has taken over this JID may already be available. The JID must then not appear
    // offline (RFC 6120 section 7.7.2.2).
    let successor = router
        .local_session_at(&session.jid)
        .filter(|successor| successor.id != session.id);
    let (presence, directed) = {
        let _permit = session.presence_lock.lock();
        let _guard = successor
            .as_ref()
            .map(|successor| successor.presence_lock.lock());
        let presence = session.presence();
        session.set_presence(None);
        let is_visible = successor
            .as_ref()
            .is_some_and(|successor| successor.is_available())
            || router.peers().record_if_available_elsewhere(session);
        if presence.is_some() && !is_visible {
            router.broadcast(stanza, session, info.as_deref());
        }
        (presence, session.take_directed())
    };
    router
        .modules()
        .session
        .iter()
        .for_each(|(_, hook)| hook.on_unavailable(session, stanza));
    for to in directed {
        let is_subscriber = presence.is_some()
            && info
                .as_ref()
                .is_some_and(|i| i.shows_presence_to(&to.bare()));
        let sees_successor = successor
            .as_ref()
            .is_some_and(|successor| successor.has_directed(&to));
        let blocked = info
            .as_ref()
            .is_some_and(|info| info.denies(session.jid.resource(), Traffic::Other, &to));
        if !is_subscriber && !sees_successor && !blocked {
            Box::pin(router.send(Stanza {
                to: Some(to),
                ..stanza.clone()
            }))
            .await;
        }
    }
    presence.map(|presence| presence.priority)
}

fn class(priority: i8) -> Presence {
    if priority < 0 {
        Presence::Present
    } else {
        Presence::Willing
    }
}

/// Parses the priority: at most one element, with an integer from -128 to 127 (section 4.7.2.3).
fn priority(stanza: &Stanza) -> Result<i8, StanzaError> {
    let mut priorities = stanza
        .payload
        .children()
        .filter(|child| child.is("priority", ns::CLIENT));
    match (priorities.next(), priorities.next()) {
        (None, _) => Ok(0),
        (Some(priority), None) => {
            let text = priority.element().content();
            text.trim().parse().map_err(|_| {
                StanzaError::bad_request()
                    .with_text("the priority must be an integer from -128 to 127")
            })
        }
        (Some(_), Some(_)) => Err(StanzaError::bad_request().with_text("more than one priority")),
    }
}

#[cfg(test)]
mod tests;

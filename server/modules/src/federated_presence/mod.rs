//! Resynchronizes presence after an s2s connection was interrupted.
//!
//! Presence is never saved, so both sides may have stale state afterwards. This module resends the
//! presence of local sessions, probes remote contacts, and self-pings MUC rooms (XEP-0410).

mod seen;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Once};
use std::time::Duration;

use cluster::{LostSession, Presence};
use meerkat_base::task::{NextStep, Task};
use meerkat_router::Router;
use meerkat_router::federation::{Destination, RouteEvent, Signal};
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnRemote, OnSession};
use meerkat_router::presence_broadcast::{PresenceBroadcast, removed_from_room, unavailable_from};
use meerkat_router::session::{Delivery, Session};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};
use xmpp_core::s2s::Pair;
use xmpp_core::{Condition, Element, Jid, Stanza, Type, ns};

use seen::{PresenceTracker, TrackedPresence};

/// A contact's resource is considered offline if it does not respond to a probe within this time.
const PROBE_TIMEOUT: Duration = Duration::from_secs(30);
/// A remote domain with available resources is pinged after this long without presence from it.
const IDLE_TIMEOUT: Duration = Duration::from_hours(1);
/// Number of stanzas after which the resync pauses, so that the route can send them.
const BATCH_STANZAS: usize = 256;
const PAUSE: Duration = Duration::from_millis(100);

#[derive(Clone)]
pub struct FederatedPresence {
    seen: Arc<Mutex<PresenceTracker>>,
    pings: Arc<Once>,
}

impl Default for FederatedPresence {
    fn default() -> FederatedPresence {
        FederatedPresence {
            seen: Arc::default(),
            pings: Arc::new(Once::new()),
        }
    }
}

impl Module for FederatedPresence {
    fn name(&self) -> &'static str {
        "federated presence"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_remote(self.clone());
        registry.on_session(self);
    }
}

impl OnRemote for FederatedPresence {
    fn on_route(&self, destination: &Destination, event: RouteEvent, router: &Arc<Router>) {
        if let Destination::Server(pair) = destination {
            self.pings.call_once(|| self.ping_idle_domains(router));
            Task::isolated("route event").spawn(self.clone().handle_route_event(
                pair.clone(),
                event,
                router.clone(),
            ));
        }
    }

    fn on_presence(&self, session: &Session, presence: &Stanza, router: &Arc<Router>) {
        let Some(from) = presence.from.as_ref() else {
            return;
        };
        let Some(pair) = pair_with(session, from.domain(), router) else {
            return;
        };
        let tracked = match presence.payload.get("x", ns::MUC_USER) {
            None => TrackedPresence::Available(Instant::now()),
            Some(x)
                if x.elements()
                    .any(|status| status.attribute("code") == Some("110")) =>
            {
                TrackedPresence::OwnOccupant
            }
            // Other occupants are not tracked: a client discards them when it leaves the room.
            Some(_) => return,
        };
        let mut seen = self.seen.lock();
        match presence.type_ {
            _ if session.ended().is_some() => {}
            Type::None => seen.insert(&pair, session.id, from, tracked),
            Type::Unavailable => {
                _ = seen.remove(&pair, session.id, |jid, _| {
                    jid == from || jid.bare_str() == from.as_str()
                })
            }
            _ => seen.join(&pair, session.id),
        }
    }
}

impl OnSession for FederatedPresence {
    fn on_available<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        self.join_contacts(session, router);
        MaybeReady::Now(())
    }

    /// Ends the presence of the resources and rooms that can no longer send it themselves.
    fn on_reach_change(&self, session: &Session, router: &Arc<Router>) {
        let account = session.info.load();
        let mut seen = self.seen.lock();
        let unreachable: Vec<(Jid, bool)> = seen
            .of_session(session.id)
            .filter(|(jid, _)| !router.reaches(&session.jid, jid, account.as_deref()))
            .map(|(jid, tracked)| (jid.clone(), *tracked == TrackedPresence::OwnOccupant))
            .collect();
        for (jid, is_occupant) in unreachable {
            if let Some(pair) = pair_with(session, jid.domain(), router) {
                seen.remove(&pair, session.id, |other, _| *other == jid);
            }
            let gone = if is_occupant {
                removed_from_room(&jid)
            } else {
                unavailable_from(&jid)
            };
            let gone = gone.with_to(session.jid.clone());
            session.put(Arc::new(Delivery::new(gone, router.now())));
        }
    }

    fn on_transfer_out(&self, session: &Session) -> Option<String> {
        let line = |(jid, tracked): (&Jid, &TrackedPresence)| {
            format!(
                "{}{jid}\n",
                if *tracked == TrackedPresence::OwnOccupant {
                    'o'
                } else {
                    'a'
                }
            )
        };
        Some(
            self.seen
                .lock()
                .of_session(session.id)
                .map(line)
                .collect::<String>(),
        )
        .filter(|lines| !lines.is_empty())
    }

    fn on_transfer_in(&self, session: &Arc<Session>, known: Option<&str>, router: &Arc<Router>) {
        self.join_contacts(session, router);
        for (kind, jid) in known
            .unwrap_or_default()
            .lines()
            .filter_map(|line| line.split_at_checked(1))
        {
            let Ok(jid) = Jid::parse(jid) else { continue };
            let Some(pair) = pair_with(session, jid.domain(), router) else {
                continue;
            };
            let tracked = if kind == "o" {
                TrackedPresence::OwnOccupant
            } else {
                TrackedPresence::Available(Instant::now())
            };
            self.seen.lock().insert(&pair, session.id, &jid, tracked);
        }
    }

    fn on_ended<'a>(&'a self, session: &'a Arc<Session>, _: &'a Arc<Router>) -> MaybeReady<'a, ()> {
        self.seen.lock().leave(session.id);
        MaybeReady::Now(())
    }

    /// Sends unavailable presence to remote contacts, from the owner node of each account.
    fn on_node_down<'a>(
        &'a self,
        lost: &'a [LostSession],
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::later(async move {
            for LostSession { entry, .. } in lost {
                let from = &entry.jid;
                let account = entry.jid.bare();
                if entry.presence == Presence::None
                    || router.cluster().owner_node(&account) != router.node()
                {
                    continue;
                }
                let Ok(Some(own)) = router.accounts().find(&account).get().await else {
                    continue;
                };
                if router.available_on(from).is_none() {
                    let end = PresenceBroadcast {
                        stanza: &unavailable_from(from),
                        from,
                        own: Some(&own),
                        time: router.now(),
                    };
                    let viewers = own
                        .contacts()
                        .iter()
                        .filter(|c| c.subscription.from() && !router.is_served(c.jid.domain()));
                    viewers.for_each(|contact| end.to_remote(&contact.jid, router));
                }
            }
        })
    }
}

impl FederatedPresence {
    fn join_contacts(&self, session: &Session, router: &Router) {
        let info = session.info.load();
        let contacts = info.iter().flat_map(|info| info.contacts().iter());
        for pair in contacts.filter_map(|contact| pair_with(session, contact.jid.domain(), router))
        {
            let mut seen = self.seen.lock();
            if session.ended().is_none() {
                seen.join(&pair, session.id);
            }
        }
    }

    async fn handle_route_event(self, pair: Pair, event: RouteEvent, router: Arc<Router>) {
        let started = Instant::now();
        let ids = self.seen.lock().sessions(&pair);
        let sessions = || {
            ids.iter()
                .filter_map(|id| router.local_sessions().find(*id))
        };
        if event == RouteEvent::Lost {
            return sessions()
                .for_each(|session| self.send_unavailable(&pair, &session, &router, |_, _| true));
        }
        let mut stanzas = 0;
        for id in &ids {
            let Some(session) = router.local_sessions().find(*id) else {
                continue;
            };
            stanzas += self.self_ping_rooms(&pair, &session, &router);
            if event == RouteEvent::Reopened {
                stanzas += resend_and_probe(&pair, &session, &router);
            }
            if stanzas >= BATCH_STANZAS {
                stanzas = 0;
                sleep(PAUSE).await;
            }
        }
        if event == RouteEvent::Reopened {
            sleep(PROBE_TIMEOUT).await;
            for session in sessions() {
                let Some(own) = session.info.load_full() else {
                    continue;
                };
                let was_probed = |jid: &Jid| {
                    own.contact(&jid.bare())
                        .is_some_and(|contact| contact.subscription.to())
                };
                self.send_unavailable(&pair, &session, &router, |jid, received_at| {
                    received_at < started && was_probed(jid)
                });
            }
        }
    }

    fn send_unavailable(
        &self,
        pair: &Pair,
        session: &Session,
        router: &Router,
        is_stale: impl Fn(&Jid, Instant) -> bool,
    ) {
        // Deliver under the lock, so that concurrent presence is ordered after this.
        let mut seen = self.seen.lock();
        for jid in seen.remove(
            pair,
            session.id,
            |jid, tracked| matches!(tracked, TrackedPresence::Available(received_at) if is_stale(jid, received_at)),
        ) {
            session.put(Arc::new(Delivery::new(
                unavailable_from(&jid).with_to(session.jid.to_bare()),
                router.now(),
            )));
        }
    }

    /// Self-pings the session's rooms in the remote domain, and returns their number.
    fn self_ping_rooms(&self, pair: &Pair, session: &Arc<Session>, router: &Arc<Router>) -> usize {
        let seen = self.seen.lock();
        let rooms = seen.of_session(session.id).filter(|(jid, tracked)| {
            **tracked == TrackedPresence::OwnOccupant && jid.domain() == pair.theirs.as_str()
        });
        let mut count = 0;
        for (occupant, _) in rooms {
            Task::isolated("self-ping").spawn(self.clone().self_ping(
                pair.clone(),
                occupant.clone(),
                session.clone(),
                router.clone(),
            ));
            count += 1;
        }
        count
    }

    async fn self_ping(
        self,
        pair: Pair,
        occupant: Jid,
        session: Arc<Session>,
        router: Arc<Router>,
    ) {
        use Condition::*;
        let is_out = match ping(&session.jid, &occupant, &router).await {
            // XEP-0410 section 3.2: a result, or an error from a client that does not support ping.
            None | Some(ServiceUnavailable | FeatureNotImplemented) => false,
            Some(RemoteServerNotFound | RemoteServerTimeout | ResourceConstraint) => false,
            // This includes `item-not-found`, which a deleted room returns. It cannot be due to a
            // nick change, because the old nick is untracked after one.
            Some(_) => true,
        };
        if is_out
            && !self
                .seen
                .lock()
                .remove(&pair, session.id, |jid, _| *jid == occupant)
                .is_empty()
        {
            session.set_directed(&occupant, false, 0);
            let out = removed_from_room(&occupant).with_to(session.jid.clone());
            session.put(Arc::new(Delivery::new(out, router.now())));
        }
    }

    fn ping_idle_domains(&self, router: &Arc<Router>) {
        let seen = self.seen.clone();
        let job = router.jobs().job("idle domain pings");
        job.every(IDLE_TIMEOUT / 12).spawn(router, move |router| {
            for pair in seen.lock().take_idle(IDLE_TIMEOUT) {
                let router = router.clone();
                Task::isolated("domain ping").spawn(async move {
                    let error = ping(&pair.ours, &pair.theirs, &router).await;
                    if let Some(Condition::RemoteServerNotFound | Condition::RemoteServerTimeout) =
                        error
                    {
                        router.federation().signal_pair(&pair, Signal::Resync);
                    }
                });
            }
            std::future::ready(Ok(NextStep::Regular))
        });
    }
}

/// Resends the session's presence to its remote contacts, and probes them. Returns an upper bound
/// on the number of stanzas sent.
fn resend_and_probe(pair: &Pair, session: &Session, router: &Arc<Router>) -> usize {
    let _permit = session.presence_lock.lock();
    let (Some(presence), Some(own)) = (session.presence(), session.info.load_full()) else {
        return 0;
    };
    let broadcast = PresenceBroadcast {
        stanza: &presence.stanza,
        from: &session.jid,
        own: Some(&own),
        time: router.now(),
    };
    let mut stanzas = 0;
    for contact in own
        .contacts()
        .iter()
        .filter(|contact| contact.jid.domain() == pair.theirs.as_str())
    {
        if contact.subscription.from() {
            broadcast.to_remote(&contact.jid, router);
        }
        if contact.subscription.to() {
            router.probe(&own, &contact.jid);
        }
        stanzas += 2;
    }
    stanzas
}

/// Sends a ping. Returns the error condition, or `None` on success.
async fn ping(from: &Jid, to: &Jid, router: &Arc<Router>) -> Option<Condition> {
    let ping = Stanza::iq(Type::Get, "")
        .with_from(from.clone())
        .with_to(to.clone());
    match router
        .send_and_wait(ping.with_child(&Element::new("ping", ns::PING)))
        .await
    {
        Some(answer) => answer.error().map(|error| error.condition),
        None => Some(Condition::RemoteServerTimeout),
    }
}

fn pair_with(session: &Session, theirs: &str, router: &Router) -> Option<Pair> {
    let ours = session.jid.domain();
    (theirs != ours && !router.is_ours(theirs)).then(|| Pair::new(ours, theirs))?
}

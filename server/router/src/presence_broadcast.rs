//! Presence broadcast: delivers a session's presence to the available sessions of its contacts and
//! of its own account. A block (XEP-0191) hides presence in both directions, and privacy lists
//! (XEP-0016) can deny either direction.
//!
//! A broadcast never queries the store, because each session carries the account data that it
//! needs.

use std::sync::Arc;

use cluster::{NodeId, Presence, SessionId};
use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Element, Jid, Stanza, Type, ns};

use crate::account_cache::AccountInfo;
use crate::account_cache::privacy::Traffic;
use crate::peers::{PEER_REQUEST_TIMEOUT, PeerMessage, PeerReply, PeerRequest, RemoteSessions};
use crate::session::{Delivery, Session};
use crate::{Router, SessionLocation};

/// A presence stanza for many recipients, which share its payload.
pub struct PresenceBroadcast<'a> {
    /// The presence. Its `to` is set for each recipient.
    pub stanza: &'a Stanza,
    /// The sender: the full JID of a resource, or the bare JID of an account.
    pub from: &'a Jid,
    /// The sender's account, whose reach, block list and privacy lists filter the recipients.
    /// `None` disables that filter.
    pub own: Option<&'a AccountInfo>,
    /// When the presence is sent.
    pub time: Millis,
}

impl PresenceBroadcast<'_> {
    /// Sends the presence to an account's available sessions, including those with negative
    /// priority, addressed to its bare JID (RFC 6121 sections 4.2.3, 4.4.3, 4.5.3). The caller
    /// checks that the account is within reach.
    pub fn to_account(&self, to: &BareJid, router: &Arc<Router>) {
        let _fence = router.peers().hold_fence();
        let mut elsewhere = RemoteSessions::default();
        self.to_local_account(to, router, &mut elsewhere);
        self.to_others(elsewhere, router);
    }

    /// Sends the presence only to the account's local sessions that `is_for` accepts.
    pub(crate) fn to_local_sessions(
        &self,
        to: &BareJid,
        router: &Router,
        is_for: impl Fn(&Session) -> bool,
    ) {
        if !self.reaches(to, router) {
            return;
        }
        for session in router.local_sessions_of(to) {
            if session.is_available() && self.is_for(&session) && is_for(&session) {
                session.put(self.addressed(to.jid()));
            }
        }
    }

    /// Sends the presence to a contact on a remote server or a component.
    pub fn to_remote(&self, to: &BareJid, router: &Arc<Router>) {
        if self.reaches(to, router) {
            self.to_route(to, router);
        }
    }

    fn to_route(&self, to: &BareJid, router: &Arc<Router>) {
        if self.is_visible_to(&to.jid()) {
            router.federation().notify(Stanza {
                to: Some(to.jid()),
                ..self.stanza.clone()
            });
        }
    }

    /// Sends the presence to the account's local sessions, or by its route if it is remote.
    /// Sessions on other nodes are added to `elsewhere`.
    fn to_local_account(&self, to: &BareJid, router: &Arc<Router>, elsewhere: &mut RemoteSessions) {
        if to.domain() != self.from.domain() && !router.is_served(to.domain()) {
            return self.to_route(to, router);
        }
        let entries = router.viewers(to);
        let mut shared: Option<Arc<Delivery>> = None;
        for entry in entries
            .iter()
            .filter(|entry| entry.presence != Presence::None)
        {
            match router.locate(entry.session) {
                SessionLocation::Local(session) if self.is_for(&session) => {
                    let delivery = shared.get_or_insert_with(|| self.addressed(to.jid()));
                    session.put(delivery.clone());
                    // Clear any directed presence, so that the session does not get unavailable
                    // presence twice.
                    if self.stanza.type_ == Type::Unavailable {
                        router
                            .peers()
                            .record_directed(&session, self.stanza, router.node);
                    }
                }
                SessionLocation::Remote(session) if self.is_visible_to(&entry.jid) => {
                    elsewhere.add(session);
                }
                _ => {}
            }
        }
    }

    /// Sends one peer message per node, for a subset of the sender's viewers.
    fn to_others(&self, elsewhere: RemoteSessions, router: &Arc<Router>) {
        self.post(elsewhere, false, router);
    }

    /// Sends one peer message per node, for all of the sender's viewers.
    fn all_to_others(&self, elsewhere: RemoteSessions, router: &Arc<Router>) {
        self.post(elsewhere, self.stanza.type_ == Type::Unavailable, router);
    }

    fn post(&self, elsewhere: RemoteSessions, is_end: bool, router: &Arc<Router>) {
        for (node, to) in elsewhere {
            let stanza = Stanza {
                to: None,
                ..self.stanza.clone()
            };
            router.peers().send_or_queue(
                node,
                &PeerMessage::Presence {
                    stanza,
                    time: self.time,
                    to,
                    is_end,
                },
            );
        }
    }

    /// Sends the presence to those of these sessions that are available.
    pub fn to_sessions(&self, sessions: &[SessionId], router: &Arc<Router>) {
        let _fence = router.peers().hold_fence();
        let mut elsewhere = RemoteSessions::default();
        for session in sessions {
            match router.locate(*session) {
                SessionLocation::Local(session)
                    if session.is_available() && self.is_for(&session) =>
                {
                    session.put(self.addressed(session.jid.to_bare()));
                }
                SessionLocation::Remote(session) => elsewhere.add(session),
                _ => {}
            }
        }
        self.to_others(elsewhere, router);
    }

    fn is_for(&self, session: &Session) -> bool {
        let info = session.info.load();
        let Some(info) = info.as_deref() else {
            return false;
        };
        !denies(info, &session.jid, Traffic::PresenceIn, self.from)
            && self.is_visible_to(&session.jid)
    }

    fn reaches(&self, to: &BareJid, router: &Router) -> bool {
        !router.is_reach_limited()
            || self.own.is_none()
            || router.reaches(self.from, &to.jid(), self.own)
    }

    fn is_visible_to(&self, viewer: &Jid) -> bool {
        self.own
            .is_none_or(|own| !denies(own, self.from, Traffic::PresenceOut, viewer))
    }

    fn addressed(&self, to: Jid) -> Arc<Delivery> {
        Arc::new(Delivery::new(
            Stanza {
                to: Some(to),
                ..self.stanza.clone()
            },
            self.time,
        ))
    }
}

impl Router {
    /// Broadcasts a session's presence to the account's subscribers and its own available sessions
    /// (RFC 6121 sections 4.2.2, 4.4.2, 4.5.2).
    pub fn broadcast(
        self: &Arc<Self>,
        stanza: &Stanza,
        session: &Session,
        info: Option<&AccountInfo>,
    ) {
        if stanza.type_ != Type::Unavailable {
            self.peers().record_available_here(&session.jid);
        }
        let _fence = self.peers().hold_fence();
        let showing = PresenceBroadcast {
            stanza,
            from: &session.jid,
            own: info,
            time: self.now(),
        };
        let mut elsewhere = RemoteSessions::default();
        let contacts = info.into_iter().flat_map(|info| info.contacts().iter());
        for contact in contacts.filter(|contact| contact.subscription.from()) {
            // An operator may have added the account to its own roster.
            if !is_bare_of(&session.jid, &contact.jid) && showing.reaches(&contact.jid, self) {
                showing.to_local_account(&contact.jid, self, &mut elsewhere);
            }
        }
        showing.to_local_account(&session.jid.bare(), self, &mut elsewhere);
        showing.all_to_others(elsewhere, self);
    }

    /// Like `broadcast`, but only to other nodes and remote servers.
    pub(crate) fn broadcast_to_peers(
        self: &Arc<Self>,
        stanza: &Stanza,
        session: &Session,
        info: &AccountInfo,
    ) {
        let _fence = self.peers().hold_fence();
        let showing = PresenceBroadcast {
            stanza,
            from: &session.jid,
            own: Some(info),
            time: self.now(),
        };
        let viewers = info
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.from());
        viewers
            .filter(|contact| !self.is_served(contact.jid.domain()))
            .for_each(|contact| showing.to_remote(&contact.jid, self));
        for node in self
            .cluster
            .nodes()
            .iter()
            .filter(|node| **node != self.node)
        {
            let mut elsewhere = RemoteSessions::default();
            let to = self.viewers_on(*node, &session.jid, Some(info));
            to.into_iter().for_each(|number| {
                elsewhere.add(SessionId {
                    node: *node,
                    number,
                })
            });
            showing.all_to_others(elsewhere, self);
        }
    }

    /// Returns the sessions on `node` that may see a session's presence.
    pub(crate) fn viewers_on(
        &self,
        node: NodeId,
        jid: &Jid,
        info: Option<&AccountInfo>,
    ) -> Vec<u64> {
        let contacts = info.into_iter().flat_map(|info| info.contacts().iter());
        let contacts = contacts
            .filter(|contact| contact.subscription.from())
            .map(|contact| &contact.jid);
        let own = jid.bare();
        let mut viewers = Vec::new();
        for account in contacts.filter(|contact| **contact != own).chain([&own]) {
            for entry in self.viewers(account).iter() {
                let is_shown = entry.session.node == node && entry.presence != Presence::None;
                if is_shown
                    && self.reaches(jid, &entry.jid, info)
                    && info.is_none_or(|info| !denies(info, jid, Traffic::PresenceOut, &entry.jid))
                {
                    viewers.push(entry.session.number);
                }
            }
        }
        viewers
    }

    /// Sends the current presence of each session of `from` to `to` (RFC 6121 section 3.1.5), or
    /// unavailable presence if `available` is false (section 3.2.2).
    pub(crate) async fn send_account_presence(
        self: &Arc<Self>,
        from: &BareJid,
        to: &BareJid,
        available: bool,
    ) {
        let nodes = self.peers().nodes_of(from);
        if !nodes.is_empty() {
            let ask = PeerRequest::ShowPresence {
                from: from.clone(),
                to: to.clone(),
                available,
            };
            self.peers()
                .request_from_all(&nodes, &ask, PEER_REQUEST_TIMEOUT)
                .await;
        }
        self.send_local_account_presence(from, to, available).await;
    }

    /// Like `send_account_presence`, for the sessions of `from` on this node.
    pub(crate) async fn send_local_account_presence(
        self: &Arc<Self>,
        from: &BareJid,
        to: &BareJid,
        available: bool,
    ) {
        // An account that has been removed in the meantime has no block list.
        let own = self.accounts.find(from).get().await.ok().flatten();
        let is_reachable = if available {
            self.reaches(&from.jid(), &to.jid(), own.as_deref())
        } else {
            // The subscription has just ended.
            self.reaches_as_contact(&from.jid(), &to.jid())
        };
        if !is_reachable {
            return;
        }
        for session in self.local_sessions_of(from) {
            let _turn = session.presence_lock.lock();
            let Some(presence) = session.presence() else {
                continue;
            };
            let unavailable;
            let stanza = if available {
                &*presence.stanza
            } else {
                unavailable = unavailable_from(&session.jid);
                &unavailable
            };
            let showing = PresenceBroadcast {
                stanza,
                from: &session.jid,
                own: own.as_deref(),
                time: self.now(),
            };
            showing.to_account(to, self);
        }
    }

    /// Returns the reply to a probe (RFC 6121 sections 4.3.2 and 4.6.6). For a bare JID, this is
    /// the full presence of each resource. For a full JID it is only empty available presence,
    /// which a recipient of directed presence also gets.
    pub async fn presences(
        self: &Arc<Self>,
        to: &Jid,
        prober: &Jid,
        subscribed: bool,
    ) -> Vec<Stanza> {
        let mut presences = self.local_presences(to, prober, subscribed);
        let nodes = self.peers().nodes_of(&to.bare());
        if !nodes.is_empty() {
            let ask = PeerRequest::Presences {
                to: to.clone(),
                from: prober.clone(),
                subscribed,
            };
            let told = self
                .peers()
                .request_from_all(&nodes, &ask, PEER_REQUEST_TIMEOUT)
                .await;
            presences.extend(told.into_iter().flat_map(|told| match told {
                PeerReply::Stanzas(stanzas) => stanzas,
                _ => Vec::new(),
            }));
        }
        presences
    }

    pub(crate) fn local_presences(&self, to: &Jid, prober: &Jid, subscribed: bool) -> Vec<Stanza> {
        let mut sessions = self.local_sessions_of(&to.bare());
        sessions.retain(|session| {
            let info = session.info.load();
            info.as_deref()
                .is_none_or(|info| !denies(info, &session.jid, Traffic::PresenceOut, prober))
                && self.reaches(&session.jid, prober, info.as_deref())
        });
        if !to.is_full() {
            return sessions
                .iter()
                .filter_map(|s| Some(s.presence()?.stanza.as_ref().clone()))
                .collect();
        }
        let is_shown = |session: &Session| {
            if subscribed {
                session.is_available()
            } else {
                session.has_directed(prober) || session.has_directed(&prober.to_bare())
            }
        };
        let named = sessions
            .iter()
            .filter(|session| session.jid == *to && is_shown(session));
        named
            .map(|_| Stanza::presence(Type::None).with_from(to.clone()))
            .collect()
    }
}

/// Builds server-generated unavailable presence for a resource.
pub fn unavailable_from(jid: &Jid) -> Stanza {
    Stanza::presence(Type::Unavailable).with_from(jid.clone())
}

/// Builds the presence with which a room removes this occupant for a technical reason (XEP-0045
/// section 11.1), for when the room itself cannot send it.
pub fn removed_from_room(occupant: &Jid) -> Stanza {
    let item = Element::new("item", ns::MUC_USER)
        .attr("affiliation", "none")
        .attr("role", "none");
    let statuses =
        ["110", "333"].map(|code| Element::new("status", ns::MUC_USER).attr("code", code));
    let x = Element::new("x", ns::MUC_USER)
        .child(item)
        .children(statuses);
    unavailable_from(occupant).with_child(&x)
}

/// Whether the lists of `account` deny this presence for its session `own`.
#[inline]
pub(crate) fn denies(account: &AccountInfo, own: &Jid, traffic: Traffic, peer: &Jid) -> bool {
    account.has_filters() && account.denies(own.resource(), traffic, peer)
}

fn is_bare_of(full: &Jid, bare: &BareJid) -> bool {
    full.bare_str() == bare.as_str()
}

//! Presence tracking across a session transfer (delivery: resume-whole). After a transfer, a
//! different node is responsible for unavailable presence to and from the session
//! (`remote_presence.rs`).

use std::sync::Arc;

use cluster::{NodeId, Presence, SessionId};
use xmpp_core::{Jid, Kind, Stanza, Type};

use super::{Peers, SessionNumber};
use crate::session::{Delivery, Session};

impl Peers<'_> {
    /// Records the presence that a transferred session saw on its previous node, so that this node
    /// sends the matching unavailable presence. `carried` is the session's queued stanzas.
    pub fn record_presence_seen_by(self, session: &Session, carried: &[Arc<Delivery>]) {
        self.state().recent_transfers.add(session.jid.bare());
        let info = session.info.load_full();
        let Some(info) = info.filter(|_| session.is_available()) else {
            return;
        };
        let own = session.jid.bare();
        let contacts = info
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.to());
        let accounts: Vec<_> = contacts.map(|contact| &contact.jid).chain([&own]).collect();
        self.skip_earlier_ends(session, accounts.iter().copied());
        for account in accounts {
            for entry in self.router.cluster.find(account).iter() {
                let is_shown = entry.presence != Presence::None && entry.jid != session.jid;
                if is_shown && entry.session.node != self.router.node {
                    self.state()
                        .presence
                        .record_available(&entry.jid, entry.session.node);
                }
            }
        }
        carried.iter().for_each(|delivery| {
            self.record_transferred_presence(session.id.number, &delivery.stanza)
        });
    }

    /// Records a presence stanza that a session brought from its previous node.
    pub(super) fn record_transferred_presence(self, session: SessionNumber, stanza: &Stanza) {
        let from = stanza
            .from
            .as_ref()
            .filter(|from| stanza.kind == Kind::Presence && from.is_full());
        let Some(from) = from else { return };
        let there = self.router.available_on(from);
        match (stanza.type_, there) {
            (Type::None, Some(node)) if node != self.router.node => {
                self.state().presence.record_available(from, node)
            }
            (Type::Unavailable, _) => self.state().presence.record_end_known(from, session),
            _ => {}
        }
    }

    /// Records the senders of the directed presence that a session received on its previous node.
    pub fn record_directed_from(self, session: &Session, directed_from: &[Jid]) {
        for from in directed_from {
            let entries = self.router.cluster.find(&from.bare());
            let node = entries
                .iter()
                .find(|entry| entry.jid == *from)
                .map(|entry| entry.session.node);
            let stanza = Stanza::presence(Type::None).with_from(from.clone());
            // A sender that has ended either notified the previous node, or is checked like any
            // session that the log reports as unavailable.
            match node {
                Some(node) => self
                    .state()
                    .presence
                    .record_directed(session, &stanza, node),
                None => {
                    self.state()
                        .presence
                        .record_directed(session, &stanza, self.router.node);
                    self.state().presence.check_later(from);
                }
            }
        }
    }

    /// Records that a local session has moved to `node`, so local viewers now see a remote session.
    /// Call it while the Raft log is applied.
    pub(super) fn presence_moves_out(self, session: &Session, node: NodeId) {
        if session.is_available() {
            self.state().presence.set_node(&session.jid, node);
        }
        // Senders of directed presence will send their unavailable presence to the new node.
        session.forget_directed_from(|_| true);
        let shown = Stanza::presence(Type::None).with_from(session.jid.clone());
        for to in session.directed() {
            let is_for = |there: &Arc<Session>| to.is_bare() || there.jid == to;
            for there in self
                .router
                .local_sessions_of(&to.bare())
                .iter()
                .filter(|there| is_for(there))
            {
                self.state().presence.record_directed(there, &shown, node);
            }
        }
    }

    /// Records that a session has moved to this node, so local viewers now see a local session.
    /// Call it while the Raft log is applied.
    pub(super) fn presence_moves_in(self, jid: &Jid, session: SessionId) {
        self.router
            .session_numbered(session.number)
            .iter()
            .for_each(|session| session.mark_transferred_in());
        self.state().presence.set_local(jid);
        if self.state().presence.forget_directed(jid) {
            for session in self.router.sessions.all() {
                session.forget_directed_from(|from| from == jid);
            }
        }
    }
}

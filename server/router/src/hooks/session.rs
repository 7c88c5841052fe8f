//! The hook for the lifecycle of a session.

use std::sync::Arc;

use cluster::LostSession;
use xmpp_core::{BareJid, Stanza};

use super::MaybeReady;
use crate::Router;
use crate::deferred_writes::Deferral;
use crate::session::Session;

/// The lifecycle events of a session.
pub trait OnSession: Send + Sync {
    /// Called after resource binding, before the client gets the result.
    fn on_bound<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when the session has become available: its initial presence, or its first after
    /// unavailable presence, has been broadcast.
    fn on_available<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when a roster or block list push for the session is late or lost. The hook must send
    /// the client the missing changes.
    fn on_missed_push<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when the session has broadcast this unavailable presence, or ends.
    fn on_unavailable(&self, _session: &Session, _presence: &Stanza) {}

    /// Called when the client's capabilities have been verified. The session may not be available
    /// yet.
    fn on_capabilities(&self, _session: &Arc<Session>, _router: &Arc<Router>) {}

    /// Called for every session when the limits on who can reach whom have changed.
    fn on_reach_change(&self, _session: &Session, _router: &Arc<Router>) {}

    /// Called when the session has lost its connection and can be resumed.
    fn on_hibernate(&self, _session: &Session) {}

    /// Returns the hibernation time that the module requests, in seconds. It applies if it exceeds
    /// `c2s.resume_seconds`.
    fn hibernation_seconds(&self, _session: &Session) -> Option<u32> {
        None
    }

    /// Called when a hibernating session will end unless it is resumed soon: its time is running
    /// out, or its queue is filling up.
    fn on_hibernation_ending(&self, _session: &Session, _router: &Arc<Router>) {}

    /// Called after `on_ended` of all modules, for a write that nothing else should wait for. Its
    /// deferral has begun with the end of the session.
    fn after_end<'a>(
        &'a self,
        _: &'a Arc<Session>,
        _: Option<Deferral>,
        _: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }

    /// Called when an IQ is queued for a hibernating session.
    fn on_iq_held(&self, _session: &Session, _iq: &Stanza, _router: &Arc<Router>) {}

    /// Called when the session has been resumed on a new connection.
    fn on_resume(&self, _session: &Arc<Session>, _router: &Arc<Router>) {}

    /// Called as soon as another node has left the session table. `on_node_down` follows only after
    /// the unavailable presence of all its sessions.
    fn before_node_down(&self) {}

    /// Called on every surviving node when another node has stopped, failed or restarted, with the
    /// sessions for which no hook ran there.
    fn on_node_down<'a>(
        &'a self,
        _gone: &'a [LostSession],
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }

    /// Called before `on_node_down`, unless the other node announced an orderly stop. That node may
    /// have committed changes without notifying anyone.
    fn on_node_crash(&self, _gone: &[LostSession], _router: &Arc<Router>) {}

    /// Called when this node is about to announce an orderly stop. Returns the accounts for which
    /// the module has unfinished work, for `on_handover` on other nodes. With `None`, the stop is
    /// handled as a crash.
    fn on_stop(&self) -> Option<Vec<BareJid>> {
        Some(Vec::new())
    }

    /// Called with some of the accounts that `on_stop` returned on another node. Returns `false` if
    /// the module cannot take on their work.
    fn on_handover(&self, _accounts: &[BareJid]) -> bool {
        true
    }

    /// Called when the session is transferred to another node. Returns the module's state, for
    /// `on_transfer_in` on that node.
    fn on_transfer_out(&self, _session: &Session) -> Option<String> {
        None
    }
    /// Called when the session continues on this node, with the state that the module returned on
    /// the previous node. No other entity is notified of a transfer.
    fn on_transfer_in(&self, _session: &Arc<Session>, _known: Option<&str>, _router: &Arc<Router>) {
    }
    /// Called when the session has ended permanently but is still in the session table. A session
    /// that takes over its JID waits for this, so that the old session's stanzas precede the new
    /// one's (RFC 6120 section 7.7.2.2).
    fn on_ending<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when the session has ended permanently and left the session table, before its queues
    /// are processed. Also called after a transfer, when the table lists the session on its new
    /// node.
    fn on_ended<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
}

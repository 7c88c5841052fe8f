//! Hands the events of the Raft thread to the server's runtime.

use std::sync::Arc;

use cluster::{Boot, Entry, Events, LostSession, NodeId, SessionId, WillingChange};
use tokio::runtime::Handle;
use xmpp_core::Jid;

/// Wraps `events` so that the tasks it spawns run on the caller's Tokio runtime.
pub fn on_server_runtime(events: Arc<dyn Events>) -> Arc<dyn Events> {
    Arc::new(OnServerRuntime {
        handle: Handle::current(),
        events,
    })
}

struct OnServerRuntime {
    handle: Handle,
    events: Arc<dyn Events>,
}

impl OnServerRuntime {
    fn dispatch(&self, event: impl FnOnce(&dyn Events)) {
        let _there = self.handle.enter();
        event(&*self.events);
    }
}

impl Events for OnServerRuntime {
    fn replaced(&self, session: SessionId) {
        self.dispatch(|events| events.replaced(session));
    }

    fn node_down(&self, node: NodeId, gone: &[LostSession]) {
        self.dispatch(|events| events.node_down(node, gone));
    }

    fn unavailable(&self, jid: &Jid) {
        self.dispatch(|events| events.unavailable(jid));
    }

    fn moved(&self, jid: &Jid, to: SessionId) {
        self.dispatch(|events| events.moved(jid, to));
    }

    fn has_announced_stop(&self, node: NodeId) -> bool {
        self.events.has_announced_stop(node)
    }

    fn snapshot_installed(&self) {
        self.dispatch(|events| events.snapshot_installed());
    }

    fn rejoined(&self, boot: Boot, kept: &[SessionId]) {
        self.dispatch(|events| events.rejoined(boot, kept));
    }

    fn became_willing(&self, entry: &Entry) {
        self.dispatch(|events| events.became_willing(entry));
    }

    fn removed(&self) {
        self.dispatch(|events| events.removed());
    }

    fn applied_late(&self, session: SessionId, first: WillingChange) {
        self.dispatch(|events| events.applied_late(session, first));
    }
}

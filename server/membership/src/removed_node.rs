//! The session table of a node that was removed from its cluster: it is empty, and rejects all
//! logins.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use cluster::{
    AccountSessions, Boot, Cluster, ClusterError, EncodedMessage, Fut, NodeId, Opened, Presence,
    SessionId, WillingChange,
};
use xmpp_core::{BareJid, Jid};

pub struct RemovedNode {
    boot: Boot,
    numbers: AtomicU64,
}

impl RemovedNode {
    pub fn new(start: u64) -> RemovedNode {
        RemovedNode {
            boot: Boot(start),
            numbers: AtomicU64::new(start),
        }
    }
}

impl Cluster for RemovedNode {
    fn this_node(&self) -> (NodeId, Boot) {
        (NodeId(0), self.boot)
    }

    fn next_session(&self) -> SessionId {
        SessionId {
            node: NodeId(0),
            number: self.numbers.fetch_add(1, Ordering::Relaxed),
        }
    }

    fn open<'a>(&'a self, _: &'a Jid, _: SessionId) -> Fut<'a, Result<Opened, ClusterError>> {
        // The client gets a temporary error, and retries on another node.
        Box::pin(std::future::ready(Err(ClusterError::NoQuorum)))
    }

    fn presence<'a>(
        &'a self,
        _: &'a Jid,
        _: SessionId,
        _: Presence,
    ) -> Fut<'a, Result<WillingChange, ClusterError>> {
        Box::pin(std::future::ready(Err(ClusterError::Unknown)))
    }

    fn close<'a>(
        &'a self,
        _: &'a Jid,
        _: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    fn claim<'a>(
        &'a self,
        _: &'a Jid,
        _: SessionId,
        _: Presence,
    ) -> Fut<'a, Result<bool, ClusterError>> {
        Box::pin(std::future::ready(Err(ClusterError::Stopped)))
    }

    fn take_over<'a>(
        &'a self,
        _: &'a Jid,
        _: SessionId,
        _: SessionId,
    ) -> Fut<'a, Result<(), ClusterError>> {
        Box::pin(std::future::ready(Err(ClusterError::NoQuorum)))
    }

    fn find(&self, _: &BareJid) -> AccountSessions {
        Arc::new([])
    }

    fn find_or_watch(&self, _: &BareJid) -> AccountSessions {
        Arc::new([])
    }

    fn watch(&self, _: &BareJid) {}

    fn nodes(&self) -> Arc<[NodeId]> {
        Arc::new([])
    }

    fn send(&self, _: NodeId, peer_message: EncodedMessage) -> Result<(), EncodedMessage> {
        Err(peer_message)
    }
}

//! Single-node operation: the same session table, without consensus.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use xmpp_core::{BareJid, Jid};

use crate::{
    AccountSessions, Boot, Cluster, ClusterError, Command, EncodedMessage, Fut, NodeId, Opened,
    Presence, Reply, SessionId, SessionTable, WillingChange,
};

/// A [`Cluster`] of one node, which applies commands directly to its session table.
pub struct SingleNode {
    table: SessionTable,
    boot: Boot,
    numbers: AtomicU64,
    nodes: Arc<[NodeId]>,
}

impl SingleNode {
    /// Creates the node with an empty session table.
    ///
    /// `boot` is also the first session number. It must exceed that of every earlier start by more
    /// than the number of sessions a process can create; microseconds since the Unix epoch will do.
    /// This keeps the session and stream management ids of an earlier process from matching those
    /// of this one.
    pub fn new(boot: Boot) -> SingleNode {
        let table = SessionTable::default();
        // In an empty table, the resulting boot equals the start number.
        let up = table.apply(Command::NodeUp {
            node: NodeId(1),
            start: boot.0,
        });
        let boot = if let Reply::NodeUp { boot, .. } = up {
            boot
        } else {
            boot
        };
        SingleNode {
            table,
            boot,
            numbers: AtomicU64::new(boot.0),
            nodes: Arc::from([NodeId(1)]),
        }
    }

    /// Returns the session table.
    pub fn table(&self) -> &SessionTable {
        &self.table
    }

    fn apply<T>(
        &self,
        command: Command,
        expect: impl FnOnce(Reply) -> Option<T>,
    ) -> Result<T, ClusterError> {
        expect(self.table.apply(command)).ok_or(ClusterError::Unknown)
    }
}

impl Cluster for SingleNode {
    fn this_node(&self) -> (NodeId, Boot) {
        (NodeId(1), self.boot)
    }

    fn next_session(&self) -> SessionId {
        let number = self.numbers.fetch_add(1, Ordering::Relaxed);
        SessionId {
            node: NodeId(1),
            number,
        }
    }

    fn open<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Opened, ClusterError>> {
        let opened = self.apply(
            Command::Open {
                jid: jid.clone(),
                session,
            },
            |reply| match reply {
                Reply::Opened(opened) => Some(opened),
                _ => None,
            },
        );
        Box::pin(std::future::ready(opened))
    }

    fn claim<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<bool, ClusterError>> {
        let command = Command::Reopen {
            jid: jid.clone(),
            session,
            presence,
        };
        Box::pin(std::future::ready(self.apply(command, Reply::claimed)))
    }

    fn take_over<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        from: SessionId,
    ) -> Fut<'a, Result<(), ClusterError>> {
        let moved = self.apply(
            Command::Move {
                jid: jid.clone(),
                session,
                from,
            },
            |reply| match reply {
                Reply::Moved => Some(()),
                _ => None,
            },
        );
        Box::pin(std::future::ready(moved))
    }

    fn presence<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<WillingChange, ClusterError>> {
        let first = self.apply(
            Command::Presence {
                jid: jid.clone(),
                session,
                presence,
            },
            |reply| match reply {
                Reply::Presence(first) => Some(first),
                _ => None,
            },
        );
        Box::pin(std::future::ready(first))
    }

    fn close<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>> {
        let next = self.apply(
            Command::Close {
                jid: jid.clone(),
                session,
            },
            |reply| match reply {
                Reply::Closed { next_willing } => Some(next_willing),
                _ => None,
            },
        );
        Box::pin(std::future::ready(next))
    }

    fn find(&self, account: &BareJid) -> AccountSessions {
        self.table.find(account)
    }

    fn find_or_watch(&self, account: &BareJid) -> AccountSessions {
        // No watch is needed. A message is saved before this lookup, and a session reads its
        // offline queue after its presence is applied, so whichever happens second sees the other.
        self.table.find(account)
    }

    fn watch(&self, account: &BareJid) {
        self.table.watch(account);
    }

    fn nodes(&self) -> Arc<[NodeId]> {
        self.nodes.clone()
    }

    fn send(&self, _node: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        // There is no other node. Return the message, so that the router repeats its lookup.
        Err(message)
    }
}

//! A cluster of one: the same table, with nobody to agree with.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use xmpp_core::{BareJid, Jid};

use crate::{
    AccountSessions, Boot, Cluster, ClusterError, Command, EncodedMessage, Fut, NodeId, Opened,
    Presence, Reply, SessionId, SessionTable, WillingChange,
};

pub struct SingleNode {
    table: SessionTable,
    boot: Boot,
    numbers: AtomicU64,
    nodes: Arc<[NodeId]>,
}

impl SingleNode {
    /// `boot` is greater than at every earlier start, and by more than the sessions of a process
    /// (microseconds since 1970 will do): it is the first session's number too, so that the session
    /// and stream-management ids of an earlier process mean nothing to this one.
    pub fn new(boot: Boot) -> SingleNode {
        let table = SessionTable::default();
        // The first of all starts: its boot is the number that it gives.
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
        // A message is saved before this look, and a session's backlog is read after its presence was
        // applied here: whichever comes second sees the other.
        self.table.find(account)
    }

    fn watch(&self, account: &BareJid) {
        self.table.watch(account);
    }

    fn nodes(&self) -> Arc<[NodeId]> {
        self.nodes.clone()
    }

    fn send(&self, _node: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        // There is no other node: what is meant for one comes back, and the router looks again.
        Err(message)
    }
}

//! The node commands with which an operator's command inspects or changes every node.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use cluster::{NodeId, SessionId};
use meerkat_router::peers::{
    NodeCommand, PresenceChange, PresenceOutcome, SessionNumber, SessionStatus,
};
use meerkat_services::turn::RelayReport;
use meerkat_telemetry::logging::recent::{self, LogLine, LogQuery};
use meerkat_transport::s2s::StreamReport;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use super::Node;
use super::counters::Counters;

/// Timeout for a command, long enough for a stream to close.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(8);

/// Reports the federation streams, optionally only those for one remote domain.
pub const REPORT_STREAMS: NodeCommand<Option<Jid>, Vec<StreamReport>> =
    NodeCommand::new("reportStreams");
/// Closes the federation streams for a domain, and returns their number.
pub const CLOSE_STREAMS: NodeCommand<Jid, usize> = NodeCommand::new("closeStreams");
/// Describes the TURN server, if it is enabled.
pub const REPORT_RELAY: NodeCommand<(), Option<RelayReport>> = NodeCommand::new("reportRelay");
/// Reports the main counters and gauges.
pub const REPORT_COUNTERS: NodeCommand<(), Counters> = NodeCommand::new("reportCounters");
/// Reports recent log lines.
pub const READ_LOG: NodeCommand<LogQuery, Vec<LogLine>> = NodeCommand::new("readLog");
/// Reports which sessions have a presence status.
pub const FIND_STATUS: NodeCommand<StatusQuery, Vec<SessionStatus>> =
    NodeCommand::new("findStatus");
/// Broadcasts presence for a session.
pub const SET_PRESENCE: NodeCommand<(SessionNumber, PresenceChange), PresenceOutcome> =
    NodeCommand::new("setPresence");
/// Reports the MUC rooms that a session has joined.
pub const REPORT_JOINED_ROOMS: NodeCommand<SessionNumber, Vec<BareJid>> =
    NodeCommand::new("reportJoinedRooms");

/// The arguments of [`FIND_STATUS`].
#[derive(Serialize, Deserialize)]
pub struct StatusQuery {
    /// The sessions to check.
    pub sessions: Vec<SessionNumber>,
    /// `available`, `unavailable` or a value of `<show/>`.
    pub status: String,
}

impl Node {
    /// Runs a command on all nodes that are up. Returns each node's name, with its result if it
    /// responded.
    pub async fn command_all<A, R>(
        &self,
        command: NodeCommand<A, R>,
        arguments: &A,
    ) -> Vec<(String, Option<R>)>
    where
        A: Serialize + DeserializeOwned + 'static,
        R: Serialize + DeserializeOwned + 'static,
    {
        let results = command.run_on_all(&self.router, arguments, COMMAND_TIMEOUT);
        let named = |(node, result)| (self.name_of(node), result);
        results.await.into_iter().map(named).collect()
    }

    /// Runs a command on one node, which may be this one. Returns `None` if it did not respond.
    pub async fn command_on<A, R>(
        &self,
        node: NodeId,
        command: NodeCommand<A, R>,
        arguments: &A,
    ) -> Option<R>
    where
        A: Serialize + DeserializeOwned + 'static,
        R: Serialize + DeserializeOwned + 'static,
    {
        command
            .run_on(&self.router, node, arguments, COMMAND_TIMEOUT)
            .await
    }

    pub(super) fn name_of(&self, node: NodeId) -> String {
        let found = self.membership.names().into_iter().find(|it| it.0 == node);
        found.map_or_else(|| format!("{node:?}"), |(_, name)| name)
    }

    pub(super) fn handle_commands(self: &Arc<Self>) {
        let router = &self.router;
        REPORT_STREAMS.handle(router, &self.s2s, |s2s, _, domain| async move {
            s2s.report(domain.as_ref()).await
        });
        CLOSE_STREAMS.handle(router, &self.s2s, |s2s, _, domain| async move {
            s2s.close(&domain).await
        });
        REPORT_RELAY.handle(router, self, |node, _, ()| {
            ready(node.turn.as_ref().map(|turn| turn.report()))
        });
        REPORT_COUNTERS.handle(router, self, |node, _, ()| ready(node.counters()));
        READ_LOG.handle(router, self, |_, _, query| ready(recent::read(&query)));
        FIND_STATUS.handle(
            router,
            self,
            |_, router, StatusQuery { sessions, status }| {
                ready(router.peers().sessions_with_status(&sessions, &status))
            },
        );
        SET_PRESENCE.handle(router, self, |_, router, (session, change)| async move {
            router.peers().set_presence(session, &change).await
        });
        REPORT_JOINED_ROOMS.handle(router, &self.rooms, |rooms, router, number| {
            let node = router.node();
            let session = router.local_sessions().find(SessionId { node, number });
            ready(session.map_or(Vec::new(), |it| rooms.joined_by(&it)))
        });
    }
}

//! Commands for the parts of a node above its router. Commands and results are JSON, so a new
//! command needs no new wire version: a node of an earlier release simply fails it.

use std::sync::{Arc, Weak};
use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_storage::Capability;
use meerkat_telemetry::logging::recent::LogQuery;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use super::{PeerReply, PeerRequest, Peers, PresenceChange, SessionNumber};

/// A command that one node sends to another, or to itself.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum NodeCommand {
    /// Report the node's federation streams, optionally only those for one remote domain.
    ReportStreams(Option<Jid>),
    /// Close the node's federation streams for this domain.
    CloseStreams(Jid),
    /// Reload the domains from the store.
    ReadDomains,
    /// Reload the invitations from the store.
    ReadInvites,
    /// Reload the groups of this domain from the store.
    ReadGroups(String),
    /// Apply its groups to an account that is logging in for the first time.
    ApplyGroups(BareJid),
    /// Reload the block lists against spam.
    ReadSpamLists,
    /// Report whether an account has joined or written to a remote JID through this node.
    HasApproached {
        /// The local account.
        account: BareJid,
        /// The user or room on another server.
        peer: BareJid,
    },
    /// Close those sessions of an account whose credentials are no longer valid.
    VerifySessions(BareJid),
    /// Check the timed bans of accounts at this time.
    ExpectBanEnd(Millis),
    /// Describe the node's TURN server.
    ReportRelay,
    /// Reload the ACME certificates from the store.
    ReadCertificates,
    /// Report the node's main counters and gauges.
    ReportCounters,
    /// Report the node's recent log lines.
    ReadLog(LogQuery),
    /// Report which of these sessions of the node have a presence status.
    FindStatus {
        /// The sessions to check.
        sessions: Vec<SessionNumber>,
        /// `available`, `unavailable` or a value of `<show/>`.
        status: String,
    },
    /// Broadcast presence for a session of the node.
    SetPresence(SessionNumber, PresenceChange),
    /// Report the MUC rooms that a session of the node has joined.
    ReportJoinedRooms(SessionNumber),
    /// A BOSH request, relayed to the node that has its session.
    BoshRequest {
        /// The ID of the relaying node.
        from: u32,
        /// The relay number, which the `BoshAnswer` repeats.
        number: u64,
        /// The HTTP request body.
        body: String,
        /// Whether the client's connection is encrypted.
        is_encrypted: bool,
    },
    /// The response to a relayed BOSH request.
    BoshAnswer {
        /// The relay number of the request.
        number: u64,
        /// The HTTP response body.
        body: String,
    },
    /// Activate a SOCKS5 bytestream (XEP-0065) on the node's proxy.
    ActivateBytestream {
        /// The hash that identifies the bytestream (`DST.ADDR`).
        hash: String,
        /// The account that requested the activation.
        requester: BareJid,
    },
    /// Adopt this key of login tokens if it is older than the node's own, and report the result.
    ExchangeTokenKey(GeneratedKey),
}

/// A secret that a node has generated. Keys are ordered by their creation time.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct GeneratedKey {
    /// The creation time.
    pub created: Millis,
    /// The secret.
    pub secret: String,
}

/// Executes the [`NodeCommand`]s that a node receives.
pub trait CommandHandler: Send + Sync {
    /// Executes a JSON command. Returns its JSON result, or `None` if the command is unknown.
    fn handle(self: Arc<Self>, command: String) -> Fut<'static, Option<String>>;
}

impl<'a> Peers<'a> {
    /// Sets the handler of the commands that this node receives. Only the first call has an effect.
    pub fn set_command_handler(self, handler: Weak<dyn CommandHandler>) {
        let _ = self.state().commands.set(handler);
    }

    /// Runs a command on every node that is up. This node's result comes first.
    pub async fn command_all(
        self,
        command: &NodeCommand,
        limit: Duration,
    ) -> Vec<(NodeId, Option<String>)> {
        let nodes = self.router.cluster.nodes();
        let others = nodes.iter().copied().filter(|node| {
            *node != self.router.node && self.router.capabilities().has(Capability::NodeCommands)
        });
        let asked = std::iter::once(self.router.node)
            .chain(others)
            .map(|node| async move { (node, self.command(node, command, limit).await) });
        join_all(asked.collect::<Vec<_>>()).await
    }

    /// Runs a command on one node. Returns `None` if it fails or times out.
    pub fn command(
        self,
        node: NodeId,
        command: &'a NodeCommand,
        limit: Duration,
    ) -> Fut<'a, Option<String>> {
        Box::pin(async move {
            let request = PeerRequest::Command(serde_json::to_string(command).ok()?);
            let reply = if node == self.router.node {
                self.answer_request(request).await
            } else if !self.router.capabilities().has(Capability::NodeCommands) {
                return None;
            } else {
                self.request_from(node, request, limit).await?
            };
            if let PeerReply::Command(result) = reply {
                Some(result)
            } else {
                None
            }
        })
    }
}

//! Requests to the parts of a node that lie above its router. They and their results are JSON: a node of an earlier release
//! fails one that it does not know, and no new version of the wire is needed for one more.

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_base::future::Fut;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid};

use super::{PeerReply, PeerRequest};
use crate::Router;
use crate::federation::WIRE_VERSION;

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum NodeCommand {
    ReportStreams(Option<Jid>),
    CloseStreams(Jid),
    ReadDomains,
    ReadInvites,
    ReadCertificates,
    BoshRequest {
        from: u32,
        number: u64,
        body: String,
        is_encrypted: bool,
    },
    BoshAnswer {
        number: u64,
        body: String,
    },
    ActivateBytestream {
        hash: String,
        requester: BareJid,
    },
}

pub trait CommandHandler: Send + Sync {
    fn handle(self: Arc<Self>, command: String) -> Fut<'static, Option<String>>;
}

impl Router {
    /// Has every node that is up do a command, this one first in the results.
    pub async fn command_all(
        self: &Arc<Self>,
        command: &NodeCommand,
        limit: Duration,
    ) -> Vec<(NodeId, Option<String>)> {
        let nodes = self.cluster.nodes();
        let others = nodes
            .iter()
            .copied()
            .filter(|node| *node != self.node && self.cluster.version() >= WIRE_VERSION);
        let asked = std::iter::once(self.node)
            .chain(others)
            .map(|node| async move { (node, self.command(node, command, limit).await) });
        join_all(asked.collect::<Vec<_>>()).await
    }

    /// `None`: the node gave no result in time.
    pub async fn command(
        self: &Arc<Self>,
        node: NodeId,
        command: &NodeCommand,
        limit: Duration,
    ) -> Option<String> {
        let request = PeerRequest::Command(serde_json::to_string(command).ok()?);
        let reply = match node == self.node {
            true => self.answer_request(request).await,
            false if self.cluster.version() < WIRE_VERSION => return None,
            false => self.request_from(node, request, limit).await?,
        };
        if let PeerReply::Command(result) = reply {
            Some(result)
        } else {
            None
        }
    }
}

//! Commands that a node runs for itself and for other nodes.

use std::sync::Arc;
use std::time::Duration;

use cluster::{NodeId, SessionId};
use meerkat_base::future::Fut;
use meerkat_router::peers::{CommandHandler, NodeCommand};
use meerkat_telemetry::logging::recent;
use serde::de::DeserializeOwned;
use serde_json::json;

use super::Node;

/// Timeout for a command, long enough for a stream to close.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(8);

impl CommandHandler for Node {
    fn handle(self: Arc<Self>, command: String) -> Fut<'static, Option<String>> {
        Box::pin(async move {
            let result = match serde_json::from_str(&command).ok()? {
                NodeCommand::ReportStreams(domain) => json!(self.s2s.report(domain.as_ref()).await),
                NodeCommand::CloseStreams(domain) => json!(self.s2s.close(&domain).await),
                NodeCommand::ReadDomains => json!(self.read_domains().await.is_ok()),
                NodeCommand::ReadInvites => json!(self.invites.list().await.is_ok()),
                NodeCommand::ReadGroups(domain) => json!(self.groups.reload(&domain).await.is_ok()),
                NodeCommand::ApplyGroups(account) => {
                    let applied = Box::pin(self.group_sync.apply_new(&account, &self.router));
                    json!(applied.await.is_ok())
                }
                NodeCommand::ReadSpamLists => json!(self.spam.load(&self.router).await.is_ok()),
                NodeCommand::HasApproached { account, peer } => {
                    json!(self.spam.has_approached_here(&account, &peer, &self.router))
                }
                NodeCommand::VerifySessions(account) => {
                    json!(self.router.verify_local_sessions(&account).await)
                }
                NodeCommand::ExpectBanEnd(time) => {
                    self.directory.expect_ban_end(time);
                    json!(true)
                }
                NodeCommand::ReportRelay => json!(self.turn.as_ref().map(|turn| turn.report())),
                NodeCommand::ReadCertificates => json!(self.acme.load().await.is_ok()),
                NodeCommand::ReportCounters => json!(self.counters()),
                NodeCommand::ReadLog(query) => json!(recent::read(&query)),
                NodeCommand::FindStatus { sessions, status } => {
                    json!(self.router.peers().sessions_with_status(&sessions, &status))
                }
                NodeCommand::SetPresence(session, change) => {
                    json!(self.router.peers().set_presence(session, &change).await)
                }
                NodeCommand::ReportJoinedRooms(number) => {
                    let node = self.router.node();
                    let session = self.router.sessions().find(SessionId { node, number });
                    json!(session.map_or(Vec::new(), |it| self.rooms.joined_by(&it)))
                }
                NodeCommand::BoshRequest {
                    from,
                    number,
                    body,
                    is_encrypted,
                } => {
                    self.c2s
                        .handle_relayed_request(NodeId(from), number, &body, is_encrypted);
                    json!(true)
                }
                NodeCommand::BoshAnswer { number, body } => {
                    self.c2s.handle_relayed_answer(number, body);
                    json!(true)
                }
                NodeCommand::ActivateBytestream { hash, requester } => {
                    json!(self.socks5.proxy.activate(&hash, requester))
                }
                NodeCommand::ExchangeTokenKey(theirs) => {
                    json!(self.devices.token_key().share(Some(theirs)).await)
                }
            };
            Some(result.to_string())
        })
    }
}

impl Node {
    /// Runs a command on all nodes that are up. Returns each node's name, with its result if it
    /// responded.
    pub async fn command_all<T: DeserializeOwned>(
        &self,
        command: NodeCommand,
    ) -> Vec<(String, Option<T>)> {
        let results = self
            .router
            .peers()
            .command_all(&command, COMMAND_TIMEOUT)
            .await;
        let names = self.membership.names();
        let name = |node| {
            names
                .iter()
                .find(|(id, _)| *id == node)
                .map_or_else(|| format!("{node:?}"), |(_, name)| name.clone())
        };
        results
            .into_iter()
            .map(|(node, result)| {
                (
                    name(node),
                    result.and_then(|text| serde_json::from_str(&text).ok()),
                )
            })
            .collect()
    }

    /// Runs a command on one node, which may be this one. Returns `None` if it did not respond.
    pub async fn command_on<T: DeserializeOwned>(
        &self,
        node: NodeId,
        command: NodeCommand,
    ) -> Option<T> {
        let peers = self.router.peers();
        serde_json::from_str(&peers.command(node, &command, COMMAND_TIMEOUT).await?).ok()
    }

    /// Has all nodes reload the domains. Returns the names of the nodes that did not confirm.
    pub async fn announce_domains(&self) -> Vec<String> {
        let results = self.command_all::<bool>(NodeCommand::ReadDomains).await;
        results
            .into_iter()
            .filter(|(_, has_read)| *has_read != Some(true))
            .map(|(node, _)| node)
            .collect()
    }
}

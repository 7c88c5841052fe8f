//! Carries the requests of each `PeerService` over the links' calls.
//!
//! ```text
//! request:  service | body
//! response: Y | body      N | description of the error
//! ```

use std::collections::HashMap;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use bytes::Bytes;
use cluster::links::{CallHandler, ConnectError, Links};
use cluster::{Fut, NodeId, Role};
use meerkat_storage::replica::{PeerCallHandler, PeerCalls, PeerService};
use meerkat_storage::{StoreError, StoreFut};
use parking_lot::RwLock;
use serde::de::DeserializeOwned;

use super::protocol::{MembershipRequest, decode, encode};
use crate::ClusterNode;
use crate::addresses::has_fallen_silent;

/// The interval at which a call checks whether its node is still up.
const DOWN_CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// The reason why a call got no usable response.
#[derive(Debug, thiserror::Error)]
pub enum CallError {
    #[error(transparent)]
    Connect(#[from] ConnectError),
    /// The other node's description of its error.
    #[error("{0}")]
    Remote(String),
    #[error("malformed message: {0}")]
    Malformed(#[from] serde_json::Error),
}

/// Both ends of this node's calls.
pub struct Calls {
    pub links: Arc<Links>,
    /// Set once this node has an id and runs Raft.
    pub node: OnceLock<Weak<ClusterNode>>,
    handlers: RwLock<HashMap<u8, Weak<dyn PeerCallHandler>>>,
}

impl Calls {
    pub fn start(links: &Arc<Links>) -> Arc<Calls> {
        let calls = Arc::new(Calls {
            links: links.clone(),
            node: OnceLock::new(),
            handlers: RwLock::default(),
        });
        links.serve_calls(calls.clone());
        calls
    }

    pub fn node(&self) -> Option<Arc<ClusterNode>> {
        self.node.get()?.upgrade()
    }

    pub async fn ask<T: DeserializeOwned>(
        &self,
        address: &str,
        request: &MembershipRequest,
        limit: Duration,
    ) -> Result<T, CallError> {
        let service = PeerService::Membership;
        decode(&self.send(address, service, &encode(request), limit).await?)
    }

    async fn send(
        &self,
        address: &str,
        service: PeerService,
        body: &[u8],
        limit: Duration,
    ) -> Result<Bytes, CallError> {
        let request = [&[service as u8], body].concat();
        let response = self.links.call(address, request.into(), limit).await?;
        match response.split_first() {
            Some((b'Y', body)) => Ok(response.slice_ref(body)),
            other => {
                let text = other.map(|(_, text)| String::from_utf8_lossy(text));
                Err(CallError::Remote(text.unwrap_or_default().into_owned()))
            }
        }
    }

    /// Resolves when a node that is up now has been declared down.
    async fn until_gone(&self, node: NodeId) {
        let is_up = || {
            let members = self.node().map(|own| own.member.status().nodes);
            members.is_some_and(|all| all.iter().any(|one| one.node == node && one.is_up))
        };
        if !is_up() {
            return std::future::pending().await;
        }
        while is_up() {
            tokio::time::sleep(DOWN_CHECK_INTERVAL).await;
        }
    }

    async fn dispatch(&self, cluster: Option<Bytes>, request: Bytes) -> Result<Bytes, StoreError> {
        let refused = |reason: &str| StoreError::Unavailable(reason.to_owned());
        let service = *request.first().ok_or_else(|| refused("empty request"))?;
        let own = self
            .node()
            .map(|node| Bytes::from(node.joined_as.identity.clone()));
        let is_same_cluster = own.is_some() && own == cluster;
        if service != PeerService::Membership as u8 && !is_same_cluster {
            return Err(refused("the node is not in the same cluster"));
        }
        let handler = self.handlers.read().get(&service).and_then(Weak::upgrade);
        let handler = handler.ok_or_else(|| refused("the node is not ready yet"))?;
        handler.answer(request.slice(1..)).await
    }
}

impl CallHandler for Calls {
    fn answer(self: Arc<Self>, cluster: Option<Bytes>, request: Bytes) -> Fut<'static, Bytes> {
        Box::pin(async move {
            match self.dispatch(cluster, request).await {
                Ok(body) => [b"Y", &body[..]].concat().into(),
                Err(error) => format!("N{}", error.reason()).into(),
            }
        })
    }
}

impl PeerCalls for Calls {
    fn peers(&self) -> Vec<NodeId> {
        let Some(own) = self.node() else {
            return Vec::new();
        };
        let mut members = own.member.status().nodes;
        members.retain(|member| member.is_up && member.node != own.id);
        let mut silent = self.links.status();
        silent.retain(has_fallen_silent);
        let is_silent = |node| silent.iter().any(|link| link.node == node);
        members.sort_by_key(|member| (is_silent(member.node), member.role == Role::Leader));
        members.iter().map(|member| member.node).collect()
    }

    fn has_diverged(&self, node: NodeId) -> bool {
        self.node().is_some_and(|own| own.has_diverged(node))
    }

    fn call(
        &self,
        node: NodeId,
        service: PeerService,
        request: Bytes,
        limit: Duration,
    ) -> StoreFut<'_, Bytes> {
        Box::pin(async move {
            let link = self
                .links
                .status()
                .into_iter()
                .find(|link| link.node == node);
            let Some((name, address)) = link.and_then(|link| Some((link.name, link.address?)))
            else {
                return Err(StoreError::Unavailable(format!(
                    "node {} is not a member",
                    node.0
                )));
            };
            let response = tokio::select! {
                biased;
                response = self.send(&address, service, &request, limit) => response,
                // A machine that has lost its network resets no connection.
                () = self.until_gone(node) => {
                    return Err(StoreError::Unavailable(format!("{name} is down")));
                }
            };
            response.map_err(|error| StoreError::Unavailable(format!("{name}: {error}")))
        })
    }

    fn serve(&self, service: PeerService, handler: Weak<dyn PeerCallHandler>) {
        self.handlers.write().insert(service as u8, handler);
    }
}

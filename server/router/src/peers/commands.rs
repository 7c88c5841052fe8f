//! Commands that features send between nodes. Commands and results are JSON, so a new command needs
//! no new wire version: a node that does not know it simply fails it.

use std::collections::HashMap;
use std::marker::PhantomData;
use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_base::future::Fut;
use parking_lot::RwLock;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use super::{PeerReply, PeerRequest, Peers};
use crate::Router;

/// The declaration of a command with the arguments `A` and the result `R`, which a node sends to
/// another or to itself. Its name and the JSON of both types are a wire format.
pub struct NodeCommand<A, R> {
    name: &'static str,
    types: PhantomData<fn(A) -> R>,
}

/// Starts a command. Returns `None` if the arguments are invalid or the feature has stopped.
type Handler = dyn Fn(Arc<Router>, &Value) -> Option<Fut<'static, String>> + Send + Sync;

/// The handlers of a node, by the names of their commands.
#[derive(Default)]
pub(super) struct CommandHandlers(RwLock<HashMap<&'static str, Arc<Handler>>>);

impl<A, R> NodeCommand<A, R>
where
    A: Serialize + DeserializeOwned + 'static,
    R: Serialize + DeserializeOwned + 'static,
{
    /// Declares a command.
    pub const fn new(name: &'static str) -> NodeCommand<A, R> {
        let types = PhantomData;
        NodeCommand { name, types }
    }

    /// Makes this node answer the command with `run`, for as long as `owner` exists.
    pub fn handle<O, F>(
        self,
        router: &Router,
        owner: &Arc<O>,
        run: impl Fn(Arc<O>, Arc<Router>, A) -> F + Send + Sync + 'static,
    ) where
        O: Send + Sync + 'static,
        F: Future<Output = R> + Send + 'static,
    {
        let owner = Arc::downgrade(owner);
        let handler = move |router: Arc<Router>, arguments: &Value| {
            let running = run(owner.upgrade()?, router, A::deserialize(arguments).ok()?);
            Some(Box::pin(async move { to_json(&running.await) }) as Fut<'static, String>)
        };
        let mut handlers = router.peers.commands.0.write();
        let earlier = handlers.insert(self.name, Arc::new(handler));
        assert!(earlier.is_none(), "two commands are named {}", self.name);
    }

    /// Runs the command on one node. Returns `None` if it fails or times out. A command for this
    /// node has no timeout.
    pub fn run_on<'a>(
        self,
        router: &'a Arc<Router>,
        node: NodeId,
        arguments: &A,
        limit: Duration,
    ) -> Fut<'a, Option<R>> {
        let command = encode_command(self.name, arguments);
        Box::pin(async move { decode(router.peers().send_command(node, command, limit).await) })
    }

    /// Runs the command on every node that is up. This node's result comes first.
    pub fn run_on_all<'a>(
        self,
        router: &'a Arc<Router>,
        arguments: &A,
        limit: Duration,
    ) -> Fut<'a, Vec<(NodeId, Option<R>)>> {
        let command = encode_command(self.name, arguments);
        Box::pin(async move {
            let peers = router.peers();
            let nodes = peers.command_recipients();
            let send = |node: &NodeId| peers.send_command(*node, command.clone(), limit);
            let replies = join_all(nodes.iter().map(send)).await;
            let results = replies.into_iter().map(decode);
            nodes.into_iter().zip(results).collect()
        })
    }
}

impl<'a> Peers<'a> {
    /// Returns this node, followed by the others that are up.
    pub(crate) fn command_recipients(self) -> Vec<NodeId> {
        let (own, nodes) = (self.router.node, self.router.cluster.nodes());
        let is_recipient = |node: &&NodeId| **node != own && self.is_running(**node);
        let others = nodes.iter().filter(is_recipient);
        std::iter::once(own).chain(others.copied()).collect()
    }

    /// Returns `None` if the node does not reply.
    pub(crate) fn send_command(
        self,
        node: NodeId,
        command: String,
        limit: Duration,
    ) -> Fut<'a, Option<PeerReply>> {
        Box::pin(async move {
            if node == self.router.node {
                Some(self.answer_command(&command).await)
            } else {
                let request = PeerRequest::Command(command);
                self.request_from(node, request, limit).await
            }
        })
    }

    pub(super) async fn answer_command(self, command: &str) -> PeerReply {
        let start = || {
            let (name, arguments) = match serde_json::from_str(command).ok()? {
                Value::String(name) => (name, Value::Null),
                Value::Object(fields) => fields.into_iter().next()?,
                _ => return None,
            };
            let handler = self.state().commands.0.read().get(&*name)?.clone();
            handler(self.router.clone(), &arguments)
        };
        match start() {
            Some(running) => PeerReply::Command(running.await),
            None => PeerReply::Failed,
        }
    }
}

/// Encodes `"name"` for the arguments `()`, and otherwise `{"name":arguments}`.
pub(crate) fn encode_command<A: Serialize>(name: &str, arguments: &A) -> String {
    if size_of::<A>() == 0 {
        to_json(&name)
    } else {
        to_json(&HashMap::from([(name, arguments)]))
    }
}

fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("all map keys are strings")
}

fn decode<R: DeserializeOwned>(reply: Option<PeerReply>) -> Option<R> {
    match reply? {
        PeerReply::Command(result) => serde_json::from_str(&result).ok(),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::encode_command;

    /// The encoding must not change, because nodes of other releases send it.
    #[test]
    fn commands_are_encoded_like_enum_variants() {
        assert_eq!(encode_command("unit", &()), r#""unit""#);
        assert_eq!(encode_command("none", &None::<u8>), r#"{"none":null}"#);
        assert_eq!(encode_command("pair", &(1, "a")), r#"{"pair":[1,"a"]}"#);
    }
}

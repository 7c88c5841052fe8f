//! The front end of a node that runs within another program, such as a scenario.

use std::sync::Arc;

use meerkat_node::{Listening, Node};
use meerkat_telemetry::logging::Logging;
use serde_json::Value;

use super::{Admin, Caller, Interface};

/// Runs admin commands on a node that has no control socket.
pub struct Operator(Arc<Admin>);

impl Operator {
    /// Creates the front end. This also offers the commands to administrators as ad-hoc commands.
    pub fn new(node: Arc<Node>) -> Operator {
        let logging = Arc::new(Logging::detached(&node.config().general));
        Operator(Admin::new(node, logging, Listening::default(), None, None))
    }

    /// Runs a command such as `account/banUser` with all rights. The result and the error are the
    /// JSON of the HTTP API.
    pub async fn run(&self, name: &str, arguments: Value) -> Result<Value, Value> {
        let caller = Caller::unrestricted("operator", Interface::Http);
        self.run_as(&caller, name, arguments).await
    }

    /// Like [`Operator::run`], with the rights of a caller.
    pub async fn run_as(
        &self,
        caller: &Caller,
        name: &str,
        arguments: Value,
    ) -> Result<Value, Value> {
        let outcome = self.0.call(caller, name, arguments).await;
        outcome.map_err(|refusal| serde_json::json!(refusal))
    }
}

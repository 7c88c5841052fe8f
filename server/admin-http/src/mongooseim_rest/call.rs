//! The arguments of one request, and the kinds of replies.

use meerkat_admin::Refusal;
use serde_json::{Map, Value};

use super::error::ApiError;
use crate::foreign::{self, Commands, bad_request, join_jid};

pub type Answer = Result<Reply, ApiError>;

/// The response to a request that succeeded.
pub enum Reply {
    /// 200.
    Json(Value),
    /// 201, with the URL of `name` in `Location`, and a body that is plain text.
    Created { name: String, body: String },
    /// 202.
    Accepted,
    /// 204.
    Done,
}

/// An authenticated request. A route reads all its arguments before it runs a command.
pub struct Call {
    pub commands: Commands,
    /// The variable segments of the path, by their names in the route.
    pub parameters: Vec<(&'static str, String)>,
    /// The query or the body.
    pub arguments: Map<String, Value>,
}

impl Call {
    /// Returns a segment of the path, if the request has it.
    pub fn optional_segment(&self, name: &str) -> Option<&str> {
        let found = self.parameters.iter().find(|(known, _)| *known == name);
        found.map(|(_, value)| value.as_str())
    }

    /// Returns a required segment of the path.
    pub fn segment(&self, name: &str) -> Result<&str, Refusal> {
        let missing = || bad_request(format!("the path lacks the {name}"));
        self.optional_segment(name).ok_or_else(missing)
    }

    /// Joins the segment `local` and the segment `domain` into a bare JID.
    pub fn jid(&self, local: &str) -> Result<String, Refusal> {
        join_jid(self.segment(local)?, self.segment("domain")?)
    }

    /// Returns a required argument.
    pub fn text(&self, name: &str) -> Result<&str, Refusal> {
        foreign::text(&self.arguments, name)
    }

    /// Runs a command whose result the reply omits.
    pub async fn perform(&self, command: &str, arguments: Value) -> Result<Reply, Refusal> {
        self.commands.run(command, arguments).await?;
        Ok(Reply::Done)
    }
}

/// Removes the resource, which MongooseIM ignores wherever it expects an account.
pub fn bare(jid: &str) -> &str {
    jid.split_once('/').map_or(jid, |(bare, _)| bare)
}

/// Parses a segment or a query parameter that is a number.
pub fn number(name: &str, text: &str) -> Result<u64, Refusal> {
    let invalid = |_| {
        bad_request(format!(
            "{name} must be a whole number that is not negative"
        ))
    };
    text.parse().map_err(invalid)
}

//! The parts that the adapters for ejabberd's and MongooseIM's HTTP APIs share.

use std::sync::Arc;

use axum::http::Uri;
use meerkat_admin::{Admin, Caller, Code, Refusal};
use meerkat_base::percent;
use serde_json::{Map, Value};

/// The path below which both APIs are served.
pub const PREFIX: &str = "/api";
/// The number of characters of a caller's text that an error quotes.
const MAX_QUOTED_CHARS: usize = 64;

/// Runs commands for one caller.
pub struct Commands {
    pub admin: Arc<Admin>,
    pub caller: Caller,
}

impl Commands {
    pub async fn run(&self, command: &str, arguments: Value) -> Result<Value, Refusal> {
        self.admin.call(&self.caller, command, arguments).await
    }

    /// Runs a command that returns a list.
    pub async fn list(&self, command: &str, arguments: Value) -> Result<Vec<Value>, Refusal> {
        match self.run(command, arguments).await? {
            Value::Array(items) => Ok(items),
            single => Ok(vec![single]),
        }
    }
}

/// Returns the decoded segments of the path after the prefix. A final slash is ignored.
pub fn path_segments(uri: &Uri) -> Result<Vec<String>, Refusal> {
    let path = uri.path().strip_prefix(PREFIX).unwrap_or_default();
    let segments = path.split_terminator('/').skip(1).map(percent::decode);
    let segments: Option<Vec<String>> = segments.collect();
    segments.ok_or_else(|| bad_request("the path is not percent-encoded UTF-8"))
}

/// Returns the parameters of the query, as strings.
pub fn query_parameters(uri: &Uri) -> Result<Map<String, Value>, Refusal> {
    let decode = |text: &str| {
        percent::decode(&text.replace('+', " "))
            .ok_or_else(|| bad_request("the query is not percent-encoded UTF-8"))
    };
    let pairs = uri.query().unwrap_or_default().split('&');
    let mut parameters = Map::new();
    for pair in pairs.filter(|pair| !pair.is_empty()) {
        let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
        parameters.insert(decode(name)?, decode(value)?.into());
    }
    Ok(parameters)
}

/// Returns a required argument that is a string.
pub fn text<'a>(arguments: &'a Map<String, Value>, name: &str) -> Result<&'a str, Refusal> {
    match arguments.get(name) {
        Some(Value::String(text)) => Ok(text),
        Some(_) => Err(bad_request(format!("the argument {name} must be a string"))),
        None => Err(bad_request(format!("missing argument: {name}"))),
    }
}

/// Joins the parts of a bare JID. A separator within a part would make it name another address.
pub fn join_jid(local: &str, domain: &str) -> Result<String, Refusal> {
    let jid = format!("{local}@{domain}");
    if local.contains(['@', '/']) || domain.contains(['@', '/']) {
        let why = format!("{} is not a valid JID", quote(&jid));
        return Err(Refusal::new(Code::BadAddress, why));
    }
    Ok(jid)
}

/// Returns a string of a command's result, or an empty one for null.
pub fn string(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// Quotes the start of a caller's text.
pub fn quote(text: &str) -> String {
    format!(
        "{:?}",
        text.chars().take(MAX_QUOTED_CHARS).collect::<String>()
    )
}

pub fn bad_request(why: impl Into<String>) -> Refusal {
    Refusal::new(Code::BadRequest, why)
}

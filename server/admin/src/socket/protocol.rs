//! The control protocol. Each request is one line of JSON. Its response is one or more lines of
//! JSON, the last of which gives the outcome.
//!
//! ```text
//! -> {"version":1,"command":{"account":{"listUsers":{"domain":"localhost"}}}}
//! <- {"item":"juliet@localhost"}
//! <- {"item":"romeo@localhost"}
//! <- {"end":2}                                    end of a list, with its length
//! -> {"version":1,"command":{"account":{"countUsers":{"domain":"localhost"}}}}
//! <- {"done":2}                                   a single result
//! -> {"version":1,"command":{"account":{"countUsers":{"domain":"nowhere"}}}}
//! <- {"refused":{"code":"notServed","message":"this server does not serve the domain nowhere"}}
//! ```
//!
//! The requests of a connection are handled in order. An oversized or malformed request is
//! rejected, and the connection is closed. A list that never ends, such as that of
//! `subscribeForMessages`, lasts until it fails or the client closes its side of the connection.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{AdminCommand, Refusal};

/// The protocol version. Increase it for any change that makes `meerkatctl` and a server of
/// different releases incompatible.
pub const VERSION: u32 = 1;

/// Maximum length of a line, including the line break.
pub const MAX_LINE_BYTES: usize = 1 << 20;

/// Occurs in the refusals of a starting node while it fetches the database. `meerkatctl` then
/// extends its wait, so the text must not change.
pub const COPY_IN_PROGRESS: &str = "a database copy is in progress";

/// One line from the client.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ControlRequest {
    pub version: u32,
    pub command: AdminCommand,
    #[serde(rename = "idempotencyKey", skip_serializing_if = "Option::is_none")]
    pub idempotency_key: Option<String>,
}

/// The version field of a request. It is parsed first, because the rest may have another version's
/// format.
#[derive(Deserialize)]
pub struct Versioned {
    pub version: u32,
}

/// One line of a response.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Line {
    /// One item of a list; more lines follow.
    Item(Value),
    /// The end of a list, with its number of items.
    End(u64),
    /// The command succeeded with this result.
    Done(Value),
    /// The command failed.
    Refused(Refusal),
}

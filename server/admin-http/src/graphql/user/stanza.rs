//! The category `stanza`.

use meerkat_admin::Code::NotAllowed;
use meerkat_admin::Subject::Account;
use serde_json::Value;
use xmpp_core::Element;

use super::schema_file;
use crate::graphql::admin::stanza::CATEGORY as ADMIN;
use crate::graphql::api::Category;
use crate::graphql::error::field_error;
use crate::graphql::operation::{ErrorCode, Operation, about};

const SENDER_ERRORS: &[ErrorCode] = &[about(NotAllowed, Account, "invalid_sender")];

pub const STANZA: Category = Category {
    schema: schema_file!("stanza"),
    operations: &[
        ADMIN.row("stanza/getLastMessages").user_as("caller"),
        sending("stanza/sendMessage"),
        sending("stanza/sendMessageHeadLine"),
        sending("stanza/sendStanza").arguments(with_default_sender),
        ADMIN.row("stanza/subscribeForMessages").user_as("caller"),
    ],
    ..ADMIN
};

const fn sending(command: &str) -> Operation {
    ADMIN
        .row(command)
        .user_as("from")
        .errors(SENDER_ERRORS)
        .result(policy_error)
}

/// The command's argument `from` would override the stanza's attribute.
fn with_default_sender(arguments: &Value) -> Value {
    let mut changed = arguments.clone();
    let xml = arguments["stanza"].as_str().unwrap_or_default();
    if Element::parse_start_tag(xml.as_bytes())
        .is_ok_and(|stanza| stanza.attribute("from").is_some())
    {
        changed["from"] = Value::Null;
    }
    changed
}

/// As in MongooseIM, a recipient's error goes only to the sender's sessions. A rejection by the
/// federation policy is also reported to the caller, who may have no session.
fn policy_error(sent: Value, _: &Value) -> Value {
    if sent["rejected"] != "policy-violation" {
        return sent;
    }
    let why = "the stanza was rejected by the federation policy of the server";
    field_error("policy_violation", why, Value::Null)
}

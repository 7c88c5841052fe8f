//! The category `stanza`. The error codes are those of MongooseIM's `mongoose_stanza_api.erl`.
//!
//! Unlike in MongooseIM, `sendStanza` rejects an element that is not a stanza (`bad_stanza`),
//! accepts a domain's own JID as the sender, and is open to a domain admin for a sender in its
//! domain. `getLastMessages` is limited by `modules.mam.max_page` instead of `max_result_limit`.
//! `subscribeForMessages` also reports the messages to a client's full JID.

use meerkat_admin::Code::{BadStanza, NotFound, NotServed};
use meerkat_admin::Refusal;
use meerkat_admin::Subject::Policy;
use serde_json::{Value, json};
use xmpp_core::{Element, Jid};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::error::field_error;
use crate::graphql::operation::{Operation, about, on};

pub const CATEGORY: Category = Category {
    name: "stanza",
    schema: schema_file!("stanza"),
    module: Some("mod_mam_pm"),
    errors: &[
        on(NotFound, "unknown_user"),
        on(NotServed, "unknown_user"),
        about(BadStanza, Policy, "policy_violation"),
    ],
    operations: &[
        Operation::command("stanza/getLastMessages").extensions(|a| json!({ "user": a["caller"] })),
        Operation::command("stanza/sendMessage")
            .arguments(with_bounce)
            .extensions(sender),
        Operation::command("stanza/sendMessageHeadLine")
            .arguments(with_bounce)
            .extensions(sender),
        Operation::command("stanza/sendStanza")
            .arguments(with_bounce)
            .recover(address_error),
        Operation::command("stanza/subscribeForMessages")
            .arguments(with_consume)
            .extensions(Value::clone),
        Operation::not_supported(
            "subscribeForTraffic",
            "the server does not capture its traffic; use subscribeForMessages or tracing",
        ),
    ],
};

/// MongooseIM reports only errors about the sender to the caller.
fn with_bounce(arguments: &Value) -> Value {
    let mut arguments = arguments.clone();
    arguments["bounce"] = true.into();
    arguments
}

/// MongooseIM's subscription is a session, so its messages are not kept for other clients.
fn with_consume(arguments: &Value) -> Value {
    let mut arguments = arguments.clone();
    arguments["consume"] = true.into();
    arguments
}

fn sender(arguments: &Value) -> Value {
    json!({ "from": arguments["from"] })
}

/// MongooseIM has a code for each way in which an address makes a stanza invalid.
fn address_error(refusal: &Refusal, arguments: &Value) -> Option<Value> {
    let xml = arguments["stanza"].as_str();
    let xml = xml.filter(|_| refusal.code == BadStanza)?;
    let stanza = Element::parse_start_tag(xml.as_bytes()).ok()?;
    let is_valid = |name| stanza.attribute(name).map(|jid| Jid::parse(jid).is_ok());
    let code = match (is_valid("from"), is_valid("to")) {
        (Some(false), _) => "invalid_sender",
        (_, None) => "no_recipient",
        (_, Some(false)) => "invalid_recipient",
        (None, _) if arguments.get("from").is_none() => "no_sender",
        _ => return None,
    };
    Some(field_error(code, &refusal.message, Value::Null))
}

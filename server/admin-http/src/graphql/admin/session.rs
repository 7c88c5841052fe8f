//! The category `session`. The error codes are those of MongooseIM's `mongoose_session_api.erl`.
//!
//! Unlike in MongooseIM, `setPresence` fails with `bad_request` for a type other than `AVAILABLE`
//! and `UNAVAILABLE` or a priority outside -128 to 127, and with `no_session` for a resource that
//! is not connected. A kick closes the session with `conflict`, as there, but its reason is
//! truncated to 1,024 bytes.

use meerkat_admin::Code::{BadAddress, NotFound, NotServed};
use meerkat_admin::Subject::{Account, Session};
use meerkat_admin::commands::session::MAX_REASON_BYTES;
use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, about, on};

pub const CATEGORY: Category = Category {
    name: "session",
    schema: schema_file!("session"),
    module: None,
    errors: &[
        on(NotServed, "domain_not_found"),
        about(NotFound, Account, "user_not_found"),
        about(NotFound, Session, "no_session"),
    ],
    operations: &[
        Operation::command("session/listSessions").extensions(Value::clone),
        Operation::command("session/countSessions").extensions(Value::clone),
        Operation::command("session/listUserSessions").extensions(Value::clone),
        Operation::command("session/countUserResources").extensions(jid),
        Operation::command("session/getUserResource")
            .errors(&[about(NotFound, Session, "wrong_res_number")])
            .extensions(Value::clone),
        Operation::command("session/listUsersWithStatus").extensions(Value::clone),
        Operation::command("session/countUsersWithStatus").extensions(Value::clone),
        Operation::command("session/kickUserSession")
            .arguments(with_conflict)
            .result(|kicked, _| with_code(kicked))
            .extensions(jid_and_reason),
        Operation::command("session/kickUser")
            .arguments(with_conflict)
            .result(|all, _| {
                let all = all.as_array().into_iter().flatten();
                all.cloned().map(with_code).collect()
            })
            // In MongooseIM, an account without sessions is not an error.
            .recover(|refusal, _| (refusal.subject == Some(Session)).then(|| json!([])))
            .extensions(jid_and_reason),
        Operation::command("session/setPresence")
            .errors(&[on(BadAddress, "empty_resource")])
            .extensions(jid),
    ],
};

/// Returns the arguments of a kick with MongooseIM's stream error.
pub fn with_conflict(arguments: &Value) -> Value {
    let reason = arguments["reason"].as_str().map(truncate_reason);
    json!({ "user": arguments["user"], "reason": reason, "conflict": true })
}

/// MongooseIM accepts a reason of any length, and a refusal would leave a banned user connected.
fn truncate_reason(reason: &str) -> &str {
    let longest = (0..=MAX_REASON_BYTES)
        .rev()
        .find_map(|end| reason.get(..end));
    longest.unwrap_or_default()
}

fn with_code(mut kick: Value) -> Value {
    if kick["kicked"] == false {
        kick["code"] = "unavailable".into();
    }
    kick
}

fn jid(arguments: &Value) -> Value {
    json!({ "jid": arguments["user"] })
}

fn jid_and_reason(arguments: &Value) -> Value {
    json!({ "jid": arguments["user"], "reason": arguments["reason"] })
}

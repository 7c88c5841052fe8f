//! The category `broadcast`. The error codes are those of MongooseIM's `mod_broadcast_api.erl`.

use meerkat_admin::Code::{BadRequest, Exists, Limit, NotFound, NotServed, Unavailable};
use serde_json::{Value, json};

use super::{domain_extension as domain, schema_file};
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "broadcast",
    schema: schema_file!("broadcast"),
    module: Some("mod_broadcast"),
    errors: &[
        on(NotServed, "domain_not_found"),
        on(NotFound, "broadcast_not_found"),
        on(Unavailable, "temporarily_unavailable"),
    ],
    operations: &[
        Operation::command("broadcast/getBroadcasts").extensions(domain),
        Operation::command("broadcast/getBroadcast").extensions(Value::clone),
        Operation::command("broadcast/startBroadcast")
            .errors(&[
                on(NotFound, "sender_not_found"),
                on(Exists, "running_job_limit_exceeded"),
                on(BadRequest, "bad_parameter"),
                on(Limit, "bad_parameter"),
            ])
            .extensions(|a| json!({ "domain": a["domain"], "name": a["name"] })),
        Operation::command("broadcast/abortBroadcast")
            .errors(&[on(BadRequest, "not_running")])
            .extensions(Value::clone),
        Operation::command("broadcast/deleteInactiveBroadcastsByIds").extensions(Value::clone),
        Operation::command("broadcast/deleteInactiveBroadcastsByDomain").extensions(domain),
    ],
};

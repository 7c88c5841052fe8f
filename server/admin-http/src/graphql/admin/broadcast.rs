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
        Operation::command("broadcast/getBroadcasts")
            .result(|mut page, _| {
                let items = page.as_array_mut().into_iter().flatten();
                items.for_each(truncate_times);
                page
            })
            .extensions(domain),
        Operation::command("broadcast/getBroadcast")
            .result(|mut broadcast, _| {
                truncate_times(&mut broadcast);
                broadcast
            })
            .extensions(Value::clone),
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

/// Unlike its other times, MongooseIM writes those of a broadcast without a fraction.
fn truncate_times(broadcast: &mut Value) {
    for name in ["createTimestamp", "startTimestamp", "stopTimestamp"] {
        if let Some(Value::String(time)) = broadcast.get_mut(name)
            && let Some(fraction) = time.find('.')
        {
            time.replace_range(fraction.., "Z");
        }
    }
}

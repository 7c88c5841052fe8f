//! The category `server`. Over HTTP, MongooseIM only schedules a change to the cluster and reports
//! no error, so these errors keep Meerkat's codes.
//!
//! `setLoglevel` maps `EMERGENCY`, `ALERT` and `CRITICAL` to `ERROR`, and `NOTICE` to `INFO`. The
//! options of modules in `hostTypes` and both lists of `globalInfo` are empty.

use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::Operation;

pub const CATEGORY: Category = Category {
    name: "server",
    schema: schema_file!("server"),
    module: None,
    errors: &[],
    operations: &[
        Operation::command("server/status").result(status),
        Operation::command("server/getLoglevel"),
        Operation::command("server/hostTypes").result(without_module_options),
        Operation::not_supported("getCookie", "Meerkat has no Erlang cookie"),
        // Meerkat has neither. The command only provides the check of the caller's rights.
        Operation::command("server/hostTypes")
            .named("globalInfo")
            .result(|_, _| json!({ "services": [], "internalDatabases": [] })),
        Operation::command("server/joinCluster").extensions(Value::clone),
        Operation::command("server/leaveCluster"),
        Operation::command("server/removeFromCluster").extensions(Value::clone),
        Operation::command("server/removeNode").extensions(Value::clone),
        Operation::command("server/restart"),
        Operation::command("server/stop"),
        Operation::command("server/setLoglevel"),
    ],
};

fn status(mut status: Value, _: &Value) -> Value {
    if status["statusCode"] != "RUNNING" {
        status["statusCode"] = "NOT_RUNNING".into();
    }
    // MongooseIM's is empty too in a release.
    status["commitHash"] = "".into();
    status
}

/// MongooseIM's options name a module's storage backend, but all modules here use the same store.
fn without_module_options(mut host_types: Value, _: &Value) -> Value {
    for host_type in host_types.as_array_mut().into_iter().flatten() {
        for module in host_type["modules"].as_array_mut().into_iter().flatten() {
            module["options"] = json!([]);
        }
    }
    host_types
}

//! The category `stat`, after MongooseIM's `stats_api.erl`.

use meerkat_admin::Code::NotServed;
use serde_json::json;

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::Operation;

pub const CATEGORY: Category = Category {
    name: "stat",
    schema: schema_file!("stat"),
    module: None,
    errors: &[],
    operations: &[
        Operation::command("stat/globalStats"),
        // MongooseIM has no error for an unknown domain.
        Operation::command("stat/domainStats").recover(|refusal, _| {
            matches!(refusal.code, NotServed)
                .then(|| json!({ "registeredUsers": 0, "onlineUsers": 0 }))
        }),
    ],
};

//! The category `offline`. The error codes are those of MongooseIM's `mod_offline_api.erl`.

use meerkat_admin::Code::{NotServed, Unavailable};
use serde_json::Value;

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "offline",
    schema: schema_file!("offline"),
    module: Some("mod_offline"),
    errors: &[
        on(NotServed, "domain_not_found"),
        on(Unavailable, "server_error"),
    ],
    operations: &[
        Operation::command("offline/deleteExpiredMessages").extensions(Value::clone),
        Operation::command("offline/deleteOldMessages").extensions(Value::clone),
    ],
};

//! The category `blocklist`. The error codes are those of MongooseIM's `mod_blocklist_api.erl`.

use serde_json::{Value, json};

use super::schema_file;
use crate::admin::Code::{NotFound, NotServed};
use crate::admin::http::graphql::api::Category;
use crate::admin::http::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "blocklist",
    schema: schema_file!("blocklist"),
    module: None,
    errors: &[
        on(NotServed, "domain_not_found"),
        on(NotFound, "user_not_found"),
    ],
    operations: &[
        Operation::command("blocklist/userCount").extensions(Value::clone),
        Operation::command("blocklist/listBlockedUsers")
            .extensions(|a| json!({ "domain": a["domain"] })),
        Operation::command("blocklist/addUser")
            .bare(&["user"])
            .extensions(|a| json!({ "user": a["user"] })),
        Operation::command("blocklist/removeUser")
            .bare(&["user"])
            .extensions(Value::clone),
    ],
};

//! The category `blocklist`. The error codes are those of MongooseIM's `mod_blocklist_api.erl`.

use meerkat_admin::Code::{NotFound, NotServed};
use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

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

//! The category `private`. The error codes are those of MongooseIM's `mod_private_api.erl`.

use meerkat_admin::Code::NotServed;
use serde_json::json;

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "private",
    schema: schema_file!("private"),
    module: Some("mod_private"),
    errors: &[on(NotServed, "not_found")],
    operations: &[
        Operation::command("private/getPrivate")
            .bare(&["user"])
            .extensions(|a| {
                json!({ "user": a["user"], "element": a["element"], "subElement": a["nameSpace"] })
            }),
        Operation::command("private/setPrivate")
            .bare(&["user"])
            .extensions(|a| json!({ "user": a["user"], "element": a["elementString"] })),
    ],
};

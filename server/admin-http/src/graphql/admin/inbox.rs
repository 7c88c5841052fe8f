//! The category `inbox`. The error codes are those of MongooseIM's `mod_inbox_api.erl`.

use meerkat_admin::Code::{NotFound, NotServed};
use serde_json::json;

use super::{domain_extension as domain, schema_file, user_extension as user};
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "inbox",
    schema: schema_file!("inbox"),
    module: Some("mod_inbox"),
    errors: &[on(NotServed, "domain_not_found")],
    operations: &[
        Operation::command("inbox/flushUserBin")
            .bare(&["user"])
            .errors(&[on(NotFound, "user_does_not_exist")])
            .extensions(user),
        Operation::command("inbox/flushDomainBin").extensions(domain),
        Operation::command("inbox/flushGlobalBin")
            .errors(&[on(NotFound, "host_type_not_found")])
            .extensions(|a| json!({ "host_type": a["hostType"] })),
    ],
};

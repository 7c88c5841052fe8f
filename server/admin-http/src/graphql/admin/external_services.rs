//! The category `externalServices`. The error codes are those of MongooseIM's
//! `mod_extdisco_api.erl`.

use meerkat_admin::Code::NotServed;
use serde_json::json;

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "externalServices",
    schema: schema_file!("external_services"),
    module: Some("mod_extdisco"),
    errors: &[on(NotServed, "domain_not_found")],
    operations: &[Operation::command("externalServices/getServices")
        .extensions(|a| json!({ "domain": a["domain"], "type": a["type"] }))],
};

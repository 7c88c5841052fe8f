//! The category `httpUpload`. The error codes are those of MongooseIM's `mod_http_upload_api.erl`.

use meerkat_admin::Code::{Limit, NotServed};
use serde_json::Value;

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "httpUpload",
    schema: schema_file!("http_upload"),
    module: Some("mod_http_upload"),
    errors: &[
        on(NotServed, "domain_not_found"),
        on(Limit, "file_too_large_error"),
    ],
    operations: &[Operation::command("httpUpload/getUrl").extensions(Value::clone)],
};

//! The category `httpUpload`. The error codes are those of MongooseIM's `mod_http_upload_api.erl`.

use meerkat_admin::Code::{Limit, NotServed};
use meerkat_admin::commands::http_upload::MAX_TIMEOUT_SECONDS;
use meerkat_services::uploads::is_media_type;
use serde_json::Value;

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, clamp, on};

pub const CATEGORY: Category = Category {
    name: "httpUpload",
    schema: schema_file!("http_upload"),
    module: Some("mod_http_upload"),
    errors: &[
        on(NotServed, "domain_not_found"),
        on(Limit, "file_too_large_error"),
    ],
    operations: &[Operation::command("httpUpload/getUrl")
        .arguments(slot_arguments)
        .extensions(extensions)],
};

/// MongooseIM accepts any `timeout`, and any text as `contentType`. One that is no media type is
/// treated as omitted, so that it never reaches a header.
pub fn slot_arguments(arguments: &Value) -> Value {
    let mut changed = arguments.clone();
    if !arguments["contentType"].as_str().is_some_and(is_media_type) {
        changed["contentType"] = Value::Null;
    }
    clamp(&mut changed, "timeout", MAX_TIMEOUT_SECONDS);
    changed
}

/// An omitted `contentType` is null.
fn extensions(arguments: &Value) -> Value {
    let mut extensions = arguments.clone();
    extensions["contentType"] = arguments["contentType"].clone();
    extensions
}

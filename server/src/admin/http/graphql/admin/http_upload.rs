//! The category `httpUpload`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "httpUpload",
    schema: schema_file!("http_upload"),
    module: Some("mod_http_upload"),
    errors: &[],
    operations: &[],
};

//! The category `inbox`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "inbox",
    schema: schema_file!("inbox"),
    module: Some("mod_inbox"),
    errors: &[],
    operations: &[],
};

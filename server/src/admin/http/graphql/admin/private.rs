//! The category `private`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "private",
    schema: schema_file!("private"),
    module: Some("mod_private"),
    errors: &[],
    operations: &[],
};

//! The category `last`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "last",
    schema: schema_file!("last"),
    module: Some("mod_last"),
    errors: &[],
    operations: &[],
};

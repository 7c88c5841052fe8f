//! The category `stat`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "stat",
    schema: schema_file!("stat"),
    module: None,
    errors: &[],
    operations: &[],
};

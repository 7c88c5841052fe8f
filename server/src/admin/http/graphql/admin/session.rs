//! The category `session`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "session",
    schema: schema_file!("session"),
    module: None,
    errors: &[],
    operations: &[],
};

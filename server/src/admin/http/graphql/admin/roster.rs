//! The category `roster`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "roster",
    schema: schema_file!("roster"),
    module: Some("mod_roster"),
    errors: &[],
    operations: &[],
};

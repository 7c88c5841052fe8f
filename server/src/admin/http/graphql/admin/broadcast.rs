//! The category `broadcast`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "broadcast",
    schema: schema_file!("broadcast"),
    module: Some("mod_broadcast"),
    errors: &[],
    operations: &[],
};

//! The category `muc`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "muc",
    schema: schema_file!("muc"),
    module: Some("mod_muc"),
    errors: &[],
    operations: &[],
};

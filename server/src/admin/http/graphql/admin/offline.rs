//! The category `offline`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "offline",
    schema: schema_file!("offline"),
    module: Some("mod_offline"),
    errors: &[],
    operations: &[],
};

//! The category `muc_light`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "muc_light",
    schema: schema_file!("muc_light"),
    module: Some("mod_muc_light"),
    errors: &[],
    operations: &[],
};

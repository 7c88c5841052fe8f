//! The category `stanza`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "stanza",
    schema: schema_file!("stanza"),
    module: Some("mod_mam_pm"),
    errors: &[],
    operations: &[],
};

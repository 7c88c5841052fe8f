//! The category `externalServices`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "externalServices",
    schema: schema_file!("external_services"),
    module: Some("mod_extdisco"),
    errors: &[],
    operations: &[],
};

//! The category `vcard`.

use super::schema_file;
use crate::admin::http::graphql::api::Category;

pub const CATEGORY: Category = Category {
    name: "vcard",
    schema: schema_file!("vcard"),
    module: Some("mod_vcard"),
    errors: &[],
    operations: &[],
};

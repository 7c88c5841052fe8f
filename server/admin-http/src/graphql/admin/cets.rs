//! The category `cets`, of which only the lists of nodes have a meaning here.

use serde_json::json;

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::Operation;

/// The lists of problems with CETS tables. Health checks expect them to be empty, not null.
const TABLE_PROBLEMS: [&str; 7] = [
    "remoteNodesWithoutDisco",
    "remoteNodesWithUnknownTables",
    "remoteUnknownTables",
    "remoteNodesWithMissingTables",
    "remoteMissingTables",
    "conflictNodes",
    "conflictTables",
];

pub const CATEGORY: Category = Category {
    name: "cets",
    schema: schema_file!("cets"),
    module: None,
    errors: &[],
    operations: &[
        Operation::command("cets/systemInfo").result(|mut info, _| {
            for list in TABLE_PROBLEMS {
                info[list] = json!([]);
            }
            info
        }),
        Operation::not_supported("tableInfo", "Meerkat has no CETS tables; use systemInfo"),
    ],
};

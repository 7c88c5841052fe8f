//! The category `mnesia`, of which only the lists of nodes have a meaning here.

use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::error::field_error;
use crate::graphql::operation::Operation;

const NO_MNESIA: &str = "Meerkat has no Mnesia database; see `meerkatctl cluster`";
const NO_BACKUPS: &str = "use `meerkatctl db backup` and `meerkatctl db restore`";

pub const CATEGORY: Category = Category {
    name: "mnesia",
    schema: schema_file!("mnesia"),
    module: None,
    errors: &[],
    operations: &[
        Operation::command("mnesia/systemInfo").result(|values, _| {
            let values = values.as_array().into_iter().flatten();
            values.map(list_or_error).collect()
        }),
        Operation::not_supported("setMaster", NO_MNESIA),
        Operation::not_supported("changeNodename", NO_MNESIA),
        Operation::not_supported("backup", NO_BACKUPS),
        Operation::not_supported("restore", NO_BACKUPS),
        Operation::not_supported("dump", NO_BACKUPS),
        Operation::not_supported("dumpTable", NO_BACKUPS),
        Operation::not_supported("load", NO_BACKUPS),
        Operation::not_supported("installFallback", NO_BACKUPS),
    ],
};

fn list_or_error(value: &Value) -> Value {
    let (key, result) = (&value["key"], &value["result"]);
    if result.is_null() {
        let why = "only the keys db_nodes and running_db_nodes are supported";
        return field_error("bad_key_error", why, json!({ "key": key }));
    }
    json!({ "__typename": "MnesiaListResponse", "key": key, "result": result })
}

//! The category `last`. The error codes are those of MongooseIM's `mod_last_api.erl`.

use meerkat_admin::Code::{NotFound, NotServed};
use meerkat_admin::Subject::Account;
use serde_json::{Value, json};

use super::{domain_extension as domain, schema_file, user_extension as user};
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, about, on};

pub const CATEGORY: Category = Category {
    name: "last",
    schema: schema_file!("last"),
    module: Some("mod_last"),
    errors: &[
        about(NotFound, Account, "user_does_not_exist"),
        on(NotFound, "last_not_found"),
        on(NotServed, "domain_not_found"),
    ],
    operations: &[
        of_account("last/getLast"),
        of_account("last/setLast"),
        Operation::command("last/countActiveUsers").extensions(domain),
        Operation::command("last/listOldUsers").extensions(domain),
        Operation::command("last/removeOldUsers").extensions(domain),
    ],
};

const fn of_account(command: &'static str) -> Operation {
    Operation::command(command)
        .bare(&["user"])
        .result(with_given_jid)
        .errors(const { &[on(NotServed, "user_does_not_exist")] })
        .extensions(user)
}

/// MongooseIM returns the JID as it was given, with its resource.
fn with_given_jid(mut activity: Value, arguments: &Value) -> Value {
    activity["user"] = json!(arguments["user"]);
    activity
}

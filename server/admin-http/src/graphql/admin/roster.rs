//! The category `roster`. The error codes are those of MongooseIM's `mod_roster_api.erl`.
//!
//! Unlike in MongooseIM, `subscription` for a missing account is `user_not_exist`, and `addContact`
//! rejects the user itself (`bad_address`) and an empty group name (`bad_request`). `deleteContact`
//! declines a pending request, `DECLINE` keeps a contact that the user has added, and `CONNECT`
//! keeps names and groups. A pair of which one user blocks the other is an error. `subscribeToAll`
//! skips the user itself. A domain admin gets 401 for a contact in another domain in
//! `subscribeToAll`, and for an empty list in `subscribeAllToAll`.

use meerkat_admin::Code::{NotFound, NotServed};
use meerkat_admin::Subject::{Account, Contact, Domain};
use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::error::field_error;
use crate::graphql::operation::{ErrorCode, Operation, about, on, snake_case};

/// MongooseIM does not check whether the owner exists before it looks for a contact.
const LOOKUP_ERRORS: &[ErrorCode] = &[about(NotFound, Account, "contact_not_found")];

pub const CATEGORY: Category = Category {
    name: "roster",
    schema: schema_file!("roster"),
    module: Some("mod_roster"),
    errors: &[
        about(NotFound, Domain, "unknown_domain"),
        about(NotFound, Account, "user_not_exist"),
        about(NotFound, Contact, "contact_not_found"),
        on(NotServed, "unknown_domain"),
    ],
    operations: &[
        Operation::command("roster/listContacts").extensions(Value::clone),
        Operation::command("roster/getContact")
            .bare(&["contact"])
            .errors(LOOKUP_ERRORS)
            .extensions(user_and_contact),
        Operation::command("roster/addContact")
            .bare(&["contact"])
            .arguments(|a| {
                // The option takes a value in brackets for a list, so one group would be ambiguous.
                let groups = a.get("groups").map(|groups| [groups.to_string()]);
                json!({
                    "user": a["user"],
                    "contact": a["contact"],
                    "name": a["name"],
                    "groups": groups,
                    "accountsOnly": true,
                })
            })
            .extensions(user_and_contact),
        Operation::command("roster/addContacts")
            .bare(&["contacts"])
            .arguments(
                |a| json!({ "user": a["user"], "contacts": a["contacts"], "accountsOnly": true }),
            )
            .result(|changes, _| outcomes(&changes, "user_not_exist")),
        Operation::command("roster/subscription").extensions(user_and_contact),
        Operation::command("roster/deleteContact")
            .bare(&["contact"])
            .errors(LOOKUP_ERRORS)
            .extensions(user_and_contact),
        Operation::command("roster/deleteContacts")
            .bare(&["contacts"])
            .result(|changes, _| outcomes(&changes, "contact_not_found")),
        Operation::command("roster/setMutualSubscription")
            .recover(|refusal, a| {
                let is_lookup = a["action"] == "DISCONNECT" && refusal.subject == Some(Account);
                is_lookup.then(|| field_error("contact_not_found", &refusal.message, both_users(a)))
            })
            .extensions(both_users),
        Operation::command("roster/subscribeToAll")
            .result(|changes, _| outcomes(&changes, "user_not_exist")),
        Operation::command("roster/subscribeAllToAll")
            .result(|changes, _| outcomes(&changes, "user_not_exist")),
    ],
};

/// Converts the outcomes for a list of contacts. `no_account` is the code for a missing account.
fn outcomes(changes: &Value, no_account: &str) -> Value {
    let convert = |change: &Value| {
        let code = match (change["code"].as_str(), change["missing"].as_str()) {
            (None, _) => return change["message"].clone(),
            (_, Some("domain")) => "unknown_domain".to_owned(),
            (_, Some("account")) => no_account.to_owned(),
            (_, Some("contact")) => "contact_not_found".to_owned(),
            (Some(code), _) => snake_case(code),
        };
        let message = change["message"].as_str().unwrap_or_default();
        field_error(&code, message, user_and_contact(change))
    };
    changes
        .as_array()
        .into_iter()
        .flatten()
        .map(convert)
        .collect()
}

fn user_and_contact(arguments: &Value) -> Value {
    json!({ "user": arguments["user"], "contact": arguments["contact"] })
}

fn both_users(arguments: &Value) -> Value {
    json!({ "userA": arguments["userA"], "userB": arguments["userB"] })
}

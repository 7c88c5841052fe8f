//! The category `account`. The error codes are those of MongooseIM's `mongoose_account_api.erl`.

use meerkat_admin::Code::{
    BadAddress, BadPassword, Exists, Limit, NotAllowed, NotFound, NotServed,
};
use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, on};

pub const CATEGORY: Category = Category {
    name: "account",
    schema: schema_file!("account"),
    module: None,
    errors: &[
        on(NotFound, "user_does_not_exist"),
        on(NotServed, "user_does_not_exist"),
        on(BadAddress, "invalid_jid"),
    ],
    operations: &[
        Operation::command("account/listUsers")
            .errors(&[on(NotServed, "domain_not_found")])
            .extensions(domain),
        Operation::command("account/countUsers")
            .errors(&[on(NotServed, "domain_not_found")])
            .extensions(domain),
        Operation::command("account/checkPassword")
            .bare(&["user"])
            .extensions(jid),
        Operation::not_supported(
            "checkPasswordHash",
            "only SCRAM credentials are stored; use checkPassword",
        ),
        Operation::command("account/checkUser").bare(&["user"]),
        Operation::command("account/registerUser")
            .errors(&[
                on(Exists, "exists"),
                on(NotServed, "cannot_register"),
                on(NotAllowed, "cannot_register"),
                on(BadPassword, "cannot_register"),
                on(Limit, "limit_per_domain_exceeded"),
            ])
            .extensions(new_jid),
        Operation::command("account/removeUser")
            .bare(&["user"])
            .result(with_given_jid)
            .errors(&[on(NotFound, "not_allowed"), on(NotServed, "not_allowed")])
            .extensions(jid),
        // MongooseIM's ban is a random password, which `changeUserPassword` undoes. Meerkat's own
        // ban is `blocklist.addUser`. The first kick gives the clients the reason, and the second
        // finds those that reconnected, if a new password does not close sessions.
        Operation::command("account/changeUserPassword")
            .named("banUser")
            .bare(&["user"])
            .arguments(|a| json!({ "user": a["user"], "newPassword": random_password() }))
            .around("session/kickUser", super::session::with_conflict)
            .result(|_, a| {
                let message = "The account was banned until its password is changed";
                json!({ "jid": a["user"], "message": message })
            })
            .extensions(jid),
        Operation::command("account/changeUserPassword")
            .bare(&["user"])
            .result(with_given_jid)
            .errors(&[
                on(NotFound, "not_allowed"),
                on(NotServed, "not_allowed"),
                on(BadPassword, "empty_password"),
            ])
            .extensions(jid),
        Operation::not_supported(
            "importUsers",
            "the API does not read files on the server; use `meerkatctl account importUsers`",
        ),
    ],
};

/// MongooseIM returns the JID as it was given, with its resource.
fn with_given_jid(mut result: Value, arguments: &Value) -> Value {
    result["jid"] = arguments["user"].clone();
    result
}

fn domain(arguments: &Value) -> Value {
    json!({ "domain": arguments["domain"] })
}

fn jid(arguments: &Value) -> Value {
    json!({ "jid": arguments["user"] })
}

fn new_jid(arguments: &Value) -> Value {
    let parts = arguments["username"]
        .as_str()
        .zip(arguments["domain"].as_str());
    json!({ "jid": parts.map(|(username, domain)| format!("{username}@{domain}")) })
}

fn random_password() -> String {
    hex::encode(rand::random::<[u8; 32]>())
}

//! The categories for the user's account and its data.
//!
//! Unlike in MongooseIM, `getLast` returns the current time for a contact that is online, and
//! `last_not_found` for a missing account. `setLast` replaces a time in the future with the current
//! time. `getVcard` returns `vcard_not_found` for a missing account, and for one that blocks the
//! user. A new contact need not exist, and may be on another server. `session` neither lists nor
//! counts subscriptions.

use meerkat_admin::Code::{BadPassword, Disabled};
use meerkat_admin::Refusal;
use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::admin::{
    http_upload, inbox, last, private, roster, session, unsupported, vcard,
};
use crate::graphql::api::Category;
use crate::graphql::error::field_error;
use crate::graphql::operation::{Operation, on};

pub const ACCOUNT: Category = Category {
    name: "account",
    schema: schema_file!("account"),
    module: None,
    errors: &[on(BadPassword, "empty_password")],
    operations: &[
        Operation::command("account/removeUser")
            .named("unregister")
            .user_as("user"),
        Operation::command("account/changeUserPassword")
            .named("changePassword")
            .user_as("user"),
    ],
};

pub const HTTP_UPLOAD: Category = Category {
    schema: schema_file!("http_upload"),
    operations: &[http_upload::CATEGORY
        .row("httpUpload/getUrl")
        .user_as("user")
        .arguments(|given| with_domain(&http_upload::slot_arguments(given)))],
    ..http_upload::CATEGORY
};

pub const INBOX: Category = Category {
    schema: schema_file!("inbox"),
    operations: &[
        Operation::command("inbox/listConversations").user_as("user"),
        Operation::command("inbox/countUnread").user_as("user"),
        Operation::command("inbox/markAsRead").user_as("user"),
        inbox::CATEGORY
            .row("inbox/flushUserBin")
            .named("flushBin")
            .user_as("user"),
    ],
    ..inbox::CATEGORY
};

pub const LAST: Category = Category {
    schema: schema_file!("last"),
    operations: &[
        last::CATEGORY.row("last/getLast").user_as("user"),
        last::CATEGORY.row("last/setLast").user_as("user"),
    ],
    ..last::CATEGORY
};

pub const PRIVATE: Category = Category {
    schema: schema_file!("private"),
    operations: &[
        private::CATEGORY.row("private/getPrivate").user_as("user"),
        private::CATEGORY.row("private/setPrivate").user_as("user"),
    ],
    ..private::CATEGORY
};

pub const ROSTER: Category = Category {
    schema: schema_file!("roster"),
    operations: &[
        roster::CATEGORY.row("roster/listContacts").user_as("user"),
        roster::CATEGORY.row("roster/getContact").user_as("user"),
        roster::CATEGORY.row("roster/addContact").user_as("user"),
        roster::CATEGORY.row("roster/addContacts").user_as("user"),
        roster::CATEGORY.row("roster/subscription").user_as("user"),
        roster::CATEGORY.row("roster/deleteContact").user_as("user"),
        roster::CATEGORY
            .row("roster/deleteContacts")
            .user_as("user"),
    ],
    ..roster::CATEGORY
};

pub const SESSION: Category = Category {
    schema: schema_file!("session"),
    operations: &[
        SESSIONS.named("listSessions"),
        SESSIONS.named("listResources").result(resources),
        session::CATEGORY
            .row("session/countUserResources")
            .named("countResources")
            .user_as("user"),
    ],
    ..session::CATEGORY
};

const SESSIONS: Operation = session::CATEGORY
    .row("session/listUserSessions")
    .user_as("user");

pub const TOKEN: Category = Category {
    schema: schema_file!("token"),
    operations: &[
        Operation::not_supported("requestToken", "get a token over XMPP with FAST (XEP-0484)"),
        Operation::not_supported("revokeToken", "revoke a client over XMPP (XEP-0494)"),
    ],
    ..unsupported::TOKEN
};

pub const VCARD: Category = Category {
    schema: schema_file!("vcard"),
    operations: &[
        vcard::CATEGORY
            .row("vcard/getVcard")
            .user_as("user")
            .recover(no_vcard_module),
        vcard::CATEGORY.row("vcard/setVcard").user_as("user"),
    ],
    ..vcard::CATEGORY
};

/// Replaces the argument `user` with its domain.
fn with_domain(arguments: &Value) -> Value {
    let mut changed = arguments.as_object().cloned().unwrap_or_default();
    let user = changed.remove("user").unwrap_or_default();
    let domain = user.as_str().and_then(|user| user.split('@').nth(1));
    changed.insert("domain".to_owned(), domain.into());
    changed.into()
}

fn resources(sessions: Value, _: &Value) -> Value {
    let sessions = sessions.as_array().into_iter().flatten();
    let resources = sessions.filter_map(|session| session["user"].as_str()?.split_once('/'));
    resources.map(|(_, resource)| resource).collect()
}

/// MongooseIM's `mod_vcard_api.erl` has its own code for this.
fn no_vcard_module(refusal: &Refusal, arguments: &Value) -> Option<Value> {
    let extensions = json!({ "user": arguments["user"] });
    (refusal.code == Disabled)
        .then(|| field_error("vcard_not_configured_error", &refusal.message, extensions))
}

//! The API for admins and domain admins.
//!
//! # Adding an operation
//!
//! Each category has a schema in `priv/graphql/admin` and a file of rows here; `account` is an
//! example. The schema has MongooseIM's names and types, without its directives, and adds the
//! category to the root types with `extend type AdminQuery` and `extend type AdminMutation`.
//! `tests/interop/admin/graphql_api/test_schema_files.py` compares the files with MongooseIM's
//! names and types, and needs no server. Types that the user API also has are in
//! `priv/graphql/shared`.
//!
//! A row is an [`Operation`](super::operation::Operation). By default, the command gets the
//! operation's arguments, and the response has the selected keys of its result:
//!
//! ```text
//! Operation::command("muc/deleteRoom")
//!     .named("removeRoom")                           // if the name differs from the command's
//!     .bare(&["user"])                               // removes the resource from a JID
//!     .arguments(|a| json!({ "room": a["room"] }))   // any other change; null is absent
//!     .result(|result, _arguments| json!({ "id": result["stanzaId"] }))
//!     .errors(&[about(NotFound, Room, "room_not_found"), on(NotAllowed, "not_allowed")])
//!     .extensions(|a| json!({ "room": a["room"] }))  // further keys of an error's `extensions`
//! ```
//!
//! * **Arguments** are valid for their types, and JIDs, names and times are normalized. Defaults
//!   are applied, and nulls are removed. An enum is its name in the schema, such as `"OWNER"`.
//! * **Results** need no conversion in these cases: a missing key is null; an object in place of a
//!   `String` is its `message`; an enum may be in lower case; a `DateTime` gets microseconds. The
//!   member of a union is the one in the key `__typename`, or else the first whose fields fit.
//! * **Error codes** come from the row, then from `Category::errors`. Without a match,
//!   `Code::Disabled` is `deps_not_loaded` with `Category::module`, and any other code is its name
//!   in snake case. `recover` turns a refusal into a value. `Code::Forbidden` is status 401.
//! * **Lists whose elements fail separately:** the command returns all outcomes, and `result` puts
//!   [`field_error`](super::error::field_error) in place of the failed ones, as in `mnesia`.
//! * **Subscriptions** are ordinary rows whose command is a list that does not end; `result`
//!   converts each item. The command must call `ItemSender::opened` once it can miss no event,
//!   because the response waits for that. Its future is dropped when the stream ends.

mod account;
mod auth;
mod blocklist;
mod broadcast;
mod cets;
mod domain;
mod external_services;
pub(super) mod http_upload;
pub(super) mod inbox;
pub(super) mod last;
mod mnesia;
pub(super) mod muc;
pub(super) mod muc_light;
mod offline;
pub(super) mod private;
pub(super) mod roster;
mod server;
pub(super) mod session;
pub(super) mod stanza;
mod stat;
pub(super) mod unsupported;
pub(super) mod vcard;

use super::api::{Api, Category};

/// Returns the text of a file in `priv/graphql/admin`.
macro_rules! schema_file {
    ($name:literal) => {
        include_str!(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../priv/graphql/admin/",
            $name,
            ".graphql"
        ))
    };
}
use schema_file;

/// The API of the service `graphql`.
pub static GLOBAL: Api = Api {
    root_schema: schema_file!("root"),
    categories: CATEGORIES,
    authenticate: auth::global_admin,
};

/// The API of the service `graphql-domain`. The caller's rights limit it, not the schema.
pub static DOMAIN: Api = Api {
    root_schema: schema_file!("root"),
    categories: CATEGORIES,
    authenticate: auth::domain_admin,
};

const CATEGORIES: &[Category] = &[
    account::CATEGORY,
    blocklist::CATEGORY,
    broadcast::CATEGORY,
    cets::CATEGORY,
    domain::CATEGORY,
    external_services::CATEGORY,
    http_upload::CATEGORY,
    inbox::CATEGORY,
    last::CATEGORY,
    mnesia::CATEGORY,
    muc::CATEGORY,
    muc_light::CATEGORY,
    offline::CATEGORY,
    private::CATEGORY,
    roster::CATEGORY,
    server::CATEGORY,
    session::CATEGORY,
    stanza::CATEGORY,
    stat::CATEGORY,
    vcard::CATEGORY,
    unsupported::GDPR,
    unsupported::METRIC,
    unsupported::TOKEN,
];

/// Builds an error's `extensions` from the argument `domain`.
fn domain_extension(arguments: &serde_json::Value) -> serde_json::Value {
    serde_json::json!({ "domain": arguments["domain"] })
}

/// Builds an error's `extensions` from the argument `user`.
fn user_extension(arguments: &serde_json::Value) -> serde_json::Value {
    serde_json::json!({ "user": arguments["user"] })
}

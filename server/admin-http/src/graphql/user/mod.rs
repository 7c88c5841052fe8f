//! The API for the users of accounts.
//!
//! Most rows are those of the admin API, with the user's JID as one argument. They check no rights:
//! `Admin::run` allows a user only the commands that have a `UserRule`, which then act as its client.

mod account_data;
mod message;
mod rooms;
mod stanza;

use axum::http::request::Parts;
use meerkat_admin::{Caller, Interface};
use meerkat_base::future::Fut;
use meerkat_transport::http::{Protection, client_address};
use serde_json::json;
use xmpp_core::Jid;

use super::api::{Api, Identity};
use crate::AdminSite;
use crate::auth::{AuthFailure, Credentials};

/// Returns the text of a file in `priv/graphql/user`.
macro_rules! schema_file {
    ($name:literal) => {
        include_str!(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../priv/graphql/user/",
            $name,
            ".graphql"
        ))
    };
}
use schema_file;

/// The API of the service `graphql-user`.
pub static API: Api = Api {
    root_schema: schema_file!("root"),
    categories: &[
        account_data::ACCOUNT,
        account_data::HTTP_UPLOAD,
        account_data::INBOX,
        account_data::LAST,
        account_data::PRIVATE,
        account_data::ROSTER,
        account_data::SESSION,
        account_data::TOKEN,
        account_data::VCARD,
        message::MESSAGE,
        rooms::MUC,
        rooms::MUC_LIGHT,
        stanza::STANZA,
    ],
    authenticate,
};

/// Accepts only the JID and the password of an account. As in MongooseIM, the JID may be a full one.
fn authenticate<'a>(
    site: &'a AdminSite,
    request: &'a Parts,
) -> Fut<'a, Result<Identity, AuthFailure>> {
    Box::pin(async move {
        let (name, password) = match Credentials::of(&request.headers) {
            Credentials::Basic(name, password) => (name, password),
            Credentials::None => {
                return Ok(Identity {
                    caller: None,
                    auth_info: json!({ "authStatus": "UNAUTHORIZED" }),
                });
            }
            Credentials::Bearer(_) | Credentials::Invalid => return Err(AuthFailure::Wrong),
        };
        let jid = Jid::parse(&name).ok().filter(|jid| jid.local().is_some());
        let jid = jid.ok_or(AuthFailure::Wrong)?;
        let account = jid.bare();
        if !Protection::of(request, &site.admin.node.config()).suffices_for(account.domain()) {
            return Err(AuthFailure::Unencrypted);
        }
        let login = site.check_account(request, &account, &password).await?;
        Ok(Identity {
            auth_info: json!({ "authStatus": "AUTHORIZED", "username": jid.as_str() }),
            caller: Some(Caller::user(
                account,
                login,
                Interface::Graphql,
                client_address(request),
            )),
        })
    })
}

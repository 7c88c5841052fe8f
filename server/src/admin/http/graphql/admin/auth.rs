//! Identifies admins and domain admins, and describes them for `checkAuth`.

use axum::http::request::Parts;
use meerkat_base::future::Fut;
use serde_json::{Map, json};

use crate::admin::http::AdminSite;
use crate::admin::http::auth::AuthFailure;
use crate::admin::http::graphql::api::Identity;
use crate::admin::{Caller, Interface};

/// Accepts the same credentials as the HTTP API.
pub fn global_admin<'a>(
    site: &'a AdminSite,
    request: &'a Parts,
) -> Fut<'a, Result<Identity, AuthFailure>> {
    Box::pin(async move {
        match site.authenticate(request, Interface::Graphql).await {
            Ok(caller) => Ok(identity(Some(caller))),
            Err(AuthFailure::Missing) => Ok(identity(None)),
            Err(failure) => Err(failure),
        }
    })
}

fn identity(caller: Option<Caller>) -> Identity {
    let auth_info = match caller.as_ref().map(|caller| &caller.domains) {
        None => json!({ "authStatus": "UNAUTHORIZED" }),
        Some(None) => json!({ "authStatus": "AUTHORIZED", "authType": "ADMIN" }),
        Some(Some(domains)) => json!({
            "authStatus": "AUTHORIZED",
            "authType": "DOMAIN_ADMIN",
            "domain": domains.first().filter(|_| domains.len() == 1),
        }),
    };
    Identity {
        caller,
        auth_info,
        implicit_arguments: Map::new(),
    }
}

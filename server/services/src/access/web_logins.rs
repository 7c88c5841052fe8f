//! The revoked logins of the web client.
//!
//! Converse.js identifies no device, and a browser that is asleep misses the end of its session.
//! The web client therefore binds `converse.js-TAB-LOGIN`, and a revoked `LOGIN` cannot bind again.
//! It then deletes its credentials. This does not stop another client that has copied them.

use meerkat_router::Router;
use meerkat_router::access::WEB_RESOURCE;
use meerkat_storage::{AccountNumber, StoreError};

use super::check::collection;

/// The key of the item that lists the logins, newest first.
const KEY: &str = "revoked-web-logins";
const MAX_LOGINS: usize = 64;
const MAX_LOGIN_BYTES: usize = 32;

/// Revokes the login of a resource, if that is one of the web client.
pub(crate) async fn revoke(
    router: &Router,
    owner: AccountNumber,
    resource: &str,
) -> Result<(), StoreError> {
    let Some(login) = login_in(resource) else {
        return Ok(());
    };
    let add = |all: &mut Vec<String>| {
        all.retain(|known| known != login);
        all.insert(0, login.to_owned());
        all.truncate(MAX_LOGINS);
    };
    collection(router, owner).update_or_default(KEY, add).await
}

/// Reads the store only for a resource of the web client.
pub(super) async fn is_revoked(
    router: &Router,
    owner: AccountNumber,
    resource: &str,
) -> Result<bool, StoreError> {
    let Some(login) = login_in(resource) else {
        return Ok(false);
    };
    let all = Box::pin(collection(router, owner).read::<Vec<String>>(KEY)).await?;
    Ok(all.iter().flatten().any(|known| known == login))
}

fn login_in(resource: &str) -> Option<&str> {
    let (_, login) = resource.strip_prefix(WEB_RESOURCE)?.split_once('-')?;
    (1..=MAX_LOGIN_BYTES)
        .contains(&login.len())
        .then_some(login)
}

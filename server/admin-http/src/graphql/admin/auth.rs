//! Identifies admins and domain admins, and describes them for `checkAuth`.

use axum::http::request::Parts;
use meerkat_admin::password::Password;
use meerkat_admin::{Caller, HttpLogin, Interface};
use meerkat_base::future::Fut;
use meerkat_config::AdminRole;
use meerkat_services::domains;
use meerkat_transport::http::client_address;
use serde_json::json;
use xmpp_core::BareJid;

use crate::AdminSite;
use crate::auth::{AuthFailure, Credentials};
use crate::graphql::api::Identity;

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

/// Accepts `admin@DOMAIN` with the domain's password, and tokens that are limited to domains. This
/// listener may be open to customers, so it accepts no credentials that apply to all domains.
pub fn domain_admin<'a>(
    site: &'a AdminSite,
    request: &'a Parts,
) -> Fut<'a, Result<Identity, AuthFailure>> {
    Box::pin(async move {
        let caller = match Credentials::of(&request.headers) {
            Credentials::None => return Ok(identity(None)),
            Credentials::Basic(name, password) => {
                by_domain_password(site, request, &name, &password).await?
            }
            Credentials::Bearer(_) | Credentials::Invalid => {
                site.authenticate(request, Interface::Graphql).await?
            }
        };
        match caller.domains {
            Some(_) => Ok(identity(Some(caller))),
            None => Err(AuthFailure::Wrong),
        }
    })
}

async fn by_domain_password(
    site: &AdminSite,
    request: &Parts,
    name: &str,
    password: &Password,
) -> Result<Caller, AuthFailure> {
    site.require_tls(request)?;
    let jid = BareJid::parse(name).ok();
    let jid = jid.filter(|jid| jid.local() == Some("admin"));
    let jid = jid.ok_or(AuthFailure::Wrong)?;
    let (domain, address) = (jid.domain(), client_address(request));
    let verify = check_domain_password(site, domain, password);
    let login = site.limit_attempts(address, jid.as_str(), verify).await?;
    Ok(Caller {
        name: format!("domain:{domain}"),
        interface: Interface::Graphql,
        address: Some(address),
        role: AdminRole::Manage,
        domains: Some(vec![domain.to_owned()]),
        account: None,
        is_domain_admin: true,
        session: None,
        idempotency_key: None,
        login: Some(login),
    })
}

/// Returns `None` if the password is wrong.
async fn check_domain_password(
    site: &AdminSite,
    domain: &str,
    password: &Password,
) -> Result<Option<HttpLogin>, AuthFailure> {
    let node = &site.admin.node;
    if !node.router.is_served(domain) {
        return Ok(None);
    }
    let secret = domains::ADMIN_SECRETS
        .read(node.router.store(), domain)
        .await;
    let Some(secret) = secret.map_err(AuthFailure::unavailable)? else {
        return Ok(None);
    };
    // The stored key is part of the entry, so that a change of the password applies at once.
    let stored_key = hex::encode(&secret.stored_key);
    let credentials = ["domain", &stored_key, password.as_str()];
    let login = HttpLogin::Domain(domain.to_owned(), secret.salt.clone());
    if site.passwords.contains(&credentials) {
        return Ok(Some(login));
    }
    let checked = node
        .directory
        .check_domain_password(secret, password.as_str());
    let is_correct = checked.await.map_err(AuthFailure::unavailable)?;
    if is_correct {
        site.passwords.insert(&credentials);
    }
    Ok(is_correct.then_some(login))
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
    Identity { caller, auth_info }
}

//! Authentication backends: services outside Meerkat that verify passwords and tokens.

mod http;
mod jwt;
mod ldap;
mod oidc;

use std::time::Duration;

use meerkat_config::{AuthBackend, Config};
use meerkat_net::http_client::HttpError;
use meerkat_storage::authenticator::Authenticator;

/// The external authentication backends in use, each with its kind.
pub type Authenticators = Vec<(AuthBackend, Box<dyn Authenticator>)>;

/// The reason why an authentication backend could not be created from its settings.
#[derive(Debug, thiserror::Error)]
pub enum AuthenticatorError {
    /// The backend's CA certificates cannot be used.
    #[error("auth.{kind}.ca: {source}")]
    Ca {
        /// The backend.
        kind: AuthBackend,
        /// The error from setting up TLS.
        source: HttpError,
    },
    /// The LDAP search filter has a syntax error.
    #[error("auth.ldap.attribute and auth.ldap.filter do not form a valid filter: {example}")]
    LdapFilter {
        /// The filter for a placeholder user and domain.
        example: String,
    },
    /// The filter for LDAP groups has a syntax error.
    #[error("auth.ldap.group_filter is not a valid filter, such as (cn=chat-*)")]
    LdapGroupFilter,
}

/// Opens the external authentication backends that at least one domain uses. `timeout` limits each
/// HTTP request.
pub fn open_authenticators(
    config: &Config,
    timeout: Duration,
) -> Result<Authenticators, AuthenticatorError> {
    let mut authenticators = Authenticators::new();
    let used = AuthBackend::ALL
        .iter()
        .filter(|kind| config.uses_auth_backend(**kind));
    for &kind in used {
        let authenticator: Box<dyn Authenticator> = match kind {
            AuthBackend::Http => Box::new(http::HttpAuth::new(&config.auth.http, timeout)?),
            AuthBackend::Ldap => Box::new(ldap::Ldap::new(&config.auth.ldap)?),
            AuthBackend::Jwt => Box::new(jwt::Jwt::new(config, timeout)?),
            AuthBackend::Oidc => Box::new(oidc::Oidc::new(&config.auth.oidc, 2 * timeout)?),
            AuthBackend::Internal | AuthBackend::Anonymous => continue,
        };
        authenticators.push((kind, authenticator));
    }
    Ok(authenticators)
}

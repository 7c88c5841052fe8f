//! Parses the `Authorization` header.

use axum::http::HeaderMap;
use axum::http::header::AUTHORIZATION;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_admin::password::Password;

/// The credentials of a request.
pub enum Credentials {
    /// The request has no `Authorization` header.
    None,
    /// A token (RFC 6750).
    Bearer(Password),
    /// A name and a password (RFC 7617).
    Basic(String, Password),
    /// The header is malformed, or has another scheme.
    Invalid,
}

impl Credentials {
    /// Returns the credentials in a request's headers.
    pub fn of(headers: &HeaderMap) -> Credentials {
        match headers.get(AUTHORIZATION) {
            Some(header) => header
                .to_str()
                .ok()
                .and_then(parse)
                .unwrap_or(Credentials::Invalid),
            None => Credentials::None,
        }
    }
}

fn parse(header: &str) -> Option<Credentials> {
    let (scheme, value) = header.split_once(' ')?;
    let value = value.trim();
    if scheme.eq_ignore_ascii_case("bearer") {
        return Some(Credentials::Bearer(Password::new(value.to_owned())));
    }
    if !scheme.eq_ignore_ascii_case("basic") {
        return None;
    }
    let text = String::from_utf8(STANDARD.decode(value).ok()?).ok()?;
    let (name, password) = text.split_once(':')?;
    Some(Credentials::Basic(
        name.to_owned(),
        Password::new(password.to_owned()),
    ))
}

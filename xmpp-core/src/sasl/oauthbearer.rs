//! OAUTHBEARER (RFC 7628 section 3.1): `n,a=authzid,` followed by key-value pairs separated by
//! U+0001. The `auth` pair holds the token.

use crate::sasl::{AuthError, Password};

/// The challenge that comes before a failure (section 3.2.2).
pub(crate) const INVALID_TOKEN: &[u8] = br#"{"status":"invalid_token"}"#;

/// Parses a message into the authorization identity and the token.
pub(crate) fn parse(message: &[u8]) -> Result<(Option<String>, Password), AuthError> {
    let mut parts = str::from_utf8(message)
        .map_err(|_| AuthError::Malformed)?
        .split('\x01');
    let authzid = match parts
        .next()
        .unwrap_or_default()
        .split(',')
        .collect::<Vec<_>>()[..]
    {
        ["n" | "y", name, ..] => name.strip_prefix("a=").filter(|name| !name.is_empty()),
        _ => return Err(AuthError::Malformed),
    };
    match parts.find_map(|pair| pair.strip_prefix("auth=")?.split_once(' ')) {
        Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => Ok((
            authzid.map(|name| name.replace("=2C", ",").replace("=3D", "=")),
            Password::new(token.trim()),
        )),
        _ => Err(AuthError::Malformed),
    }
}

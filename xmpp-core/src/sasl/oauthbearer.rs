//! OAUTHBEARER (RFC 7628 section 3.1): `n,a=authzid,` followed by key-value pairs separated by
//! U+0001. The `auth` pair holds the token.

use crate::sasl::{AuthError, Password};

/// Returns the challenge that comes before a failure (section 3.2.2). With the URL of the
/// provider's metadata, a client can obtain a token (XEP-0493).
pub(crate) fn invalid_token(discovery_url: Option<&str>) -> Vec<u8> {
    let mut json = String::from(r#"{"status":"invalid_token"#);
    if let Some(url) = discovery_url {
        json += r#"","openid-configuration":""#;
        for character in url.chars() {
            match character {
                '"' | '\\' | ..' ' => json += &format!("\\u{:04x}", u32::from(character)),
                _ => json.push(character),
            }
        }
    }
    (json + "\"}").into_bytes()
}

/// Parses a message into the authorization identity and the token. The token is empty if the client
/// only requests the challenge (section 4.3).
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
    let value = parts.find_map(|pair| pair.strip_prefix("auth="));
    match value.map(|value| value.split_once(' ').unwrap_or((value, ""))) {
        Some((scheme, token)) if value == Some("") || scheme.eq_ignore_ascii_case("bearer") => {
            Ok((
                authzid.map(|name| name.replace("=2C", ",").replace("=3D", "=")),
                Password::new(token.trim()),
            ))
        }
        _ => Err(AuthError::Malformed),
    }
}

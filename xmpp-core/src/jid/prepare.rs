//! Preparation and enforcement of the three parts (RFC 7622 sections 3.2 to 3.4), with a fast path
//! for ASCII that is prepared already.

use std::borrow::Cow;
use std::net::Ipv6Addr;

use idna::uts46::{AsciiDenyList, DnsLength, Hyphens, Uts46};

use super::{JidError, PART_MAX_BYTES, foreign, precis};

/// Maximum input length. Composition can shorten a text, but hardly to a quarter.
const INPUT_MAX_BYTES: usize = 4 * PART_MAX_BYTES;

/// The rules for a localpart or resource that PRECIS rejects.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Rules {
    /// For a name that is created here: the part is invalid.
    New,
    /// For a JID that may belong to another server: the part is kept unchanged.
    Received,
}

/// Normalises and validates a localpart (RFC 7622 section 3.3).
pub fn prepare_local(local: &str) -> Result<String, JidError> {
    self::local(local, Rules::New).map(Cow::into_owned)
}

/// Normalises and validates a domainpart (RFC 7622 section 3.2).
pub fn prepare_domain(domain: &str) -> Result<String, JidError> {
    self::domain(domain).map(Cow::into_owned)
}

/// Normalises and validates a resourcepart (RFC 7622 section 3.4).
pub fn prepare_resource(resource: &str) -> Result<String, JidError> {
    self::resource(resource, Rules::New).map(Cow::into_owned)
}

/// Applies the OpaqueString profile (RFC 8265 section 4.2) without the length limit of a JID. All
/// emoji are allowed, including those with joiners or variation selectors.
pub fn prepare_password(password: &str) -> Result<String, JidError> {
    opaque(password, precis::password).map(Cow::into_owned)
}

/// Returns whether all parts are already normalised ASCII. `Ok(false)` means that the slow path is
/// needed. Preparation would report the same errors.
#[inline(always)]
pub fn is_prepared(
    local: Option<&str>,
    domain: &str,
    resource: Option<&str>,
) -> Result<bool, JidError> {
    if domain.is_empty() {
        return Err(JidError::NoDomain);
    }
    if local == Some("") || resource == Some("") {
        return Err(JidError::EmptyPart);
    }
    let fits = |part: &str| part.len() <= PART_MAX_BYTES;
    Ok(local.is_none_or(|local| fits(local) && all(local, LOCAL))
        && is_prepared_domain(domain)
        && resource.is_none_or(|resource| fits(resource) && all(resource, RESOURCE)))
}

pub fn local(local: &str, rules: Rules) -> Result<Cow<'_, str>, JidError> {
    match username(local) {
        Err(JidError::BadLocal) if rules == Rules::Received && foreign::is_local(local) => {
            check_length(Cow::Borrowed(local))
        }
        prepared => prepared,
    }
}

/// UsernameCaseMapped without `"&'/:<>@` (RFC 7622 section 3.3).
pub fn username(local: &str) -> Result<Cow<'_, str>, JidError> {
    if all(local, LOCAL) {
        return check_length(Cow::Borrowed(local));
    }
    let prepared = if local.is_ascii() {
        Cow::Owned(local.to_ascii_lowercase())
    } else {
        stable(local, JidError::BadLocal, precis::username)?
    };
    // Check for excluded characters after mapping: a fullwidth '@' maps to '@'.
    if prepared
        .bytes()
        .any(|byte| byte.is_ascii() && CLASSES[usize::from(byte)] & LOCAL == 0)
    {
        return Err(JidError::BadLocal);
    }
    check_length(prepared)
}

/// Prepares a domain: an IDNA name in Unicode, or an IP address (RFC 7622 section 3.2).
pub fn domain(domain: &str) -> Result<Cow<'_, str>, JidError> {
    if is_prepared_domain(domain) {
        return check_length(Cow::Borrowed(domain));
    }
    if let Some(address) = domain
        .strip_prefix('[')
        .and_then(|rest| rest.strip_suffix(']'))
    {
        let address: Ipv6Addr = address.parse().map_err(|_| JidError::BadDomain)?;
        return Ok(Cow::Owned(format!("[{address}]")));
    }
    // Section 3.2: a final dot is stripped before anything else.
    let name = domain
        .strip_suffix(['.', '\u{3002}', '\u{ff0e}', '\u{ff61}'])
        .unwrap_or(domain);
    if name.is_empty() {
        return Err(JidError::NoDomain);
    }
    if name.is_ascii() {
        let small = name.to_ascii_lowercase();
        if is_prepared_domain(&small) {
            return Ok(Cow::Owned(small));
        }
    }
    let unicode = stable(name, JidError::BadDomain, |text| {
        let (unicode, result) = Uts46::new().to_unicode(
            text.as_bytes(),
            AsciiDenyList::STD3,
            Hyphens::CheckFirstLast,
        );
        result.ok().map(|()| Cow::Owned(unicode.into_owned()))
    })?;
    // Label and name lengths are those of the ASCII form.
    Uts46::new()
        .to_ascii(
            unicode.as_bytes(),
            AsciiDenyList::STD3,
            Hyphens::CheckFirstLast,
            DnsLength::Verify,
        )
        .map_err(|_| JidError::BadDomain)?;
    check_length(unicode)
}

/// OpaqueString (RFC 7622 section 3.4).
pub fn resource(resource: &str, rules: Rules) -> Result<Cow<'_, str>, JidError> {
    match opaque(resource, precis::opaque_string) {
        Err(JidError::BadResource)
            if rules == Rules::Received && foreign::is_resource(resource) =>
        {
            check_length(Cow::Borrowed(resource))
        }
        prepared => check_length(prepared?),
    }
}

fn opaque(
    text: &str,
    enforce: impl for<'a> Fn(&'a str) -> Option<Cow<'a, str>>,
) -> Result<Cow<'_, str>, JidError> {
    if text.is_empty() {
        return Err(JidError::EmptyPart);
    }
    if all(text, RESOURCE) {
        return Ok(Cow::Borrowed(text));
    }
    stable(text, JidError::BadResource, enforce)
}

/// Applies a profile until the text stops changing, since the rules are not idempotent (RFC 8264
/// section 7). Rejects text that does not stabilize.
fn stable<'t>(
    text: &'t str,
    error: JidError,
    enforce: impl for<'a> Fn(&'a str) -> Option<Cow<'a, str>>,
) -> Result<Cow<'t, str>, JidError> {
    if text.is_empty() {
        return Err(JidError::EmptyPart);
    }
    if text.len() > INPUT_MAX_BYTES {
        return Err(JidError::TooLong);
    }
    let mut last = enforce(text).ok_or(error)?.into_owned();
    for _ in 0..4 {
        let next = enforce(&last).ok_or(error)?;
        if *next == *last {
            return Ok(Cow::Owned(last));
        }
        last = next.into_owned();
    }
    Err(error)
}

fn check_length(part: Cow<'_, str>) -> Result<Cow<'_, str>, JidError> {
    match part.len() {
        0 => Err(JidError::EmptyPart),
        1..=PART_MAX_BYTES => Ok(part),
        _ => Err(JidError::TooLong),
    }
}

/// Returns whether `domain` consists of lower-case letters, digits and hyphens, which includes IPv4
/// addresses. Labels that begin with `xn--` take the slow path, which converts them to Unicode.
fn is_prepared_domain(domain: &str) -> bool {
    if domain.is_empty() || domain.len() > 253 {
        return false;
    }
    let is_prepared_label = |label: &[u8]| {
        matches!(label.len(), 1..=63)
            && all(label, DOMAIN)
            && !matches!(label, [b'-', ..] | [.., b'-'])
            && !label.starts_with(b"xn--")
    };
    domain
        .as_bytes()
        .split(|byte| *byte == b'.')
        .all(is_prepared_label)
}

/// Bits of `CLASSES`: the prepared parts in which an ASCII character is allowed.
const LOCAL: u8 = 1;
const DOMAIN: u8 = 2;
const RESOURCE: u8 = 4;

const CLASSES: [u8; 256] = {
    let mut classes = [0; 256];
    let mut byte = 0x20;
    while byte < 0x7f {
        let character = byte as u8;
        let small = !character.is_ascii_uppercase();
        let excluded = matches!(
            character,
            b' ' | b'"' | b'&' | b'\'' | b'/' | b':' | b'<' | b'>' | b'@'
        );
        if small && !excluded {
            classes[byte] |= LOCAL;
        }
        if small && (character.is_ascii_alphanumeric() || character == b'-') {
            classes[byte] |= DOMAIN;
        }
        classes[byte] |= RESOURCE;
        byte += 1;
    }
    classes
};

fn all(text: impl AsRef<[u8]>, class: u8) -> bool {
    text.as_ref()
        .iter()
        .all(|&byte| CLASSES[usize::from(byte)] & class != 0)
}

//! Reads and writes the JID of an `xmpp:` URI or IRI (RFC 5122).

use meerkat_base::percent;
use xmpp_core::Jid;

/// Returns the JIDs that a client may have meant by a URI, best first: the decoded JID, then the
/// literal text, because some clients do not encode nicks such as `100%` or `SubscriptionState?`.
pub fn candidate_jids(uri: &str) -> impl Iterator<Item = Jid> {
    let rest = uri
        .trim()
        .split_once(':')
        .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("xmpp"));
    let rest = rest.map(|(_, rest)| rest);
    let decoded = rest.and_then(decode);
    let literal = rest
        .and_then(|rest| Jid::parse(rest).ok())
        .filter(|jid| Some(jid) != decoded.as_ref());
    decoded.into_iter().chain(literal)
}

/// Returns the URI of a JID.
pub fn of(jid: &Jid) -> String {
    let local = jid.local().map(|local| percent::encode(local) + "@");
    let resource = jid.resource().map(percent::encode);
    let resource = resource.map(|resource| format!("/{resource}"));
    let (local, resource) = (local.unwrap_or_default(), resource.unwrap_or_default());
    format!("xmpp:{local}{}{resource}", jid.domain())
}

/// Decodes the part after the scheme. It is split before it is decoded, so that `%2F` and `%40` are
/// not separators (section 2.8.2).
fn decode(rest: &str) -> Option<Jid> {
    let path = rest.split(['?', '#']).next()?;
    // Section 2.3: an authority names the account to act as, not the target.
    let path = match path.strip_prefix("//") {
        Some(with_authority) => with_authority.split_once('/')?.1,
        None => path,
    };
    let (bare, resource) = match path.split_once('/') {
        Some((bare, resource)) => (bare, Some(percent::decode(resource)?)),
        None => (path, None),
    };
    let (local, domain) = match bare.split_once('@') {
        Some((local, domain)) => (Some(percent::decode(local)?), domain),
        None => (None, bare),
    };
    Jid::new(
        local.as_deref(),
        &percent::decode(domain)?,
        resource.as_deref(),
    )
    .ok()
}

//! Parses the values that every source has: text, JIDs and XML.

use xmpp_core::{BareJid, Element, Jid, JidError, ns};

use crate::RowError;

/// The maximum length of a rejected JID in a report.
const QUOTED_CHARS: usize = 100;

pub fn text<'a>(field: &str, bytes: &'a [u8]) -> Result<&'a str, RowError> {
    std::str::from_utf8(bytes).map_err(|_| RowError::NotUtf8(field.to_owned()))
}

pub fn jid(text: &str) -> Result<Jid, RowError> {
    Jid::parse(text).map_err(|cause| invalid_jid(text, cause))
}

pub fn bare_jid(text: &str) -> Result<BareJid, RowError> {
    let jid = jid(text)?;
    if jid.resource().is_some() {
        return Err(RowError::HasResource(jid));
    }
    Ok(jid.bare())
}

/// Joins the parts of a bare JID. An empty `local` yields the domain's JID.
pub fn jid_of(local: &str, domain: &str) -> Result<BareJid, RowError> {
    if local.is_empty() {
        bare_jid(domain)
    } else {
        bare_jid(&format!("{local}@{domain}"))
    }
}

/// Parses an element. Servers store stanzas without `xmlns`, so the default is `jabber:client`.
pub fn element(xml: &[u8]) -> Result<Element, RowError> {
    Element::parse_trusted_with_default(xml, ns::CLIENT)
        .map_err(|error| RowError::Xml(Box::new(error)))
}

fn invalid_jid(text: &str, cause: JidError) -> RowError {
    let text = text.chars().take(QUOTED_CHARS).collect();
    RowError::Jid { text, cause }
}

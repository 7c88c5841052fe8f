//! Entity Capabilities (XEP-0115) that request the PEP events (XEP-0163) of one node.

pub const NODE: &str = "urn:example:load";
const VER: &str = "zi34GHTZKH+PSVZqmb6pBrD6APQ=";
const INFO: &str =
    "<identity category='client' type='bot'/><feature var='urn:example:load+notify'/>";

pub fn presence() -> String {
    format!(
        "<presence><c xmlns='http://jabber.org/protocol/caps' hash='sha-1' node='load' ver='{VER}'/></presence>"
    )
}

/// Returns the disco#info payload if `query` requests these capabilities.
pub fn info(query: &[u8]) -> Option<String> {
    memchr::memmem::find(query, VER.as_bytes())?;
    Some(format!(
        "<query xmlns='http://jabber.org/protocol/disco#info' node='load#{VER}'>{INFO}</query>"
    ))
}

//! The Entity Capabilities (XEP-0115) of a mobile app.

use std::sync::LazyLock;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use sha1::{Digest, Sha1};

use super::scan;

const NODE: &str = "urn:example:load:phone";
/// Sorted, as the hash requires (XEP-0115, section 5.1).
const FEATURES: &[&str] = &[
    "eu.siacs.conversations.axolotl.devicelist+notify",
    "http://jabber.org/protocol/caps",
    "http://jabber.org/protocol/chatstates",
    "http://jabber.org/protocol/disco#info",
    "http://jabber.org/protocol/muc",
    "http://jabber.org/protocol/nick+notify",
    "jabber:x:conference",
    "jabber:x:oob",
    "urn:xmpp:avatar:metadata+notify",
    "urn:xmpp:bookmarks:1+notify",
    "urn:xmpp:chat-markers:0",
    "urn:xmpp:jingle:1",
    "urn:xmpp:mds:displayed:0+notify",
    "urn:xmpp:message-correct:0",
    "urn:xmpp:ping",
    "urn:xmpp:receipts",
];

static VER: LazyLock<String> = LazyLock::new(|| {
    let text = format!("client/phone//Phone<{}<", FEATURES.join("<"));
    BASE64.encode(Sha1::digest(text))
});

/// Returns the element that announces the capabilities in a presence.
pub fn element() -> String {
    let ver = &*VER;
    format!("<c xmlns='http://jabber.org/protocol/caps' hash='sha-1' node='{NODE}' ver='{ver}'/>")
}

/// Returns the disco#info payload if `query` requests these capabilities.
pub fn info(query: &[u8]) -> Option<String> {
    scan::contains(query, NODE).then(|| {
        format!(
            "<query xmlns='http://jabber.org/protocol/disco#info' node='{NODE}#{}'>\
             <identity category='client' type='phone' name='Phone'/><feature var='{}'/></query>",
            *VER,
            FEATURES.join("'/><feature var='")
        )
    })
}

#[cfg(test)]
mod tests {
    #[test]
    fn features_are_sorted() {
        assert!(super::FEATURES.is_sorted());
    }
}

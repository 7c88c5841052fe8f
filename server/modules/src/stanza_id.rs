//! Unique and Stable Stanza IDs (XEP-0359): removes forged ids. Only the server assigns ids for an
//! account, so an id that claims to be one is removed from every type of message
//! (delivery: one-stanza-id). Genuine ids are added when a message is saved.

use std::sync::Arc;

use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use meerkat_router::{Router, StanzaIds};
use xmpp_core::{BareJid, Jid, Kind, Stanza, ns};

pub struct StanzaId;

impl Module for StanzaId {
    fn name(&self) -> &'static str {
        "stanza_id"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self);
        registry.feature(ns::STANZA_ID, Scope::Account);
    }
}

impl OnSent for StanzaId {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        _: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if has_id(&routed.stanza)
            && let Some(sender) = routed.stanza.from.as_ref().map(Jid::bare)
        {
            remove_forged(&mut routed.stanza, &sender);
        }
        MaybeReady::Now(Verdict::Pass)
    }
}

impl OnReceived for StanzaId {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        _: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if !has_id(&routed.stanza) {
            return MaybeReady::Now(Verdict::Pass);
        }
        // A stanza without `to` is addressed to the sender's own account.
        let recipient = routed
            .stanza
            .to
            .as_ref()
            .or(routed.stanza.from.as_ref())
            .map(Jid::bare);
        if let Some(recipient) = recipient {
            remove_forged(&mut routed.stanza, &recipient);
        }
        MaybeReady::Now(Verdict::Pass)
    }
}

fn has_id(stanza: &Stanza) -> bool {
    stanza.kind == Kind::Message && stanza.payload.has("stanza-id", ns::STANZA_ID)
}

/// Removes the ids that claim to be from `account` (XEP-0359 section 5, second rule). Other
/// entities' ids and `<origin-id/>` are kept.
fn remove_forged(stanza: &mut Stanza, account: &BareJid) {
    StanzaIds::replace(stanza, account, None);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_ids_forged_for_the_account_are_removed() {
        let xml = "<message type='groupchat'><body>x</body>\
            <stanza-id xmlns='urn:xmpp:sid:0' id='1' by='ROMEO@Example.com'/>\
            <stanza-id xmlns='urn:xmpp:sid:0' id='2' by='romeo@example.com/x'/>\
            <stanza-id xmlns='urn:xmpp:sid:0' id='3' by='room@example.com'/>\
            <stanza-id xmlns='urn:xmpp:sid:0' id='4'/>\
            <stanza-id xmlns='urn:other' id='5' by='romeo@example.com'/>\
            <origin-id xmlns='urn:xmpp:sid:0' id='6'/>\
            <stanza-id xmlns='urn:xmpp:sid:0' id='7' by='romeo@example.com'/></message>";
        let account = BareJid::parse("romeo@example.com").unwrap();
        let mut stanza = Stanza::read_trusted(xml.as_bytes()).unwrap();
        remove_forged(&mut stanza, &account);
        let left = stanza
            .payload
            .children()
            .filter(|child| child.name != "body");
        let ids: Vec<String> = left
            .map(|child| child.element().attribute("id").unwrap().to_owned())
            .collect();
        assert_eq!(ids, ["2", "3", "4", "5", "6"]);
        assert_eq!(
            stanza.payload.text_of("body", ns::CLIENT).as_deref(),
            Some("x")
        );
    }
}

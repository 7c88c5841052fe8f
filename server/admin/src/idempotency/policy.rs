//! Decides how each stanza uses a key.

use meerkat_router::Router;
use meerkat_services::conversation::reference::may_be_retraction;
use xmpp_core::{Kind, Stanza, Type, ns};

/// Returns whether the router or a room stores the key of this stanza.
pub fn can_carry_key(stanza: &Stanza, router: &Router) -> bool {
    let (Kind::Message, Some(to)) = (stanza.kind, &stanza.to) else {
        return false;
    };
    let domain = to.domain();
    if router.is_served(domain) || !router.is_ours(domain) || router.is_component(domain) {
        return true;
    }
    let payload = &stanza.payload;
    router.has_rooms_at(domain)
        && stanza.type_ == Type::Groupchat
        && to.is_bare()
        && (payload.has("body", ns::CLIENT) || !payload.has("subject", ns::CLIENT))
        && !may_be_retraction(stanza)
}

/// Returns whether a hook writes to the store for this message (delivery: saved-first).
pub fn has_effect_before_save(stanza: &Stanza) -> bool {
    may_be_retraction(stanza) || stanza.payload.children().any(|it| it.name == "displayed")
}

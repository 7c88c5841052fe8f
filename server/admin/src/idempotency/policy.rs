//! Decides how each command and stanza uses a key.

use meerkat_router::Router;
use meerkat_services::archive::reference::may_be_retraction;
use xmpp_core::{Kind, Stanza, Type, ns};

use crate::invocation::Invocation;
use crate::rule::{Effect, Rule};

/// Commands of these categories must work without the store, or only set a value and return it. That
/// value is private, and must not outlive its account.
const IGNORING_CATEGORIES: [&str; 4] = ["cluster/", "server/", "private/", "vcard/"];

/// The commands whose handlers call `Admin::key_for` before they send.
const MESSAGE_COMMANDS: [&str; 9] = [
    "stanza/sendMessage",
    "stanza/sendMessageHeadLine",
    "stanza/sendStanza",
    "message/edit",
    "muc/inviteUser",
    "muc/sendMessageToRoom",
    "muc/sendSystemMessage",
    "muc_light/sendMessageToRoom",
    "muc_light/sendSystemMessage",
];

/// Returns whether a key has an effect on the command. Others ignore it.
pub fn uses_key(rule: &Rule) -> bool {
    let is_in = |category: &&str| rule.command.starts_with(category);
    matches!(rule.effect, Effect::Change | Effect::Send) && !IGNORING_CATEGORIES.iter().any(is_in)
}

pub fn saves_key_with_message(call: &Invocation) -> bool {
    MESSAGE_COMMANDS.contains(&call.name.as_str())
}

/// Returns whether a retry may run the command again after an attempt with an unknown outcome.
pub fn is_repeatable(call: &Invocation) -> bool {
    call.rule.is_some_and(|rule| rule.effect == Effect::Change)
        && !saves_key_with_message(call)
        && call.name != "account/announce"
}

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

//! MUC Light's notifications in the inbox. As in MongooseIM, only a change of the account's own
//! affiliation counts as a message.

use meerkat_router::storable::LIGHT_AFFILIATIONS;
use xmpp_core::{BareJid, Element, Jid, Stanza};

/// Only archives that were imported from MongooseIM have these notifications.
const LIGHT_CONFIGURATION: &str = "urn:xmpp:muclight:0#configuration";

/// Returns whether the stanza is a notification that does not name the account.
pub fn is_notice(stanza: &Stanza, account: &BareJid) -> bool {
    if stanza.from.as_ref().is_none_or(Jid::is_full) {
        return false;
    }
    match stanza.payload.get("x", LIGHT_AFFILIATIONS) {
        Some(changes) => changes
            .elements()
            .all(|user| user.content() != account.as_str()),
        None => stanza.payload.has("x", LIGHT_CONFIGURATION),
    }
}

/// MUC Light archives one notification with all affiliation changes, but sends a new member only
/// its own. The inbox shows the notification as the member received it.
pub fn keep_own_affiliation(stanza: &mut Stanza, account: &BareJid) {
    let Some(all) = stanza.payload.get("x", LIGHT_AFFILIATIONS) else {
        return;
    };
    let own = all
        .elements()
        .filter(|child| child.name() != "user" || child.content() == account.as_str());
    let own = Element::new("x", LIGHT_AFFILIATIONS).children(own.cloned());
    if own.find("user", LIGHT_AFFILIATIONS).is_some() {
        stanza
            .payload
            .retain(|child| child.ns != LIGHT_AFFILIATIONS);
        stanza.payload.push(&own);
    }
}

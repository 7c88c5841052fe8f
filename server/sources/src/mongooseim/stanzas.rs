//! Rebuilds the XML that MongooseIM stores in parts.

use meerkat_base::time::Clock;
use xmpp_core::{Element, Jid, forms};

use crate::RowError;
use crate::erlang::{Field, Term};
use crate::record::{AccountData, PushRegistration};

const PUBLISH_OPTIONS: &str = "http://jabber.org/protocol/pubsub#publish-options";

/// Sets the addresses, which a stored message may lack. The recipient keeps its resource.
pub fn addressed(mut message: Element, from: &Jid, to: &Jid) -> Element {
    message.set_attribute("from", from.as_str());
    let stored = message.attribute("to").and_then(|to| Jid::parse(to).ok());
    if stored.is_none_or(|stored| stored.bare_str() != to.bare_str()) {
        message.set_attribute("to", to.as_str());
    }
    message
}

/// Returns whether the lifetime of an offline message (XEP-0023) has ended.
pub fn is_expired(expiry_micros: Option<u64>) -> bool {
    expiry_micros.is_some_and(|expiry| expiry / 1000 < Clock::System.now())
}

/// `form` has one value for each field of the publish options, and no `FORM_TYPE`.
pub fn push_registration(
    service: Jid,
    node: &str,
    form: Field<'_>,
) -> Result<AccountData, RowError> {
    if !matches!(form.term, Term::Map(_) | Term::List(_)) {
        return Err(form.unexpected("a form"));
    }
    let mut options = None;
    for (name, value) in form.term.pairs() {
        let field = forms::text_field(&form.part(name).text()?, "", form.part(value).text()?);
        options
            .get_or_insert_with(|| forms::form("submit", PUBLISH_OPTIONS))
            .push(field);
    }
    let node = (!node.is_empty()).then(|| node.to_owned());
    Ok(AccountData::Push(PushRegistration {
        service,
        node,
        options,
    }))
}

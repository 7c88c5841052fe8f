//! IQs to occupants, passed on so that neither side learns the other's real JID (XEP-0045 section 17.4).

use std::sync::Arc;

use xmpp_core::{Element, Jid, Stanza, StanzaError, Type, ns};

use super::{Rooms, busy};
use crate::router::Router;
use crate::router::hooks::{IqResult, RoutedStanza};

impl Rooms {
    /// `from` is the requester's occupant JID, and `to` the real JID of the occupant that is asked.
    pub(super) async fn relay(&self, routed: RoutedStanza, from: Jid, to: Jid, router: &Arc<Router>) {
        let Ok(permit) = self.relays.clone().try_acquire_owned() else {
            return router.reply(&routed, Err(busy("too many requests wait for occupants"))).await;
        };
        let router = router.clone();
        tokio::spawn(async move {
            let is_pep = reads_pep(&routed.stanza);
            let to = if is_pep { to.to_bare() } else { to };
            let answer =
                router.send_and_wait(routed.stanza.clone().with_from(from).with_to(to.clone())).await;
            drop(permit);
            let result = match answer.ok_or_else(StanzaError::remote_server_timeout).and_then(result_of) {
                Ok(Some(published)) if is_pep => anonymized(published, &to).map(Some),
                other => other,
            };
            router.reply(&routed, result).await;
        });
    }
}

/// PEP items (XEP-0163) and the vCard4 (XEP-0292) belong to the account, not to its client. The request reaches the account
/// from an occupant JID, which may read open nodes only.
fn reads_pep(iq: &Stanza) -> bool {
    let asks_for_items = |pubsub: Element| pubsub.find("items", ns::PUBSUB).is_some();
    iq.type_ == Type::Get
        && (iq.payload.has_ns(ns::VCARD4) || iq.payload.get("pubsub", ns::PUBSUB).is_some_and(asks_for_items))
}

fn result_of(answer: Stanza) -> IqResult {
    match answer.error() {
        // The text may name the other occupant's server.
        Some(error) => Err(StanzaError { by: None, text: None, address: None, ..error }),
        None => Ok(answer.payload.first().map(|child| child.element())),
    }
}

/// Removes the `publisher` of each item, and withholds whatever still contains the account's JID, such as a post that names
/// its author.
fn anonymized(answer: Element, account: &Jid) -> Result<Element, StanzaError> {
    let in_uri = account.as_str().replace('@', "%40");
    let hides_account = |element: &Element| {
        let xml = element.to_xml().to_lowercase();
        !xml.contains(account.as_str()) && !xml.contains(&in_uri)
    };
    let without_publisher = |item: &Element| {
        Element::new("item", ns::PUBSUB)
            .attr_opt("id", item.attribute("id"))
            .children(item.elements().cloned())
    };
    let answer = match answer.find("items", ns::PUBSUB) {
        Some(items) => Element::new("pubsub", ns::PUBSUB)
            .child(
                Element::new("items", ns::PUBSUB)
                    .attr_opt("node", items.attribute("node"))
                    .children(items.elements().map(without_publisher).filter(hides_account)),
            )
            .children(answer.find("set", ns::RSM).cloned()),
        None => answer,
    };
    Some(answer).filter(hides_account).ok_or_else(StanzaError::service_unavailable)
}

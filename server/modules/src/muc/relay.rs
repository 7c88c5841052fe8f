//! Relays IQs to occupants so that neither side learns the other's real JID (XEP-0045
//! section 17.4).

use std::sync::Arc;

use meerkat_base::percent;
use meerkat_base::task::Task;
use meerkat_router::Router;
use meerkat_router::hooks::{IqResult, RoutedStanza};
use xmpp_core::{Element, Jid, Stanza, StanzaError, Type, ns};

use super::{Rooms, temporary_error};

impl Rooms {
    /// Relays an IQ and its reply. `from` is the requester's occupant JID, and `to` is the real JID
    /// of the target occupant.
    pub(super) async fn relay(
        &self,
        routed: RoutedStanza,
        from: Jid,
        to: Jid,
        router: &Arc<Router>,
    ) {
        let Ok(permit) = self.relays.clone().try_acquire_owned() else {
            return router
                .reply(
                    &routed,
                    Err(temporary_error(
                        "too many requests to occupants are pending",
                    )),
                )
                .await;
        };
        let is_pep = reads_pep(&routed.stanza);
        let is_filtered =
            is_pep || (routed.stanza.payload.has_ns(ns::VCARD) && !self.is_non_anonymous(&from));
        let router = router.clone();
        Task::isolated("relayed request").spawn(async move {
            let to = if is_pep { to.to_bare() } else { to };
            let answer = router
                .send_and_wait(routed.stanza.clone().with_from(from).with_to(to.clone()))
                .await;
            drop(permit);
            let result = match answer
                .ok_or_else(StanzaError::remote_server_timeout)
                .and_then(result_of)
            {
                Ok(Some(published)) if is_filtered => anonymized(published, &to).map(Some),
                other => other,
            };
            router.reply(&routed, result).await;
        });
    }

    fn is_non_anonymous(&self, occupant: &Jid) -> bool {
        let replica = self.replicas.lock().get(&occupant.bare()).cloned();
        replica.is_some_and(|replica| replica.state.lock().is_non_anonymous())
    }
}

/// Returns whether the IQ requests PEP items (XEP-0163) or the vCard4 (XEP-0292), which belong to
/// the account rather than its client. The request reaches the account from an occupant JID, which
/// may read only open nodes.
fn reads_pep(iq: &Stanza) -> bool {
    let asks_for_items = |pubsub: Element| pubsub.find("items", ns::PUBSUB).is_some();
    iq.type_ == Type::Get
        && (iq.payload.has_ns(ns::VCARD4)
            || iq
                .payload
                .get("pubsub", ns::PUBSUB)
                .is_some_and(asks_for_items))
}

fn result_of(answer: Stanza) -> IqResult {
    match answer.error() {
        // The text may name the other occupant's server.
        Some(error) => Err(StanzaError {
            by: None,
            text: None,
            address: None,
            ..error
        }),
        None => Ok(answer.payload.first().map(|child| child.element())),
    }
}

/// Removes the `publisher` of each item and the JID in a vCard, and withholds anything that still
/// contains the account's JID, such as a post that names its author.
fn anonymized(answer: Element, account: &Jid) -> Result<Element, StanzaError> {
    let without_publisher = |item: &Element| {
        Element::new("item", ns::PUBSUB)
            .attr_opt("id", item.attribute("id"))
            .children(
                item.elements()
                    .map(|payload| without_own_jid(payload, account)),
            )
    };
    let answer = match answer.find("items", ns::PUBSUB) {
        Some(items) => Element::new("pubsub", ns::PUBSUB)
            .child(
                Element::new("items", ns::PUBSUB)
                    .attr_opt("node", items.attribute("node"))
                    .children(
                        items
                            .elements()
                            .map(without_publisher)
                            .filter(|item| !reveals(item, account)),
                    ),
            )
            .children(answer.find("set", ns::RSM).cloned()),
        None => without_own_jid(&answer, account),
    };
    Some(answer)
        .filter(|answer| !reveals(answer, account))
        .ok_or_else(StanzaError::service_unavailable)
}

/// Removes only the vCard properties that name the account, so that the photo and nickname are
/// still returned.
fn without_own_jid(payload: &Element, account: &Jid) -> Element {
    if ![ns::VCARD, ns::VCARD4].contains(&payload.ns()) {
        return payload.clone();
    }
    let is_kept =
        |property: &&Element| property.name() != "JABBERID" && !reveals(property, account);
    Element::new(payload.name(), payload.ns()).children(payload.elements().filter(is_kept).cloned())
}

/// Returns whether the JID occurs in the element, ignoring case, either literally or
/// percent-encoded as in a URI (RFC 5122 section 2.2).
fn reveals(element: &Element, account: &Jid) -> bool {
    let xml = element.to_xml();
    let is_in = |text: &str| text.to_lowercase().contains(account.as_str());
    let words = xml.split(|letter: char| letter.is_whitespace() || "<>'\"".contains(letter));
    is_in(&xml)
        || words
            .filter(|word| word.contains('%'))
            .filter_map(percent::decode)
            .any(|word| is_in(&word))
}

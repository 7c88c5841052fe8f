//! A client publishes its read position (XEP-0490) with every marker that it sends. This is the only
//! IQ that overlaps other stanzas of its session, so that they share a commit
//! (delivery: sender-order). No message depends on it, and repeating it changes nothing.

use std::sync::Arc;

use xmpp_core::{Jid, Kind, Stanza, Type, ns};

use crate::Router;
use crate::hooks::{RoutedStanza, Sender};
use crate::session::{OverlapKind, Session};

/// The first two tags of the request, in canonical form.
const PUBSUB: &[u8] = b"<pubsub xmlns='http://jabber.org/protocol/pubsub'>";
const PUBLISH: &[u8] = b"<publish node='urn:xmpp:mds:displayed:0'>";

impl Router {
    /// Returns whether the stanza may be passed to [`Router::submit_overlapping`].
    pub fn may_overlap(&self, session: &Session, stanza: &Stanza) -> bool {
        is_own_read_position(stanza, &session.jid) && !self.is_unverified(session, self.now())
    }

    /// Like [`Router::submit`], but routes the stanza in another task, which also counts it.
    pub async fn submit_overlapping(self: &Arc<Self>, session: &Arc<Session>, stanza: Stanza) {
        let mut routed = self.begin(stanza, Sender::Session(session.clone()));
        routed.overlaps = true;
        let (router, account) = (self.clone(), session.jid.bare());
        routed.deferral = self.deferred_writes.defer(account.as_str());
        let route = Box::pin(async move {
            let received_at = routed.received_at;
            router.sent(routed, &account).await;
            router.metrics.routed(received_at.elapsed());
        });
        let sender = session.clone();
        let write = Box::pin(async move {
            sender.respond(route).await;
        });
        session.spawn_overlap(OverlapKind::Stanza, write).await;
    }
}

impl RoutedStanza {
    /// Waits for the earlier stanzas that this one overlaps, if any. Returns false if it must get no
    /// response, because its client will send it again.
    pub async fn until_turn(&self) -> bool {
        let Some(session) = self.session().filter(|_| self.overlaps) else {
            return true;
        };
        session.inbound.until_turn_of_overlap().await;
        !session.inbound.is_abandoned()
    }
}

/// Returns whether the stanza may be routed while an earlier read position is being written. If that
/// write ends in doubt, `h` counts neither, so this holds only for receipts and markers, whose
/// repetition no user sees.
pub fn may_overtake_read_position(stanza: &Stanza) -> bool {
    let payload = &stanza.payload;
    stanza.kind == Kind::Message
        && (payload.has("displayed", ns::CHAT_MARKERS)
            || payload.has("received", ns::CHAT_MARKERS)
            || payload.has("received", ns::RECEIPTS))
        && !payload
            .children()
            .any(|child| matches!(child.name, "body" | "encrypted") || child.ns == ns::DISPLAYED)
}

fn is_own_read_position(stanza: &Stanza, sender: &Jid) -> bool {
    let to = stanza.to.as_ref();
    (stanza.kind, stanza.type_) == (Kind::Iq, Type::Set)
        && to.is_none_or(|to| to.as_str() == sender.bare_str())
        && stanza.payload.first().is_some_and(|query| {
            let content = query.raw().strip_prefix(PUBSUB);
            content.is_some_and(|content| content.trim_ascii_start().starts_with(PUBLISH))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_publish_of_the_own_read_position_overlaps() {
        let sender = Jid::parse("juliet@localhost/balcony").unwrap();
        let overlaps = |to: &str, action: &str, node: &str| {
            let xml = format!(
                r#"<iq type="set" id="p" {to}> <pubsub xmlns="{0}">
                   <{action} xmlns="{0}" node="{node}" ><item/></{action}></pubsub></iq>"#,
                ns::PUBSUB
            );
            is_own_read_position(&Stanza::read_trusted(xml.as_bytes()).unwrap(), &sender)
        };
        assert!(overlaps("", "publish", ns::DISPLAYED));
        assert!(overlaps("to='juliet@localhost'", "publish", ns::DISPLAYED));
        assert!(!overlaps(
            "to='juliet@localhost/a'",
            "publish",
            ns::DISPLAYED
        ));
        assert!(!overlaps("to='romeo@localhost'", "publish", ns::DISPLAYED));
        assert!(!overlaps("", "retract", ns::DISPLAYED));
        assert!(!overlaps("", "publish", ns::BOOKMARKS));
    }
}

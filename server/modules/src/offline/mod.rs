//! Offline messages (XEP-0160, with the hints of XEP-0334).
//!
//! The hook marks eligible messages for the recipient's offline queue. If messages are saved before
//! delivery, this also causes them to be saved for recipients who are online.

pub mod retrieval;

use std::sync::Arc;

use arc_swap::ArcSwap;
use cluster::Presence;
use meerkat_config::Config;
use meerkat_router::boundary::Authority;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    AnswerIq, Iq, IqResult, MaybeReady, OnReceived, RoutedStanza, Verdict,
};
use meerkat_router::observer::is_consumer;
use meerkat_router::quota::{MessageClass, OfflineQuota, QueueTallies};
use meerkat_router::storable::is_queued;
use meerkat_router::{Router, offline_queue_full_error, retry_later_error};
use meerkat_storage::{AccountNumber, StoreFut};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{Stanza, ns};

use crate::push::is_shown_to_user;
use retrieval::FLEXIBLE_OFFLINE;

pub struct Offline {
    live: Arc<ArcSwap<Config>>,
    quota: Arc<OfflineQuota>,
    tallies: QueueTallies,
}

impl Offline {
    pub fn new(live: Arc<ArcSwap<Config>>) -> Offline {
        Offline {
            live,
            quota: Arc::default(),
            tallies: QueueTallies::new(class_of),
        }
    }
}

impl Module for Offline {
    fn name(&self) -> &'static str {
        "offline"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_received(self.clone());
        registry.feature(ns::OFFLINE, Scope::Both);
        registry.feature(FLEXIBLE_OFFLINE, Scope::Both);
        registry.answer_iq(FLEXIBLE_OFFLINE, Scope::Account, self);
    }
}

impl AnswerIq for Offline {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        MaybeReady::later(retrieval::answer(iq, router))
    }
}

impl OnReceived for Offline {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let Some(recipient) = routed
            .recipient
            .as_ref()
            .filter(|recipient| !recipient.is_guest() && is_queued(&routed.stanza))
        else {
            return MaybeReady::Now(Verdict::Pass);
        };
        let number = recipient.number;
        let jid = recipient.jid.clone();
        routed.owner(number).role.waits = true;
        let entries = router.cluster().find(&jid);
        let addressed =
            |entry: &cluster::Entry| routed.stanza.to.as_ref().is_some_and(|to| *to == entry.jid);
        // A removal has freed a stored message, so its notice is exempt from the limit.
        if routed.authority == Authority::Removal
            || entries
                .iter()
                .any(|e| e.presence == Presence::Willing || addressed(e) || is_consumer(e))
        {
            MaybeReady::Now(Verdict::Pass)
        } else {
            MaybeReady::later(self.reserve_slot(number, routed, router))
        }
    }
}

impl Offline {
    /// Reserves a slot in the offline queue. If the queue is full, the sender gets an error
    /// (section 2).
    async fn reserve_slot(
        &self,
        owner: AccountNumber,
        routed: &mut RoutedStanza,
        router: &Router,
    ) -> Verdict {
        let limit = u64::from(self.live.load().limits.offline_messages);
        let store = router.store();
        let mut slot = self
            .quota
            .take(owner, limit, || store.estimate_queued(owner))
            .await;
        // Only a queue that has reached the limit as a whole is counted by class.
        if matches!(slot, Ok(None)) {
            let class = class_of(&routed.stanza);
            let count =
                || -> StoreFut<'_, u64> { Box::pin(self.tallies.count(owner, class, store)) };
            slot = Box::pin(self.quota.take(owner, limit, count)).await;
        }
        match slot {
            Ok(Some(position)) => {
                routed.reservation = Some(Box::new(position));
                Verdict::Pass
            }
            Ok(None) => {
                router.metrics().limit_reached(LimitKind::OfflineMessages);
                routed.is_offline_queue_full = true;
                Verdict::Refuse(offline_queue_full_error())
            }
            Err(_) => Verdict::Refuse(retry_later_error()),
        }
    }
}

fn class_of(stanza: &Stanza) -> MessageClass {
    let mut children = stanza.payload.children();
    if !is_shown_to_user(stanza) && children.any(|child| is_signal(child.name, child.ns)) {
        MessageClass::Signal
    } else {
        MessageClass::Content
    }
}

fn is_signal(name: &str, namespace: &str) -> bool {
    match namespace {
        ns::RECEIPTS => name == "received",
        ns::CHAT_MARKERS => name != "markable",
        ns::REACTIONS | ns::OMEMO | ns::OMEMO_LEGACY => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests;

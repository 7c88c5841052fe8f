//! Blocking Command (XEP-0191).
//!
//! Stanzas to or from a blocked JID are rejected before they are saved
//! (delivery: blocked-before-saving), and each side sees the other as unavailable. Privacy lists
//! (XEP-0016) share their data and their enforcement with the block list. Spam reports (XEP-0377)
//! arrive in block requests.
//!
//! A block also hides earlier offline messages, the chat in the inbox, and PubSub items that name
//! the blocked JID as their publisher. The blocked JID's invitations, requests for registration or
//! voice, and changes to the user's PubSub subscriptions do not reach the user either.
//!
//! A session's active list replaces the default list for that session. Subscription requests, room
//! invitations, push notifications, access to PEP nodes and IQs to the bare JID always follow the
//! default list.

mod filter;
mod leaving;
mod list;
mod privacy;
mod reports;

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::Config;
use meerkat_router::Router;
use meerkat_router::boundary::Boundary;
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{
    AnswerIq, Iq, IqResult, MaybeReady, OnReceived, OnSent, OnSession, RoutedStanza, Verdict,
};
use meerkat_router::session::{Session, Wants};
use xmpp_core::{Jid, StanzaError, ns};

pub use privacy::PrivacyModule;
pub use privacy::xml::list as privacy_query;
pub use privacy::xml::read_rule as read_privacy_rule;

pub struct Blocking {
    live: Arc<ArcSwap<Config>>,
    reports: reports::Reports,
    leave_requests: leaving::LeaveRequests,
}

impl Blocking {
    pub fn new(live: Arc<ArcSwap<Config>>) -> Blocking {
        Blocking {
            live,
            reports: reports::Reports::default(),
            leave_requests: leaving::LeaveRequests::default(),
        }
    }
}

impl Module for Blocking {
    fn name(&self) -> &'static str {
        "blocking"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self.clone());
        registry.on_session(self.clone());
        registry.feature(ns::BLOCKING, Scope::Both);
        for feature in reports::FEATURES {
            registry.feature(feature, Scope::Both);
        }
        registry.answer_iq(ns::BLOCKING, Scope::Account, self);
    }
}

impl OnSent for Blocking {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        MaybeReady::Now(match &routed.sender_account {
            Some(account) if account.has_filters() && routed.is_subject_to(Boundary::BlockList) => {
                filter::outbound(account, routed, &self.leave_requests, router)
            }
            _ => Verdict::Pass,
        })
    }
}

impl OnReceived for Blocking {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        MaybeReady::Now(match &routed.recipient {
            Some(account) if account.has_filters() && routed.is_subject_to(Boundary::BlockList) => {
                filter::inbound(account, &routed.stanza, router)
            }
            _ => Verdict::Pass,
        })
    }
}

impl OnSession for Blocking {
    fn on_missed_push<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        if let Some((pushed, now)) = session.begin_blocks() {
            list::push_changes(session, &pushed.blocked, &now.blocked, router);
        }
        MaybeReady::Now(())
    }

    /// Returns the block list as last pushed to the client.
    fn on_transfer_out(&self, session: &Session) -> Option<String> {
        let known = session
            .pushed_blocks()
            .filter(|_| session.wants(Wants::Blocklist))?;
        Some(
            known
                .blocked
                .iter()
                .map(Jid::as_str)
                .collect::<Vec<_>>()
                .join("\n"),
        )
    }

    fn on_transfer_in(&self, session: &Arc<Session>, known: Option<&str>, router: &Arc<Router>) {
        if let (Some(known), Some((_, now))) = (known, session.begin_blocks()) {
            let known: Vec<Jid> = known
                .lines()
                .filter_map(|jid| Jid::parse(jid).ok())
                .collect();
            list::push_changes(session, &known, &now.blocked, router);
        }
    }
}

impl AnswerIq for Blocking {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let account = match iq.own(StanzaError::forbidden()) {
            Ok(account) => account,
            Err(error) => return MaybeReady::Now(Err(error)),
        };
        let limit = self.live.load().limits.block_list_items;
        match (iq.is_set, iq.query.name()) {
            (false, "blocklist") => MaybeReady::later(list::get(account, iq, router)),
            (true, "block") => MaybeReady::later(async move {
                list::block(account, &iq.query, limit, router).await?;
                self.reports
                    .submit(account, &iq.query, &self.live.load_full(), router)
                    .await;
                Ok(None)
            }),
            (true, "unblock") => MaybeReady::later(list::unblock(account, &iq.query, router)),
            _ => MaybeReady::Now(Err(StanzaError::bad_request())),
        }
    }
}

#[cfg(test)]
mod tests;

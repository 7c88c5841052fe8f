//! Admission of stanzas to and from remote servers and components: whether they are allowed, and
//! whether they are saved first (delivery: confirmed-or-bounced). The parent module passes them to
//! their stream.

use std::num::NonZeroUsize;
use std::sync::Arc;

use ahash::HashSet;
use cluster::Presence;
use lru::LruCache;
use meerkat_base::time::Millis;
use meerkat_config::Policy;
use meerkat_storage::AccountNumber;
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use xmpp_core::{Condition, ErrorType, Jid, Kind, Stanza, StanzaError, Type};

use super::destination::{component_account, route_address};
use super::{Federation, Receipt, component_unavailable_error};
use crate::commit::PendingStanza;
use crate::hooks::{RoutedStanza, Sender, Verdict};
use crate::session::Delivery;
use crate::storable::is_queued;
use crate::{Handled, is_in_doubt, retry_later_error, until_handled};

const HOUR: Millis = 3_600_000;
/// Maximum number of accounts that the new-domain rate limit tracks.
const COUNTED_ACCOUNTS: NonZeroUsize = NonZeroUsize::new(4_096).unwrap();

/// State of the new-domain rate limit: for each account, the start of its hour and the hashes of
/// the routes that it has opened since.
pub struct NewDomains(Mutex<LruCache<AccountNumber, (Millis, HashSet<u64>)>>);

impl Default for NewDomains {
    fn default() -> NewDomains {
        NewDomains(Mutex::new(LruCache::new(COUNTED_ACCOUNTS)))
    }
}

impl Federation<'_> {
    /// Returns the address of the route from our domain `from` to the non-local domain `to`, or an
    /// error that explains why there is none.
    pub fn find_route(self, from: &str, to: &str) -> Result<Jid, StanzaError> {
        let config = self.config();
        let not_found = |why: &str| {
            StanzaError::remote_server_not_found()
                .with_text(format!("{to} cannot be reached: {why}"))
        };
        if let Some(component) = config.component(to) {
            return component_account(&component.name)
                .map(Jid::from)
                .ok_or_else(component_unavailable_error);
        }
        if !self.is_enabled() {
            return Err(not_found("federation is disabled on this server"));
        }
        if config.s2s.policy(to) == Policy::Refuse {
            return Err(refused_by_policy(to));
        }
        // Never relay, and never query DNS for one of this server's own names.
        if !self.router.is_ours(from)
            || self.router.service(to).is_some()
            || self.router.domains.load().is_disabled(to)
        {
            return Err(not_found("the domain is not in service"));
        }
        if from == "localhost"
            && !config.s2s.private_addresses
            && config.s2s.addresses(to).is_none()
        {
            return Err(not_found("remote servers cannot reply to localhost"));
        }
        route_address(from, to).ok_or_else(|| not_found("there is no such domain"))
    }

    /// Routes a stanza from a remote server or a component. Its stream has validated its addresses.
    pub(super) async fn submit(self, stanza: Stanza, receipt: Receipt) {
        // A reply that passes from a component to a remote server has an ID chosen by that server.
        let is_for_us = || {
            stanza
                .to
                .as_ref()
                .is_some_and(|to| self.router.is_ours(to.domain()))
        };
        if stanza.kind == Kind::Iq && is_for_us() && self.router.take_answer(&stanza) {
            return;
        }
        let mut routed = self.router.begin(stanza, Sender::Remote(receipt));
        if self.router.may_be_outdated(&routed)
            && (Box::pin(self.router.refuse_if_outdated(&routed)).await).is_some()
        {
            return;
        }
        for hook in &self.router.modules().incoming {
            match hook.on_received(&mut routed, self.router).get().await {
                Verdict::Pass => {}
                Verdict::Done | Verdict::Drop => return,
                Verdict::Refuse(error) => {
                    self.router.refuse(&routed, &error);
                    return;
                }
            }
        }
        self.router.receive(routed).await;
    }

    /// Routes a stanza to a domain that is neither served nor a service.
    pub(crate) async fn route_stanza(self, mut routed: Box<RoutedStanza>, to: Jid) -> Handled {
        for hook in &self.router.modules().outgoing {
            if let Verdict::Refuse(error) = hook.on_sent(&mut routed, self.router).get().await {
                return self.router.refuse(&routed, &error);
            }
        }
        let address = match self.admit_to_route(&mut routed, &to).await {
            Ok(address) => address,
            Err(error) => {
                if let (Condition::PolicyViolation, Some(sentence)) = (error.condition, &error.text)
                    && self
                        .state()
                        .last_refusal
                        .lock()
                        .replace(sentence.clone())
                        .as_ref()
                        != Some(sentence)
                {
                    tracing::info!("{sentence}");
                }
                return self
                    .router
                    .archive_for_sender(routed, Verdict::Refuse(error))
                    .await;
            }
        };
        if !routed.owners.is_empty() || routed.key.is_some() || !routed.is_in_order() {
            return self
                .router
                .commit(PendingStanza::for_route(routed, address))
                .await;
        }
        self.deliver_to_route(&routed, &address);
        Handled::Now
    }

    /// Checks policy and limits, and returns the route's address. If the stanza is queued durably,
    /// adds the route's account as an owner.
    async fn admit_to_route(self, routed: &mut RoutedStanza, to: &Jid) -> Result<Jid, StanzaError> {
        let address = self.find_route(
            routed.stanza.from.as_ref().map_or("", Jid::domain),
            to.domain(),
        )?;
        let account = address.bare();
        let claims = self.router.cluster.find(&account);
        if claims.is_empty() {
            match self.config().component(to.domain()) {
                Some(component) if component.wait_seconds == 0 => {
                    return Err(component_unavailable_error());
                }
                Some(_) => {}
                None => self.count_new_domain(routed, &address)?,
            }
        }
        if !is_queued_durably(&routed.stanza) {
            return Ok(address);
        }
        let owner = self
            .router
            .reserved_account(&account)
            .await
            .map_err(|_| retry_later_error())?;
        if claims.is_empty()
            || claims
                .iter()
                .any(|claim| claim.presence != Presence::Willing)
        {
            let limit = self.config().s2s.waiting_messages.into();
            let slot = self
                .state()
                .quota
                .take(owner, limit, || self.router.store.estimate_queued(owner))
                .await;
            let Some(slot) = slot.map_err(|_| retry_later_error())? else {
                self.router
                    .metrics
                    .limit_reached(LimitKind::WaitingMessages);
                return Err(retry_later_error().with_text(format!(
                    "{limit} messages are already queued for {}",
                    to.domain()
                )));
            };
            routed.reservation = Some(Box::new(slot));
        }
        routed.owner(owner).role.waits = true;
        Ok(address)
    }

    /// Applies the sender's limit on new domains per hour. Each new domain costs DNS queries,
    /// connections and an account.
    pub fn count_new_domain(self, routed: &RoutedStanza, address: &Jid) -> Result<(), StanzaError> {
        let limit = self.config().s2s.new_domains_per_hour.at_most();
        let (Some(sender), Some(limit)) = (&routed.sender_account, limit) else {
            return Ok(());
        };
        let mut accounts = self.state().new_domains.0.lock();
        let (since, routes) =
            accounts.get_or_insert_mut(sender.number, || (routed.time, HashSet::default()));
        if *since + HOUR <= routed.time {
            (*since, *routes) = (routed.time, HashSet::default());
        }
        let route = routes.hasher().hash_one(address);
        if routes.len() as u64 >= limit && !routes.contains(&route) {
            self.router
                .metrics
                .limit_reached(LimitKind::NewDomainsPerHour);
            return Err(retry_later_error().with_text(format!(
                "an account may write to {limit} new domains in an hour"
            )));
        }
        routes.insert(route);
        Ok(())
    }

    /// Passes a stanza to its route after its save, or in its queue order if it needed none.
    pub(crate) fn deliver_to_route(self, routed: &RoutedStanza, address: &Jid) {
        let saved = routed
            .saved
            .filter(|_| routed.owners.iter().any(|owner| owner.role.waits));
        let delivery = Delivery::saved(routed.stanza.clone(), routed.time, saved)
            .traced(routed.span.context());
        match self.dispatch(address, &Arc::new(delivery)) {
            Err(error) if saved.is_none() => {
                _ = self.router.apply_verdict(routed, Verdict::Refuse(error))
            }
            // If no node accepted a saved stanza, the sweep finds it.
            _ => self.router.copy_undelivered(routed),
        }
    }

    /// Puts a stanza directly into its route, without calling hooks or saving it.
    pub fn send(self, delivery: &Arc<Delivery>) -> Result<(), StanzaError> {
        let [from, to] = [&delivery.stanza.from, &delivery.stanza.to]
            .map(|jid| jid.as_ref().map_or("", Jid::domain));
        self.dispatch(&self.find_route(from, to)?, delivery)
    }

    /// Returns whether the route exists, and has no stream or a large backlog.
    pub fn is_route_stalled(self, from: &str, to: &str) -> bool {
        self.find_route(from, to).is_ok_and(|address| {
            self.router
                .cluster
                .find(&address.bare())
                .iter()
                .any(|claim| claim.presence != Presence::Willing)
        })
    }

    /// Returns whether the route has a stream, so that a stanza would open no connection.
    pub fn is_route_open(self, from: &str, to: &str) -> bool {
        self.find_route(from, to).is_ok_and(|address| {
            let claims = self.router.cluster.find(&address.bare());
            claims.iter().any(|it| it.presence == Presence::Willing)
        })
    }

    /// Sends a broadcast, a probe or a push. Failures are not reported.
    pub fn notify(self, stanza: Stanza) {
        let _ = self.send(&Arc::new(Delivery::copy(stanza, self.router.now(), None)));
    }

    /// Sends a subscription stanza to a remote server, and returns when it is saved.
    pub(crate) async fn send_subscription(self, stanza: Stanza, to: Jid) {
        let sent = until_handled(|watcher| {
            self.route_stanza(self.router.begin(stanza.clone(), watcher), to)
        })
        .await;
        if let (Err(error), Type::Subscribe) = (sent.map_err(StanzaError::from), stanza.type_)
            && !is_in_doubt(&error)
        {
            // This cannot deadlock: the caller holds an account lock, but routing an error takes
            // none.
            self.router.bounce(&stanza, &error).await;
        }
    }

    /// Sends the server's reply to a remote sender. For a component, it goes to the connection that
    /// sent the request.
    pub fn answer(self, instance: Option<&Jid>, answer: Stanza) {
        // The reply to a server's ping must not be confirmed by another ping, which would loop
        // forever.
        let copy = answer.kind == Kind::Iq && answer.to.as_ref().is_some_and(Jid::is_domain);
        let mut answer = Delivery::new(answer, self.router.now());
        answer.copy = copy;
        let _ = match instance {
            Some(instance) => self.dispatch(instance, &Arc::new(answer)),
            None => self.send(&Arc::new(answer)),
        };
    }

    /// Sends an error to a remote sender, unless the stanza can be deferred until the store
    /// recovers.
    pub(crate) fn refuse(self, receipt: &Receipt, stanza: &Stanza, error: &StanzaError) {
        if *error == retry_later_error() && receipt.defer(stanza) {
            return;
        }
        receipt.set_refused();
        if let Some(reply) = stanza.error_reply(error) {
            self.router.metrics.stanza_error(error.condition);
            self.answer(receipt.inbound.instance.as_ref(), reply);
        }
    }
}

/// Returns the error for a domain that the federation policy rejects.
pub fn refused_by_policy(domain: &str) -> StanzaError {
    let text = format!("{domain} cannot be reached: it is refused by this server's policy");
    StanzaError::policy_violation()
        .with_type(ErrorType::Cancel)
        .with_text(text)
}

fn is_queued_durably(stanza: &Stanza) -> bool {
    is_queued(stanza)
        || matches!(
            stanza.type_,
            Type::Subscribe | Type::Subscribed | Type::Unsubscribe | Type::Unsubscribed
        )
}

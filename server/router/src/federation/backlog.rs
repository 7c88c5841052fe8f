//! Reads, confirms and bounces the saved stanzas of a route (delivery: confirmed-or-bounced).

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoredMessage};
use xmpp_core::{Jid, Kind, Stanza, StanzaError, Type, ns};

use super::queue::{PageRead, Queue};
use super::{Destination, Federation, REMOTE_OCCUPANT_TIMEOUT, Route, Signal};
use crate::backlog::add_delay;
use crate::session::Delivery;

/// Stanzas read from the store per page.
const PAGE: usize = 128;
/// Delay before a failed read is retried.
const RETRY_DELAY: Duration = Duration::from_secs(1);

impl Federation<'_> {
    /// Returns the number of the route's account, or `None` if nothing was ever saved for the
    /// route.
    pub async fn account_of(self, route: &Route) -> Result<Option<AccountNumber>, StoreError> {
        if route.account.get().is_none()
            && let Some(account) = self.router.store.account(&route.address.bare()).await?
        {
            let _ = route.account.set(account.number);
        }
        Ok(route.account.get().copied())
    }

    /// Loads the next page from the store into a route that is catching up, once it has consumed
    /// the previous page.
    pub async fn fill_route(self, route: &Route) {
        let Some(reading) = route.queue(Queue::begin_read) else {
            return;
        };
        let page = match self.account_of(route).await {
            Ok(Some(account)) => {
                self.router
                    .store
                    .waiting(account, reading.after, PAGE)
                    .await
            }
            other => other.map(|_| Vec::new()),
        };
        match page {
            Ok(page) => {
                let read = page
                    .iter()
                    .map(|saved| (saved.id, self.stored_delivery(route, &reading, saved)))
                    .collect();
                route.queue(|queue| queue.end_read(&reading, read, page.len() == PAGE));
            }
            Err(error) => {
                tracing::debug!(route = %route.address, %error, "failed to read the queued stanzas of a route");
                route.queue(Queue::fail_read);
                route.wake_stream();
                tokio::time::sleep(RETRY_DELAY).await;
            }
        }
        route.wake_stream();
    }

    fn stored_delivery(
        self,
        route: &Route,
        reading: &PageRead,
        saved: &StoredMessage,
    ) -> Option<Delivery> {
        if reading.unconfirmed.contains(&saved.id) {
            return None;
        }
        let mut stanza = read(saved)?;
        // The stanza may have been sent before. `<delay/>` makes the remote server check for a
        // duplicate.
        let from = stanza.from.clone()?;
        add_delay(&mut stanza, from.domain(), saved.time);
        let trace = self.router.tracer.context(&stanza, saved.time);
        let delivery = Delivery::saved(stanza, saved.time, Some(saved.id)).traced(trace);
        let is_its_own = matches!(route.destination, Destination::Server(_))
            || self.instance_for(&route.address, &delivery).as_ref() == Some(&route.address);
        is_its_own.then_some(delivery)
    }

    /// Removes a saved stanza from the queue, once the peer has confirmed it or it has been
    /// bounced.
    pub fn confirm(self, route: &Route, delivery: &Delivery) {
        if let (Some(id), Some(account)) = (delivery.saved, route.account.get()) {
            self.router.store.acknowledged(*account, id);
            route.queue(|queue| queue.confirm(id));
        }
    }

    /// Detaches a route from a stream that ended without confirming these stanzas. Presence and
    /// replies are sent again, because a duplicate is harmless. A request could be executed twice,
    /// so it is bounced.
    pub async fn detach_route(
        self,
        route: &Route,
        unconfirmed: Vec<Arc<Delivery>>,
        error: &StanzaError,
    ) {
        let unsaved = unconfirmed
            .into_iter()
            .filter(|delivery| delivery.saved.is_none() && !delivery.copy);
        let (again, lost): (Vec<_>, Vec<_>) = unsaved.partition(|delivery| {
            delivery.is_shared()
                || delivery.stanza.kind == Kind::Presence
                || matches!(delivery.stanza.type_, Type::Result | Type::Error)
        });
        route.detach(again);
        // A MUC room on a component would remove its occupant on receiving an error.
        let is_of_room = |stanza: &Stanza| {
            stanza.type_ == Type::Groupchat && stanza.to.as_ref().is_some_and(Jid::is_full)
        };
        for delivery in lost.iter().filter(|delivery| !is_of_room(&delivery.stanza)) {
            self.bounce_unsaved(delivery, error).await;
        }
    }

    /// Bounces a route's unsaved stanzas, and rejects new ones until the route has a stream.
    pub async fn refuse_unsaved(self, route: &Route, error: &StanzaError) {
        for delivery in route.refuse_unsaved(
            error.clone(),
            self.router
                .now()
                .saturating_sub(REMOTE_OCCUPANT_TIMEOUT.as_millis() as Millis),
        ) {
            if delivery.copy {
                route.signal(Signal::Resync);
            }
            self.bounce_unsaved(&delivery, error).await;
        }
    }

    /// Bounces an unsaved stanza. Broadcasts and chat states are dropped silently, and a saved
    /// stanza stays queued.
    pub(crate) async fn bounce_unsaved(self, delivery: &Delivery, error: &StanzaError) {
        if delivery.saved.is_none() && !delivery.copy && should_bounce(&delivery.stanza) {
            self.router.bounce(&delivery.stanza, error).await;
        }
    }

    /// Bounces a stanza that the peer will never accept.
    pub async fn give_up(self, route: &Route, delivery: &Delivery, error: &StanzaError) {
        match delivery.saved {
            Some(_) if self.bounce_saved(&delivery.stanza, error).await => {
                self.confirm(route, delivery)
            }
            Some(id) => route.queue(|queue| queue.confirm(id)),
            None => self.bounce_unsaved(delivery, error).await,
        }
    }

    /// Bounces the account's saved stanzas that arrived up to `until`. Returns the ID of the last
    /// one bounced, and the time of the oldest one left.
    ///
    /// Each stanza is removed only after its error is saved, so a crash may repeat the error but
    /// never loses it.
    pub async fn expire(
        self,
        account: AccountNumber,
        until: Millis,
        error: &StanzaError,
    ) -> Result<(MessageId, Option<Millis>), StoreError> {
        // Usually not even the oldest has expired, so read only that at first.
        let mut last = MessageId(0);
        let mut limit = 1;
        loop {
            let page = self
                .router
                .store
                .waiting(account, last, std::mem::replace(&mut limit, PAGE))
                .await?;
            let due = page.iter().take_while(|saved| saved.time <= until);
            let told = join_all(due.map(async |saved| match read(saved) {
                Some(stanza) => self.bounce_saved(&stanza, error).await,
                None => true,
            }));
            let told = told
                .await
                .into_iter()
                .take_while(|is_told| *is_told)
                .count();
            for saved in &page[..told] {
                self.router.store.acknowledged(account, saved.id);
                last = saved.id;
            }
            if page.is_empty() || told < page.len() {
                return Ok((last, page.get(told).map(|oldest| oldest.time)));
            }
        }
    }

    /// Bounces a saved stanza. The error for a message goes into the sender's offline queue,
    /// because the sender may be offline by now. Returns `false` if the error could not be saved.
    async fn bounce_saved(self, stanza: &Stanza, error: &StanzaError) -> bool {
        let (Some(reply), Some(sender)) = (stanza.error_reply(error), &stanza.from) else {
            return true;
        };
        let Ok(account) = self.router.accounts.find(&sender.bare()).get().await else {
            return false;
        };
        self.router.metrics.remote.bounced.add(1);
        let Some(account) = account.filter(|_| stanza.kind == Kind::Message) else {
            self.router.bounce(stanza, error).await;
            return true;
        };
        self.router.metrics.stanza_error(error.condition);
        self.router
            .save_error(&account, &reply, sender.clone())
            .await
    }

    /// Has each route read its queue again, or ends it if the database has lost its account.
    pub(crate) async fn reload_after_rollback(self) -> Result<(), StoreError> {
        for route in self.routes() {
            let Some(known) = route.account.get() else {
                continue;
            };
            let account = self.router.store.account(&route.address.bare()).await?;
            let is_same = account.is_some_and(|account| account.number == *known);
            route.signal(if is_same {
                Signal::Recheck
            } else {
                Signal::End
            });
        }
        Ok(())
    }
}

fn should_bounce(stanza: &Stanza) -> bool {
    match (stanza.kind, stanza.type_) {
        (_, Type::Headline | Type::Unavailable | Type::Probe) => false,
        (Kind::Message, _) => stanza.payload.children().any(|child| {
            !matches!(child.ns, ns::CHAT_STATES | ns::HINTS | ns::STANZA_ID)
                && !child.is("thread", ns::CLIENT)
        }),
        _ => true,
    }
}

fn read(saved: &StoredMessage) -> Option<Stanza> {
    let stanza = Stanza::read_trusted(&saved.stanza);
    stanza
        .inspect_err(|error| {
            tracing::error!(id = saved.id.0, ?error, "failed to parse a saved message")
        })
        .ok()
}

//! Real-time block lists: PubSub nodes whose item IDs are the entries. They have no XEP of their
//! own. One node subscribes and fetches, and the node that receives an event stores it.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepError, StepResult, Worker};
use meerkat_config::{Config, Domain, SpamList};
use meerkat_router::hooks::Verdict;
use meerkat_router::{Router, retry_later_error};
use meerkat_services::spam::entries::{self, EntryReader, ListError};
use meerkat_services::spam::stored::{HEADS, ListHead, OWN_KEY, StoredLists, key_of};
use meerkat_storage::StoreError;
use tokio::time::{Instant, timeout};
use xmpp_core::backoff::Backoff;
use xmpp_core::{Element, Jid, Kind, Stanza, Type, ns};

use super::SpamFilter;

/// A fetch also finds the events that were lost.
const FETCH_EVERY: Duration = Duration::from_hours(6);
/// The events of this server's own PubSub service do not pass the hook for incoming stanzas.
const FETCH_LOCAL_EVERY: Duration = Duration::from_mins(1);
const RETRY: Backoff = Backoff::new(Duration::from_secs(10), Duration::from_hours(1));
/// The interval at which a node checks whether it owns the lists.
const CHECK_EVERY: Duration = Duration::from_secs(5);
/// The items in one reply. With their reports, more could exceed `s2s.stanza_bytes`.
const PAGE: usize = 250;

/// Subscribes to the configured lists and fetches them, while this node owns them.
struct Subscriber {
    filter: Arc<SpamFilter>,
    /// The configuration at the last check.
    config: Arc<Config>,
    is_reconfigured: bool,
    has_pruned: bool,
    /// The time of the next fetch of each list, and the delay after its next failure.
    schedule: HashMap<String, (Instant, Backoff)>,
}

impl Subscriber {
    fn is_list_due(&self, list: &SpamList) -> bool {
        let entry = self.schedule.get(&key_of(list));
        entry.is_none_or(|(due, _)| *due <= Instant::now()) || self.filter.was_deleted(list)
    }
}

impl Worker<Router> for Subscriber {
    async fn until_triggered(&mut self) {
        let has_lists = !subscribed_lists(&self.config).is_empty();
        let pause = if has_lists { CHECK_EVERY } else { FETCH_EVERY };
        self.is_reconfigured = timeout(pause, self.filter.reconfigured.notified())
            .await
            .is_ok();
    }

    async fn is_due(&mut self, router: &Arc<Router>) -> Result<bool, StepError> {
        let config = self.filter.live.load_full();
        let before = std::mem::replace(&mut self.config, config.clone());
        if std::mem::take(&mut self.is_reconfigured) {
            let kept = Vec::from_iter(config.modules.spam.list.iter().map(key_of));
            for list in subscribed_lists(&before) {
                let key = key_of(list);
                if self.schedule.remove(&key).is_some() && !kept.contains(&key) {
                    // After a failure, the service's events are ignored.
                    let own = &before.general.hosts[0];
                    let _ = change_subscription("unsubscribe", list, own, router).await;
                }
            }
            self.has_pruned = false;
        }
        let cluster = router.cluster();
        if cluster.owner_node(&HEADS.owner()) != router.node() || !cluster.hears_leader() {
            self.schedule.clear();
            return Ok(false);
        }
        let lists = subscribed_lists(&config);
        let keys: Vec<String> = lists.iter().copied().map(key_of).collect();
        self.has_pruned = self.has_pruned || remove_others(&keys, router).await.is_ok();
        self.schedule.retain(|key, _| keys.contains(key));
        Ok(lists.iter().any(|list| self.is_list_due(list)))
    }

    async fn step(&mut self, router: &Arc<Router>) -> StepResult {
        let (config, mut failure) = (self.config.clone(), None);
        for list in subscribed_lists(&config) {
            if !self.is_list_due(list) {
                continue;
            }
            let (is_done, error) = self
                .filter
                .refresh(list, &config.general.hosts[0], router)
                .await;
            failure = error.or(failure);
            let (due, backoff) = self
                .schedule
                .entry(key_of(list))
                .or_insert((Instant::now(), RETRY));
            let pause = if is_done {
                backoff.reset();
                let is_local = list.service.as_ref().is_some_and(|it| router.is_ours(it));
                if is_local {
                    FETCH_LOCAL_EVERY
                } else {
                    FETCH_EVERY
                }
            } else {
                backoff.next_delay()
            };
            *due = Instant::now() + pause;
        }
        NextStep::Regular.despite(failure)
    }
}

fn subscribed_lists(config: &Config) -> Vec<&SpamList> {
    let lists = config.modules.spam.list.iter();
    lists.filter(|list| list.service.is_some()).collect()
}

impl SpamFilter {
    /// Spawns the job that subscribes to the configured lists and fetches them.
    pub fn subscribe(self: &Arc<Self>, job: JobBuilder, router: &Arc<Router>) {
        let subscriber = Subscriber {
            filter: self.clone(),
            config: self.live.load_full(),
            is_reconfigured: false,
            has_pruned: false,
            schedule: HashMap::new(),
        };
        job.at_start().spawn_worker(router, subscriber);
    }

    fn was_deleted(&self, list: &SpamList) -> bool {
        let (loaded, name) = (self.lists.snapshot(), list.name());
        loaded
            .lists
            .iter()
            .any(|it| it.head.deleted && it.name == name)
    }

    /// Fetches a list and records the outcome. Returns false if it should be retried soon, and
    /// the error, which may concern only some entries.
    async fn refresh(
        &self,
        list: &SpamList,
        own: &Domain,
        router: &Arc<Router>,
    ) -> (bool, Option<ListError>) {
        // A deletion during this fetch needs another.
        let follows_deletion = self.was_deleted(list);
        let subscribed = change_subscription("subscribe", list, own, router).await;
        let fetched = fetch(list, own, router).await;
        let (time, is_done) = (
            fetched.is_ok().then(|| router.now()),
            fetched.is_ok() && subscribed.is_ok(),
        );
        let error = fetched.map_or_else(Some, |invalid| subscribed.err().or(invalid));
        if let Some(error) = &error {
            tracing::warn!(list = list.name(), %error, "failed to read a block list");
        }
        let record = |head: &mut ListHead| {
            head.deleted &= !follows_deletion;
            head.fetched = time.or(head.fetched);
            head.error = error.as_ref().map(ListError::to_string);
        };
        let is_stored = StoredLists(router)
            .renew(&key_of(list), record)
            .await
            .is_ok();
        self.changed.notify_one();
        (is_done && is_stored, error)
    }

    /// Returns the list that a stanza changes, and the child of its `<event/>`.
    pub(super) fn list_event(
        &self,
        stanza: &Stanza,
        router: &Router,
    ) -> Option<(SpamList, Element)> {
        let to = stanza.to.as_ref().filter(|to| to.is_domain())?;
        if stanza.kind != Kind::Message
            || stanza.type_ == Type::Error
            || !router.is_served(to.domain())
        {
            return None;
        }
        let from = stanza.from.as_ref()?;
        let event = stanza.payload.get("event", ns::PUBSUB_EVENT)?;
        let change = event.elements().next()?;
        let config = self.live.load();
        let list = config.modules.spam.list.iter().find(|list| {
            list.service.as_deref() == Some(from.as_str())
                && change.attribute("node") == Some(&list.node)
        })?;
        Some((list.clone(), change.clone()))
    }

    /// Applies a publish, retract, delete or purge event (XEP-0060 sections 7.1.2, 7.2.2, 8.4.2
    /// and 8.5.2).
    pub(super) async fn apply_event(
        &self,
        list: SpamList,
        event: Element,
        router: &Router,
    ) -> Verdict {
        let named = |name| {
            let items = event.elements().filter(|child| child.name() == name);
            let ids = items.filter_map(|item| item.attribute("id"));
            HashSet::from_iter(ids.filter_map(|id| entries::parse(id, list.format)))
        };
        let applied = async {
            let (stored, key) = (StoredLists(router), key_of(&list));
            let (added, removed) = match event.name() {
                "items" => (named("item"), named("retract")),
                "purge" => (HashSet::new(), stored.entries(&key).await?),
                "delete" => return Ok(stored.renew(&key, |head| head.deleted = true).await?),
                _ => return Ok(()),
            };
            stored.change(&key, &added, &removed).await?;
            Ok(stored.renew(&key, |_| {}).await?)
        };
        match applied.await {
            Ok(()) => self.changed.notify_one(),
            Err(ListError::Store(StoreError::Unavailable(_) | StoreError::InDoubt(_))) => {
                return Verdict::Refuse(retry_later_error());
            }
            // An error reply could end the subscription. The next fetch finds the change.
            Err(error) => {
                tracing::warn!(list = list.name(), %error, "failed to apply a change to a block list");
            }
        }
        Verdict::Done
    }
}

/// XEP-0060 sections 6.1 and 6.2.
async fn change_subscription(
    action: &'static str,
    list: &SpamList,
    own: &Domain,
    router: &Arc<Router>,
) -> Result<(), ListError> {
    let change = Element::new(action, ns::PUBSUB)
        .attr("node", &list.node)
        .attr("jid", own.as_str());
    let query = Element::new("pubsub", ns::PUBSUB).child(change);
    let iq = Stanza::iq(Type::Set, "").with_child(&query);
    request(iq, action, list, own, router).await.map(drop)
}

/// Replaces the stored entries with the node's items (XEP-0060 section 6.5, XEP-0059). Returns the
/// description of invalid items. After an error, the stored list stays.
async fn fetch(
    list: &SpamList,
    own: &Domain,
    router: &Arc<Router>,
) -> Result<Option<ListError>, ListError> {
    let (stored, key) = (StoredLists(router), key_of(list));
    // Only the difference is written, so that events during the fetch are not undone.
    let before = stored.entries(&key).await?;
    let mut reader = EntryReader::new(list.format);
    let mut after: Option<String> = None;
    loop {
        let text = |name, text: &str| Element::new(name, ns::RSM).text(text);
        let set = Element::new("set", ns::RSM)
            .child(text("max", &PAGE.to_string()))
            .children(after.as_deref().map(|last| text("after", last)));
        let items = Element::new("items", ns::PUBSUB).attr("node", &list.node);
        let query = Element::new("pubsub", ns::PUBSUB).child(items).child(set);
        let iq = Stanza::iq(Type::Get, "").with_child(&query);
        let reply = request(iq, "fetch the items", list, own, router).await?;
        let pubsub = reply.payload.get("pubsub", ns::PUBSUB);
        let Some(items) = pubsub.as_ref().and_then(|it| it.find("items", ns::PUBSUB)) else {
            let (action, reason) = ("fetch the items", "the reply has no <items/>".to_owned());
            return Err(ListError::Request { action, reason });
        };
        let mut count = 0;
        for item in items.elements() {
            reader.add(item.attribute("id").unwrap_or_default(), None)?;
            count += 1;
        }
        // A service without paging, such as Prosody, returns everything at once.
        let set = pubsub.as_ref().and_then(|it| it.find("set", ns::RSM));
        let last = set
            .and_then(|set| set.find("last", ns::RSM))
            .map(Element::content);
        if count == 0 || last.is_none() || last == after {
            break;
        }
        after = last;
    }
    let reader = reader.unless_all_invalid()?;
    let (added, removed) = (&reader.entries - &before, &before - &reader.entries);
    stored.change(&key, &added, &removed).await?;
    Ok(reader.invalid)
}

async fn request(
    iq: Stanza,
    action: &'static str,
    list: &SpamList,
    own: &Domain,
    router: &Arc<Router>,
) -> Result<Stanza, ListError> {
    let service: Option<Jid> = list.service.as_ref().map(Domain::jid);
    let iq = Stanza {
        to: service,
        ..iq.with_from(own.jid())
    };
    let reason = match router.send_and_wait(iq).await {
        None => "the service did not answer, or its answer exceeds s2s.stanza_bytes".to_owned(),
        Some(reply) if reply.type_ == Type::Result => return Ok(reply),
        Some(reply) => reply.error().map_or("invalid error".to_owned(), |error| {
            let text = error.text.map(|text| format!(" ({text:.200})"));
            format!("{}{}", error.condition.as_str(), text.unwrap_or_default())
        }),
    };
    Err(ListError::Request { action, reason })
}

/// Deletes the stored lists that are no longer configured.
async fn remove_others(keys: &[String], router: &Router) -> Result<(), StoreError> {
    for key in HEADS.read_all(router.store()).await?.into_keys() {
        if key != OWN_KEY && !keys.contains(&key) {
            StoredLists(router).remove(&key).await?;
        }
    }
    Ok(())
}

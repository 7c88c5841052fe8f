//! Rosters (RFC 6121 section 2): retrieval, changes and pushes, with roster versioning
//! (section 2.6).

use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_config::{Config, Limits};
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_changes::{
    item_element, push_payload, removed_element, roster_element,
};
use meerkat_router::hooks::registry::{Module, RegistryBuilder, Scope};
use meerkat_router::hooks::{AnswerIq, Iq, IqResult, MaybeReady, OnSession, Target};
use meerkat_router::session::{PutResult, Session, Wants};
use meerkat_router::{Router, stanza_error};
use meerkat_services::groups::Groups;
use meerkat_storage::subscription::Effect;
use meerkat_storage::{
    AccountNumber, Roster, RosterChange, RosterItem, RosterVersion, StoreError, Subscription, Write,
};
use meerkat_telemetry::limit::LimitKind;
use meerkat_telemetry::metrics::Metrics;
use xmpp_core::{BareJid, Element, Jid, StanzaError, ns};

pub struct RosterModule {
    pub live: Arc<ArcSwap<Config>>,
    pub groups: Arc<Groups>,
}

impl Module for RosterModule {
    fn name(&self) -> &'static str {
        "roster"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.stream_feature(Element::new("ver", ns::ROSTER_VERSIONING));
        registry.on_session(self.clone());
        registry.answer_iq(ns::ROSTER, Scope::Account, self);
    }
}

impl OnSession for RosterModule {
    fn on_missed_push<'a>(
        &'a self,
        session: &'a Arc<Session>,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        let Some(now) = session.info.load_full() else {
            return MaybeReady::Now(());
        };
        if !session.misses_roster() || !session.begin_list_again(Wants::Roster) {
            return MaybeReady::Now(());
        }
        let known_version = RosterVersion {
            counter: session.pushed_roster(),
            ..now.roster
        };
        MaybeReady::later(async move {
            let delta = delta_since(session, router, now.number, known_version).await;
            catch_up(session, router, now.number, delta).await;
        })
    }
}

/// The changes to push to a client, and its roster version afterwards.
struct RosterDelta {
    changes: Vec<RosterChange>,
    version: RosterVersion,
}

impl AnswerIq for RosterModule {
    fn answer<'a>(&'a self, iq: &'a Iq<'a>, router: &'a Arc<Router>) -> MaybeReady<'a, IqResult> {
        let account = match &iq.target {
            Target::Own(account) => account,
            // Section 2.3.3: only the account itself has access. The error is the same for a
            // nonexistent account, so that it does not reveal which accounts exist.
            Target::Other { .. } | Target::NoAccount(_) => {
                return MaybeReady::Now(Err(StanzaError::forbidden()));
            }
            Target::Server(_) | Target::Service(_) => {
                return MaybeReady::Now(Err(StanzaError::service_unavailable()));
            }
        };
        if iq.query.name() != "query" {
            MaybeReady::Now(Err(StanzaError::bad_request()))
        } else if iq.is_set {
            MaybeReady::later(self.set(account, iq, router))
        } else {
            MaybeReady::later(get(account, iq, router))
        }
    }
}

/// Returns the roster, and makes the session an interested resource (section 2.2).
async fn get(account: &AccountInfo, iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
    if let Some(session) = iq.session {
        session.begin_list(Wants::Roster);
    }
    let read = read(account, iq.query.attribute("ver"), router).await;
    let (answer, delta) = match read {
        Ok((answer, delta)) => (Ok(answer), Some(delta)),
        Err(error) => (Err(stanza_error(&error)), None),
    };
    if let Some(session) = iq.session {
        let known_version = RosterVersion {
            counter: session.pushed_roster(),
            ..account.roster
        };
        let delta = delta.unwrap_or_else(|| RosterDelta::of(Vec::new(), known_version));
        let session = session.clone();
        let router = router.clone();
        let owner = account.number;
        iq.then(async move { catch_up(&session, &router, owner, delta).await });
    }
    answer
}

/// Returns either the full roster, or `None` and the changes since the client's version
/// (section 2.6.3).
async fn read(
    account: &AccountInfo,
    known: Option<&str>,
    router: &Router,
) -> Result<(Option<Element>, RosterDelta), StoreError> {
    let owner = account.number;
    let known: Option<RosterVersion> = known.and_then(|known| known.parse().ok());
    if let Some(known) = known
        && let Some(now) = router.exact_account(&account.jid)
        && (now.number, now.roster) == (owner, known)
        && !now.is_guest()
    {
        return Ok((None, RosterDelta::of(Vec::new(), known)));
    }
    if let Some(known) = known
        && let Some(changes) = router.store().roster_since(owner, known).await?
    {
        return Ok((None, RosterDelta::of(changes, known)));
    }
    let roster = router.store().roster(owner).await?;
    let items = roster
        .items
        .iter()
        .filter(|item| item.listed)
        .map(item_element);
    let answer = roster_element(roster.version).children(items);
    Ok((Some(answer), RosterDelta::of(Vec::new(), roster.version)))
}

/// Pushes changes until the client is up to date.
async fn catch_up(
    session: &Session,
    router: &Arc<Router>,
    owner: AccountNumber,
    mut delta: RosterDelta,
) {
    loop {
        for change in delta.changes {
            let (item, version) = match change {
                RosterChange::Put(item, version) => (item_element(&item), version),
                RosterChange::Removed(contact, version) => (removed_element(&contact), version),
            };
            let push = router.build_push(session, push_payload(&item, version));
            if session.put_waiting(push).await == PutResult::Gone {
                return;
            }
        }
        session.set_pushed_roster(delta.version.counter);
        // The session's cached account may be newer than the roster that was read.
        let is_quiet = session.end_list(Wants::Roster);
        if is_quiet && !(session.misses_roster() && session.begin_list_again(Wants::Roster)) {
            return;
        }
        delta = delta_since(session, router, owner, delta.version).await;
        if delta.changes.is_empty() && session.end_list(Wants::Roster) {
            return;
        }
    }
}

/// Reads the changes since a version. If the read fails, schedules a later push.
async fn delta_since(
    session: &Session,
    router: &Arc<Router>,
    owner: AccountNumber,
    known_version: RosterVersion,
) -> RosterDelta {
    let delta = match router.store().roster_since(owner, known_version).await {
        Ok(Some(changes)) => Ok(RosterDelta::of(changes, known_version)),
        Ok(None) => router
            .store()
            .roster(owner)
            .await
            .map(RosterDelta::from_full_roster),
        Err(error) => Err(error),
    };
    delta.unwrap_or_else(|error| {
        tracing::warn!(jid = %session.jid, %error, "failed to load roster changes");
        router.peers().push_later(&session.jid.bare());
        RosterDelta::of(Vec::new(), known_version)
    })
}

impl RosterDelta {
    fn of(changes: Vec<RosterChange>, since: RosterVersion) -> RosterDelta {
        let version = changes.last().map_or(since, |change| match change {
            RosterChange::Put(_, version) | RosterChange::Removed(_, version) => *version,
        });
        RosterDelta { changes, version }
    }

    /// Pushes all items, for when the removal history does not go back far enough. The pushes carry
    /// an invalid version, so the client gets the full roster at its next login, and learns of the
    /// removals then.
    fn from_full_roster(roster: Roster) -> RosterDelta {
        let listed = roster.items.into_iter().filter(|item| item.listed);
        let changes = listed
            .map(|item| RosterChange::Put(item, RosterVersion::default()))
            .collect();
        RosterDelta {
            changes,
            version: roster.version,
        }
    }
}

impl RosterModule {
    async fn set(&self, account: &AccountInfo, iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
        let change = parse(&iq.query, &self.live.load().limits, router.metrics())?;
        let own = account.jid.clone();
        let done = match change {
            Change::Set {
                contact,
                name,
                groups,
            } => {
                let limit = self.live.load().limits.roster_items;
                let known = account.contact(&contact);
                let before = known.map_or(Subscription::None, |known| known.subscription);
                match self
                    .gateway_subscription(iq, &contact, router)?
                    .filter(|wanted| *wanted != before)
                {
                    Some(subscription) => {
                        let ask = known.is_some_and(|known| known.ask);
                        let item = RosterItem {
                            name,
                            groups,
                            subscription,
                            ask,
                            ..RosterItem::new(contact)
                        };
                        put_item(account, item, before, limit, router).await
                    }
                    None => {
                        let write = Write::SetRosterItem {
                            owner: account.number,
                            contact,
                            name,
                            groups,
                            limit,
                        };
                        router.change_rosters(&[own], write).await.map(drop)
                    }
                }
            }
            Change::Remove(contact) => {
                let is_provided = self.groups.provides((&own, account.number), &contact).await;
                if is_provided.map_err(|error| stanza_error(&error))? {
                    let text = "this contact comes from a group; you can block it instead";
                    return Err(StanzaError::not_allowed().with_text(text));
                }
                let contact_is_local = router.is_served(contact.domain());
                let accounts = [own.clone(), contact.clone()];
                let write = Write::RemoveRosterItem {
                    owner: own,
                    contact,
                    contact_is_local,
                };
                router.change_rosters(&accounts, write).await.map(drop)
            }
        };
        match done {
            Ok(()) => Ok(None),
            Err(StoreError::Conflict(_)) => Err(StanzaError::item_not_found()),
            Err(StoreError::Full(reached)) => {
                router.metrics().limit_reached(LimitKind::RosterItems);
                Err(StanzaError::resource_constraint_wait().with_text(reached.to_string()))
            }
            Err(error) => Err(stanza_error(&error)),
        }
    }

    /// Returns the subscription that a privileged component (XEP-0356) sets for a contact at one of
    /// its own domains. The XEP leaves this open; Slidge and Spectrum 2 rely on it, and send no
    /// subscription request after such a set.
    fn gateway_subscription(
        &self,
        iq: &Iq<'_>,
        contact: &BareJid,
        router: &Router,
    ) -> Result<Option<Subscription>, StanzaError> {
        let config = self.live.load();
        let component = config
            .component(contact.domain())
            .filter(|_| !router.is_served(contact.domain()));
        if component.is_none_or(|component| component.name.as_str() != iq.from.bare_str()) {
            return Ok(None);
        }
        let item = iq.query.find("item", ns::ROSTER);
        let Some(value) = item.and_then(|item| item.attribute("subscription")) else {
            return Ok(None);
        };
        let all = [
            Subscription::None,
            Subscription::To,
            Subscription::From,
            Subscription::Both,
        ];
        let subscription = all
            .into_iter()
            .find(|subscription| subscription.as_str() == value);
        subscription.map(Some).ok_or_else(|| {
            StanzaError::bad_request()
                .with_text("the subscription must be none, to, from, both or remove")
        })
    }
}

/// Stores an item with its subscription. A contact that gains or loses the right to see the
/// account's presence is notified, as in sections 3.1.5 and 3.2.2.
async fn put_item(
    account: &AccountInfo,
    item: RosterItem,
    before: Subscription,
    limit: u32,
    router: &Arc<Router>,
) -> Result<(), StoreError> {
    let from = account.jid.clone();
    let to = item.contact.clone();
    let effect = match (before.from(), item.subscription.from()) {
        (false, true) => Some(Effect::SendPresence { from, to }),
        (true, false) => Some(Effect::SendUnavailable { from, to }),
        _ => None,
    };
    let write = Write::PutRosterItem {
        owner: account.number,
        item,
        limit,
    };
    router
        .change_rosters(std::slice::from_ref(&account.jid), write)
        .await?;
    router.apply_effects(effect.into_iter().collect()).await;
    Ok(())
}

/// A roster change that a client requests.
#[derive(Debug, PartialEq)]
enum Change {
    Set {
        contact: BareJid,
        name: String,
        groups: Vec<String>,
    },
    Remove(BareJid),
}

/// Parses a roster set (sections 2.1.5 and 2.3.3). `ask`, `approved` and any `subscription` other
/// than `remove` are ignored.
fn parse(query: &Element, limits: &Limits, metrics: &Metrics) -> Result<Change, StanzaError> {
    let mut items = query
        .elements()
        .filter(|element| element.is("item", ns::ROSTER));
    let (Some(item), None) = (items.next(), items.next()) else {
        return Err(StanzaError::bad_request());
    };
    let jid = item.attribute("jid").ok_or_else(StanzaError::bad_request)?;
    let contact = Jid::parse(jid)
        .map_err(|_| StanzaError::jid_malformed())?
        .bare();
    if item.attribute("subscription") == Some("remove") {
        return Ok(Change::Remove(contact));
    }
    let name = item.attribute("name").unwrap_or_default().to_owned();
    let mut groups: Vec<String> = Vec::new();
    for group in item
        .elements()
        .filter(|element| element.is("group", ns::ROSTER))
    {
        let group = group.content();
        if group.is_empty() {
            return Err(StanzaError::not_acceptable().with_text("a group name must not be empty"));
        }
        if groups.contains(&group) {
            return Err(StanzaError::bad_request().with_text("duplicate group name"));
        }
        groups.push(group);
    }
    let longest = groups
        .iter()
        .map(String::len)
        .chain([name.len()])
        .max()
        .unwrap_or_default();
    if longest > limits.roster_name_bytes as usize {
        metrics.limit_reached(LimitKind::RosterNameBytes);
        let text = format!(
            "item and group names are limited to {} bytes",
            limits.roster_name_bytes
        );
        return Err(StanzaError::not_acceptable().with_text(text));
    }
    if groups.len() > limits.roster_item_groups as usize {
        metrics.limit_reached(LimitKind::RosterItemGroups);
        let text = format!(
            "an item can be in at most {} groups",
            limits.roster_item_groups
        );
        return Err(StanzaError::not_acceptable().with_text(text));
    }
    Ok(Change::Set {
        contact,
        name,
        groups,
    })
}

#[cfg(test)]
mod tests;

//! Reads items from the store for a listener: the last items when it becomes available (XEP-0163
//! section 4.3.3), and the items that it missed.

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::hooks::ClientFeatures;
use meerkat_storage::StoreError;
use meerkat_storage::pubsub::{ItemFilter, NodeFilter, NodeRef};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use xmpp_core::{BareJid, ns};

use super::event::Notice;
use super::listener::{Listener, Recipient};
use crate::pubsub::access::{AccessModel, Rights};
use crate::pubsub::cache::{Freshness, LastItem, LastItems};
use crate::pubsub::config::{Field, NEVER, ON_PRESENCE};
use crate::pubsub::node::{Node, NodeCursor, SUBSCRIBED};
use crate::pubsub::reach::NodeReach;
use crate::pubsub::{Pubsub, Request};

/// Size limits for one catch-up, and for one node within it. The client must fetch the rest.
const BYTES: u64 = 16 << 20;
const NODE_BYTES: u64 = 4 << 20;
const ACCOUNT_BATCH_SIZE: usize = 1_000;

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub enum PendingRead {
    /// The last items of the nodes with these names, on the listener's own account and its
    /// contacts.
    LastItems(BTreeSet<String>),
    /// The last items of an account that has just granted the listener a presence subscription.
    LastItemsOf(BareJid),
    /// The last item of a node that the listener has subscribed to, or was granted access to.
    LastItem(NodeRef),
    Since(Millis),
    /// The items of the listener's own account since this time. Clients fetch their bookmarks right
    /// after binding, before their capabilities are known.
    OwnSince(Millis),
}

pub struct CatchUpReader<'a> {
    listener: &'a Listener,
    names: BTreeSet<String>,
    pubsub: &'a Arc<Pubsub>,
    router: &'a Arc<Router>,
    notices: Vec<Notice>,
    bytes: u64,
}

type Done = Result<(), StoreError>;

/// Returns the nodes for which a client advertises `+notify`.
pub fn notify_nodes(info: &ClientFeatures) -> impl Iterator<Item = &str> {
    info.features()
        .filter_map(|feature| feature.strip_suffix("+notify"))
}

impl<'a> CatchUpReader<'a> {
    pub fn new(
        listener: &'a Listener,
        info: Option<&ClientFeatures>,
        pubsub: &'a Arc<Pubsub>,
        router: &'a Arc<Router>,
    ) -> CatchUpReader<'a> {
        let names = info
            .into_iter()
            .flat_map(notify_nodes)
            .map(str::to_owned)
            .collect();
        CatchUpReader {
            listener,
            names,
            pubsub,
            router,
            notices: Vec::new(),
            bytes: 0,
        }
    }

    pub async fn all(mut self, pending: &[PendingRead]) -> Result<Vec<Notice>, StoreError> {
        for pending in pending {
            match pending {
                PendingRead::LastItems(names) => {
                    self.own_views(names).await?;
                    self.last_items(&self.accounts().await?, names).await?
                }
                PendingRead::LastItemsOf(account) => {
                    self.last_items(std::slice::from_ref(account), &self.names.clone())
                        .await?
                }
                PendingRead::LastItem(at) => {
                    if let Some(node) =
                        Node::find(self.router.store(), &at.service, &at.name).await?
                        && node.config.text(Field::SendLast) != NEVER
                    {
                        self.items(&node, 0, 1).await?;
                    }
                }
                PendingRead::Since(time) => {
                    self.since(
                        *time,
                        &self.accounts().await?,
                        self.listener.session().is_some(),
                    )
                    .await?
                }
                PendingRead::OwnSince(time)
                    if self
                        .pubsub
                        .order
                        .has_event_since(&self.listener.jid.bare(), *time) =>
                {
                    self.since(*time, &[self.listener.jid.bare()], false)
                        .await?
                }
                PendingRead::OwnSince(_) => {}
            }
        }
        Ok(self.notices)
    }

    async fn account(&self, jid: &BareJid) -> Result<Option<Arc<AccountInfo>>, StoreError> {
        if self.router.is_served(jid.domain()) {
            self.router.accounts().find(jid).get().await
        } else {
            Ok(None)
        }
    }

    /// Returns the listener's own account and the local accounts to whose presence it is
    /// subscribed.
    async fn accounts(&self) -> Result<Vec<BareJid>, StoreError> {
        if let Recipient::ContactOf(account) = &self.listener.recipient {
            return Ok(vec![account.clone()]);
        }
        let Some(own) = self.account(&self.listener.jid.bare()).await? else {
            return Ok(Vec::new());
        };
        let seen = own
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.to())
            .map(|contact| &contact.jid);
        let seen = seen.filter(|jid| **jid != own.jid && self.router.is_served(jid.domain()));
        Ok([&own.jid].into_iter().chain(seen).cloned().collect())
    }

    async fn own_views(&mut self, names: &BTreeSet<String>) -> Done {
        let Some(own) = self.account(&self.listener.jid.bare()).await? else {
            return Ok(());
        };
        let request = Request::new(self.pubsub, own.jid.clone(), Some(own), self.router);
        // If a conversion fails, the next access repeats it.
        let cache = &self.pubsub.cache;
        if names.contains(ns::AVATAR_METADATA)
            && !cache.is_vcard_checked(&request.service, self.router)
            && request.convert(ns::AVATAR_METADATA).await.is_ok()
        {
            cache.record_vcard_check(&request.service);
        }
        if names.contains(ns::BOOKMARKS_LEGACY) {
            let _ = request.convert(ns::BOOKMARKS_LEGACY).await;
        }
        if names.contains(ns::BOOKMARKS_LEGACY)
            && let Some(node) =
                Node::find(self.router.store(), &request.service, ns::BOOKMARKS).await?
        {
            let (view, item) = request.bookmarks_item(&node).await?;
            self.push(Notice::of_stored(&view, &item));
        }
        request.send_notifications().await;
        Ok(())
    }

    /// Collects last items, with one read for those that are not cached.
    async fn last_items(&mut self, accounts: &[BareJid], names: &BTreeSet<String>) -> Done {
        let cache = &self.pubsub.cache;
        // A contact's event may not have been sent to this cluster node before the listener came.
        let viewer = self.listener.jid.bare();
        let gets_all_events = !self.pubsub.targets_events(self.router);
        let has_events_of = |account: &BareJid| gets_all_events || *account == viewer;
        let caches_all = gets_all_events || self.router.is_exact_since(Instant::now());
        let cacheable = |account: &BareJid| caches_all || *account == viewer;
        // If the contacts' items are not cached, the same read can omit the hidden ones.
        let visible_to = (!caches_all).then_some(&self.listener.jid);
        let mut known = Vec::new();
        let mut missing = Vec::new();
        for account in accounts {
            match cache.last_items(account, self.router) {
                Some((items, Freshness::Exact)) if cacheable(account) => known.push(items),
                Some((items, Freshness::Recent)) if has_events_of(account) => known.push(items),
                _ => missing.push(account.clone()),
            }
        }
        loop {
            if !missing.is_empty() {
                let read = cache
                    .read_last_items(
                        &missing[..missing.len().min(ACCOUNT_BATCH_SIZE)],
                        visible_to,
                        cacheable,
                        self.router,
                    )
                    .await?;
                missing.drain(..read.len());
                known.extend(read);
            }
            self.choose(&std::mem::take(&mut known), names, visible_to.is_none())
                .await?;
            if missing.is_empty() {
                return Ok(());
            }
        }
    }

    async fn choose(
        &mut self,
        all: &[LastItems],
        names: &BTreeSet<String>,
        may_be_hidden: bool,
    ) -> Done {
        let viewer = self.listener.jid.bare();
        let now = self.router.now();
        let is_sent = |LastItem { node, item, .. }: &&LastItem| {
            node.config.text(Field::SendLast) == ON_PRESENCE
                && node.config.is_set(Field::DeliverNotifications)
                && item.published >= node.items(now).since
        };
        let wanted: Vec<&LastItem> = all
            .iter()
            .flat_map(|items| names.iter().filter_map(|name| items.get(name)))
            .filter(is_sent)
            .collect();
        let mut contacts: Vec<BareJid> = wanted
            .iter()
            .map(|last| last.node.at.service.clone())
            .filter(|account| may_be_hidden && *account != viewer)
            .collect();
        contacts.dedup();
        let hidden = self.hidden(contacts).await?;
        for LastItem { node, notice, .. } in wanted {
            let rights = Rights {
                affiliation: node.affiliation_of(&viewer),
                sees_presence: true,
                ..node.default_rights()
            };
            match notice {
                _ if hidden.contains(&node.at.service) => {}
                Some(notice) if rights.may_read() => self.push(notice.clone()),
                _ if rights.may_read() || rights.access != AccessModel::Whitelist => {
                    self.items(node, 0, 1).await?
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Returns those of `contacts` that block the listener, or do not share their presence with it.
    async fn hidden(&self, contacts: Vec<BareJid>) -> Result<Vec<BareJid>, StoreError> {
        let (jid, viewer) = (&self.listener.jid, self.listener.jid.bare());
        let cache = &self.pubsub.cache;
        let (mut hidden, mut unknown) = (Vec::new(), Vec::new());
        for contact in contacts {
            match self.router.exact_account(&contact) {
                Some(it) if it.shows_presence_to(&viewer) && !it.is_on_block_list(jid) => {}
                Some(_) => hidden.push(contact),
                None if cache.is_shown_to(&contact, jid, self.router) => {}
                None => unknown.push(contact),
            }
        }
        if !unknown.is_empty() {
            let stamps: Vec<_> = unknown
                .iter()
                .map(|it| self.router.account_stamp(it))
                .collect();
            let store = self.router.store().pubsub();
            hidden.extend(store.hidden_from(&unknown, jid).await?);
            for (contact, stamp) in unknown.iter().zip(stamps) {
                if !hidden.contains(contact) {
                    cache.record_viewer(contact, jid, stamp, self.router);
                }
            }
        }
        Ok(hidden)
    }

    async fn since(
        &mut self,
        time: Millis,
        accounts: &[BareJid],
        with_subscriptions: bool,
    ) -> Done {
        let viewer = self.listener.jid.bare();
        let mut nodes = NodeCursor::of(
            self.router.store(),
            NodeFilter::PublishedFor(time, accounts, &viewer),
        );
        while let Some(node) = nodes.next().await? {
            if with_subscriptions || accounts.contains(&node.at.service) {
                self.items(&node, time, ItemFilter::END).await?;
            }
            if node.at.service == viewer
                && node.at.name == ns::BOOKMARKS
                && self.names.contains(ns::BOOKMARKS_LEGACY)
            {
                self.own_views(&[ns::BOOKMARKS_LEGACY.to_owned()].into())
                    .await?;
            }
        }
        Ok(())
    }

    /// Collects the newest items of a node, if the listener is in its audience.
    async fn items(&mut self, node: &Node, since: Millis, limit: u64) -> Done {
        if self.bytes > BYTES || !node.config.is_set(Field::DeliverNotifications) {
            return Ok(());
        }
        let jid = &self.listener.jid;
        if let Some(reach) = NodeReach::of(node, self.router)
            && reach.excludes(jid).await?
        {
            return Ok(());
        }
        let store = self.router.store();
        let owner = self.account(&node.at.service).await?;
        let own = store
            .pubsub()
            .subscriptions(node.at.number, Some(&jid.bare()))
            .await?;
        let is_available = self
            .listener
            .session()
            .is_none_or(|session| session.is_available());
        let is_subscribed = own.iter().any(|(subscriber, state)| {
            state == SUBSCRIBED && (subscriber == jid || subscriber.is_bare() && is_available)
        });
        let rights = node
            .access_checker(owner.as_deref(), store)
            .await?
            .rights_of(jid, is_subscribed);
        if rights.may_read()
            && (is_subscribed || rights.sees_presence && self.names.contains(&node.at.name))
        {
            let unexpired = node.items(self.router.now());
            let filter = ItemFilter {
                since: since.max(unexpired.since),
                newest: true,
                limit,
                ..unexpired
            };
            node.read_items(filter, NODE_BYTES, store)
                .await?
                .0
                .iter()
                .for_each(|item| self.push(Notice::of_stored(node, item)));
        }
        Ok(())
    }

    fn push(&mut self, notice: Notice) {
        self.bytes += u64::from(notice.delivery.bytes);
        self.notices.extend((self.bytes <= BYTES).then_some(notice));
    }
}

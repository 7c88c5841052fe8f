//! Whether an account knows a sender. Only the user's own actions count, so a pending subscription
//! request, a received message or an app's automatic receipt does not.

use std::sync::Arc;
use std::time::Duration;

use ahash::RandomState;
use lru::LruCache;
use meerkat_base::time::{DAY, Millis};
use meerkat_router::Router;
use meerkat_router::hooks::{MaybeReady, OnSent, RoutedStanza, Verdict};
use meerkat_router::peers::NodeCommand;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, RemoteJidHash, StoreError};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Kind, Stanza, Type, ns};

use super::SpamFilter;

/// Reports whether an account has joined or written to a remote JID through a node.
const HAS_APPROACHED: NodeCommand<Approach, bool> = NodeCommand::new("hasApproached");
const PEER_TIMEOUT: Duration = Duration::from_secs(2);
/// The pages of sent messages that are searched for one that the user wrote. It is usually among
/// the newest.
const ARCHIVE_PAGES: [usize; 4] = [8, 250, 250, 250];
const MAX_RECENT: usize = 65_536;

/// The pairs of an account and a remote JID that it has approached within a day. They spare
/// lookups, and cover accounts without an archive.
pub struct RecentPeers(Mutex<LruCache<u64, Millis, RandomState>>, RandomState);

impl Default for RecentPeers {
    fn default() -> RecentPeers {
        let pairs = LruCache::unbounded_with_hasher(RandomState::new());
        RecentPeers(Mutex::new(pairs), RandomState::new())
    }
}

impl RecentPeers {
    fn add(&self, account: &str, peer: &str, now: Millis) {
        let mut pairs = self.0.lock();
        pairs.put(self.1.hash_one((account, peer)), now);
        if pairs.len() > MAX_RECENT {
            pairs.pop_lru();
        }
    }

    fn contains(&self, account: &BareJid, peer: &BareJid, now: Millis) -> bool {
        let key = self.1.hash_one((account.as_str(), peer.as_str()));
        self.0.lock().get(&key).is_some_and(|time| time + DAY > now)
    }
}

/// Notes the stanzas to other servers that ask for messages in return.
impl OnSent for SpamFilter {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let stanza = &routed.stanza;
        let is_archive_query = || stanza.kind == Kind::Iq && stanza.payload.has_ns(ns::MAM);
        if let (true, Some(from), Some(to)) = (self.guards_strangers(), &stanza.from, &stanza.to)
            && (is_written_by_user(stanza) || is_archive_query())
        {
            self.recent
                .add(from.bare_str(), to.bare_str(), router.now());
        }
        MaybeReady::Now(Verdict::Pass)
    }
}

#[derive(Serialize, Deserialize)]
struct Approach {
    account: BareJid,
    /// The user or room on another server.
    peer: BareJid,
}

impl SpamFilter {
    /// Returns whether the account has the sender or its gateway in the roster, has joined it as a
    /// room, or has written to it. A missing account knows no one.
    pub(super) async fn knows(
        &self,
        account: &BareJid,
        sender: &BareJid,
        router: &Arc<Router>,
    ) -> Result<bool, StoreError> {
        let Some(info) = router.accounts().find(account).get().await? else {
            return Ok(false);
        };
        let gateway = BareJid::new(None, sender.domain()).ok();
        Ok(info.contact(sender).is_some()
            || gateway.is_some_and(|gateway| info.contact(&gateway).is_some())
            || self.has_approached(account, sender, router).await
            || has_archived_message(info.number, sender, router).await?)
    }

    /// Asks [`SpamFilter::has_approached_here`] of each node with a session of the account.
    pub(super) async fn has_approached(
        &self,
        account: &BareJid,
        peer: &BareJid,
        router: &Arc<Router>,
    ) -> bool {
        if self.has_approached_here(account, peer, router) {
            return true;
        }
        for node in router.peers().nodes_of(account) {
            let query = Approach {
                account: account.clone(),
                peer: peer.clone(),
            };
            let answer = HAS_APPROACHED.run_on(router, node, &query, PEER_TIMEOUT);
            if answer.await == Some(true) {
                // Otherwise each message of a remote room would wait for that node.
                self.recent
                    .add(account.as_str(), peer.as_str(), router.now());
                return true;
            }
        }
        false
    }

    pub(super) fn handle_approach_queries(self: &Arc<Self>, router: &Router) {
        HAS_APPROACHED.handle(router, self, |filter, router, query| {
            std::future::ready(filter.has_approached_here(&query.account, &query.peer, &router))
        });
    }

    /// Returns whether the account, on this node, has directed presence to a remote JID such as a
    /// room, or has recently written to it.
    fn has_approached_here(&self, account: &BareJid, peer: &BareJid, router: &Router) -> bool {
        self.recent.contains(account, peer, router.now())
            || router.local_sessions_of(account).iter().any(|session| {
                let directed = session.directed();
                directed.iter().any(|to| to.bare_str() == peer.as_str())
            })
    }
}

async fn has_archived_message(
    account: AccountNumber,
    to: &BareJid,
    router: &Router,
) -> Result<bool, StoreError> {
    let mut filter = ArchiveFilter {
        with: Some(RemoteJidHash::of(to)),
        sent: true,
        ..ArchiveFilter::default()
    };
    for size in ARCHIVE_PAGES {
        let page = router
            .store()
            .archived(account, &filter, PageEnd::Newest, size);
        let page = page.await?;
        let mut stanzas = page.iter().filter_map(|it| Stanza::read(&it.stanza).ok());
        if stanzas.any(|stanza| is_written_by_user(&stanza)) {
            return Ok(true);
        }
        if page.len() < size {
            break;
        }
        filter.before = page.iter().map(|message| message.id).min();
    }
    Ok(false)
}

/// Apps send receipts, markers and empty OMEMO messages by themselves, also to spammers.
fn is_written_by_user(stanza: &Stanza) -> bool {
    let is_message = stanza.kind == Kind::Message && stanza.type_ != Type::Error;
    is_message
        && stanza.payload.children().any(|child| match child.name {
            "body" | "propose" => true,
            "encrypted" => child.element().elements().any(|it| it.name() == "payload"),
            _ => false,
        })
}

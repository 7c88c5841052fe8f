//! Message Retraction (XEP-0424) in one-to-one chats: tombstones replace the original and its
//! corrections.
//!
//! The two archives and the offline queue share one stored copy of a message, so one write replaces
//! it in all of them. Only an imported message has a copy in each.
//!
//! A retraction or correction of a message that a former holder of the sender's name sent is
//! refused.

mod former_holder;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::boundary::Authority;
use meerkat_router::hooks::registry::{Module, RegistryBuilder};
use meerkat_router::hooks::{MaybeReady, OnReceived, OnSent, RoutedStanza, Verdict};
use meerkat_router::removal::Removal;
use meerkat_router::{Router, retry_later_error};
use meerkat_services::conversation::reference::{
    Reference, is_retraction, is_tombstone, may_be_edit,
};
use meerkat_services::conversation::{
    Author, MessageSource, ScanBudget, SourceKind, StoredEntry, VersionSearch, erase, removed_error,
};
use meerkat_storage::{MessageId, RemoteJidHash, StoreError};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};
use xmpp_core::{Element, Kind, Stanza, StanzaError, Type, date, ns};

use former_holder::FormerHolders;

pub const TOMBSTONES: &str = "urn:xmpp:message-retract:1#tombstone";

/// How long a retraction waits for the earlier messages of its sender to be saved.
const SAVE_TIMEOUT: Duration = Duration::from_secs(10);
/// Polling interval for that wait if the sender is a server or a component. Client sessions signal
/// it instead.
const SAVE_POLL: Duration = Duration::from_millis(5);

/// Part of the MAM module. If MAM is disabled, it is installed on its own, for the offline queue.
pub struct Retractions {
    /// One permit: retractions with unknown ids must not occupy more than one database connection
    /// with long searches.
    deep_search: Semaphore,
    former_holders: FormerHolders,
}

impl Default for Retractions {
    fn default() -> Retractions {
        Retractions {
            former_holders: FormerHolders::default(),
            deep_search: Semaphore::new(1),
        }
    }
}

impl Module for Retractions {
    fn name(&self) -> &'static str {
        "retraction"
    }

    fn install(self: Arc<Self>, registry: &mut RegistryBuilder) {
        registry.on_sent(self.clone());
        registry.on_received(self);
    }
}

impl OnSent for Retractions {
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if !may_be_edit(&routed.stanza) {
            return MaybeReady::Now(Verdict::Pass);
        }
        MaybeReady::later(async move {
            match self.apply(routed, router).await {
                Ok(verdict) => verdict,
                Err(_) => Verdict::Refuse(routed.refusal_if_unchecked()),
            }
        })
    }
}

impl OnReceived for Retractions {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        if !is_remote_edit(routed, router) {
            return MaybeReady::Now(Verdict::Pass);
        }
        MaybeReady::later(async move {
            match self.apply(routed, router).await {
                Ok(verdict) => verdict,
                Err(_) => Verdict::Refuse(retry_later_error()),
            }
        })
    }
}

/// Returns whether this is a retraction from a remote sender, or its correction of a message that may be
/// removed. Those of a local sender are applied when they are sent, and not again when received.
#[inline]
pub fn is_remote_edit(routed: &RoutedStanza, router: &Router) -> bool {
    let stanza = &routed.stanza;
    routed.sender_account.is_none()
        && (is_retraction(stanza) || (may_be_edit(stanza) && has_removals(stanza, router)))
}

/// Returns whether this node remembers the removal of a message from the stanza's sender. Other
/// corrections need no search.
fn has_removals(edit: &Stanza, router: &Router) -> bool {
    let from = edit.from.as_ref();
    from.is_some_and(|from| router.removals().has_any_from(from.bare_str(), 0))
}

impl Retractions {
    /// Applies a retraction to the messages that this server stores. It changes nothing if its
    /// original is unknown or has another sender. A correction is only checked.
    async fn apply(
        &self,
        routed: &RoutedStanza,
        router: &Arc<Router>,
    ) -> Result<Verdict, StoreError> {
        if routed.authority == Authority::Removal {
            return Ok(Verdict::Pass);
        }
        let edit = &routed.stanza;
        let (Kind::Message, Type::None | Type::Normal | Type::Chat, Some(from)) =
            (edit.kind, edit.type_, &edit.from)
        else {
            return Ok(Verdict::Pass);
        };
        let (target, is_correction) = match Reference::of(edit) {
            Some(Reference::Retraction(target)) => (target, false),
            Some(Reference::Correction(target)) => (target, true),
            _ => return Ok(Verdict::Pass),
        };
        let to = edit.to.as_ref().unwrap_or(from).bare();
        let recipient = if router.is_served(to.domain()) {
            router.accounts().find(&to).get().await?
        } else {
            None
        };
        // The stored copy is shared, and a blocked sender must not erase a message that the
        // recipient has reported.
        if routed.is_recipient_hidden
            || recipient
                .as_ref()
                .is_some_and(|recipient| recipient.denies(None, Traffic::Message, from))
        {
            return Ok(Verdict::Pass);
        }
        let store = router.store();
        let local_parties = routed.sender_account.as_deref().zip(recipient.as_deref());
        let needs_search = match local_parties {
            Some((sender, recipient)) if is_correction => {
                self.former_holders
                    .has_conversation(sender, recipient, store)
                    .await?
            }
            _ => !is_correction,
        };
        if !needs_search && !has_removals(edit, router) {
            return Ok(Verdict::Pass);
        }
        until_in_order(routed).await?;
        let sender = routed.sender_account.as_deref();
        let places = [
            (sender, SourceKind::Account, &to),
            (recipient.as_deref(), SourceKind::Account, &from.bare()),
            (recipient.as_deref(), SourceKind::OfflineQueue, &from.bare()),
        ];
        let sources = places.into_iter().filter_map(|(account, kind, peer)| {
            Some(MessageSource {
                router,
                owner: &account?.jid,
                number: account?.number,
                kind,
                with: Some(RemoteJidHash::of(peer)),
            })
        });
        let author = Author::in_chat(from, edit, router.is_served(from.domain()));
        let sources: Vec<_> = sources.collect();
        let versions = self.find_versions(&sources, &author, &target).await?;
        if let Some((sender, recipient)) = local_parties
            && former_holder::sent_any(&Vec::from_iter(versions.values()), sender, recipient, store)
                .await?
        {
            let reason = "the message belongs to a former account with this name";
            return Ok(Verdict::Refuse(StanzaError::forbidden().with_text(reason)));
        }
        if is_correction {
            let is_removed = versions
                .values()
                .next()
                .is_some_and(|it| is_tombstone(&it.stanza));
            return Ok(if is_removed {
                Verdict::Refuse(removed_error())
            } else {
                Verdict::Pass
            });
        }
        let retracted = Element::new("retracted", ns::RETRACTION)
            .attr_opt("id", edit.id.as_deref())
            .attr("stamp", date::format_utc(routed.time));
        let mut removal = Removal::new(from.bare(), &retracted, router);
        removal.add_unsaved(edit, &target);
        erase(&versions, &retracted, removal, router).await?;
        Ok(Verdict::Pass)
    }

    /// Returns the original and all of its corrections.
    async fn find_versions<'a>(
        &'a self,
        sources: &[MessageSource<'a>],
        author: &Author,
        id: &str,
    ) -> Result<BTreeMap<MessageId, StoredEntry>, StoreError> {
        let mut budget = ScanBudget::deep(&self.deep_search);
        let mut versions = BTreeMap::new();
        let mut places = vec![sources];
        let mut is_first = true;
        while let Some(places_at_once) = places.pop() {
            let mut search = VersionSearch {
                sources: places_at_once,
                budget: &mut budget,
            };
            let Some(version) = search.find(author, id, None).await? else {
                continue;
            };
            let history = search.history(version).await?;
            // An import stores a separate copy in each place, and a search finds only one original.
            let position = history.original.entry.id;
            let is_imported = |it: &MessageSource| it.router.stanza_ids().is_imported(position);
            if std::mem::take(&mut is_first) && sources.iter().any(is_imported) {
                places.extend(sources.chunks(1));
            }
            for version in std::iter::once(history.original).chain(history.corrections) {
                versions.entry(version.entry.id).or_insert(version);
            }
        }
        Ok(versions)
    }
}

/// Waits until the sender's earlier messages are saved. The original may still be in the commit
/// queue, where no search finds it.
async fn until_in_order(routed: &RoutedStanza) -> Result<(), StoreError> {
    let saved = async {
        if let Some(session) = routed.session() {
            return session.inbound.until_empty().await;
        }
        while !routed.is_in_order() {
            sleep(SAVE_POLL).await;
        }
    };
    timeout(SAVE_TIMEOUT, saved)
        .await
        .map_err(|_| StoreError::Unavailable("earlier messages are not saved yet".to_owned()))
}

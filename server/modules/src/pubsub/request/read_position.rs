//! Keeps a read position (XEP-0490) from moving back.
//!
//! Clients ignore an older or an unknown position (section 5.1), but its item would replace the one
//! that the inbox and new devices read. An older position is therefore acknowledged and dropped. An
//! unknown one may name a message that was not archived, so it is published, and the inbox's
//! settings keep the position that it replaces.
//!
//! A session that has fetched the positions and is their only publisher needs no read while its IDs
//! increase. Whether such an ID belongs to its chat is checked only by the inbox.

use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, OTHER_PEERS, ReadMark};
use meerkat_storage::pubsub::{ItemFilter, NodeContents, PubsubItem};
use meerkat_storage::records::Collection;
use meerkat_storage::{MessageId, RemoteJidHash, StoreError};
use xmpp_core::{BareJid, Element, ns};

use super::Request;
use crate::muc::log::Mark;
use crate::pubsub::node::{Node, payload_of};
use crate::pubsub::positions::{Position, UNDECODED, stanza_id_in};

impl Request {
    pub(super) fn begin_position_fetch(&self, node: &str) {
        if let Some(session) = self.own_session.filter(|_| node == ns::DISPLAYED) {
            let known = &self.pubsub.cache.positions;
            known.begin_fetch(&self.service, session);
        }
    }

    pub(super) fn finish_position_fetch(&self, node: &str, contents: &NodeContents) {
        let Some(session) = self.own_session.filter(|_| node == ns::DISPLAYED) else {
            return;
        };
        if contents.node.is_none() || contents.items.is_some() {
            let all = contents.items.iter().flatten().filter_map(|item| {
                let position = self.decode_position(stanza_id_in(&payload_of(item)?)?)?;
                Some((item.id.as_str(), position))
            });
            let known = &self.pubsub.cache.positions;
            known.finish_fetch(&self.service, session, all);
        }
    }

    /// Prepares the publish of a read position. Returns false if it must be dropped.
    pub(super) async fn admit_position(
        &self,
        node: &Node,
        item: &str,
        payload: Option<&Element>,
    ) -> Result<bool, StoreError> {
        let Some(account) = &self.owner else {
            return Ok(true);
        };
        let id = payload.and_then(stanza_id_in).unwrap_or_default();
        let known = &self.pubsub.cache.positions;
        if let Some(session) = self.own_session
            && known.try_advance(&self.service, session, item, self.decode_position(id))
        {
            return Ok(true);
        }
        Box::pin(self.compare_with_stored(account, node, item, id)).await
    }

    async fn compare_with_stored(
        &self,
        account: &AccountInfo,
        node: &Node,
        item: &str,
        id: &str,
    ) -> Result<bool, StoreError> {
        let (store, known) = (self.router.store(), &self.pubsub.cache.positions);
        let Ok(peer) = BareJid::parse(item) else {
            return Ok(true);
        };
        let (owner, number, with) = if !self.router.has_rooms_at(peer.domain()) {
            (&account.jid, account.number, Some(RemoteJidHash::of(&peer)))
        } else if let Some(room) = store.account(&peer).await? {
            (&peer, room.number, None)
        } else {
            return Ok(true);
        };
        let archive = IdLookup {
            owner,
            number,
            router: &self.router,
        };
        let new = archive.find(id).await?;
        let stored = match self.stored_position(node, item).await? {
            Some((id, time)) => archive.find(&id).await?.map(|id| (id, time)),
            None => None,
        };
        // This repeats only after another request of the account has finished here.
        loop {
            let latest = known.get(&self.service, item);
            let unwritten = latest
                .filter(|(of, id)| *of == number && stored.is_none_or(|stored| stored.0 != *id));
            let old = stored.into_iter();
            let old = old.chain(unwritten.map(|(_, id)| (id, self.time)));
            let mut valid: Vec<_> = old.clone().map(|(id, _)| id).chain(new).collect();
            valid.retain(|id| Mark::is_saved(*id));
            if with.is_some() && old.clone().any(|(id, _)| Some(id) != new) {
                let filter = ArchiveFilter {
                    with,
                    ids: Some(valid),
                    ..ArchiveFilter::default()
                };
                let found = store.archived(number, &filter, PageEnd::Oldest, 3).await?;
                valid = found.iter().map(|message| message.id).collect();
            }
            let old = old.filter(|(id, _)| valid.contains(id)).max();
            match (old, new.filter(|id| valid.contains(id))) {
                (Some((old, _)), Some(new)) if new < old => return Ok(false),
                (_, Some(new)) => {
                    if known.try_replace(&self.service, item, latest, (number, new)) {
                        return Ok(true);
                    }
                }
                (Some((old, time)), None) => {
                    self.keep_in_inbox(account, &peer, old, time).await?;
                    return Ok(true);
                }
                (None, None) => return Ok(true),
            }
        }
    }

    /// Returns the stanza ID in an item, and the time of its publish.
    async fn stored_position(
        &self,
        node: &Node,
        item: &str,
    ) -> Result<Option<(String, Millis)>, StoreError> {
        if !node.exists() {
            return Ok(None);
        }
        let ids = [item.to_owned()];
        let filter = ItemFilter {
            ids: Some(&ids),
            ..node.items(self.time)
        };
        let found = self.router.store().pubsub().find_items(filter).await?;
        let read = |item: &PubsubItem| {
            let id = stanza_id_in(&payload_of(item)?)?.to_owned();
            Some((id, item.published))
        };
        Ok(found.first().and_then(read))
    }

    /// Marks a conversation as read up to `last`, as of `time`.
    async fn keep_in_inbox(
        &self,
        account: &AccountInfo,
        peer: &BareJid,
        last: MessageId,
        time: Millis,
    ) -> Result<(), StoreError> {
        let all = Collection::new(self.router.store(), account.number, CONVERSATION_SETTINGS);
        let default: ConversationSettings = all.read(OTHER_PEERS).await?.unwrap_or_default();
        let prevails = |mark: ReadMark| match mark.unread {
            0 => mark.last >= last,
            _ => mark.time >= time,
        };
        let change = |stored: &mut Option<ConversationSettings>| {
            let settings = stored.get_or_insert_with(|| default.clone());
            if !settings.read.is_some_and(prevails) {
                settings.read = Some(ReadMark {
                    time,
                    last,
                    received: 0,
                    unread: 0,
                });
            }
        };
        all.update(peer.as_str(), change).await
    }

    /// Returns `None` for an ID that no archive of this server has.
    fn decode_position(&self, id: &str) -> Option<Position> {
        let ids = self.router.stanza_ids();
        let decoded = ids.decrypt(id).filter(|(_, id)| Mark::is_saved(*id));
        decoded.or(ids.has_former_ids().then_some(UNDECODED))
    }
}

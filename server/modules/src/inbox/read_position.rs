//! The read position that an account sets outside its archive: by the inbox's own requests, or by
//! Message Displayed Synchronization (XEP-0490), which clients use even when they send no markers.

use std::collections::HashMap;

use meerkat_base::time::Millis;
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_storage::inbox::ReadMark;
use meerkat_storage::pubsub::{ItemFilter, NodeFilter};
use meerkat_storage::{MessageId, Store, StoreError};
use serde::Serialize;
use xmpp_core::{BareJid, Element, ns};

use crate::muc::log::Mark;
use crate::pubsub::positions::stanza_id_in;

/// Maximum number of items read from the PEP node, newest first.
const ITEMS: u64 = 10_000;

/// The stanza id and the publication time of each conversation's item, by JID.
pub struct DisplayedMarks(HashMap<String, (String, Millis)>);

/// The read position of one conversation.
#[derive(Clone, Copy, Serialize)]
pub struct ReadPosition {
    pub mark: Option<ReadMark>,
    pub displayed: MessageId,
    displayed_at: Millis,
}

impl DisplayedMarks {
    /// Reads the marks of all conversations, or only of those with these JIDs.
    pub async fn read(
        store: &dyn Store,
        account: &BareJid,
        only: Option<&[String]>,
    ) -> Result<DisplayedMarks, StoreError> {
        let nodes = store
            .pubsub()
            .find_nodes(NodeFilter::Named(account, ns::DISPLAYED), None, 1)
            .await?;
        let Some(node) = nodes.first() else {
            return Ok(DisplayedMarks(HashMap::new()));
        };
        let filter = ItemFilter {
            node: node.at.number,
            ids: only,
            after: 0,
            before: node.counters.sequence + 1,
            since: 0,
            newest: true,
            limit: ITEMS,
            with_payloads: true,
        };
        let items = store
            .pubsub()
            .find_items(filter)
            .await?
            .into_iter()
            .filter_map(|item| {
                let displayed = Element::parse_trusted(&item.payload).ok()?;
                let id = stanza_id_in(&displayed)?.to_owned();
                Some((item.id, (id, item.published)))
            });
        Ok(DisplayedMarks(items.collect()))
    }

    /// Returns the read position of a conversation. `archive` contains it: the account's own, or a
    /// room's.
    pub async fn position(
        &self,
        peer: &BareJid,
        archive: IdLookup<'_>,
        mark: Option<ReadMark>,
    ) -> Result<ReadPosition, StoreError> {
        let item = match self.0.get(peer.as_str()) {
            Some((id, time)) => archive.find(id).await?.map(|id| (id, *time)),
            None => None,
        };
        let item = item.filter(|(id, _)| Mark::is_saved(*id));
        let (displayed, displayed_at) = item.unwrap_or_default();
        Ok(ReadPosition {
            mark,
            displayed,
            displayed_at,
        })
    }
}

impl ReadPosition {
    /// Drops the published position.
    pub fn without_displayed(self) -> ReadPosition {
        ReadPosition {
            mark: self.mark,
            displayed: MessageId(0),
            displayed_at: 0,
        }
    }

    /// Drops an "unread" mark that later reading has cancelled. `seen` is the time of the last own
    /// message or marker.
    pub fn as_of(self, seen: Millis) -> ReadPosition {
        let mark = self
            .mark
            .filter(|mark| mark.unread == 0 || mark.time >= seen.max(self.displayed_at));
        ReadPosition { mark, ..self }
    }

    /// Returns the message up to which all are read, or are counted by
    /// [`ReadPosition::marked_unread`].
    pub fn counted_to(self) -> MessageId {
        self.mark
            .map_or(self.displayed, |mark| mark.last.max(self.displayed))
    }

    pub fn marked_unread(self) -> u64 {
        self.mark.map_or(0, |mark| mark.unread)
    }
}

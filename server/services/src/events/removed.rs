//! Empties the events of messages that were removed while the events were queued
//! (delivery: removed-stays-removed).

use std::collections::BTreeSet;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_router::removal::queued_events::removed_among;
use meerkat_router::removal::tombstone;
use meerkat_storage::outbox::{OutboxEvent, SavedMessage};
use meerkat_storage::{MessageId, OutboxRow, Store, StoreError};
use xmpp_core::{Element, Stanza, ns};

use super::relay::now;

/// A sink that works gets a message sooner. Its events are then not checked, which saves a read.
const ON_TIME: Millis = 2_000;
/// The interval of the checks while the event stream holds a batch.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The removed messages in some rows of the outbox, when they were last checked.
#[derive(Default)]
pub struct RemovedMessages(BTreeSet<MessageId>);

/// Detects that a message was removed after its events were formatted.
pub(super) struct RemovalWatch<'a> {
    pub store: &'a dyn Store,
    pub messages: WatchedMessages<'a>,
    pub known: &'a RemovedMessages,
}

/// Rows are decoded only for a check, which a batch rarely needs.
#[derive(Clone, Copy)]
pub(super) enum WatchedMessages<'a> {
    Rows(&'a [OutboxRow]),
    One(MessageId),
}

impl RemovedMessages {
    /// Looks up the messages of these rows.
    pub async fn read(store: &dyn Store, rows: &[OutboxRow]) -> Result<Self, StoreError> {
        let ids: Vec<_> = messages(rows).map(|message| message.id).collect();
        removed_among(store, &ids).await.map(RemovedMessages)
    }

    /// Like `read`, but finds none if the rows are on time. `is_delayed` means that the sink's
    /// previous batch needed a retry.
    pub(super) async fn read_if_late(
        store: &dyn Store,
        rows: &[OutboxRow],
        is_delayed: bool,
    ) -> Result<Self, StoreError> {
        let oldest = messages(rows).next().map(|message| message.time);
        if is_delayed || oldest.is_some_and(|time| time + ON_TIME < now()) {
            return RemovedMessages::read(store, rows).await;
        }
        Ok(RemovedMessages::default())
    }

    /// Replaces a removed message's stanza with a tombstone. Returns true if it has done so.
    pub fn empty(&self, message: &mut SavedMessage) -> bool {
        if !self.0.contains(&message.id) {
            return false;
        }
        let mut xml = Vec::new();
        if let Ok(stanza) = Stanza::read_trusted(&message.stanza) {
            let retracted = Element::new("retracted", ns::RETRACTION);
            tombstone::emptied(&stanza, &retracted).write(&mut xml);
        }
        message.stanza = xml.into();
        true
    }
}

impl RemovalWatch<'_> {
    /// Returns whether a further message was removed.
    pub async fn has_changed(&self) -> Result<bool, StoreError> {
        let removed = match self.messages {
            WatchedMessages::Rows(rows) => RemovedMessages::read(self.store, rows).await?.0,
            WatchedMessages::One(id) => removed_among(self.store, &[id]).await?,
        };
        Ok(!removed.is_subset(&self.known.0))
    }

    /// Waits until a further message is removed.
    pub async fn until_changed(&self) {
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            if self.has_changed().await == Ok(true) {
                return;
            }
        }
    }
}

fn messages(rows: &[OutboxRow]) -> impl Iterator<Item = SavedMessage> {
    let events = rows.iter().filter_map(OutboxRow::items).flatten();
    events.filter_map(|event| match event {
        OutboxEvent::Message(message) => Some(message),
        _ => None,
    })
}

//! The commands of `meerkatctl offline` for the queue of one account.

use std::fmt;

use meerkat_storage::MessageId;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;
use xmpp_core::{Stanza, ns};

use super::{MESSAGE_PAGE, delete_from_queue};
use crate::commands::shared::account_data::hosted_account;
use crate::commands::shared::page::{AccountPage, PageSender};
use crate::commands::shared::text::{counted, display_fields, one_line};
use crate::{Admin, ItemSender, Refusal};

/// An entry of `offline listMessages`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct QueuedMessage {
    /// The message's position in the list, for `after`.
    position: String,
    /// The time at which the server received the message.
    timestamp: String,
    from: Option<String>,
    /// The text of `<body/>`, if the message has one.
    body: Option<String>,
}

impl fmt::Display for QueuedMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let from = self.from.as_deref().unwrap_or_default();
        let body = one_line(self.body.as_deref().unwrap_or_default());
        write!(f, "{}  {from}  {body}", self.timestamp)
    }
}

/// The result of `offline deleteMessages`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct ClearedQueue {
    deleted: u64,
    message: String,
}

display_fields!(ClearedQueue: message);

pub(super) async fn count(admin: &Admin, user: String) -> Result<u64, Refusal> {
    let owner = hosted_account(admin, &user).await?.number;
    Ok(admin.node.router.store().count_queued(owner).await?)
}

pub(super) async fn list(
    admin: &Admin,
    AccountPage { user, page }: AccountPage,
    items: ItemSender<'_, QueuedMessage>,
) -> Result<(), Refusal> {
    let owner = hosted_account(admin, &user).await?.number;
    let store = admin.node.router.store();
    let mut after = MessageId(page.position()?);
    let mut items = PageSender::new(&page, items);
    loop {
        let batch = store.waiting(owner, after, MESSAGE_PAGE).await?;
        if batch.is_empty() {
            return Ok(());
        }
        for message in batch {
            after = message.id;
            // A damaged message is listed too, because it counts towards the queue's limit.
            let stanza = Stanza::read_trusted(&message.stanza).ok();
            let entry = QueuedMessage {
                position: message.id.0.to_string(),
                timestamp: format_utc(message.time),
                from: stanza
                    .as_ref()
                    .and_then(|it| Some(it.from.as_ref()?.to_string())),
                body: stanza.and_then(|it| it.payload.text_of("body", ns::CLIENT)),
            };
            if !items.send(entry.position.clone(), entry).await? {
                return Ok(());
            }
        }
    }
}

pub(super) async fn delete(admin: &Admin, user: String) -> Result<ClearedQueue, Refusal> {
    let owner = hosted_account(admin, &user).await?.number;
    let (store, now) = (admin.node.router.store(), admin.node.router.now());
    let mut deleted = 0;
    delete_from_queue(store, owner, now + 1, &|_| true, &mut deleted).await?;
    store.flush().await?;
    let message = format!("Deleted {}", counted(deleted, "offline message"));
    Ok(ClearedQueue { deleted, message })
}

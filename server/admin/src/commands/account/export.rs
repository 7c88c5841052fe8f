//! `meerkatctl account exportData`: exports all data of an account except its credentials. The data
//! is sent in parts, each a list that starts with its name, and the front end assembles
//! them into one document.

use std::fmt;

use bytes::Bytes;
use meerkat_modules::pubsub::node::{Node, NodeCursor};
use meerkat_services::access::sign_in;
use meerkat_services::events::RemovedMessages;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::outbox::OutboxEvent;
use meerkat_storage::pubsub::NodeFilter;
use meerkat_storage::{
    Account, MessageId, OutboxPosition, OutboxRow, StoredMessage, Subscription, small_tables,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use xmpp_core::date::format_utc;

use crate::commands::pubsub::{describe, send_items};
use crate::commands::shared::args;
use crate::{Admin, ItemSender, Refusal};

/// Number of messages read from the store per query.
const PAGE: usize = 50;
/// Size of one read of the outbox, which is scanned in full.
const EVENT_BYTES: u64 = 1 << 20;
const EVENT_ROWS: u32 = 256;

/// One item of a part or, without a value, the start of a part.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ExportItem {
    pub part: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub value: Option<Value>,
}

impl fmt::Display for ExportItem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.value {
            Some(value) => write!(f, "  {value}"),
            None => f.write_str(&self.part),
        }
    }
}

pub(super) async fn export<'a>(
    admin: &'a Admin,
    user: String,
    items: ItemSender<'a, ExportItem>,
) -> Done {
    let account = args::find_account(admin, &user).await?;
    let mut export = Export {
        admin,
        account,
        items,
    };
    export.account().await?;
    export.contacts().await?;
    export.small_tables().await?;
    export.items().await?;
    export.archive().await?;
    export.offline_messages().await?;
    export.events().await?;
    export.files().await?;
    export.pubsub().await?;
    let jid = &export.account.jid;
    match admin.user {
        Some(_) => tracing::info!(%jid, "a user exported the account's data"),
        None => tracing::info!(%jid, "operator exported an account's data"),
    }
    Ok(())
}

struct Export<'a> {
    admin: &'a Admin,
    account: Account,
    items: ItemSender<'a, ExportItem>,
}

type Done = Result<(), Refusal>;

impl Export<'_> {
    async fn begin(&mut self, part: &str) -> Done {
        self.items
            .send(ExportItem {
                part: part.to_owned(),
                value: None,
            })
            .await
    }

    async fn put(&mut self, part: &str, value: Value) -> Done {
        self.items
            .send(ExportItem {
                part: part.to_owned(),
                value: Some(value),
            })
            .await
    }

    async fn account(&mut self) -> Done {
        self.begin("account").await?;
        let last = self
            .admin
            .node
            .router
            .store()
            .last_logout(self.account.number)
            .await?;
        let account = json!({
            "jid": self.account.jid.as_str(),
            "created": format_utc(self.account.created),
            "banned": self.account.banned,
            "lastLogout": last.as_ref().map(|(time, _)| format_utc(*time)),
            "lastStatus": last.map(|(_, status)| status),
        });
        self.put("account", account).await
    }

    async fn contacts(&mut self) -> Done {
        let store = self.admin.node.router.store();
        let owner = self.account.number;
        self.begin("roster").await?;
        for item in store.roster(owner).await?.items {
            let contact = json!({
                "jid": item.contact.as_str(),
                "name": item.name,
                "groups": item.groups,
                "subscription": subscription_name(item.subscription),
                "ask": item.ask,
                "approved": item.approved,
                "request": item.request.as_ref().map(text),
                "listed": item.listed,
            });
            self.put("roster", contact).await?;
        }
        Ok(())
    }

    async fn small_tables(&mut self) -> Done {
        let tables = self.admin.node.router.store().small_tables();
        for table in small_tables::export(tables, self.account.number).await? {
            self.begin(table.key).await?;
            for row in table.rows {
                self.put(table.key, row).await?;
            }
        }
        Ok(())
    }

    /// Exports private XML, the vCard, preferences, and all other items that modules store for the
    /// account.
    async fn items(&mut self) -> Done {
        let store = self.admin.node.router.store();
        let owner = self.account.number;
        self.begin("items").await?;
        for collection in store.collections(owner).await? {
            for (key, value) in store.items(owner, &collection).await? {
                let value = match collection.as_str() {
                    sign_in::COLLECTION => sign_in::without_keys(&value)?,
                    _ => value,
                };
                let item = json!({ "collection": collection, "key": key, "value": text(&value) });
                self.put("items", item).await?;
            }
        }
        Ok(())
    }

    async fn archive(&mut self) -> Done {
        self.begin("archive").await?;
        let mut filter = ArchiveFilter::default();
        loop {
            let store = self.admin.node.router.store();
            let page = store
                .archived(self.account.number, &filter, PageEnd::Oldest, PAGE)
                .await?;
            filter.after = page.last().map(|message| message.id);
            let is_last = page.len() < PAGE;
            for message in page {
                let message = self.message(message);
                self.put("archive", message).await?;
            }
            if is_last {
                return Ok(());
            }
        }
    }

    /// Exports the account's message and account events that are still in the outbox.
    async fn events(&mut self) -> Done {
        self.begin("events").await?;
        let mut after = OutboxPosition(0);
        loop {
            let rows = self
                .admin
                .node
                .router
                .store()
                .outbox(after, EVENT_BYTES, EVENT_ROWS)
                .await?;
            let Some(last) = rows.last() else {
                return Ok(());
            };
            after = last.position;
            let removed = RemovedMessages::read(self.admin.node.router.store(), &rows).await?;
            for item in rows.iter().filter_map(OutboxRow::items).flatten() {
                let event = match item {
                    OutboxEvent::Message(mut message)
                        if message.is_owned_by(self.account.number) =>
                    {
                        removed.empty(&mut message);
                        json!({ "time": format_utc(message.time), "stanza": text(&message.stanza) })
                    }
                    OutboxEvent::Account(event) if event.account == self.account.jid => {
                        json!({ "time": format_utc(event.time), "change": event.change.as_str() })
                    }
                    _ => continue,
                };
                self.put("events", event).await?;
            }
        }
    }

    async fn offline_messages(&mut self) -> Done {
        self.begin("waiting").await?;
        let mut after = MessageId(0);
        loop {
            let page = self
                .admin
                .node
                .router
                .store()
                .waiting(self.account.number, after, PAGE)
                .await?;
            let Some(last) = page.last() else {
                return Ok(());
            };
            after = last.id;
            for message in page {
                let message = self.message(message);
                self.put("waiting", message).await?;
            }
        }
    }

    /// Exports the metadata of uploaded files. `blob` is the location of the content.
    async fn files(&mut self) -> Done {
        self.begin("files").await?;
        let mut after = String::new();
        loop {
            let store = self.admin.node.router.store();
            let page = store.files(Some(self.account.number), &after, PAGE).await?;
            let Some(last) = page.last() else {
                return Ok(());
            };
            after.clone_from(&last.name);
            for file in page {
                let file = json!({
                    "name": file.name,
                    "title": file.title,
                    "blob": file.blob,
                    "mediaType": file.media_type,
                    "size": file.size,
                    "created": format_utc(file.created),
                    "expires": file.expires.map(format_utc),
                    "stored": file.stored,
                });
                self.put("files", file).await?;
            }
        }
    }

    /// Exports the account's PEP nodes, and the nodes that it created on the PubSub service.
    async fn pubsub(&mut self) -> Done {
        let store = self.admin.node.router.store();
        let filter = NodeFilter::OfAccount(self.account.number);
        self.begin("pubsubNodes").await?;
        let mut nodes = NodeCursor::of(store, filter);
        while let Some(node) = nodes.next().await? {
            if self.may_export(&node) {
                self.put("pubsubNodes", json!(describe(&node))).await?;
            }
        }
        self.begin("pubsubItems").await?;
        let mut nodes = NodeCursor::of(store, filter);
        while let Some(node) = nodes.next().await? {
            if !self.may_export(&node) {
                continue;
            }
            send_items(self.admin, &node, &mut self.items, |entry| ExportItem {
                part: "pubsubItems".to_owned(),
                value: Some(json!(entry)),
            })
            .await?;
        }
        Ok(())
    }

    /// A user who has lost a node that it created may no longer read it.
    fn may_export(&self, node: &Node) -> bool {
        let is_owner = || node.owners().any(|owner| *owner == self.account.jid);
        self.admin.user.is_none() || node.is_personal() || is_owner()
    }

    fn message(&self, message: StoredMessage) -> Value {
        let ids = self.admin.node.router.stanza_ids();
        let id = ids.of(&self.account.jid, self.account.number, &message);
        json!({ "id": id, "time": format_utc(message.time), "stanza": text(&message.stanza) })
    }
}

/// Returns the roster attribute value of a subscription (RFC 6121 section 2.1.2.5).
fn subscription_name(subscription: Subscription) -> &'static str {
    match subscription {
        Subscription::None => "none",
        Subscription::To => "to",
        Subscription::From => "from",
        Subscription::Both => "both",
    }
}

/// Decodes a stanza or element, which is always UTF-8.
fn text(bytes: &Bytes) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

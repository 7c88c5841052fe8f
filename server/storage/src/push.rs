//! Storage of an account's push registrations. All registrations share one item, and the extensions
//! of each have their own.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Jid};

use crate::device_mark::mark_in;
use crate::records::Collection;
use crate::routing::PUSH_REGISTRATIONS;
use crate::{AccountNumber, MessageId, Store, StoreError, StoreFut};

/// The collection that stores the [`PushRecord`].
pub const COLLECTION: &str = PUSH_REGISTRATIONS.collection;
/// The key of the [`PushRecord`] in its collection.
pub const KEY: &str = PUSH_REGISTRATIONS.key;
/// The collection of extensions. It is stored apart from the registrations.
const EXTENSIONS: &str = "push-extensions";

/// The accounts per page of a store that reads them one by one.
const CANDIDATE_PAGE: usize = 100;

/// One page of [`Store::push_candidates`].
#[derive(Default)]
pub struct PushCandidates {
    /// The accounts. Empty if none of those examined for this page is a candidate.
    pub accounts: Vec<BareJid>,
    /// The account after which the next page starts, or `None` at the end.
    pub next: Option<AccountNumber>,
}

/// A bulk read of the offline queues.
pub trait PushScan: Send + Sync {
    /// Implements [`Store::push_candidates`].
    fn candidates(&self, after: AccountNumber, max_age: Millis) -> StoreFut<'_, PushCandidates>;
}

/// The push notification state of an account.
#[derive(Default, Serialize, Deserialize)]
pub struct PushRecord {
    /// The enabled push services, oldest first.
    pub registrations: Vec<Registration>,
    /// The devices registered with the built-in gateway, oldest first.
    pub endpoints: Vec<GatewayNode>,
}

/// A push service that a device has enabled (XEP-0357 section 5).
#[derive(Clone, Serialize, Deserialize)]
pub struct Registration {
    /// The device that enabled the service.
    pub device: PushDevice,
    /// The JID of the push service.
    pub service: Jid,
    /// The PubSub node at the push service.
    pub node: Option<String>,
    /// The publish options to include in each notification.
    pub options: Option<Element>,
    /// The newest message for which a push notification was sent.
    pub woken: MessageId,
    /// The push service has rejected every notification since then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rejected_since: Option<Millis>,
    /// The ID of the app password or browser session with which it was enabled, and ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credential: Option<String>,
    /// The client certificate chain with which it was enabled, and ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate: Option<String>,
    /// The stamp of the external password with which it was enabled, and ends.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password_stamp: Option<u32>,
}

/// The `tigase:push:*` extensions that a registration has enabled.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Extensions {
    /// The key with which notifications are encrypted, if any.
    pub encryption: Option<Encryption>,
    /// True if notifications describe incoming Jingle calls.
    pub has_calls: bool,
    /// True if notifications are marked as high priority.
    pub has_priority: bool,
    /// True if messages from unknown senders cause no notification.
    pub ignores_unknown: bool,
    /// The JIDs whose messages cause no notification.
    pub muted: Vec<BareJid>,
    /// The per-room rules. If set, unlisted rooms are muted, except local rooms that the account
    /// has since joined as a member.
    pub rooms: Option<Vec<RoomRule>>,
}

/// The parameters for encrypted push notifications.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Encryption {
    /// The AES-128-GCM key, in base64.
    pub key: String,
    /// The maximum size of the encrypted payload after base64 encoding.
    pub max_bytes: Option<usize>,
}

/// The notification rule for one MUC room.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct RoomRule {
    /// The JID of the room.
    pub room: BareJid,
    /// The messages that cause a notification.
    pub notify: Notify,
    /// The nickname that counts as a mention.
    pub nick: Option<String>,
    /// True if the server added the rule for an unlisted room. The rule lapses when the user
    /// enables notifications for the room.
    #[serde(
        default,
        rename = "untilSwitchedOn",
        skip_serializing_if = "std::ops::Not::not"
    )]
    pub until_switched_on: bool,
}

/// The messages of a room that cause a notification, fewest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Notify {
    /// No messages.
    Never,
    /// Messages that mention the user.
    OnMention,
    /// All messages.
    Always,
}

/// The part of a registration that message routing needs. It is cached, so it contains no secrets.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PushDevice {
    /// The id of the registration.
    pub registration: u64,
    /// The resource of the session that most recently enabled the registration.
    pub resource: String,
}

/// A device registered with this server's built-in push gateway.
#[derive(Serialize, Deserialize)]
pub struct GatewayNode {
    /// The PubSub node by which a registration refers to the device.
    pub node: String,
    /// The address of the device at its push provider.
    pub endpoint: Endpoint,
}

/// The address of a device at a push provider.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Endpoint {
    /// A Web Push subscription.
    Web {
        /// The URL of the push endpoint.
        url: String,
        /// The client's P-256 public key, in base64url.
        p256dh: String,
        /// The authentication secret, in base64url.
        auth: String,
    },
    /// A device of the Apple Push Notification service.
    Apns {
        /// The device token.
        token: String,
    },
    /// A device of Firebase Cloud Messaging.
    Fcm {
        /// The registration token.
        token: String,
    },
}

impl PushDevice {
    /// Returns true if this full JID of the account belongs to the device.
    pub fn has_session(&self, session: &Jid) -> bool {
        session.resource().is_some_and(|resource| {
            resource == self.resource
                || mark_in(&self.resource).is_some_and(|mark| mark_in(resource) == Some(mark))
        })
    }
}

impl Extensions {
    /// Reads the extensions of a registration, or the default if none are stored.
    pub async fn read(
        store: &dyn Store,
        owner: AccountNumber,
        registration: u64,
    ) -> Result<Extensions, StoreError> {
        Ok(Collection::new(store, owner, EXTENSIONS)
            .read(&registration.to_string())
            .await?
            .unwrap_or_default())
    }

    /// Stores the extensions of a registration. Writing the default removes the item.
    pub async fn write(
        &self,
        store: &dyn Store,
        owner: AccountNumber,
        registration: u64,
    ) -> Result<(), StoreError> {
        let change = |stored: &mut Option<Extensions>| {
            *stored = (*self != Extensions::default()).then(|| self.clone())
        };
        Collection::new(store, owner, EXTENSIONS)
            .update(&registration.to_string(), change)
            .await
    }
}

impl PushRecord {
    /// Reads the account's record, or an empty one if none is stored.
    pub async fn read(store: &dyn Store, owner: AccountNumber) -> Result<PushRecord, StoreError> {
        Ok(Collection::new(store, owner, COLLECTION)
            .read(KEY)
            .await?
            .unwrap_or_default())
    }

    /// Updates the record atomically, and deletes it if it becomes empty. `change` may be called
    /// more than once.
    pub async fn update(
        store: &dyn Store,
        owner: AccountNumber,
        change: &(dyn Fn(&mut PushRecord) + Sync),
    ) -> Result<(), StoreError> {
        let change = |record: &mut Option<PushRecord>| {
            change(record.get_or_insert_default());
            record.take_if(|record| record.registrations.is_empty() && record.endpoints.is_empty());
        };
        Collection::new(store, owner, COLLECTION)
            .update(KEY, change)
            .await
    }

    /// Returns the devices of all registrations.
    pub fn devices(self) -> Box<[PushDevice]> {
        self.registrations
            .into_iter()
            .map(|registration| registration.device)
            .collect()
    }

    /// Removes the selected registrations and their gateway endpoints.
    pub fn remove(&mut self, goes: impl Fn(&Registration) -> bool) {
        for gone in self
            .registrations
            .extract_if(.., |registration| goes(registration))
        {
            self.endpoints
                .retain(|known| Some(&known.node) != gone.node.as_ref());
        }
    }
}

/// Returns the next accounts that have both a push registration and a queued message.
pub(crate) async fn candidates_one_by_one<S: Store + ?Sized>(
    store: &S,
    after: AccountNumber,
) -> Result<PushCandidates, StoreError> {
    let page = store.owners(COLLECTION, after, CANDIDATE_PAGE).await?;
    let next = page.last().map(|(owner, _)| *owner);
    let mut accounts = Vec::new();
    for (owner, jid) in page {
        if store.count_queued(owner).await? > 0 {
            accounts.push(jid);
        }
    }
    Ok(PushCandidates { accounts, next })
}

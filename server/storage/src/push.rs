//! An account's push registrations, which are one item, and their extensions, which are one item each.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Jid};

use crate::device_mark::mark_in;
use crate::records::Collection;
use crate::{AccountNumber, MessageId, Store, StoreError};

pub const COLLECTION: &str = "push";
const KEY: &str = "registrations";
/// Separate from the registrations, which a node of an earlier release rewrites without the fields that it does not know.
const EXTENSIONS: &str = "push-extensions";

/// Each list has its oldest first.
#[derive(Default, Serialize, Deserialize)]
pub struct PushRecord {
    pub registrations: Vec<Registration>,
    pub endpoints: Vec<GatewayNode>,
}

/// A device has enabled a push service (XEP-0357 section 5).
#[derive(Clone, Serialize, Deserialize)]
pub struct Registration {
    pub device: PushDevice,
    pub service: Jid,
    pub node: Option<String>,
    pub options: Option<Element>,
    /// The newest message that it was woken for.
    pub woken: MessageId,
    /// The push service has rejected every notification since then.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rejected_since: Option<Millis>,
}

/// The `tigase:push:*` extensions that a registration has enabled.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Extensions {
    pub encryption: Option<Encryption>,
    pub has_calls: bool,
    pub has_priority: bool,
    pub ignores_unknown: bool,
    pub muted: Vec<BareJid>,
    /// If there is a list, rooms that are not in it are muted, except local ones that the account has joined as a member since.
    pub rooms: Option<Vec<RoomRule>>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Encryption {
    /// For AES-128-GCM, in base64.
    pub key: String,
    /// The limit of the encrypted payload in base64.
    pub max_bytes: Option<usize>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct RoomRule {
    pub room: BareJid,
    pub notify: Notify,
    pub nick: Option<String>,
    /// The server has added the rule for an unlisted room. It lapses when the user turns the room's switch on.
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
    Never,
    OnMention,
    Always,
}

/// The part of a registration that a message's way needs. It has no secret, since it is cached.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct PushDevice {
    pub registration: u64,
    /// Of the session that enabled it last.
    pub resource: String,
}

/// A device that this server's own gateway reaches.
#[derive(Serialize, Deserialize)]
pub struct GatewayNode {
    pub node: String,
    pub endpoint: Endpoint,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Endpoint {
    /// The keys are in base64url.
    Web {
        url: String,
        p256dh: String,
        auth: String,
    },
    Apns {
        token: String,
    },
    Fcm {
        token: String,
    },
}

impl PushDevice {
    /// True if this full JID of the account belongs to the device.
    pub fn has_session(&self, session: &Jid) -> bool {
        session.resource().is_some_and(|resource| {
            resource == self.resource
                || mark_in(&self.resource).is_some_and(|mark| mark_in(resource) == Some(mark))
        })
    }
}

impl Extensions {
    pub async fn read(
        store: &dyn Store,
        owner: AccountNumber,
        registration: u64,
    ) -> Result<Extensions, StoreError> {
        Ok(Collection {
            store,
            owner,
            name: EXTENSIONS,
        }
        .read(&registration.to_string())
        .await?
        .unwrap_or_default())
    }

    /// Writing the default removes the item.
    pub async fn write(
        &self,
        store: &dyn Store,
        owner: AccountNumber,
        registration: u64,
    ) -> Result<(), StoreError> {
        let change = |stored: &mut Option<Extensions>| {
            *stored = (*self != Extensions::default()).then(|| self.clone())
        };
        Collection {
            store,
            owner,
            name: EXTENSIONS,
        }
        .update(&registration.to_string(), change)
        .await
    }
}

impl PushRecord {
    pub async fn read(store: &dyn Store, owner: AccountNumber) -> Result<PushRecord, StoreError> {
        Ok(Collection {
            store,
            owner,
            name: COLLECTION,
        }
        .read(KEY)
        .await?
        .unwrap_or_default())
    }

    pub async fn update(
        store: &dyn Store,
        owner: AccountNumber,
        change: &(dyn Fn(&mut PushRecord) + Sync),
    ) -> Result<(), StoreError> {
        let change = |record: &mut Option<PushRecord>| {
            change(record.get_or_insert_default());
            record.take_if(|record| record.registrations.is_empty() && record.endpoints.is_empty());
        };
        Collection {
            store,
            owner,
            name: COLLECTION,
        }
        .update(KEY, change)
        .await
    }

    pub fn devices(self) -> Box<[PushDevice]> {
        self.registrations
            .into_iter()
            .map(|registration| registration.device)
            .collect()
    }

    /// The gateway forgets their endpoints with them.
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

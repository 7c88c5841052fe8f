//! An account's registrations for push, which are one item.

use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Jid};

use super::records::Collection;
use super::{AccountNumber, MessageId, Store, StoreError};

pub const COLLECTION: &str = "push";
const KEY: &str = "registrations";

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

impl PushRecord {
    pub async fn read(store: &dyn Store, owner: AccountNumber) -> Result<PushRecord, StoreError> {
        Ok(Collection { store, owner, name: COLLECTION }.read(KEY).await?.unwrap_or_default())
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
        Collection { store, owner, name: COLLECTION }.update(KEY, change).await
    }

    pub fn devices(self) -> Box<[PushDevice]> {
        self.registrations.into_iter().map(|registration| registration.device).collect()
    }

    /// The gateway forgets their endpoints with them.
    pub fn remove(&mut self, goes: impl Fn(&Registration) -> bool) {
        for gone in self.registrations.extract_if(.., |registration| goes(registration)) {
            self.endpoints.retain(|known| Some(&known.node) != gone.node.as_ref());
        }
    }
}

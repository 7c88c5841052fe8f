//! The stored record of a broadcast.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use xmpp_core::{BareJid, Element, Stanza, Type, ns};

/// A broadcast. Only its `progress` changes.
#[derive(Clone, Serialize, Deserialize)]
pub struct Broadcast {
    /// Unique among all domains, and increasing.
    pub id: i64,
    /// The name that its creator gave it.
    pub name: String,
    /// The message for each recipient.
    pub message: BroadcastMessage,
    /// In messages per second.
    pub rate: u32,
    /// Accounts that are created after this time get no message.
    pub created: Millis,
    /// The number of accounts at that time.
    pub recipients: u64,
    /// How far it has come.
    pub progress: BroadcastProgress,
}

/// The message of a broadcast.
#[derive(Clone, Serialize, Deserialize)]
pub struct BroadcastMessage {
    /// An account of the recipients' domain.
    pub sender: BareJid,
    /// The text of `<subject/>`.
    pub subject: String,
    /// The text of `<body/>`.
    pub body: String,
}

/// The lease and the cursor of a broadcast.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct BroadcastProgress {
    /// Whether it is still running.
    pub state: BroadcastState,
    /// The name of the node that holds the lease.
    pub node: String,
    /// Increases with each write.
    pub revision: u64,
    /// When the first node started to send.
    pub started: Option<Millis>,
    /// When it finished or was aborted.
    pub stopped: Option<Millis>,
    /// The reason why the broadcast failed.
    pub reason: Option<String>,
    /// The last account of the last complete batch.
    pub after: Option<BareJid>,
    /// The number of recipients in complete batches.
    pub processed: u64,
    /// The number of processed recipients whose message was rejected.
    pub rejected: u64,
}

/// The state of a broadcast.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum BroadcastState {
    /// Some recipients are left.
    #[default]
    Running,
    /// All recipients are processed.
    Finished,
    /// An error stopped the broadcast.
    AbortError,
    /// An administrator stopped the broadcast.
    AbortAdmin,
}

impl Broadcast {
    /// Returns the recipients' domain.
    pub fn domain(&self) -> &str {
        self.message.sender.domain()
    }

    /// Builds the message for one recipient. Its ID is the same at each attempt, so that clients can
    /// recognize a duplicate.
    pub fn stanza_for(&self, recipient: &BareJid) -> Stanza {
        let hash = Sha256::digest(format!("{} {} {recipient}", self.id, self.created));
        let id = format!("broadcast-{}", hex::encode(&hash[..16]));
        self.message.to_stanza(recipient, &id)
    }
}

impl BroadcastMessage {
    /// Builds the chat message, with an origin ID (XEP-0359 section 2.2).
    pub fn to_stanza(&self, recipient: &BareJid, id: &str) -> Stanza {
        let mut message = Stanza::message(Type::Chat)
            .with_from(self.sender.jid())
            .with_to(recipient.jid())
            .with_id(id);
        if !self.subject.is_empty() {
            message = message.with_child(&Element::new("subject", ns::CLIENT).text(&self.subject));
        }
        message
            .with_child(&Element::new("body", ns::CLIENT).text(&self.body))
            .with_child(&Element::new("origin-id", ns::STANZA_ID).attr("id", id))
    }
}

impl BroadcastProgress {
    /// Ends the broadcast.
    pub fn stop(&mut self, state: BroadcastState, now: Millis) {
        self.state = state;
        self.stopped = Some(now);
    }
}

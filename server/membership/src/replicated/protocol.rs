//! The requests of `PeerService::Membership` and their responses, as JSON. A later release may add
//! optional fields.

use bytes::Bytes;
use meerkat_base::time::Millis;
use meerkat_storage::{ClusterRow, NodeRow};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::summary::DataSummary;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MembershipRequest {
    /// A new node asks for an id. The response is an [`Enrollment`].
    Enroll(Applicant),
    /// A member introduces itself. The response is a [`Standing`].
    Greet(Greeting),
    /// A node that has enrolled, but has no copy yet, asks whether its id counts. The response is a
    /// [`Recognition`].
    Recognize(Newcomer),
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Newcomer {
    pub id: u32,
    pub name: String,
    /// The identity of the cluster in which it has enrolled.
    pub identity: String,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Recognition {
    Known,
    Unknown,
    /// The receiver has no quorum, so its database may be outdated.
    NoQuorum,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Applicant {
    pub name: String,
    pub address: String,
    /// The creation time of the cluster whose database the node has, if any.
    pub begun: Option<Millis>,
    /// The cluster identity and the id that the node's data directory had before, if any.
    pub predecessor: Option<(String, u32)>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Enrollment {
    Accepted {
        id: u32,
        cluster: ClusterRow,
        members: Vec<NodeRow>,
    },
    /// A running member at this address has the same name.
    DuplicateName(String),
    /// The applicant's database belongs to an unrelated cluster.
    OtherCluster,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Greeting {
    /// 0 if the node has a copy of the database, but no id that it may use.
    pub id: u32,
    pub name: String,
    pub address: String,
    /// A cluster keeps its creation time when it is re-created, unlike its identity.
    pub begun: Millis,
    /// The recorded Raft log position of each member, by id (`log_position.rs`).
    pub log_positions: Vec<(u32, u64)>,
    pub has_quorum: bool,
    pub summary: Option<DataSummary>,
}

/// The current address of a member.
#[derive(Debug, Serialize, Deserialize)]
pub struct Location {
    pub id: u32,
    pub name: String,
    pub address: String,
}

/// The receiver's view of a greeting's sender and their cluster.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Standing {
    pub is_removed: bool,
    /// The sender's recorded Raft log position (`log_position.rs`).
    pub log_position: Option<u64>,
    /// The receiver, and the members that it can reach.
    pub locations: Vec<Location>,
    /// Whether the receiver is up in a quorum.
    pub has_quorum: bool,
    pub summary: Option<DataSummary>,
}

pub fn encode(message: &impl Serialize) -> Bytes {
    meerkat_storage::records::encode(message)
}

pub fn decode<T: DeserializeOwned>(message: &[u8]) -> Result<T, super::calls::CallError> {
    Ok(serde_json::from_slice(message)?)
}

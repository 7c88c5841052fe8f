//! A summary of a node's metrics, which nodes exchange for `server counters`.

use meerkat_telemetry::federation::StreamKind;
use meerkat_telemetry::labels::{LoginResult, Mechanism};
use serde::{Deserialize, Serialize};
use xmpp_core::Kind;

use super::Node;

const STANZA_KINDS: [Kind; 3] = [Kind::Message, Kind::Presence, Kind::Iq];

/// The main counters and gauges of one node. Counters start at 0 with the node.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
// Nodes of other releases may lack a field.
#[serde(rename_all = "camelCase", default)]
pub struct Counters {
    /// Milliseconds since the node started, from which a caller computes rates.
    pub uptime_ms: u64,
    /// The current number of sessions.
    pub sessions: usize,
    /// The current number of client connections, authenticated or not.
    pub connections: u64,
    /// The current number of writes that are queued for the database.
    pub queued_writes: usize,
    /// The current number of stanzas that await their commit.
    pub queued_commits: usize,
    /// The current number of passwords that are queued for hashing.
    pub queued_passwords: usize,
    /// The memory in use, or null if the node has no memory budget.
    pub memory_bytes: Option<u64>,
    /// The memory budget, or null if the node has none.
    pub memory_budget_bytes: Option<u64>,
    /// Messages received from clients.
    pub messages_received: u64,
    /// Messages sent to clients.
    pub messages_sent: u64,
    /// Stanzas of all kinds received from clients.
    pub stanzas_received: u64,
    /// Stanzas of all kinds sent to clients.
    pub stanzas_sent: u64,
    /// Bytes received from clients.
    pub bytes_received: u64,
    /// Bytes sent to clients.
    pub bytes_sent: u64,
    /// Successful logins.
    pub logins: u64,
    /// Login attempts with any other result.
    pub failed_logins: u64,
    /// Stanzas received from other servers and components.
    pub remote_stanzas_received: u64,
    /// Stanzas sent to other servers and components.
    pub remote_stanzas_sent: u64,
}

impl Node {
    pub(super) fn counters(&self) -> Counters {
        let metrics = &self.metrics;
        let memory = self.memory_report();
        let received = |kind| metrics.stanzas_received.of(kind).value();
        let sent = |kind| metrics.stanzas_sent.of(kind).value();
        let logins = |result: LoginResult| -> u64 {
            let of = |mechanism: &Mechanism| metrics.logins.of((*mechanism, result)).value();
            Mechanism::ALL.iter().map(of).sum()
        };
        let results = LoginResult::ALL.iter().copied();
        let failures = results.filter(|result| *result != LoginResult::Success);
        let remote_received = |kind: &StreamKind| metrics.remote.received.of(*kind).value();
        let remote_sent = |kind: &StreamKind| metrics.remote.sent.of(*kind).value();
        Counters {
            uptime_ms: self.started.elapsed().as_millis() as u64,
            sessions: self.router.local_sessions().len(),
            connections: self.c2s.admission.connections(),
            queued_writes: self.router.store().queued_writes(),
            queued_commits: self.router.commit_queue_len(),
            queued_passwords: self.c2s.passwords.waiting(),
            memory_bytes: memory.as_ref().map(|memory| memory.used_bytes),
            memory_budget_bytes: memory.as_ref().map(|memory| memory.budget_bytes),
            messages_received: received(Kind::Message),
            messages_sent: sent(Kind::Message),
            stanzas_received: STANZA_KINDS.into_iter().map(received).sum(),
            stanzas_sent: STANZA_KINDS.into_iter().map(sent).sum(),
            bytes_received: metrics.bytes_received.value(),
            bytes_sent: metrics.bytes_sent.value(),
            logins: logins(LoginResult::Success),
            failed_logins: failures.map(logins).sum(),
            remote_stanzas_received: StreamKind::ALL.iter().map(remote_received).sum(),
            remote_stanzas_sent: StreamKind::ALL.iter().map(remote_sent).sum(),
        }
    }
}

//! The OpenAPI schemas of result types from other crates, which do not depend on `schemars`.
//!
//! `serde(remote)` makes the compiler check that each definition has the fields or variants of its
//! original. The admin API's tests validate each response against the generated document.

#![allow(dead_code, reason = "only the schemas of these types are used")]

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The result of one diagnostic check.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_base::finding::Finding")]
pub struct Finding {
    /// The name of the check, such as `disk` or `dns example.com`.
    check: String,
    /// The severity.
    #[serde(with = "Level")]
    level: meerkat_base::finding::Level,
    /// The observation, in at most one sentence.
    seen: String,
    /// The recommended action, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    advice: Option<String>,
}

/// The severity of a finding.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(remote = "meerkat_base::finding::Level")]
#[serde(rename_all = "lowercase")]
pub enum Level {
    /// The check passed.
    Ok,
    /// The checked component works, but needs attention.
    Warning,
    /// The checked component does not work, or will fail for some users.
    Failed,
}

/// The result of a consistency check of all messages and entries.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_storage::ArchiveCheckReport")]
#[serde(rename_all = "camelCase")]
pub struct ArchiveCheckReport {
    /// The number of stored messages.
    messages: u64,
    /// The number of archive entries.
    archived: u64,
    /// The number of offline queue entries.
    waiting: u64,
    /// Error: entries whose message is missing.
    without_message: u64,
    /// Error: messages that no entry refers to and that are not scheduled for deletion.
    without_entry: u64,
    /// Error: entries whose owner is not listed in the message, is listed with a different role or
    /// peer, or cannot be found through the message.
    not_named: u64,
    /// Error: messages whose stanza, owners or timestamp cannot be parsed.
    unreadable: u64,
    /// Error: ids that were assigned twice, or that exceed the next id to be assigned.
    wrong_ids: u64,
    /// Messages whose timestamp precedes that of the previous message by more than
    /// the tolerated clock skew. This is not an error, but a query by time may miss them.
    out_of_order: u64,
}

/// The result of comparing the copies of the database. Each member is in one of the three lists.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_storage::comparison::Comparison")]
pub struct Comparison {
    /// The log position at which the copies were read, or 0 if none was read.
    position: u64,
    /// The end of the comparison in milliseconds since 1970, or 0 if no copy was read.
    time: u64,
    /// The nodes whose copies are the reference.
    equal: Vec<String>,
    /// The copies that differ from the reference.
    #[schemars(with = "Vec<DifferingCopy>")]
    differing: Vec<meerkat_storage::comparison::DifferingCopy>,
    /// The copies that could not be compared.
    #[schemars(with = "Vec<UncomparedCopy>")]
    uncompared: Vec<meerkat_storage::comparison::UncomparedCopy>,
}

/// A copy that differs from the reference.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_storage::comparison::DifferingCopy")]
pub struct DifferingCopy {
    /// The node's name.
    node: String,
    /// The tables that differ.
    tables: Vec<String>,
}

/// A copy that could not be compared.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_storage::comparison::UncomparedCopy")]
#[serde(rename_all = "camelCase")]
pub struct UncomparedCopy {
    /// The node's name.
    node: String,
    /// The cause.
    reason: String,
    /// Whether the cause is a corrupt or diverged file.
    is_damaged: bool,
}

/// The totals of a move, or of a dry run.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_storage::cold_archive::MoveReport")]
#[serde(rename_all = "camelCase")]
pub struct MoveReport {
    /// The number of files.
    files: u64,
    /// The number of messages.
    messages: u64,
    /// The number of archive entries. A message is in one or two archives.
    entries: u64,
    /// The total size of the files in bytes. 0 in a dry run.
    bytes: u64,
}

/// The status of one domain's ACME certificate. Times are formatted in UTC.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_services::acme::OrderStatus")]
#[serde(rename_all = "camelCase")]
pub struct OrderStatus {
    /// The served domain.
    domain: String,
    /// The state of the current certificate.
    #[serde(with = "Phase")]
    phase: meerkat_services::acme::Phase,
    /// The names in the current certificate.
    names: Vec<String>,
    /// The expiry time of the current certificate, if there is one.
    expires: Option<String>,
    /// The services that the certificate lacks, each with the reason.
    omitted: BTreeMap<String, String>,
    /// True while an order is in progress.
    is_ordering: bool,
    /// The time of the next renewal, or of the retry after an error.
    next_order: Option<String>,
    /// The number of consecutive failed orders.
    failures: u32,
    /// The last error.
    error: Option<String>,
}

/// The state of a domain's certificate.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(remote = "meerkat_services::acme::Phase")]
#[serde(rename_all = "camelCase")]
pub enum Phase {
    /// No certificate has been issued yet.
    Pending,
    /// The certificate has not expired.
    Valid,
    /// The certificate has expired.
    Expired,
}

/// One direction between two domains, or one connection of a component.
#[derive(Deserialize, JsonSchema)]
#[serde(remote = "meerkat_transport::s2s::StreamReport")]
#[serde(rename_all = "camelCase")]
pub struct StreamReport {
    /// The remote domain, or the component's name.
    domain: String,
    /// The local domain. Null for a component, and in the state `closed`.
    host: Option<String>,
    /// `out`, `in` or `component`.
    direction: String,
    /// `connecting`, `away` (unreachable), `open`, or `closed` if only an error remains.
    state: String,
    /// The cluster node that has the route or stream.
    node: String,
    /// Time spent in this state.
    seconds: u64,
    /// Number of saved stanzas that are not confirmed yet.
    waiting: Option<u64>,
    /// Number of unsaved stanzas that are not written yet.
    unsaved: Option<usize>,
    /// Number of consecutive failed connection attempts. Null unless the route is down.
    attempts: Option<u32>,
    /// Time until the next connection attempt, if one is scheduled.
    next_try_seconds: Option<u64>,
    /// The last connection error, or the reason why the last incoming stream was refused.
    error: Option<String>,
    /// The peer's IP address and port.
    address: Option<String>,
    /// The TLS version, such as `TLS 1.3`.
    tls: Option<String>,
    /// The TLS cipher suite.
    cipher: Option<String>,
    /// A description of the peer's certificate, if it presented one.
    certificate: Option<String>,
    /// How the side that opened the stream authenticated.
    authentication: Option<String>,
    /// The domain that opened the stream.
    opened_by: Option<String>,
    /// How the peer was verified as the domain's server.
    verified_by: Option<String>,
    /// How sent stanzas are confirmed: `stream management`, `pings` or `TCP`. Only for `out`.
    confirmed_by: Option<String>,
    /// Whether the stream carries stanzas in both directions (XEP-0288).
    bidirectional: bool,
}

/// An affiliation with a MUC room.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(remote = "meerkat_modules::muc::affiliation::Affiliation")]
#[serde(rename_all = "lowercase")]
pub enum Affiliation {
    Member,
    Admin,
    Owner,
    Outcast,
    None,
}

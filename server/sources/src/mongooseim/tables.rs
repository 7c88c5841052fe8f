//! The treatment of each table, in Mnesia and in SQL.

use crate::SourcePart;
use crate::sql::TableUse::{self, Lost, Read, Transient, Unknown};

pub const EXPIRED_MESSAGES: TableUse = Transient(
    "expired offline messages",
    "MongooseIM would not deliver them either",
);
pub const SUBSCRIPTION_OPTIONS: TableUse = Lost(
    "PubSub subscription options",
    "they are not supported; the subscriptions remain",
);

/// Each table's name, the part in which its rows become records, and the columns of all versions.
pub struct ImportedTables(pub &'static [(&'static str, Option<SourcePart>, &'static str)]);

impl ImportedTables {
    pub fn columns(&self) -> impl Iterator<Item = (&str, Vec<&str>)> {
        let tables = self.0.iter();
        tables.map(|(table, _, columns)| (*table, columns.split(' ').collect()))
    }

    pub fn of(&self, part: SourcePart) -> impl Iterator<Item = &str> {
        let tables = self.0.iter().filter(move |(_, of, _)| *of == Some(part));
        tables.map(|(table, ..)| *table)
    }

    pub fn classify(&self, table: &str) -> TableUse {
        if self.0.iter().any(|(name, ..)| *name == table) {
            return Read;
        }
        classify_unread(table)
    }
}

fn classify_unread(table: &str) -> TableUse {
    match table {
        // These are indexes and caches of imported tables.
        "vcard_search"
        | "muc_light_user_room"
        | "pubsub_index"
        | "pubsub_last_item"
        | "domain_events" => Read,
        "roster_version" => Transient("roster versions", "clients fetch their rosters once"),
        "caps" | "caps_features" => Transient("cached capabilities", "clients send them again"),
        "fast_auth_token" => Transient("FAST tokens", "each device needs its password once"),
        "discovery_nodes"
        | "mongoose_cluster_id"
        | "broadcast_jobs_ownership"
        | "broadcast_worker_state"
        | "test_types" => Transient("internal records", "they concern only the old cluster"),
        "auth_token" => Lost("X-OAUTH tokens", "the mechanism is not supported"),
        "smart_markers" | "offline_markers" => Lost(
            "stored chat markers",
            "they are not supported; the inbox keeps its unread counts",
        ),
        "muc_registered" => Lost(
            "registered nicks",
            "nicks cannot be reserved for a whole MUC service",
        ),
        "pubsub_node_collections" | "pubsub_subnode" => Lost(
            "links between PubSub nodes",
            "collections are not supported",
        ),
        "broadcast_jobs" => Lost("broadcast jobs", "they are not imported"),
        _ => Unknown,
    }
}

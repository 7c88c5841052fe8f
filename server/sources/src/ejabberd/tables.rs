//! The tables that the readers import, and the treatment of all others.

use crate::SourcePart;
use crate::sql::TableUse::{self, Lost, Read, Transient, Unknown};

pub const MUC_SUB: TableUse = Lost("MUC/Sub subscriptions", "MUC/Sub is not supported");

/// A table that a reader imports. It is absent if its module never used this database.
pub struct ImportedTable {
    pub name: &'static str,
    /// The part to which each row adds a record, for the progress bar.
    pub part: Option<SourcePart>,
    /// The columns or fields that every supported release has.
    pub columns: &'static [&'static str],
}

impl ImportedTable {
    pub const fn owners(name: &'static str, columns: &'static [&'static str]) -> Self {
        ImportedTable {
            part: Some(SourcePart::Owners),
            ..Self::other(name, columns)
        }
    }

    pub const fn state(name: &'static str, columns: &'static [&'static str]) -> Self {
        ImportedTable {
            part: Some(SourcePart::State),
            ..Self::other(name, columns)
        }
    }

    pub const fn other(name: &'static str, columns: &'static [&'static str]) -> Self {
        ImportedTable {
            name,
            part: None,
            columns,
        }
    }
}

/// Classifies a table of SQL or Mnesia.
pub fn table_use(imported: &[ImportedTable], name: &str) -> TableUse {
    match name {
        _ if imported.iter().any(|table| table.name == name) => Read,
        // These are derived from imported tables, or are the server's own bookkeeping.
        "vcard_search" | "pubsub_index" | "pubsub_node_owner" | "pubsub_orphan" => Read,
        "pubsub_last_item" | "schema_version" | "reg_users_counter" | "motd_users" => Read,
        "roster_version" => Transient("roster versions", "each client fetches its roster once"),
        "caps_features" => Transient("cached capabilities", "Meerkat queries clients again"),
        "mod_auth_fast" => Transient("FAST tokens", "each device needs its password once"),
        "sm" | "session" | "s2s" | "route" | "bosh" | "proxy65" | "carboncopy"
        | "muc_online_room" | "muc_online_users" => {
            Transient("sessions and routes", "clients and servers reconnect")
        }
        "muc_room_subscribers" => MUC_SUB,
        "pubsub_subscription" | "pubsub_subscription_opt" => Lost(
            "PubSub subscription options",
            "subscriptions get the default options",
        ),
        "motd" => Lost("messages of the day", "they are not imported"),
        "invite_token" => Lost("invitations", "unused ones must be created again"),
        "oauth_token" | "oauth_client" => Lost(
            "OAuth tokens and clients",
            "ejabberd's OAuth is not supported",
        ),
        "mix_channel" | "mix_participant" | "mix_subscription" | "mix_pam" => {
            Lost("MIX channels and participants", "MIX is not supported")
        }
        "mqtt_pub" => Lost("retained MQTT messages", "MQTT is not supported"),
        _ => Unknown,
    }
}

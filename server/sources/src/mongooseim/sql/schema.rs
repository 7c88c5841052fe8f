//! The tables that are imported. MongooseIM records no schema version, so the columns decide.

use crate::SourceError;
use crate::SourcePart::{Owners, State};
use crate::mongooseim::ForeignSchema;
use crate::mongooseim::tables::ImportedTables;
use crate::sql::Database;

#[rustfmt::skip]
pub const TABLES: ImportedTables = ImportedTables(&[
    ("users", Some(Owners), "username password pass_details"),
    ("domain_settings", Some(Owners), "domain host_type"),
    ("domain_admins", None, "domain pass_details"),
    ("blocklist", Some(State), "luser lserver reason"),
    ("rosterusers", Some(State), "username jid nick subscription ask askmessage"),
    ("rostergroups", None, "username jid grp"),
    ("last", Some(State), "username seconds state"),
    ("vcard", Some(State), "username server vcard"),
    ("private_storage", Some(State), "username data"),
    ("privacy_list", Some(State), "id username name"),
    ("privacy_list_data", None, "id t value action ord match_all match_iq match_message \
                                 match_presence_in match_presence_out"),
    ("privacy_default_list", None, "username name"),
    ("offline_message", Some(State), "id username server timestamp expire from_jid packet"),
    ("event_pusher_push_subscription", Some(State), "owner_jid node pubsub_jid form"),
    ("inbox", Some(State), "luser lserver remote_bare_jid content timestamp unread_count"),
    ("mam_server_user", None, "id user_name server"),
    ("mam_config", None, "user_id remote_jid behaviour"),
    ("mam_message", None, "id user_id direction from_jid remote_bare_jid message"),
    ("mam_muc_message", None, "id room_id nick_name message"),
    ("muc_rooms", Some(Owners), "id room_name muc_host options"),
    ("muc_room_aff", None, "room_id luser lserver aff"),
    ("muc_light_rooms", Some(Owners), "id luser lserver"),
    ("muc_light_occupants", None, "room_id luser lserver aff"),
    ("muc_light_config", None, "room_id opt val"),
    ("muc_light_blocking", Some(State), "luser lserver what who"),
    ("pubsub_nodes", Some(State), "nidx p_key name type options"),
    ("pubsub_items", Some(State), "nidx itemid modified_at payload"),
    ("pubsub_affiliations", None, "nidx luser lserver aff"),
    ("pubsub_subscriptions", None, "nidx luser lserver lresource type"),
    ("pubsub_node", Some(State), "service_domain service_user node_id access_model"),
    ("pubsub_item", Some(State), "node_id item_id payload published_at"),
    ("pubsub_subscription", None, "node_id subscriber_domain subscriber_user"),
]);

/// Tables that are usable only together. Without its affiliations, a room would lose its bans.
const GROUPS: [&[&str]; 6] = [
    &["rosterusers", "rostergroups"],
    &["privacy_list", "privacy_list_data", "privacy_default_list"],
    &["muc_rooms", "muc_room_aff"],
    &["muc_light_rooms", "muc_light_occupants", "muc_light_config"],
    &["pubsub_nodes", "pubsub_affiliations"],
    &["pubsub_node", "pubsub_item", "pubsub_subscription"],
];

/// Accepts absent tables, because operators drop those of unused modules.
pub fn check(database: &Database) -> Result<(), SourceError> {
    if !database.has_column("users", "pass_details") && !database.has_table("mam_server_user") {
        let error =
            ForeignSchema("it has neither users.pass_details nor the table mam_server_user");
        return Err(SourceError::at(database.location(), error));
    }
    for (table, columns) in TABLES.columns() {
        let group = GROUPS.into_iter().find(|group| group.contains(&table));
        let is_needed =
            group.is_some_and(|group| group.iter().any(|name| database.has_table(name)));
        if is_needed || database.has_table(table) {
            database.require(table, &columns)?;
        }
    }
    // `status` replaced `enabled` in 6.0.
    if database.has_table("domain_settings") && !database.has_column("domain_settings", "enabled") {
        database.require("domain_settings", &["status"])?;
    }
    Ok(())
}

//! The supported commands, with the parameters that ejabberd 23.01 to 26.07 declare for them.

use meerkat_base::future::Fut;

use super::call::{Answer, Call};
use super::error::ApiError;
use super::{
    accounts, presence, room_queries, rooms, roster, sessions, stanzas, statistics, vcard,
};
use crate::foreign::quote;

/// One of ejabberd's commands.
pub struct Row {
    name: &'static str,
    /// The names of the arguments. A former name follows the current one, after `|`.
    pub parameters: &'static [&'static str],
    pub is_read_only: bool,
    pub run: Handler,
}

type Handler = for<'a> fn(&'a Call) -> Fut<'a, Answer>;

const MUC_SUB: [&str; 5] = [
    "get_subscribers",
    "get_user_subscriptions",
    "subscribe_room",
    "subscribe_room_many",
    "unsubscribe_room",
];

pub fn find(name: &str) -> Result<&'static Row, ApiError> {
    match ROWS.iter().find(|row| row.name == name) {
        Some(row) => Ok(row),
        None if MUC_SUB.contains(&name) => Err(ApiError::NeedsMucSub(quote(name))),
        None => Err(ApiError::UnknownCommand(quote(name))),
    }
}

/// Builds a row whose command has the name of its handler.
macro_rules! row {
    ($module:ident::$name:ident, $is_read_only:expr, $parameters:expr) => {
        Row {
            name: stringify!($name),
            parameters: &$parameters,
            is_read_only: $is_read_only,
            run: |call| Box::pin($module::$name(call)),
        }
    };
}

const READS: bool = true;
const CHANGES: bool = false;
const LOCAL_HOST: &str = "localhost|localserver";
const HOST: &str = "host|server";
const ROOM: &str = "room|name";

#[rustfmt::skip]
static ROWS: &[Row] = &[
    row!(accounts::register, CHANGES, ["user", "host", "password"]),
    row!(accounts::unregister, CHANGES, ["user", "host"]),
    // laravel-ejabberd sends `password`.
    row!(accounts::change_password, CHANGES, ["user", "host", "newpass|password"]),
    row!(accounts::check_account, READS, ["user", "host"]),
    row!(accounts::check_password, READS, ["user", "host", "password"]),
    row!(accounts::ban_account, CHANGES, ["user", "host", "reason"]),
    row!(accounts::unban_account, CHANGES, ["user", "host"]),
    row!(accounts::registered_users, READS, ["host"]),
    row!(sessions::connected_users, READS, []),
    row!(sessions::connected_users_number, READS, []),
    row!(sessions::user_resources, READS, ["user", HOST]),
    row!(sessions::kick_user, CHANGES, ["user", "host"]),
    row!(sessions::get_last, READS, ["user", "host"]),
    row!(roster::get_roster, READS, ["user", HOST]),
    row!(roster::add_rosteritem, CHANGES,
        ["localuser", LOCAL_HOST, "user", HOST, "nick", "groups|group", "subs"]),
    row!(roster::delete_rosteritem, CHANGES, ["localuser", LOCAL_HOST, "user", HOST]),
    row!(stanzas::send_message, CHANGES, ["type", "from", "to", "subject", "body"]),
    row!(stanzas::send_stanza, CHANGES, ["from", "to", "stanza"]),
    row!(rooms::create_room_with_opts, CHANGES, [ROOM, "service", "host", "options"]),
    row!(rooms::destroy_room, CHANGES, [ROOM, "service"]),
    row!(rooms::set_room_affiliation, CHANGES,
        [ROOM, "service", "jid", "user", "host", "affiliation"]),
    row!(rooms::create_room, CHANGES, [ROOM, "service", "host"]),
    row!(rooms::change_room_option, CHANGES, [ROOM, "service", "option", "value"]),
    row!(rooms::send_direct_invitation, CHANGES, [ROOM, "service", "password", "reason", "users"]),
    row!(room_queries::get_room_options, READS, [ROOM, "service"]),
    row!(room_queries::get_room_occupants, READS, [ROOM, "service"]),
    row!(room_queries::get_room_occupants_number, READS, [ROOM, "service"]),
    row!(room_queries::get_room_affiliation, READS, [ROOM, "service", "jid"]),
    row!(room_queries::get_room_affiliations, READS, [ROOM, "service"]),
    row!(room_queries::muc_online_rooms, READS, ["service|host"]),
    row!(room_queries::get_user_rooms, READS, ["user", "host"]),
    row!(presence::get_presence, READS, ["user", HOST]),
    row!(presence::user_sessions_info, READS, ["user", "host"]),
    row!(presence::connected_users_info, READS, []),
    row!(statistics::status, READS, []),
    row!(statistics::stats, READS, ["name"]),
    row!(statistics::stats_host, READS, ["name", "host"]),
    row!(statistics::get_offline_count, READS, ["user", HOST]),
    row!(vcard::get_vcard, READS, ["user", "host", "name"]),
    row!(vcard::get_vcard2, READS, ["user", "host", "name", "subname"]),
    row!(vcard::set_vcard, CHANGES, ["user", "host", "name", "content"]),
    row!(vcard::set_vcard2, CHANGES, ["user", "host", "name", "subname", "content"]),
    row!(vcard::set_nickname, CHANGES, ["user", "host", "nickname"]),
];

//! The supported commands, with the parameters that ejabberd 23.01 to 26.07 declare for them.

use meerkat_base::future::Fut;

use super::call::{Answer, Call};
use super::{accounts, rooms, roster, sessions, stanzas};

/// One of ejabberd's commands.
pub struct Row {
    name: &'static str,
    /// The names of the arguments. A former name follows the current one, after `|`.
    pub parameters: &'static [&'static str],
    pub is_read_only: bool,
    pub run: Handler,
}

type Handler = for<'a> fn(&'a Call) -> Fut<'a, Answer>;

pub fn find(name: &str) -> Option<&'static Row> {
    ROWS.iter().find(|row| row.name == name)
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
    row!(accounts::change_password, CHANGES, ["user", "host", "newpass"]),
    row!(accounts::check_account, READS, ["user", "host"]),
    row!(accounts::check_password, READS, ["user", "host", "password"]),
    row!(accounts::ban_account, CHANGES, ["user", "host", "reason"]),
    row!(accounts::unban_account, CHANGES, ["user", "host"]),
    row!(accounts::registered_users, READS, ["host"]),
    row!(sessions::connected_users, READS, []),
    row!(sessions::connected_users_number, READS, []),
    row!(sessions::user_resources, READS, ["user", "host"]),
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
];

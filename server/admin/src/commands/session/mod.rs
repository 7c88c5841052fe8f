//! `meerkatctl session ...`: the sessions of all nodes.

mod activity;
mod kick;
mod listing;
mod lookup;
mod presence;

use serde::{Deserialize, Serialize};

use self::presence::{SetPresence, StatusFilter};
use crate::Dispatcher;
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{Account, Scope};
pub use activity::STATUSES;
pub use kick::MAX_REASON_BYTES;
pub use kick::{Kick, KickSession};
use kick::{kick_session, kick_user};
pub use listing::{DomainFilter, GetUserResource, ListSessions, SessionOwner};
use listing::{count, count_of_user, list, list_of_user, resource};
pub(super) use lookup::{SessionRef, all, find, missing, node_name};

/// The commands of `meerkatctl session`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum SessionCommand {
    /// List the sessions, sorted by JID
    ListSessions(ListSessions),
    /// Count the sessions
    CountSessions(DomainFilter),
    /// List the sessions of an account, sorted by resource
    ListUserSessions(SessionOwner),
    /// List the presence of an account's sessions, sorted by resource
    ListUserPresence(SessionOwner),
    /// List the MUC rooms of this server that an account's sessions have joined
    ListUserRooms(SessionOwner),
    /// Count the sessions of an account
    CountUserResources(SessionOwner),
    /// Print the resource of one of an account's sessions
    GetUserResource(GetUserResource),
    /// List the sessions that have a presence status, sorted by JID
    ListUsersWithStatus(StatusFilter),
    /// Count the sessions that have a presence status
    CountUsersWithStatus(StatusFilter),
    /// Broadcast presence for a session, as if its client had sent it
    SetPresence(SetPresence),
    /// Close all sessions of an account
    KickUser(Kick),
    /// Close one session
    KickUserSession(KickSession),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("session/listSessions", Read, &[Scope("domain")]),
    Rule::monitor("session/countSessions", &[Scope("domain")]).on_site(),
    Rule::manage("session/listUserSessions", Read, &[Account("user")])
        .for_own_account()
        .on_site(),
    Rule::manage("session/listUserPresence", Read, &[Account("user")]),
    Rule::manage("session/listUserRooms", Read, &[Account("user")]),
    Rule::manage("session/countUserResources", Read, &[Account("user")]).for_own_account(),
    Rule::manage("session/getUserResource", Read, &[Account("user")]),
    Rule::manage("session/listUsersWithStatus", Read, &[Scope("domain")]),
    Rule::monitor("session/countUsersWithStatus", &[Scope("domain")]),
    Rule::manage("session/setPresence", Change, &[Account("user")]),
    Rule::manage("session/kickUser", Change, &[Account("user")]),
    Rule::manage("session/kickUserSession", Change, &[Account("user")]).on_site(),
];

impl SessionCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::ListSessions(arguments) => to.list(|admin, items| list(admin, arguments, items)),
            Self::CountSessions(DomainFilter { domain }) => to.single(|admin| count(admin, domain)),
            Self::ListUserSessions(SessionOwner { user }) => {
                to.list(|admin, items| list_of_user(admin, user, items))
            }
            Self::ListUserPresence(SessionOwner { user }) => {
                to.list(|admin, items| activity::list_presence(admin, user, items))
            }
            Self::ListUserRooms(SessionOwner { user }) => {
                to.list(|admin, items| activity::list_rooms(admin, user, items))
            }
            Self::CountUserResources(SessionOwner { user }) => {
                to.single(|admin| count_of_user(admin, user))
            }
            Self::GetUserResource(arguments) => to.single(|admin| resource(admin, arguments)),
            Self::ListUsersWithStatus(filter) => {
                to.list(|admin, items| presence::list(admin, filter, items))
            }
            Self::CountUsersWithStatus(filter) => to.single(|admin| presence::count(admin, filter)),
            Self::SetPresence(arguments) => to.single(|admin| presence::set(admin, arguments)),
            Self::KickUser(arguments) => to.check(|admin| kick_user(admin, arguments)),
            Self::KickUserSession(arguments) => to.check(|admin| kick_session(admin, arguments)),
        }
    }
}

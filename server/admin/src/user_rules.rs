//! The commands that a user may run for its own account. `rights` enforces these rules.
//!
//! A user must be able to do nothing that its XMPP client could not do. A handler finds the user in
//! `Admin::user`. Before you add a command, make sure that it touches only the account's own data,
//! or sends the account's own stanza (`commands::as_user`), so that the recipient checks its rights.

/// The condition under which a user may run a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UserRule {
    /// Each account among the targets of the command's rule is the user's, and there is one.
    OwnAccount,
    /// The handler sends the user's stanza, or checks the same as that stanza's recipient would.
    AsClient,
}

const OWN_ACCOUNT: &[&str] = &[
    "account/changeUserPassword",
    "account/removeUser",
    "inbox/flushUserBin",
    "last/setLast",
    "muc/createInstantRoom",
    "muc/enterRoom",
    "muc/exitRoom",
    "muc/inviteUser",
    "muc/sendMessageToRoom",
    "muc/sendPrivateMessage",
    "muc_light/changeRoomConfiguration",
    "muc_light/createRoom",
    "muc_light/getBlockingList",
    "muc_light/inviteUser",
    "muc_light/listUserRooms",
    "muc_light/sendMessageToRoom",
    "muc_light/setBlockingList",
    "private/getPrivate",
    "private/setPrivate",
    "roster/addContact",
    "roster/addContacts",
    "roster/deleteContact",
    "roster/deleteContacts",
    "roster/getContact",
    "roster/listContacts",
    "roster/subscription",
    "session/countUserResources",
    "session/listUserSessions",
    "stanza/getLastMessages",
    "stanza/sendMessage",
    "stanza/sendMessageHeadLine",
    "stanza/sendStanza",
    "stanza/subscribeForMessages",
    "vcard/setVcard",
];

const AS_CLIENT: &[&str] = &[
    "httpUpload/getUrl",
    "last/getLast",
    "muc/changeRoomConfiguration",
    "muc/countRooms",
    "muc/deleteRoom",
    "muc/getRoomConfig",
    "muc/getRoomMessages",
    "muc/kickUser",
    "muc/listRoomAffiliations",
    "muc/listRoomUsers",
    "muc/listRooms",
    "muc/setUserAffiliation",
    "muc/setUserRole",
    "muc_light/deleteRoom",
    "muc_light/getRoomConfig",
    "muc_light/getRoomMessages",
    "muc_light/kickUser",
    "muc_light/listRoomUsers",
    "vcard/getVcard",
];

impl UserRule {
    /// Returns `None` if the command is only for operators.
    pub fn of(command: &str) -> Option<UserRule> {
        if OWN_ACCOUNT.contains(&command) {
            return Some(UserRule::OwnAccount);
        }
        AS_CLIENT.contains(&command).then_some(UserRule::AsClient)
    }
}

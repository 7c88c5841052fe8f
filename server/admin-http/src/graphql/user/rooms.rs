//! The categories `muc` and `muc_light`.
//!
//! Unlike in MongooseIM, `muc.listRooms` fails with `limit` for a `count` of 20,000 public rooms or
//! more. `listRoomUsers` returns at most 1,000 occupants to a user who is neither admin nor owner.
//! Only an owner's invitation includes the room's password. Without `resource`, a message is from
//! the user's session in the room.

use meerkat_admin::Code::{NotAllowed, NotServed};
use meerkat_admin::Subject::RoomService;
use serde_json::Value;

use super::schema_file;
use crate::graphql::admin::muc::{CATEGORY as ADMIN_MUC, no_archive};
use crate::graphql::admin::muc_light::CATEGORY as ADMIN_LIGHT;
use crate::graphql::api::Category;
use crate::graphql::operation::{about, on};

pub const MUC: Category = Category {
    schema: schema_file!("muc"),
    operations: &[
        ADMIN_MUC.row("muc/listRooms"),
        ADMIN_MUC.row("muc/getRoomConfig"),
        ADMIN_MUC
            .row("muc/listRoomUsers")
            .result(hidden_jids_as_null),
        ADMIN_MUC.row("muc/listRoomAffiliations"),
        // Unlike an admin, a user gets an error for a room that does not exist.
        ADMIN_MUC.row("muc/getRoomMessages").recover(no_archive),
        ADMIN_MUC
            .row("muc/createInstantRoom")
            .user_as("owner")
            .errors(&[
                about(NotServed, RoomService, "could_not_create_room"),
                on(NotAllowed, "could_not_create_room"),
            ]),
        ADMIN_MUC.row("muc/deleteRoom"),
        ADMIN_MUC.row("muc/changeRoomConfiguration"),
        ADMIN_MUC.row("muc/inviteUser").user_as("sender"),
        ADMIN_MUC
            .row("muc/kickUser")
            .errors(&[on(NotAllowed, "moderator_not_found")]),
        ADMIN_MUC.row("muc/setUserRole"),
        ADMIN_MUC.row("muc/setUserAffiliation"),
        ADMIN_MUC
            .row("muc/sendMessageToRoom")
            .user_as("from")
            .arguments(|a| {
                let mut arguments = with_resource(a, "from");
                arguments["asUser"] = true.into();
                arguments
            }),
        ADMIN_MUC
            .row("muc/sendPrivateMessage")
            .user_as("from")
            .arguments(|a| with_resource(a, "from")),
        ADMIN_MUC
            .row("muc/enterRoom")
            .user_as("user")
            .arguments(|a| with_resource(a, "user")),
        ADMIN_MUC
            .row("muc/exitRoom")
            .user_as("user")
            .arguments(|a| with_resource(a, "user")),
    ],
    ..ADMIN_MUC
};

pub const MUC_LIGHT: Category = Category {
    schema: schema_file!("muc_light"),
    operations: &[
        ADMIN_LIGHT.row("muc_light/getRoomMessages"),
        ADMIN_LIGHT.row("muc_light/getRoomConfig"),
        ADMIN_LIGHT.row("muc_light/listRoomUsers"),
        ADMIN_LIGHT
            .row("muc_light/listUserRooms")
            .named("listRooms")
            .user_as("user"),
        ADMIN_LIGHT.row("muc_light/getBlockingList").user_as("user"),
        ADMIN_LIGHT.row("muc_light/createRoom").user_as("owner"),
        ADMIN_LIGHT
            .row("muc_light/changeRoomConfiguration")
            .user_as("owner"),
        ADMIN_LIGHT.row("muc_light/deleteRoom"),
        ADMIN_LIGHT.row("muc_light/inviteUser").user_as("sender"),
        ADMIN_LIGHT.row("muc_light/kickUser").user_as("user"),
        ADMIN_LIGHT
            .row("muc_light/sendMessageToRoom")
            .user_as("from"),
        ADMIN_LIGHT.row("muc_light/setBlockingList").user_as("user"),
    ],
    ..ADMIN_LIGHT
};

/// Moves the argument `resource`, if there is one, into the user's JID in the argument `name`.
fn with_resource(arguments: &Value, name: &str) -> Value {
    let mut changed = arguments.as_object().cloned().unwrap_or_default();
    if let Some(Value::String(resource)) = changed.remove("resource")
        && let Some(Value::String(jid)) = changed.get_mut(name)
    {
        *jid = format!("{jid}/{resource}");
    }
    changed.into()
}

fn hidden_jids_as_null(mut occupants: Value, _: &Value) -> Value {
    let all = occupants.as_array_mut().into_iter().flatten();
    for occupant in all.filter(|occupant| occupant["jid"] == "") {
        occupant["jid"] = Value::Null;
    }
    occupants
}

//! The category `muc_light`. The error codes are those of MongooseIM's `mod_muc_light_api.erl`.
//!
//! Unlike in MongooseIM, a result has all fields and members of the room, a room without a name is
//! called `Untitled`, and the value of an option has at most 4,096 bytes. A domain admin needs
//! rights for the owner's domain in `changeRoomConfiguration`. As in MongooseIM, inviting a user
//! who blocks the room or the sender is no error, and the result begins with `No effect`.

use meerkat_admin::Code::{BadRequest, Exists, NotAllowed, NotFound, NotServed};
use meerkat_admin::Subject::{Account, Domain, Occupant, Room, RoomService};
use serde_json::{Value, json};

use super::muc::{no_archive, no_effect, room, room_and_from, service};
use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::operation::{Operation, about, on};

/// The schema's default for `limit`, which also applies if the argument is null.
const DEFAULT_LIMIT: u64 = 50;

pub const CATEGORY: Category = Category {
    name: "muc_light",
    schema: schema_file!("muc_light"),
    module: Some("mod_muc_light"),
    errors: &[
        about(NotServed, RoomService, "muc_server_not_found"),
        about(NotFound, Room, "room_not_found"),
        about(NotFound, Account, "user_not_found"),
        about(NotServed, Domain, "user_not_found"),
        about(NotFound, Occupant, "not_room_member"),
        about(NotAllowed, Occupant, "not_room_member"),
    ],
    operations: &[
        Operation::command("muc_light/getRoomMessages")
            .recover(no_archive)
            .extensions(room),
        Operation::command("muc_light/getRoomConfig").extensions(room),
        Operation::command("muc_light/listRoomUsers").extensions(room),
        Operation::command("muc_light/listUserRooms").extensions(user),
        Operation::command("muc_light/getBlockingList").extensions(user),
        Operation::command("muc_light/listRooms")
            .arguments(with_one_more_room)
            .result(rooms_payload)
            .extra_field("count", "muc_light/countRooms", |a| {
                json!({ "mucDomain": a["mucDomain"], "filter": a["filter"] })
            })
            .extensions(service),
        Operation::command("muc_light/createRoom")
            .errors(&[on(Exists, "already_exists"), on(BadRequest, "validation_error")])
            .extensions(|a| json!({ "mucDomain": a["mucDomain"], "id": a["id"], "creator": a["owner"] })),
        Operation::command("muc_light/changeRoomConfiguration")
            .errors(&[on(BadRequest, "validation_error")])
            .extensions(|a| json!({ "room": a["room"], "owner": a["owner"] })),
        Operation::command("muc_light/deleteRoom").extensions(room),
        Operation::command("muc_light/inviteUser")
            .recover(|refusal, _| {
                let is_blocked = (refusal.code, refusal.subject) == (NotAllowed, Some(Account));
                no_effect(refusal, is_blocked)
            })
            .extensions(|a| json!({ "room": a["room"], "sender": a["sender"], "recipient": a["recipient"] })),
        Operation::command("muc_light/kickUser").extensions(user),
        Operation::command("muc_light/sendMessageToRoom").extensions(room_and_from),
        Operation::command("muc_light/setBlockingList").extensions(user),
    ],
};

fn user(arguments: &Value) -> Value {
    json!({ "user": arguments["user"] })
}

fn limit(arguments: &Value) -> u64 {
    let limit = arguments["limit"].as_u64().unwrap_or(DEFAULT_LIMIT);
    limit.min(u64::from(u32::MAX - 1))
}

/// The additional room shows whether there is a next page.
fn with_one_more_room(arguments: &Value) -> Value {
    let mut extended = arguments.clone();
    extended["limit"] = (limit(arguments) + 1).into();
    extended
}

fn rooms_payload(mut rooms: Value, arguments: &Value) -> Value {
    let list = rooms.as_array_mut();
    let additional = list.filter(|list| list.len() as u64 > limit(arguments));
    let has_next_page = additional.and_then(Vec::pop).is_some();
    json!({ "rooms": rooms, "nextPage": has_next_page })
}

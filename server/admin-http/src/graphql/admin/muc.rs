//! The category `muc`. The error codes are those of MongooseIM's `mod_muc_api.erl`.
//!
//! Unlike in MongooseIM, an unknown domain is an error in `enterRoom` and `exitRoom`, and so is an
//! unknown sender in `inviteUser`. The owner of a new room may be on another server. `kickUser` and
//! `setUserRole` need no moderator in the room, so `moderator_not_found` never occurs. A domain
//! admin needs rights for the room's domain in `createInstantRoom`, `inviteUser`,
//! `sendMessageToRoom` and `listRooms`.
//!
//! As in MongooseIM, kicking an unknown nickname, a refused `enterRoom`, and `exitRoom` for a
//! missing room or session are no errors. Their result begins with `No effect`.

use meerkat_admin::Code::{BadRequest, Disabled, Exists, NotAllowed, NotFound, NotServed};
use meerkat_admin::Refusal;
use meerkat_admin::Subject::{Account, Domain, Occupant, Room, RoomService, Session};
use meerkat_admin::commands::muc::messages::MAX_PAGE_SIZE;
use serde_json::{Value, json};

use super::schema_file;
use crate::graphql::api::Category;
use crate::graphql::error::field_error;
use crate::graphql::operation::{Operation, about, on};

pub const CATEGORY: Category = Category {
    name: "muc",
    schema: schema_file!("muc"),
    module: Some("mod_muc"),
    errors: &[
        about(NotFound, Room, "room_not_found"),
        about(NotServed, RoomService, "room_not_found"),
        about(NotFound, Account, "user_not_found"),
        about(NotServed, Domain, "user_not_found"),
        about(NotFound, Session, "no_session"),
    ],
    operations: &[
        Operation::command("muc/listRooms")
            .result(rooms_payload)
            .extra_field("count", "muc/countRooms", service)
            .errors(&[about(NotServed, RoomService, "muc_server_not_found")])
            .extensions(service),
        Operation::command("muc/getRoomConfig").extensions(room),
        Operation::command("muc/listRoomUsers").extensions(room),
        Operation::command("muc/listRoomAffiliations").extensions(room),
        Operation::command("muc/getRoomMessages")
            .recover(|refusal, a| no_archive(refusal, a).or_else(|| no_messages(refusal, a)))
            .errors(&[about(NotServed, RoomService, "muc_server_not_found")])
            .extensions(room),
        Operation::command("muc/createInstantRoom")
            .arguments(|a| with_flag(a, "enter"))
            // MongooseIM does not count the owner who has just entered.
            .result(|mut created, _| {
                created["usersNumber"] = 0.into();
                created
            })
            .recover(existing_room)
            .errors(&[
                about(NotServed, RoomService, "could_not_create_room"),
                on(BadRequest, "could_not_create_room"),
            ])
            .extensions(|a| json!({ "room": a["room"], "owner": a["owner"] })),
        Operation::command("muc/deleteRoom")
            .arguments(|a| with_flag(a, "release"))
            .extensions(room),
        Operation::command("muc/changeRoomConfiguration").extensions(room),
        Operation::command("muc/inviteUser")
            .arguments(|a| with_flag(&with_flag(a, "direct"), "bounce"))
            .errors(&[about(NotAllowed, Occupant, "internal")])
            .extensions(|a| json!({ "room": a["room"], "sender": a["sender"] })),
        Operation::command("muc/kickUser")
            .recover(|refusal, _| no_effect(refusal, refusal.subject == Some(Occupant)))
            .extensions(room),
        Operation::command("muc/setUserRole")
            .errors(&[
                about(NotFound, Occupant, "cannot_modify"),
                on(BadRequest, "not_allowed"),
            ])
            .extensions(room),
        Operation::command("muc/setUserAffiliation")
            .errors(&[on(Exists, "not_allowed"), on(BadRequest, "cannot_modify")])
            .extensions(room),
        Operation::command("muc/sendMessageToRoom")
            .arguments(|a| with_flag(a, "asUser"))
            .extensions(room_and_from),
        Operation::command("muc/sendPrivateMessage").extensions(room_and_from),
        Operation::command("muc/enterRoom")
            .recover(|refusal, _| no_effect(refusal, matches!(refusal.code, NotAllowed | Exists)))
            .extensions(room),
        Operation::command("muc/exitRoom")
            .recover(|refusal, _| no_effect(refusal, refusal.code == NotFound))
            .extensions(room),
    ],
};

pub fn room(arguments: &Value) -> Value {
    json!({ "room": arguments["room"] })
}

pub fn room_and_from(arguments: &Value) -> Value {
    json!({ "room": arguments["room"], "from": arguments["from"] })
}

pub fn service(arguments: &Value) -> Value {
    json!({ "mucDomain": arguments["mucDomain"] })
}

/// MongooseIM only routes the stanzas of some mutations, and reports success whatever the room
/// does. Backends do not expect an error there, so the result's text has the reason.
pub fn no_effect(refusal: &Refusal, is_expected: bool) -> Option<Value> {
    is_expected.then(|| format!("No effect: {refusal}").into())
}

/// Names the archive's module as the missing one, instead of the category's.
pub fn no_archive(refusal: &Refusal, _: &Value) -> Option<Value> {
    let modules = json!({ "not_loaded_modules": ["mod_mam_muc"] });
    ((refusal.code, refusal.subject) == (Disabled, Some(Room)))
        .then(|| field_error("deps_not_loaded", &refusal.message, modules))
}

/// MongooseIM reads the archive without checking that the room exists.
fn no_messages(refusal: &Refusal, arguments: &Value) -> Option<Value> {
    let max = u64::from(MAX_PAGE_SIZE);
    let limit = arguments["pageSize"].as_u64().unwrap_or(max).min(max);
    (refusal.code == NotFound).then(|| json!({ "stanzas": [], "limit": limit }))
}

/// MongooseIM creates a room by joining it, so the same result is returned for an existing room.
fn existing_room(refusal: &Refusal, arguments: &Value) -> Option<Value> {
    let jid = &arguments["room"];
    ((refusal.code, refusal.subject) == (Exists, Some(Room))).then(
        || json!({ "jid": jid, "title": local_part(jid), "private": false, "usersNumber": 0 }),
    )
}

fn with_flag(arguments: &Value, name: &str) -> Value {
    let mut arguments = arguments.clone();
    arguments[name] = true.into();
    arguments
}

fn rooms_payload(mut rooms: Value, arguments: &Value) -> Value {
    let list = rooms.as_array_mut().map_or(&mut [][..], Vec::as_mut_slice);
    for room in list.iter_mut().filter(|room| room["title"] == "") {
        room["title"] = local_part(&room["jid"]);
    }
    let name = |room: &Value| local_part(&room["jid"]);
    let (first, last) = (list.first().map(name), list.last().map(name));
    let index = first
        .as_ref()
        .map(|_| arguments["index"].as_u64().unwrap_or(0));
    json!({ "rooms": rooms, "index": index, "first": first, "last": last })
}

fn local_part(jid: &Value) -> Value {
    jid.as_str().and_then(|jid| jid.split('@').next()).into()
}

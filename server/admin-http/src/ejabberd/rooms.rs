//! The commands for MUC rooms.

use meerkat_admin::{Code, Refusal};
use serde_json::json;

use super::call::{Answer, Call, result_code};
use super::room_options::RoomOptions;

pub async fn create_room_with_opts(call: &Call) -> Answer {
    let room = call.jid("room", "service")?;
    // The service determines the host.
    call.text("host")?;
    let options = RoomOptions::parse(call.arguments.get("options"))?;
    let arguments = json!({
        "room": room,
        "set": options.fields,
        "subject": options.subject,
        "affiliations": options.affiliations,
    });
    match call.commands.run("muc/createInstantRoom", arguments).await {
        // This error has no code, so callers that create rooms on demand compare its text.
        Err(refusal) if refusal.code == Code::Exists => {
            Err(Refusal::new(Code::Exists, "Room already exists").into())
        }
        created => created.map(|_| result_code(true))?,
    }
}

pub async fn destroy_room(call: &Call) -> Answer {
    let room = json!({ "room": call.jid("room", "service")?, "release": true });
    call.commands.run("muc/deleteRoom", room).await?;
    result_code(true)
}

pub async fn set_room_affiliation(call: &Call) -> Answer {
    // Version 3 has replaced `jid` with `user` and `host`.
    let user = if call.arguments.contains_key("jid") {
        call.text("jid")?.to_owned()
    } else {
        call.jid_or_domain("user", "host")?
    };
    let arguments = json!({
        "room": call.jid("room", "service")?,
        "user": user,
        "affiliation": call.text("affiliation")?,
    });
    call.commands
        .run("muc/setUserAffiliation", arguments)
        .await?;
    result_code(true)
}

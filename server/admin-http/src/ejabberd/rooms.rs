//! The commands that change MUC rooms, or invite to them.

use meerkat_admin::{Code, Refusal};
use serde_json::{Value, json};
use xmpp_core::Jid;

use super::call::{Answer, Call, parse_jid, result_code};
use super::room_options::RoomOptions;
use super::room_queries::occupants;
use crate::foreign::{bad_request, string};

const MAX_INVITEES: usize = 1_000;

pub async fn create_room(call: &Call) -> Answer {
    create_room_with_opts(call).await
}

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

pub async fn change_room_option(call: &Call) -> Answer {
    let fields = RoomOptions::parse_change(call.text("option")?, call.text("value")?)?;
    // An option that needs no change is still checked against the room and the caller's rights.
    let change = match fields[..] {
        [] => json!({ "config": {} }),
        _ => json!({ "set": fields }),
    };
    call.run_for_room("muc/changeRoomConfiguration", change, "Room not found")
        .await?;
    result_code(true)
}

/// As in ejabberd, occupants are skipped, and an invitee that does not exist is no error.
pub async fn send_direct_invitation(call: &Call) -> Answer {
    let optional = |name| {
        call.text(name)
            .map(|text| (!matches!(text, "" | "none")).then_some(text))
    };
    let mut invitation = json!({
        "room": call.jid("room", "service")?,
        "password": optional("password")?,
        "reason": optional("reason")?,
    });
    let mut invitees = invitees(call)?;
    for occupant in occupants(call).await? {
        let account = string(&occupant["jid"]).split('/').next();
        invitees.retain(|invitee| Some(invitee.bare_str()) != account);
    }
    let (mut failed, mut first_refusal) = (Vec::new(), None);
    for invitee in &invitees {
        invitation["recipient"] = invitee.as_str().into();
        let sent = call
            .commands
            .run("muc/sendDirectInvitation", invitation.clone());
        if let Err(refusal) = sent.await
            && refusal.code != Code::NotFound
        {
            failed.push(invitee.as_str());
            first_refusal.get_or_insert(refusal);
        }
    }
    let Some(refusal) = first_refusal else {
        return result_code(true);
    };
    let why = format!("failed to invite {}: {refusal}", failed.join(", "));
    Err(Refusal::new(refusal.code, why).into())
}

/// Reads a list, or the text of version 0, which has colons between the JIDs.
fn invitees(call: &Call) -> Result<Vec<Jid>, Refusal> {
    let texts: Option<Vec<&str>> = match call.arguments.get("users") {
        Some(Value::Array(users)) => users.iter().map(Value::as_str).collect(),
        _ => Some(call.text("users")?.split_terminator(':').collect()),
    };
    let texts = texts.ok_or_else(|| bad_request("the argument users must be a list of strings"))?;
    if texts.len() > MAX_INVITEES {
        let why = format!("the argument users must have at most {MAX_INVITEES} JIDs");
        return Err(Refusal::new(Code::Limit, why));
    }
    texts.iter().map(|text| parse_jid("users", text)).collect()
}

//! The commands that read MUC rooms.

use meerkat_admin::{Code, Refusal};
use meerkat_config::HostedService;
use serde_json::{Value, json};

use super::call::{Answer, Call, if_found, parse_jid};
use super::room_options;
use crate::foreign::string;

/// The first API version in which an affiliation has `jid` instead of `username` and `domain`.
const AFFILIATION_HAS_JID: u32 = 3;

/// Callers use the empty result to find out that a room does not exist.
pub async fn get_room_options(call: &Call) -> Answer {
    let room = json!({ "room": call.jid("room", "service")? });
    match call.commands.run("muc/getRoomConfig", room).await {
        Err(refusal) if refusal.code == Code::NotFound => Ok(json!({})),
        result => Ok(room_options::describe(&result?["config"])),
    }
}

pub async fn get_room_occupants(call: &Call) -> Answer {
    let describe = |it: &Value| json!({ "jid": it["jid"], "nick": it["nick"], "role": it["role"] });
    Ok(occupants(call).await?.iter().map(describe).collect())
}

pub async fn get_room_occupants_number(call: &Call) -> Answer {
    Ok(call.scalar("occupants", occupants(call).await?.len().into()))
}

pub async fn get_room_affiliation(call: &Call) -> Answer {
    let user = parse_jid("jid", call.text("jid")?)?;
    let all = affiliations(call).await?;
    let find = |jid: &str| all.iter().find(|entry| entry["jid"] == jid);
    let entry = find(user.bare_str()).or_else(|| find(user.domain()));
    let affiliation = entry.map_or("none", |entry| string(&entry["affiliation"]));
    Ok(call.scalar("affiliation", affiliation.into()))
}

pub async fn get_room_affiliations(call: &Call) -> Answer {
    let describe = |entry: &Value| {
        let [jid, affiliation, reason] =
            ["jid", "affiliation", "reason"].map(|key| string(&entry[key]));
        if call.version >= AFFILIATION_HAS_JID {
            return json!({ "jid": jid, "affiliation": affiliation, "reason": reason });
        }
        let (name, domain) = jid.split_once('@').unwrap_or(("", jid));
        json!({ "username": name, "domain": domain, "affiliation": affiliation, "reason": reason })
    };
    Ok(affiliations(call).await?.iter().map(describe).collect())
}

/// Lists every room, because ejabberd starts all persistent rooms by default.
pub async fn muc_online_rooms(call: &Call) -> Answer {
    let service = Some(call.text("service")?).filter(|name| *name != "global");
    let filter = json!({ "mucDomain": service });
    let rooms = call.commands.list("muc/listRooms", filter).await?;
    let router = &call.commands.admin.node.router;
    let is_muc = |jid: &&str| {
        let (_, domain) = jid.split_once('@').unwrap_or_default();
        service.is_some() || router.has_service_at(domain, HostedService::Muc)
    };
    let jids = rooms.iter().map(|room| string(&room["jid"]));
    let mut jids: Vec<&str> = jids.filter(is_muc).collect();
    jids.sort_unstable();
    Ok(jids.into())
}

pub async fn get_user_rooms(call: &Call) -> Answer {
    let rooms = if_found(call.run_for_user("session/listUserRooms", json!({})).await)?;
    Ok(rooms.unwrap_or(json!([])))
}

pub async fn occupants(call: &Call) -> Result<Vec<Value>, Refusal> {
    sorted_users(call, "muc/listRoomUsers", "room_not_found").await
}

async fn affiliations(call: &Call) -> Result<Vec<Value>, Refusal> {
    sorted_users(call, "muc/listRoomAffiliations", "The room does not exist.").await
}

async fn sorted_users(call: &Call, command: &str, missing: &str) -> Result<Vec<Value>, Refusal> {
    let mut list = call.run_for_room(command, json!({}), missing).await?;
    let mut users = list.as_array_mut().map_or_default(std::mem::take);
    users.sort_by(|one, other| string(&one["jid"]).cmp(string(&other["jid"])));
    Ok(users)
}

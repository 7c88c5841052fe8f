//! The commands for sessions and last activity.

use meerkat_admin::Refusal;
use serde_json::{Value, json};
use xmpp_core::date::format_utc;

use super::call::{Answer, Call, if_found, items};
use crate::foreign::string;

/// The first API version in which `kick_user` returns a text instead of a number.
const KICK_RETURNS_TEXT: u32 = 2;

pub async fn connected_users(call: &Call) -> Answer {
    let sessions = call
        .commands
        .list("session/listSessions", Value::Null)
        .await?;
    Ok(sessions
        .iter()
        .map(|session| session["user"].clone())
        .collect())
}

pub async fn connected_users_number(call: &Call) -> Answer {
    let count = call
        .commands
        .run("session/countSessions", Value::Null)
        .await?;
    Ok(call.scalar("num_sessions", count))
}

pub async fn user_resources(call: &Call) -> Answer {
    Ok(resources(call).await?.into())
}

pub async fn kick_user(call: &Call) -> Answer {
    let sessions = if_found(call.run_for_user("session/kickUser", json!({})).await)?;
    let kicked = items(&sessions)
        .iter()
        .filter(|session| session["kicked"] == true);
    let count = kicked.count();
    if call.version >= KICK_RETURNS_TEXT {
        // Callers parse the number from this text.
        return Ok(format!("Kicked sessions: {count}").into());
    }
    Ok(call.scalar("num_resources", count.into()))
}

pub async fn get_last(call: &Call) -> Answer {
    // ejabberd gives the current time in microseconds, and a logout in whole seconds.
    let now = format_utc(call.commands.admin.node.router.now()).replace('Z', "000Z");
    if !resources(call).await?.is_empty() {
        return Ok(json!({ "timestamp": now, "status": "ONLINE" }));
    }
    Ok(
        match if_found(call.run_for_user("last/getLast", json!({})).await)? {
            Some(last) => {
                let logout = string(&last["timestamp"]).replace(".000Z", "Z");
                json!({ "timestamp": logout, "status": last["status"] })
            }
            None => json!({ "timestamp": now, "status": "NOT FOUND" }),
        },
    )
}

async fn resources(call: &Call) -> Result<Vec<String>, Refusal> {
    let sessions = if_found(
        call.run_for_user("session/listUserSessions", json!({}))
            .await,
    )?;
    let jids = items(&sessions)
        .iter()
        .map(|session| string(&session["user"]));
    let parts = jids.filter_map(|jid| jid.split_once('/'));
    let mut resources: Vec<String> = parts.map(|(_, resource)| resource.to_owned()).collect();
    resources.sort_unstable();
    Ok(resources)
}

//! The commands that describe sessions with their presence.

use std::collections::HashMap;

use meerkat_admin::commands::session::STATUSES;
use serde_json::{Value, json};

use super::call::{Answer, Call, if_found, items};
use crate::foreign::string;

/// ejabberd takes an arbitrary session. This takes one with the highest priority.
pub async fn get_presence(call: &Call) -> Answer {
    let all = if_found(
        call.run_for_user("session/listUserPresence", json!({}))
            .await,
    )?;
    let first = items(&all).iter().max_by_key(|it| it["priority"].as_i64());
    Ok(match first {
        Some(it) => json!({ "jid": it["user"], "show": it["status"], "status": it["text"] }),
        None => json!({ "jid": call.jid("user", "host")?, "show": "unavailable", "status": "" }),
    })
}

pub async fn user_sessions_info(call: &Call) -> Answer {
    let sessions = if_found(
        call.run_for_user("session/listUserSessions", json!({}))
            .await,
    )?;
    let presence = if_found(
        call.run_for_user("session/listUserPresence", json!({}))
            .await,
    )?;
    let described = describe(items(&sessions), items(&presence));
    Ok(described.map(|(_, info)| info).collect())
}

pub async fn connected_users_info(call: &Call) -> Answer {
    let commands = &call.commands;
    let sessions = commands.list("session/listSessions", Value::Null).await?;
    let mut presence = Vec::new();
    for status in STATUSES {
        let filter = json!({ "status": status });
        for mut entry in commands.list("session/listUsersWithStatus", filter).await? {
            entry["status"] = status.into();
            presence.push(entry);
        }
    }
    let with_jid = |(jid, mut info): (&str, Value)| {
        info["jid"] = jid.into();
        info
    };
    Ok(describe(&sessions, &presence).map(with_jid).collect())
}

/// Joins the two lists, and returns each session's full JID with its description.
fn describe<'a>(
    sessions: &'a [Value],
    presence: &'a [Value],
) -> impl Iterator<Item = (&'a str, Value)> {
    let by_jid: HashMap<_, _> = presence
        .iter()
        .map(|it| (string(&it["user"]), it))
        .collect();
    sessions.iter().map(move |session| {
        let jid = string(&session["user"]);
        let (status, text) = match by_jid.get(jid) {
            Some(it) => (string(&it["status"]), string(&it["text"])),
            // The session has changed between the two queries.
            None if session["priority"].is_null() => ("unavailable", ""),
            None => ("available", ""),
        };
        let info = json!({
            "connection": session["connection"],
            "ip": session["ip"],
            "port": session["port"],
            "priority": session["priority"].as_i64().unwrap_or(-1),
            "node": session["node"],
            "uptime": session["uptime"],
            "status": status,
            "resource": jid.split_once('/').map(|(_, resource)| resource),
            "statustext": text,
        });
        (jid, info)
    })
}

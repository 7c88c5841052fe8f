//! The commands for rosters.

use meerkat_admin::{Code, Refusal};
use serde_json::{Value, json};

use super::call::{Answer, Call, items, result_code};
use crate::foreign::{bad_request, string};

pub async fn get_roster(call: &Call) -> Answer {
    let roster = match call.run_for_user("roster/listContacts", json!({})).await {
        Err(refusal) if matches!(refusal.code, Code::NotFound | Code::NotServed) => None,
        roster => Some(roster?),
    };
    let contacts = items(&roster)
        .iter()
        .filter(|contact| !is_only_a_request(contact));
    Ok(match call.version {
        0 => contacts.flat_map(entries_by_group).collect(),
        _ => contacts.map(entry).collect(),
    })
}

pub async fn add_rosteritem(call: &Call) -> Answer {
    let arguments = json!({
        "user": call.jid("localuser", "localhost")?,
        "contact": call.jid_or_domain("user", "host")?,
        "name": call.text("nick")?,
        // The command would parse a single group that starts with a bracket as JSON.
        "groups": [json!(groups(call)?).to_string()],
        "subscription": call.text("subs")?,
    });
    call.commands.run("roster/addContact", arguments).await?;
    result_code(true)
}

pub async fn delete_rosteritem(call: &Call) -> Answer {
    let arguments = json!({
        "user": call.jid("localuser", "localhost")?,
        "contact": call.jid_or_domain("user", "host")?,
    });
    match call.commands.run("roster/deleteContact", arguments).await {
        Err(refusal) if refusal.code != Code::NotFound => Err(refusal.into()),
        _ => result_code(true),
    }
}

/// Returns the groups, which are an array, or in version 0 one string with semicolons.
fn groups(call: &Call) -> Result<Vec<&str>, Refusal> {
    let groups: Option<Vec<&str>> = match call.arguments.get("groups") {
        None => Some(Vec::new()),
        Some(Value::String(groups)) => Some(groups.split(';').collect()),
        Some(Value::Array(groups)) => groups.iter().map(Value::as_str).collect(),
        Some(_) => None,
    };
    let mut groups =
        groups.ok_or_else(|| bad_request("the argument groups must be an array of strings"))?;
    groups.retain(|group| !group.is_empty());
    Ok(groups)
}

/// An unanswered subscription request does not make its sender a contact (RFC 6121 section 3.1.3).
fn is_only_a_request(contact: &Value) -> bool {
    contact["subscription"] == "NONE"
        && contact["ask"] == "IN"
        && contact["name"] == ""
        && contact["groups"] == json!([])
}

fn entry(contact: &Value) -> Value {
    json!({
        "jid": contact["jid"],
        "nick": contact["name"],
        "subscription": string(&contact["subscription"]).to_lowercase(),
        "pending": pending(contact),
        "groups": contact["groups"],
    })
}

/// Returns the form of ejabberd 23.04 and earlier, which repeats a contact for each of its groups.
fn entries_by_group(contact: &Value) -> Vec<Value> {
    let no_group = [Value::from("")];
    let groups = contact["groups"].as_array().filter(|all| !all.is_empty());
    let entry = |group| {
        json!({
            "jid": contact["jid"],
            "nick": contact["name"],
            "subscription": string(&contact["subscription"]).to_lowercase(),
            "ask": pending(contact),
            "group": group,
        })
    };
    let groups = groups.map_or(&no_group[..], Vec::as_slice);
    groups.iter().map(entry).collect()
}

/// Returns the `ask` attribute of the roster item, or Erlang's word for a missing value.
fn pending(contact: &Value) -> &'static str {
    match string(&contact["ask"]) {
        "OUT" | "BOTH" => "subscribe",
        _ => "undefined",
    }
}

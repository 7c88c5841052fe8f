//! `/contacts`.

use serde_json::{Value, json};

use super::call::{Answer, Call, Reply, bare};
use crate::foreign::{bad_request, string};

pub async fn list(call: &Call) -> Answer {
    let user = json!({ "user": bare(call.segment("user")?) });
    let contacts = call.commands.list("roster/listContacts", user).await?;
    let entry = |contact: &Value| {
        json!({
            "jid": contact["jid"],
            "subscription": string(&contact["subscription"]).to_lowercase(),
            "ask": string(&contact["ask"]).to_lowercase(),
        })
    };
    Ok(Reply::Json(contacts.iter().map(entry).collect()))
}

pub async fn add(call: &Call) -> Answer {
    let arguments = json!({
        "user": bare(call.segment("user")?),
        "contact": bare(call.text("jid")?),
        "accountsOnly": true,
    });
    Ok(call.perform("roster/addContact", arguments).await?)
}

pub async fn subscribe(call: &Call) -> Answer {
    let action = match call.text("action")? {
        "subscribe" => "INVITE",
        "subscribed" => "ACCEPT",
        _ => return Err(bad_request("the action must be subscribe or subscribed").into()),
    };
    let arguments = json!({
        "user": bare(call.segment("user")?),
        "contact": bare(call.segment("contact")?),
        "action": action,
    });
    Ok(call.perform("roster/subscription", arguments).await?)
}

pub async fn connect(call: &Call) -> Answer {
    let action = match call.text("action")? {
        "connect" => "CONNECT",
        "disconnect" => "DISCONNECT",
        _ => return Err(bad_request("the action must be connect or disconnect").into()),
    };
    let arguments = json!({
        "userA": bare(call.segment("user")?),
        "userB": bare(call.segment("contact")?),
        "action": action,
    });
    Ok(call
        .perform("roster/setMutualSubscription", arguments)
        .await?)
}

pub async fn delete(call: &Call) -> Answer {
    let arguments = json!({
        "user": bare(call.segment("user")?),
        "contact": bare(call.segment("contact")?),
    });
    Ok(call.perform("roster/deleteContact", arguments).await?)
}

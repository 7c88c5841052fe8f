//! `/mucs`. The path names the hosted domain, not its MUC service.
//!
//! A new room is persistent, and reserves the nickname for its owner, who does not join. A kick
//! needs no moderator in the room. The `from` of a message may be a bare JID, which means the
//! account's session in the room. An owner needs no session: its message is then from the room
//! itself, where MongooseIM uses the creator's nickname. A sender that is banned, absent or without
//! voice gets 403, or with a full JID, 400 if the session is not in the room and 404 if it does not
//! exist. MongooseIM drops such a message and returns 204.

use meerkat_admin::{Code, Refusal, Subject};
use meerkat_config::HostedService;
use serde_json::json;

use super::call::{Answer, Call, Reply};
use crate::foreign::{join_jid, string};

pub async fn create(call: &Call) -> Answer {
    let name = call.text("name")?;
    let arguments = json!({
        "room": room(call, name)?,
        "owner": call.text("owner")?,
        "nick": call.text("nick")?,
    });
    let name = match call.commands.run("muc/createInstantRoom", arguments).await {
        Ok(created) => string(&created["title"]).to_owned(),
        // MongooseIM creates a room by joining it, so callers repeat this request freely.
        Err(refusal) if refusal.code == Code::Exists => name.to_lowercase(),
        Err(refusal) => return Err(refusal.into()),
    };
    let body = name.clone();
    Ok(Reply::Created { name, body })
}

pub async fn invite(call: &Call) -> Answer {
    let arguments = json!({
        "room": room(call, call.segment("room")?)?,
        "sender": call.text("sender")?,
        "recipient": call.text("recipient")?,
        "reason": call.text("reason")?,
        "direct": true,
        "bounce": true,
    });
    Ok(call.perform("muc/inviteUser", arguments).await?)
}

pub async fn send(call: &Call) -> Answer {
    let arguments = json!({
        "room": room(call, call.segment("room")?)?,
        "from": call.text("from")?,
        "body": call.text("body")?,
        "asUser": true,
    });
    Ok(call.perform("muc/sendMessageToRoom", arguments).await?)
}

pub async fn kick(call: &Call) -> Answer {
    let arguments = json!({
        "room": room(call, call.segment("room")?)?,
        "nick": call.segment("nick")?,
    });
    match call.perform("muc/kickUser", arguments).await {
        // The occupant may have just left, which is the state that the caller wants.
        Err(refusal) if refusal.subject == Some(Subject::Occupant) => Ok(Reply::Done),
        kicked => Ok(kicked?),
    }
}

fn room(call: &Call, name: &str) -> Result<String, Refusal> {
    let host = call.segment("domain")?.to_lowercase();
    let config = call.commands.admin.node.config();
    join_jid(name, &config.service_domain(HostedService::Muc, &host))
}

//! `/muc-lights`. The path names the MUC Light service.

use axum::http::StatusCode;
use meerkat_admin::{Code, Refusal, Subject};
use serde_json::json;

use super::call::{Answer, Call, Reply};
use super::error::ApiError;
use crate::foreign::string;

pub async fn create(call: &Call) -> Answer {
    create_room(call, None).await
}

pub async fn create_with_id(call: &Call) -> Answer {
    create_room(call, Some(call.text("id")?)).await
}

pub async fn invite(call: &Call) -> Answer {
    let arguments = json!({
        "room": call.jid("room")?,
        "sender": call.text("sender")?,
        "recipient": call.text("recipient")?,
    });
    let invited = call.perform("muc_light/inviteUser", arguments).await;
    invited.map_err(error)
}

pub async fn send(call: &Call) -> Answer {
    let arguments = json!({
        "room": call.jid("room")?,
        "from": call.text("from")?,
        "body": call.text("body")?,
    });
    let sent = call.perform("muc_light/sendMessageToRoom", arguments).await;
    sent.map_err(error)
}

pub async fn delete(call: &Call) -> Answer {
    call.optional_segment("room").ok_or(ApiError::UnknownPath)?;
    let room = json!({ "room": call.jid("room")? });
    let deleted = call.perform("muc_light/deleteRoom", room).await;
    deleted.map_err(error)
}

async fn create_room(call: &Call, id: Option<&str>) -> Answer {
    let arguments = json!({
        "mucDomain": call.segment("domain")?,
        "id": id,
        "owner": call.text("owner")?,
        "name": call.text("name")?,
        "subject": call.text("subject")?,
    });
    let created = call.commands.run("muc_light/createRoom", arguments).await;
    let name = string(&created.map_err(error)?["jid"]).to_owned();
    let body = name.clone();
    Ok(Reply::Created { name, body })
}

/// The status 404 is reserved for the service and the room, which the path names.
fn error(refusal: Refusal) -> ApiError {
    match refusal.subject {
        Some(Subject::Account | Subject::Domain) => {
            let missing = [Code::NotFound, Code::NotServed];
            ApiError::with_status(refusal, &missing, StatusCode::BAD_REQUEST)
        }
        _ => ApiError::with_status(refusal, &[Code::Disabled], StatusCode::NOT_FOUND),
    }
}

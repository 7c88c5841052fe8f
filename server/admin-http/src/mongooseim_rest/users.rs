//! `/users` and `/sessions`.

use axum::http::StatusCode;
use meerkat_admin::{Code, Refusal};
use serde_json::json;

use super::call::{Answer, Call, Reply};
use super::error::ApiError;
use crate::foreign::string;

pub async fn list(call: &Call) -> Answer {
    let domain = json!({ "domain": call.segment("domain")? });
    let accounts = call.commands.run("account/listUsers", domain).await?;
    Ok(Reply::Json(accounts))
}

pub async fn register(call: &Call) -> Answer {
    let name = call.text("username")?;
    let arguments = json!({
        "domain": call.segment("domain")?,
        "username": name,
        "password": call.text("password")?,
    });
    let created = call.commands.run("account/registerUser", arguments).await;
    let created = created.map_err(|refusal| {
        let denied = [Code::BadPassword, Code::NotServed];
        ApiError::with_status(refusal, &denied, StatusCode::FORBIDDEN)
    })?;
    Ok(Reply::Created {
        name: name.to_owned(),
        // Callers search this body for "successfully registered".
        body: format!("User {} successfully registered", string(&created["jid"])),
    })
}

pub async fn change_password(call: &Call) -> Answer {
    let arguments = json!({ "user": call.jid("user")?, "newPassword": call.text("newpass")? });
    let changed = call.perform("account/changeUserPassword", arguments).await;
    changed.map_err(deny_missing_account)
}

pub async fn remove(call: &Call) -> Answer {
    let arguments = json!({ "user": call.jid("user")? });
    let removed = call.perform("account/removeUser", arguments).await;
    removed.map_err(deny_missing_account)
}

pub async fn list_sessions(call: &Call) -> Answer {
    let domain = json!({ "domain": call.segment("domain")? });
    let sessions = call.commands.list("session/listSessions", domain).await?;
    let jids = sessions.iter().map(|session| session["user"].clone());
    Ok(Reply::Json(jids.collect()))
}

pub async fn kick_session(call: &Call) -> Answer {
    let session = format!("{}/{}", call.jid("user")?, call.segment("resource")?);
    let arguments = json!({ "user": session, "reason": "kicked", "conflict": true });
    let result = call
        .commands
        .run("session/kickUserSession", arguments)
        .await?;
    if result["kicked"] != true {
        return Err(Refusal::new(Code::Unavailable, string(&result["message"])).into());
    }
    Ok(Reply::Done)
}

fn deny_missing_account(refusal: Refusal) -> ApiError {
    let missing = [Code::NotFound, Code::NotServed];
    ApiError::with_status(refusal, &missing, StatusCode::FORBIDDEN)
}

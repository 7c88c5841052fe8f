//! `/domains`: the domains that are added at run time.

use axum::http::StatusCode;
use meerkat_admin::{Code, Refusal, Subject};
use serde_json::{Value, json};

use super::call::{Answer, Call, Reply};
use super::error::ApiError;
use crate::foreign::{bad_request, string};

pub async fn show(call: &Call) -> Answer {
    let domain = json!({ "domain": call.segment("domain")? });
    let details = call.commands.run("domain/domainDetails", domain).await?;
    if details["type"] == "STATIC" {
        let why = format!("{} is in general.hosts", string(&details["domain"]));
        return Err(Refusal::new(Code::NotAllowed, why).into());
    }
    Ok(Reply::Json(json!({
        "host_type": details["hostType"],
        "status": string(&details["status"]).to_lowercase(),
    })))
}

pub async fn add(call: &Call) -> Answer {
    let added = call
        .perform("domain/addDomain", with_host_type(call)?)
        .await;
    added.map_err(error)
}

pub async fn switch(call: &Call) -> Answer {
    let command = match call.arguments.get("enabled") {
        Some(Value::Bool(true)) => "domain/enableDomain",
        Some(Value::Bool(false)) => "domain/disableDomain",
        _ => return Err(bad_request("the argument enabled must be true or false").into()),
    };
    let domain = json!({ "domain": call.segment("domain")? });
    call.perform(command, domain).await.map_err(error)
}

pub async fn remove(call: &Call) -> Answer {
    let command = match call.arguments.get("request") {
        Some(Value::Bool(true)) => "domain/requestRemoveDomain",
        _ => "domain/removeDomain",
    };
    let removed = call.commands.run(command, with_host_type(call)?).await;
    Ok(match string(&removed.map_err(error)?["status"]) {
        "DELETED" => Reply::Done,
        _ => Reply::Accepted,
    })
}

fn with_host_type(call: &Call) -> Result<Value, Refusal> {
    Ok(json!({ "domain": call.segment("domain")?, "hostType": call.text("host_type")? }))
}

/// The commands report a configured domain or an invalid host type with `Code::BadRequest`, and a
/// domain that is being removed with `Code::Busy`.
fn error(refusal: Refusal) -> ApiError {
    let status = match (refusal.code, refusal.subject) {
        (Code::Exists, _) => StatusCode::CONFLICT,
        (Code::BadRequest, _) | (Code::Busy, Some(Subject::Domain)) => StatusCode::FORBIDDEN,
        _ => return refusal.into(),
    };
    ApiError::Refused(status, refusal)
}

//! The commands for single fields of a vCard.

use serde_json::json;

use super::call::{Answer, Call, if_found, result_code};
use crate::foreign::bad_request;

pub async fn get_vcard(call: &Call) -> Answer {
    get(call, None).await
}

pub async fn get_vcard2(call: &Call) -> Answer {
    get(call, Some(call.text("subname")?)).await
}

pub async fn set_vcard(call: &Call) -> Answer {
    set(call, call.text("name")?, None, call.text("content")?).await
}

pub async fn set_vcard2(call: &Call) -> Answer {
    let subname = Some(call.text("subname")?);
    set(call, call.text("name")?, subname, call.text("content")?).await
}

/// Unlike ejabberd, this keeps the other fields.
pub async fn set_nickname(call: &Call) -> Answer {
    set(call, "NICKNAME", None, call.text("nickname")?).await
}

async fn get(call: &Call, subname: Option<&str>) -> Answer {
    let field = json!({ "name": call.text("name")?, "subname": subname });
    if let Some(text) = if_found(call.run_for_user("vcard/getField", field).await)? {
        return Ok(call.scalar("content", text));
    }
    // These texts are codes that callers compare.
    let code = match if_found(call.run_for_user("vcard/getVcard", json!({})).await)? {
        Some(_) => "error_no_value_found_in_vcard",
        None => "error_no_vcard_found",
    };
    Err(bad_request(code).into())
}

async fn set(call: &Call, name: &str, subname: Option<&str>, text: &str) -> Answer {
    let field = json!({ "name": name, "subname": subname, "text": text });
    call.run_for_user("vcard/setField", field).await?;
    result_code(true)
}

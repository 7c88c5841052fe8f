//! `/inbox`: empties the bins of the inbox, and returns the number of deleted conversations.

use serde_json::json;

use super::call::{Answer, Call, Reply, number};

pub async fn flush_host_type(call: &Call) -> Answer {
    let arguments = json!({
        "hostType": call.segment("host_type")?,
        "days": number("days", call.segment("days")?)?,
    });
    let count = call.commands.run("inbox/flushGlobalBin", arguments).await?;
    Ok(Reply::Json(count))
}

pub async fn flush_account(call: &Call) -> Answer {
    let arguments = json!({
        "user": call.jid("user")?,
        "days": number("days", call.segment("days")?)?,
    });
    let count = call.commands.run("inbox/flushUserBin", arguments).await?;
    Ok(Reply::Json(count))
}

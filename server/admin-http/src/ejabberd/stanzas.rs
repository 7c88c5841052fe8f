//! The commands that send stanzas. As in ejabberd, the sender needs no account, and a stanza that
//! is rejected is returned to its sender instead of failing the request.

use serde_json::json;

use super::call::{Answer, Call, result_code};

pub async fn send_message(call: &Call) -> Answer {
    let type_ = call.text("type")?.to_ascii_uppercase();
    let arguments = json!({
        "type": if type_.is_empty() { "NORMAL" } else { &type_ },
        "from": call.text("from")?,
        "to": call.text("to")?,
        "subject": Some(call.text("subject")?).filter(|subject| !subject.is_empty()),
        "body": call.text("body")?,
        "bounce": true,
        "allowUnknownSender": true,
    });
    call.commands.run("stanza/sendMessage", arguments).await?;
    result_code(true)
}

pub async fn send_stanza(call: &Call) -> Answer {
    let arguments = json!({
        "from": call.text("from")?,
        "to": call.text("to")?,
        "stanza": call.text("stanza")?,
        "bounce": true,
        "allowUnknownSender": true,
    });
    call.commands.run("stanza/sendStanza", arguments).await?;
    result_code(true)
}

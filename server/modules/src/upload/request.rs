//! Parses a slot request (XEP-0363 version 1.2, sections 4 and 4.1).

use xmpp_core::date::parse_utc;
use xmpp_core::{Element, StanzaError, ns};

use super::SlotRequest;

pub fn read(request: &Element) -> Result<SlotRequest, StanzaError> {
    if request.name() != "request" {
        return Err(StanzaError::feature_not_implemented());
    }
    let bad = |text: &str| StanzaError::bad_request().with_text(text);
    let title = request
        .attribute("filename")
        .ok_or_else(|| bad("The filename is missing"))?;
    let size = request.attribute("size").and_then(|size| size.parse().ok());
    Ok(SlotRequest {
        file_name: title.to_owned(),
        size: size.ok_or_else(|| bad("The size in bytes is missing or invalid"))?,
        // Some clients send an empty content type. Treat it as missing.
        media_type: request
            .attribute("content-type")
            .filter(|text| !text.is_empty())
            .map(str::to_owned),
        until: expiry(request)?,
    })
}

pub fn is_for_profile(request: &Element) -> bool {
    purpose(request).is_some_and(|purpose| purpose.name() == "profile")
}

fn purpose(request: &Element) -> Option<&Element> {
    request
        .elements()
        .find(|element| element.ns() == ns::UPLOAD_PURPOSE)
}

/// Returns the expiry time that the upload's purpose requires. The default purpose is `message`;
/// unsupported purposes are rejected.
fn expiry(request: &Element) -> Result<Option<u64>, StanzaError> {
    let Some(purpose) = purpose(request) else {
        return Ok(None);
    };
    match purpose.name() {
        "message" | "profile" => Ok(None),
        "ephemeral" => {
            let until = purpose.attribute("expire-before").and_then(parse_utc);
            let bad = || {
                StanzaError::bad_request()
                    .with_text("An ephemeral upload needs a valid expire-before time")
            };
            until.map(Some).ok_or_else(bad)
        }
        _ => Err(StanzaError::feature_not_implemented()
            .with_text("This upload purpose is not supported")),
    }
}

//! The opening handshake of a WebSocket (RFC 6455 section 4.2, RFC 7395 section 3.1).

use std::sync::Arc;

use axum::Extension;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use sha1::{Digest, Sha1};

use super::Site;
use super::caller::Caller;
use super::response::{plain_text, text};
use crate::overload::refuse_login;

pub const PATH: &str = meerkat_config::WEBSOCKET_PATH;
const GUID: &str = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

pub async fn upgrade(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    headers: HeaderMap,
) -> Response {
    let has = |name, word: &str| {
        let lines = headers
            .get_all(name)
            .into_iter()
            .filter_map(|line| line.to_str().ok());
        lines
            .flat_map(|line| line.split(','))
            .any(|item| item.trim().eq_ignore_ascii_case(word))
    };
    if !has(header::UPGRADE, "websocket")
        || !has(header::CONNECTION, "upgrade")
        || !has(header::SEC_WEBSOCKET_VERSION, "13")
    {
        let reason = "This is XMPP over WebSocket, version 13. A reverse proxy must forward the Upgrade and Connection headers";
        return (
            [
                (header::UPGRADE, "websocket"),
                (header::SEC_WEBSOCKET_VERSION, "13"),
            ],
            plain_text(StatusCode::UPGRADE_REQUIRED, reason),
        )
            .into_response();
    }
    let key = text(&headers, header::SEC_WEBSOCKET_KEY)
        .filter(|key| STANDARD.decode(key).is_ok_and(|key| key.len() == 16));
    let Some(key) = key.filter(|_| has(header::SEC_WEBSOCKET_PROTOCOL, "xmpp")) else {
        return plain_text(
            StatusCode::BAD_REQUEST,
            "The handshake requires a 16-byte key and the subprotocol xmpp",
        );
    };
    let client = match caller.xmpp_client(&headers, &site.config.load()) {
        Ok(client) => client,
        Err(error) => return plain_text(StatusCode::FORBIDDEN, error.to_string()),
    };
    // The HTTP listeners outlast the others. With this status, a proxy can try another node.
    if site.c2s.is_closing() {
        return plain_text(StatusCode::SERVICE_UNAVAILABLE, "This node is draining");
    }
    if site.c2s.memory_pressure().refuses_logins() {
        refuse_login(site.c2s.metrics());
        let refusal = plain_text(StatusCode::SERVICE_UNAVAILABLE, "The server is overloaded");
        let headers = [(header::RETRY_AFTER, "5"), (header::CONNECTION, "close")];
        return (headers, refusal).into_response();
    }
    let Some(permit) = site.c2s.admit(&client.peer) else {
        return plain_text(StatusCode::SERVICE_UNAVAILABLE, "Too many connections");
    };
    *caller.permit.lock() = Some(permit);
    *caller.upgraded.lock() = Some(client);
    let accept = STANDARD.encode(Sha1::digest(format!("{key}{GUID}")));
    let headers = [
        (header::UPGRADE, "websocket"),
        (header::CONNECTION, "Upgrade"),
        (header::SEC_WEBSOCKET_PROTOCOL, "xmpp"),
        (header::SEC_WEBSOCKET_ACCEPT, &accept),
    ];
    (StatusCode::SWITCHING_PROTOCOLS, headers).into_response()
}

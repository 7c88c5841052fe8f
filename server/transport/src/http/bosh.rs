//! The HTTP endpoint of BOSH (XEP-0124), with CORS support.

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::body::Body;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::response::Response;
use futures_util::StreamExt;
use meerkat_base::memory_pressure::MemoryPressure;
use meerkat_telemetry::overload::ShedAction;

use super::Site;
use super::caller::Caller;
use super::response::{empty, plain_text, set, with};
use crate::admission::pacing::RefusalSlot;
use crate::c2s::C2s;
use crate::c2s::bosh::{TRY_AGAIN, terminate};

pub const PATH: &str = meerkat_config::BOSH_PATH;
/// Timeout for receiving a request body.
const BODY_TIMEOUT: Duration = Duration::from_mins(1);
/// The largest request body that is accepted in the critical stage of an overload.
const CRITICAL_BODY_BYTES: usize = 8 * 1024;

/// The reason why a request body was not read.
enum BodyError {
    /// The body is too large, or its connection failed.
    Invalid,
    Overloaded,
}

pub async fn answer(
    State(site): State<Arc<Site>>,
    Extension(caller): Extension<Arc<Caller>>,
    method: Method,
    headers: HeaderMap,
    body: Body,
) -> Response {
    let client = match caller.xmpp_client(&headers, &site.config.load()) {
        Ok(client) => client,
        Err(error) => {
            let mut refusal = plain_text(StatusCode::FORBIDDEN, error.to_string());
            refusal
                .headers_mut()
                .remove(header::ACCESS_CONTROL_ALLOW_ORIGIN);
            return refusal;
        }
    };
    if method == Method::OPTIONS {
        let mut answer = empty(StatusCode::NO_CONTENT);
        set(
            &mut answer,
            header::ACCESS_CONTROL_ALLOW_METHODS,
            "OPTIONS, POST",
        );
        set(
            &mut answer,
            header::ACCESS_CONTROL_ALLOW_HEADERS,
            "Content-Type",
        );
        answer
            .headers_mut()
            .insert(header::ACCESS_CONTROL_MAX_AGE, HeaderValue::from(86_400));
        return answer;
    }
    if method != Method::POST {
        return plain_text(
            StatusCode::OK,
            "This is an XMPP over BOSH endpoint. Clients send POST requests to it",
        );
    }
    let xml = match tokio::time::timeout(BODY_TIMEOUT, read_body(body, &site.c2s)).await {
        Ok(Ok(bytes)) => {
            // Count held requests as client connections, so that they do not use up the slots
            // for uploads. A proxy's connection serves many clients, so it is not counted per
            // address.
            let admission = &site.c2s.admission;
            if let Ok(permit) = if caller.is_proxy() {
                admission.admit_without_address()
            } else {
                admission.admit(client.peer.address.ip())
            } {
                *caller.permit.lock() = Some(permit);
            }
            // Behind a proxy, each request of an existing session can be a new connection.
            RefusalSlot::release_current();
            site.c2s
                .answer_bosh(
                    &bytes,
                    client,
                    Duration::from_secs(u64::from(caller.listener.idle_seconds) - 5),
                )
                .await
        }
        Ok(Err(BodyError::Overloaded)) => TRY_AGAIN.to_owned(),
        _ => terminate("policy-violation"),
    };
    // strophe.js treats a recoverable error with status 200 as a success. It repeats a request only
    // after a 5xx status.
    let status = if xml == TRY_AGAIN {
        StatusCode::SERVICE_UNAVAILABLE
    } else {
        StatusCode::OK
    };
    let mut answer = with(status, xml.into());
    set(&mut answer, header::CONTENT_TYPE, "text/xml; charset=utf-8");
    answer
}

/// Reads a request body. Anybody can send one, so a large body is dropped when memory runs out.
async fn read_body(body: Body, c2s: &C2s) -> Result<Vec<u8>, BodyError> {
    let pressure = c2s.memory_pressure();
    let mut chunks = body.into_data_stream();
    let mut bytes = Vec::new();
    loop {
        let is_large = bytes.len() > CRITICAL_BODY_BYTES;
        let chunk = tokio::select! {
            biased;
            () = pressure.until(MemoryPressure::is_critical), if is_large => {
                c2s.metrics().overload.shed.of(ShedAction::LargeSender).add(1);
                return Err(BodyError::Overloaded);
            }
            chunk = chunks.next() => chunk,
        };
        let Some(chunk) = chunk else {
            pressure.throttle(bytes.len()).await;
            return Ok(bytes);
        };
        let chunk = chunk.map_err(|_| BodyError::Invalid)?;
        if bytes.len() + chunk.len() > c2s.bosh_request_bytes() {
            return Err(BodyError::Invalid);
        }
        bytes.extend_from_slice(&chunk);
    }
}

//! The HTTP endpoint of BOSH (XEP-0124), with CORS support.

use std::sync::Arc;
use std::time::Duration;

use axum::Extension;
use axum::body::{Body, to_bytes};
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::response::Response;

use super::Site;
use super::caller::Caller;
use super::response::{empty, plain_text, set, with};
use crate::c2s::bosh::{TRY_AGAIN, terminate};

pub const PATH: &str = "/http-bind";
/// Timeout for receiving a request body.
const BODY_TIMEOUT: Duration = Duration::from_secs(60);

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
    let xml =
        match tokio::time::timeout(BODY_TIMEOUT, to_bytes(body, site.c2s.bosh_request_bytes()))
            .await
        {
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
                site.c2s
                    .answer_bosh(
                        &bytes,
                        client,
                        Duration::from_secs(u64::from(caller.listener.idle_seconds) - 5),
                    )
                    .await
            }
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

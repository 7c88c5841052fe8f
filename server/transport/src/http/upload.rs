//! `PUT /upload/NAME/TITLE`, which stores a file in its slot, and the dispatch of the other
//! methods.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::extract::{Path, RawQuery, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, Request, Response, StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::any;
use futures_util::StreamExt;
use meerkat_services::uploads::{PutRequest, UploadError, Uploads};
use meerkat_storage::Content;
use tokio::time::timeout;

use super::download::download;
use super::response::{METHODS, empty, plain_text, set, store_error, text};

/// Limits for draining a rejected upload, so that a client that sends before it reads still gets
/// the error.
const DRAIN_BYTES: u64 = 16 << 20;
const DRAIN_TIMEOUT: Duration = Duration::from_secs(10);

pub fn router(uploads: Arc<Uploads>) -> Router {
    Router::new()
        .route("/upload/{name}/{title}", any(answer))
        .fallback(answer_former)
        .with_state(uploads)
}

async fn answer(
    State(uploads): State<Arc<Uploads>>,
    Path((name, title)): Path<(String, String)>,
    RawQuery(query): RawQuery,
    request: Request<Body>,
) -> Response<Body> {
    let (head, body) = request.into_parts();
    match head.method {
        Method::GET | Method::HEAD => {
            let found = match uploads.find(&name, &title).await {
                // The URLs of a previous server may have the same form as ours.
                Ok(None) => uploads.find_former(head.uri.path()).await,
                found => found,
            };
            download(&uploads, found, &head).await
        }
        Method::PUT => {
            let query = query.unwrap_or_default();
            match put(&uploads, &name, &title, &query, &head.headers, body).await {
                Ok(()) => plain_text(StatusCode::CREATED, "Upload complete"),
                Err((answer, body)) => {
                    drain_body(&head.headers, body).await;
                    answer
                }
            }
        }
        Method::OPTIONS => preflight(),
        _ => {
            let mut answer = plain_text(
                StatusCode::METHOD_NOT_ALLOWED,
                "Use PUT to upload a file, and GET or HEAD to download it",
            );
            set(&mut answer, header::ALLOW, METHODS);
            answer
        }
    }
}

/// Serves imported files at their former URLs. It receives the requests that match no route.
async fn answer_former(State(uploads): State<Arc<Uploads>>, head: Parts) -> Response<Body> {
    let path = head.uri.path();
    match head.method {
        _ if !uploads.is_former_path(path) => StatusCode::NOT_FOUND.into_response(),
        Method::GET | Method::HEAD => {
            download(&uploads, uploads.find_former(path).await, &head).await
        }
        Method::OPTIONS => preflight(),
        _ => plain_text(StatusCode::NOT_FOUND, "There is no upload slot at this URL"),
    }
}

/// Answers the CORS preflight of a web client (XEP-0363 section 8).
fn preflight() -> Response<Body> {
    let mut answer = empty(StatusCode::NO_CONTENT);
    set(&mut answer, header::ALLOW, METHODS);
    set(&mut answer, header::ACCESS_CONTROL_ALLOW_METHODS, METHODS);
    let headers = "Authorization, Content-Type, Range, If-None-Match, If-Range";
    set(&mut answer, header::ACCESS_CONTROL_ALLOW_HEADERS, headers);
    set(&mut answer, header::ACCESS_CONTROL_MAX_AGE, "7200");
    answer
}

type Refusal = (Response<Body>, Option<Body>);

/// Receives an upload. If it is rejected before the body is read, the error returns the body.
async fn put(
    uploads: &Uploads,
    name: &str,
    title: &str,
    query: &str,
    headers: &HeaderMap,
    body: Body,
) -> Result<(), Refusal> {
    let length = text(headers, header::CONTENT_LENGTH).and_then(|length| length.parse().ok());
    let Some(length) = length else {
        // XEP-0363 section 6: the length must match the slot, so it must be declared.
        let answer = plain_text(
            StatusCode::LENGTH_REQUIRED,
            "An upload requires a Content-Length header",
        );
        return Err((answer, Some(body)));
    };
    let (until, signature) = parse_signature(query);
    let media_type = text(headers, header::CONTENT_TYPE);
    let put = PutRequest {
        name,
        file_name: title,
        until,
        signature,
        length,
        media_type,
    };
    match uploads.begin(&put).await {
        Ok(upload) => {
            let parts = body
                .into_data_stream()
                .map(|part| part.map_err(std::io::Error::other));
            upload
                .receive(Box::pin(parts) as Content)
                .await
                .map_err(|refused| (refusal(&refused), None))
        }
        Err(refused) => Err((refusal(&refused), Some(body))),
    }
}

/// Returns the slot's expiry time and signature from the query. Missing values fail verification.
fn parse_signature(query: &str) -> (u64, &str) {
    let value = |name: &str| {
        let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
        pairs.find(|pair| pair.0 == name).map(|pair| pair.1)
    };
    let until = value("until").and_then(|until| until.parse().ok());
    (
        until.unwrap_or_default(),
        value("signature").unwrap_or_default(),
    )
}

fn refusal(refused: &UploadError) -> Response<Body> {
    match refused {
        UploadError::InvalidSignature => {
            plain_text(StatusCode::FORBIDDEN, "Invalid upload slot URL")
        }
        UploadError::Expired => {
            plain_text(StatusCode::GONE, "The slot has expired; request a new one")
        }
        UploadError::Used => plain_text(
            StatusCode::CONFLICT,
            "The slot was already used; request a new one",
        ),
        UploadError::Length { slot, upload } => {
            let status = if upload > slot {
                StatusCode::PAYLOAD_TOO_LARGE
            } else {
                StatusCode::BAD_REQUEST
            };
            plain_text(
                status,
                format!("The slot is for {slot} bytes, not for {upload}"),
            )
        }
        UploadError::MediaType { slot } => plain_text(
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
            format!("The slot is for a Content-Type of {slot}"),
        ),
        UploadError::Incomplete(reason) => plain_text(
            StatusCode::BAD_REQUEST,
            format!("The upload is incomplete: {reason}"),
        ),
        UploadError::Timeout => plain_text(StatusCode::REQUEST_TIMEOUT, "The upload timed out"),
        UploadError::Store(error) => store_error(error),
    }
}

/// Drains the body of a rejected upload, because closing a connection with unread data can lose the
/// response. A client that waits for `100 Continue` sends no body.
async fn drain_body(headers: &HeaderMap, body: Option<Body>) {
    let Some(body) = body.filter(|_| !headers.contains_key(header::EXPECT)) else {
        return;
    };
    let mut parts = body.into_data_stream();
    let read = async {
        let mut left = DRAIN_BYTES;
        while let Some(Ok(part)) = parts.next().await
            && left > 0
        {
            left = left.saturating_sub(part.len() as u64);
        }
    };
    // Send the response even if data remains.
    let _ = timeout(DRAIN_TIMEOUT, read).await;
}

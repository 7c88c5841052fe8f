//! Reads request bodies within limits, and writes JSON responses.

use std::time::Duration;

use axum::body::{Body, HttpBody};
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use futures_util::StreamExt;
use serde_json::Value;

const MAX_BYTES: usize = 1 << 20;
/// The maximum number of objects and arrays in a JSON text. Each takes up to a hundred times its
/// size in memory.
const MAX_CONTAINERS: usize = 30_000;
const TIMEOUT: Duration = Duration::from_secs(30);
/// The byte order mark with which some editors start a file.
const BOM: &[u8] = b"\xef\xbb\xbf";

/// The reason why a request's body was rejected. No message quotes the body.
#[derive(Debug, thiserror::Error)]
pub enum BodyError {
    /// It exceeds the size limit.
    #[error("the request body must be at most {MAX_BYTES} bytes")]
    TooLarge,
    /// Its JSON would take too much memory.
    #[error("the request must have at most {MAX_CONTAINERS} JSON objects and arrays")]
    TooComplex,
    /// It did not arrive in time.
    #[error("the request body did not arrive within {} seconds", TIMEOUT.as_secs())]
    Timeout,
    /// The connection failed.
    #[error("the request body is incomplete")]
    Incomplete,
    /// It is not JSON. Syntax errors have only a cause and a position.
    #[error("the request body is not valid JSON: {0}")]
    NotJson(serde_json::Error),
}

impl BodyError {
    /// Returns the HTTP status for this error.
    pub fn status(&self) -> StatusCode {
        match self {
            BodyError::TooLarge | BodyError::TooComplex => StatusCode::PAYLOAD_TOO_LARGE,
            BodyError::Timeout => StatusCode::REQUEST_TIMEOUT,
            BodyError::Incomplete | BodyError::NotJson(_) => StatusCode::BAD_REQUEST,
        }
    }
}

/// Reads a whole body.
pub async fn read(body: Body) -> Result<Bytes, BodyError> {
    if body.size_hint().lower() > MAX_BYTES as u64 {
        return Err(BodyError::TooLarge);
    }
    let collect = async {
        let mut chunks = body.into_data_stream();
        let mut bytes = Vec::new();
        while let Some(chunk) = chunks.next().await {
            let chunk = chunk.map_err(|_| BodyError::Incomplete)?;
            if bytes.len() + chunk.len() > MAX_BYTES {
                return Err(BodyError::TooLarge);
            }
            bytes.extend_from_slice(&chunk);
        }
        Ok(bytes.into())
    };
    let collected = tokio::time::timeout(TIMEOUT, collect).await;
    collected.map_err(|_| BodyError::Timeout)?
}

/// Reads a body as JSON, whatever its content type, because `curl -d` declares a form. An empty body
/// is null.
pub async fn read_json(body: Body) -> Result<Value, BodyError> {
    let bytes = read(body).await?;
    match bytes.trim_prefix(BOM) {
        text if text.trim_ascii().is_empty() => Ok(Value::Null),
        text => parse_json(text),
    }
}

/// Parses JSON from a caller.
pub fn parse_json(text: &[u8]) -> Result<Value, BodyError> {
    let (mut bytes, mut is_in_string, mut containers) = (text.iter(), false, 0);
    while text.len() > MAX_CONTAINERS
        && let Some(byte) = bytes.next()
    {
        match byte {
            b'"' => is_in_string = !is_in_string,
            b'\\' => _ = bytes.next(),
            // Text that ends no container is left to the parser, which limits the depth.
            b'}' | b']' if !is_in_string => containers += 1,
            _ => {}
        }
    }
    if containers > MAX_CONTAINERS {
        return Err(BodyError::TooComplex);
    }
    serde_json::from_slice(text).map_err(BodyError::NotJson)
}

/// Returns a response with a JSON body.
pub fn json_response(status: StatusCode, body: &Value) -> Response {
    (
        status,
        [(CONTENT_TYPE, "application/json")],
        body.to_string(),
    )
        .into_response()
}

//! Writes a command's result. A long list is streamed, so that its length does not affect memory.

use std::io;
use std::time::Duration;

use axum::body::Body;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use meerkat_admin::{Code, Completion, Output, Refusal};
use meerkat_base::future::Fut;
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot};

use super::ApiError;
use crate::body::json_response;

/// The size of a chunk. An error within the first chunk still determines the status.
const CHUNK_BYTES: usize = 64 << 10;
/// Timeout for a client that does not read the response.
const WRITE_TIMEOUT: Duration = Duration::from_mins(1);

/// Builds the response `{"items":[...],"next":...}`, or that of a single result.
pub(super) struct ListWriter {
    /// `None` once the response has begun.
    respond: Option<oneshot::Sender<Response>>,
    /// The rest of a response that has begun. `None` in the channel marks its end.
    chunks: Option<mpsc::Sender<Option<String>>>,
    buffer: String,
    has_items: bool,
    next: Option<String>,
    is_replayed: bool,
}

impl ListWriter {
    pub fn new(respond: oneshot::Sender<Response>) -> ListWriter {
        ListWriter {
            respond: Some(respond),
            chunks: None,
            buffer: r#"{"items":["#.to_owned(),
            has_items: false,
            next: None,
            is_replayed: false,
        }
    }

    pub async fn finish(mut self, outcome: Result<Completion, Refusal>) {
        let response = match outcome {
            Ok(Completion::Single(result)) => json_response(StatusCode::OK, &result),
            Ok(Completion::List) => {
                let end = format!(r#"{}],"next":{}}}"#, self.buffer, json!(self.next));
                if self.respond.is_none() {
                    // A failure means that the client has disconnected.
                    let _ = self.send(Some(end)).await;
                    let _ = self.send(None).await;
                    return;
                }
                list_response(end.into())
            }
            Err(refusal) => ApiError::from(refusal).into_response(),
        };
        if let Some(respond) = self.respond {
            let _ = respond.send(marked(response, self.is_replayed));
        }
    }

    async fn send(&mut self, chunk: Option<String>) -> Result<(), Refusal> {
        let chunks = self.chunks.get_or_insert_with(|| {
            let (chunks, receiver) = mpsc::channel(1);
            if let Some(respond) = self.respond.take() {
                let _ = respond.send(marked(list_response(streamed(receiver)), self.is_replayed));
            }
            chunks
        });
        let sent = chunks.send_timeout(chunk, WRITE_TIMEOUT).await;
        sent.map_err(|_| Refusal::new(Code::Unavailable, "the client stopped reading the response"))
    }
}

impl Output for ListWriter {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        Box::pin(async move {
            if std::mem::replace(&mut self.has_items, true) {
                self.buffer.push(',');
            }
            self.buffer.push_str(&item.to_string());
            if self.buffer.len() < CHUNK_BYTES {
                return Ok(());
            }
            let chunk = std::mem::take(&mut self.buffer);
            self.send(Some(chunk)).await
        })
    }

    fn set_next_page(&mut self, after: String) {
        self.next = Some(after);
    }

    fn mark_replayed(&mut self) {
        self.is_replayed = true;
    }
}

fn marked(response: Response, is_replayed: bool) -> Response {
    let header = is_replayed.then_some([("idempotent-replayed", "true")]);
    (header, response).into_response()
}

/// If the command fails midway, the body fails too. That aborts the connection, so that the client
/// cannot take the list for complete.
fn streamed(mut chunks: mpsc::Receiver<Option<String>>) -> Body {
    Body::from_stream(futures_util::stream::poll_fn(move |context| {
        chunks.poll_recv(context).map(|received| match received {
            Some(chunk) => chunk.map(Ok),
            None => Some(Err(io::Error::other("the list is incomplete"))),
        })
    }))
}

fn list_response(body: Body) -> Response {
    ([(CONTENT_TYPE, "application/json")], body).into_response()
}

//! Writes a list that never ends as JSON lines: `{"item":...}` for each item, and `{"error":...}`
//! if the server ends it.

use std::convert::Infallible;
use std::time::Duration;

use axum::body::Body;
use axum::http::header::{ACCEPT, CONTENT_TYPE};
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use meerkat_admin::{AdminCommand, Caller, Code, Interface, Output, Refusal};
use meerkat_base::future::Fut;
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::ApiError;
use crate::AdminSite;
use crate::auth::AuthFailure;

/// The pause after which an empty line is sent. It is below the idle timeouts of the listener and
/// of common proxies.
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(15);
/// How often the caller's credentials are checked again.
const RECHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Timeout for a client that does not read the response.
const WRITE_TIMEOUT: Duration = Duration::from_mins(1);

pub(super) async fn run(
    site: &AdminSite,
    request: &Parts,
    caller: &Caller,
    command: AdminCommand,
    respond: oneshot::Sender<Response>,
) {
    let (lines, body) = mpsc::channel(1);
    let mut writer = StreamWriter {
        // Some client generators know no media type for JSON lines.
        media_type: match request.headers.get(ACCEPT) {
            Some(accepted) if accepted == "text/plain" => "text/plain; charset=utf-8",
            _ => "application/x-ndjson",
        },
        pending: Some((respond, body)),
        lines,
    };
    let outcome = tokio::select! {
        outcome = site.admin.run(caller, command, &mut writer) => outcome,
        refusal = until_revoked(site, request, caller) => Err(refusal),
    };
    // A failure to send means that the client has disconnected.
    match (outcome, writer.pending.take()) {
        (Err(refusal), Some((respond, _))) => {
            let _ = respond.send(ApiError::from(refusal).into_response());
        }
        (Err(refusal), None) => drop(writer.send(json!({ "error": refusal })).await),
        (Ok(_), _) => {}
    }
}

/// Completes when the caller's credentials are no longer valid. An outage of the store does not end
/// the stream.
async fn until_revoked(site: &AdminSite, request: &Parts, caller: &Caller) -> Refusal {
    loop {
        tokio::time::sleep(RECHECK_INTERVAL).await;
        if caller.interface == Interface::Site {
            match site.admin.check_login(caller).await {
                Err(refusal) if refusal.code == Code::Forbidden => return refusal,
                _ => continue,
            }
        }
        match site.authenticate(request, caller.interface).await {
            Ok(now) if (now.role, &now.domains) == (caller.role, &caller.domains) => {}
            Err(AuthFailure::TooManyAttempts | AuthFailure::Unavailable(_)) => {}
            Ok(_) | Err(_) => {
                let why = "the credentials have expired, or were changed or revoked";
                return Refusal::new(Code::Forbidden, why);
            }
        }
    }
}

struct StreamWriter {
    media_type: &'static str,
    /// The response and its body, until the stream has started.
    pending: Option<(oneshot::Sender<Response>, mpsc::Receiver<String>)>,
    lines: mpsc::Sender<String>,
}

impl StreamWriter {
    async fn send(&self, line: Value) -> Result<(), Refusal> {
        let sent = self.lines.send_timeout(format!("{line}\n"), WRITE_TIMEOUT);
        sent.await
            .map_err(|_| Refusal::new(Code::Unavailable, "the client stopped reading the response"))
    }
}

impl Output for StreamWriter {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        Box::pin(self.send(json!({ "item": item })))
    }

    fn opened(&mut self) {
        if let Some((respond, lines)) = self.pending.take() {
            let headers = [(CONTENT_TYPE, self.media_type)];
            // If the client has disconnected, the body is dropped and `until_closed` completes.
            let _ = respond.send((headers, body(lines)).into_response());
        }
    }

    fn until_closed(&mut self) -> Fut<'_, ()> {
        Box::pin(self.lines.closed())
    }
}

fn body(lines: mpsc::Receiver<String>) -> Body {
    Body::from_stream(futures_util::stream::unfold(lines, |mut lines| async {
        let line = match timeout(KEEPALIVE_INTERVAL, lines.recv()).await {
            Ok(line) => line?,
            Err(_) => "\n".to_owned(),
        };
        Some((Ok::<_, Infallible>(line), lines))
    }))
}

//! Subscriptions, as server-sent events at `/api/graphql/sse`.
//!
//! The command of a subscription is a list that does not end, and each item is one event. The
//! command's future is dropped when the stream ends. The command limits the number of streams.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use apollo_compiler::executable::OperationType;
use axum::body::Body;
use axum::extract::Request;
use axum::http::Method;
use axum::http::header::CONTENT_TYPE;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use meerkat_admin::{Caller, Code, Output, Refusal};
use meerkat_base::future::Fut;
use serde_json::Value;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;

use super::api::Endpoint;
use super::error::RequestError;
use super::execute::{Call, Execution};
use super::json_text_response;
use super::operation::Action;
use super::request::Parameters;
use crate::AdminSite;
use crate::auth::AuthFailure;

/// The interval at which the credentials are checked again and a keep-alive comment is sent.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// A stream without events is closed after this time, as in MongooseIM.
const IDLE_TIMEOUT: Duration = Duration::from_hours(1);
/// Timeout for a client that does not read the stream.
const WRITE_TIMEOUT: Duration = Duration::from_mins(1);
const KEEP_ALIVE: &[u8] = b":\n\n";

type Answer = Result<Response, RequestError>;

pub async fn serve(site: Arc<AdminSite>, endpoint: Arc<Endpoint>, request: Request) -> Answer {
    let (request, _) = request.into_parts();
    if request.method != Method::GET {
        return Err(RequestError::Method("GET"));
    }
    let identity = (endpoint.api.authenticate)(&site, &request).await?;
    let parameters = Parameters::from_url(&request.uri)?;
    let execution = Execution::prepare(&site, &endpoint, identity, parameters)?;
    let (respond, response) = oneshot::channel();
    let subscription = Subscription {
        site: site.clone(),
        endpoint,
        request,
        execution,
        last_event: Instant::now().into(),
    };
    let running = site.detach(async move {
        Box::pin(subscription.run(respond)).await;
    });
    match response.await {
        Ok(answer) => answer,
        Err(_) => {
            running.await?;
            Err(Refusal::new(Code::Unavailable, "the subscription did not start").into())
        }
    }
}

struct Subscription {
    site: Arc<AdminSite>,
    endpoint: Arc<Endpoint>,
    /// It has the credentials, which may expire or be revoked while the stream is open.
    request: Parts,
    execution: Execution,
    last_event: parking_lot::Mutex<Instant>,
}

impl Subscription {
    async fn run(&self, respond: oneshot::Sender<Answer>) {
        let calls = self.execution.calls();
        let (OperationType::Subscription, [call]) = (self.execution.operation_type(), &calls[..])
        else {
            let why = "a request to /api/graphql/sse must select exactly one subscription";
            let _ = respond.send(Err(RequestError::UnsupportedOperation(why)));
            return;
        };
        let command = match call.operation.action {
            Action::Command(command) => command,
            Action::NotSupported(why) => {
                let response = self.execution.respond_with(call.not_supported(why)).await;
                let _ = respond.send(response.map(json_text_response));
                return;
            }
        };
        let (chunks, body) = mpsc::channel(1);
        let mut stream = EventStream {
            subscription: self,
            call,
            unopened: Some((respond, body)),
            chunks: chunks.clone(),
            last_id: 0,
        };
        let admin = &self.site.admin;
        let arguments = call.operation.command_arguments(call.arguments);
        let outcome = tokio::select! {
            outcome = admin.call_with(call.caller, command, arguments, &mut stream) => outcome,
            () = chunks.closed() => return,
            () = admin.node.until_stop_requested() => return,
            () = self.until_expired(call.caller, &chunks) => return,
        };
        match outcome {
            Ok(_) => stream.opened(),
            Err(refusal) => stream.fail(refusal).await,
        }
    }

    /// Resolves when the stream is idle for too long, or the credentials have lost their rights.
    async fn until_expired(&self, caller: &Caller, chunks: &mpsc::Sender<Vec<u8>>) {
        loop {
            tokio::time::sleep(CHECK_INTERVAL).await;
            let is_valid = match (self.endpoint.api.authenticate)(&self.site, &self.request).await {
                Ok(identity) => identity
                    .caller
                    .is_some_and(|now| now.role == caller.role && now.domains == caller.domains),
                // A short failure of the store must not end all streams.
                Err(failure) => matches!(failure, AuthFailure::Unavailable(_)),
            };
            if !is_valid || self.last_event.lock().elapsed() > IDLE_TIMEOUT {
                return;
            }
            // Proxies close a silent connection. If the channel is full, it is not silent.
            let _ = chunks.try_send(KEEP_ALIVE.to_vec());
        }
    }
}

/// Writes the items of a command as events.
struct EventStream<'a> {
    subscription: &'a Subscription,
    call: &'a Call<'a>,
    /// The waiting request and the future body of its response, until the response has begun.
    unopened: Option<(oneshot::Sender<Answer>, mpsc::Receiver<Vec<u8>>)>,
    chunks: mpsc::Sender<Vec<u8>>,
    last_id: u64,
}

impl EventStream<'_> {
    /// Reports the command's error as the response, or as the last event if the stream has begun.
    async fn fail(mut self, refusal: Refusal) {
        let Some((respond, _)) = self.unopened.take() else {
            let _ = self.send(Err(refusal)).await;
            return;
        };
        let answer = if refusal.code == Code::Forbidden {
            Err(self.call.forbidden(refusal))
        } else {
            let error = self.call.translate(Err(refusal));
            self.subscription.execution.respond_with(error).await
        };
        let _ = respond.send(answer.map(json_text_response));
    }

    async fn send(&mut self, outcome: Result<Value, Refusal>) -> Result<(), Refusal> {
        let value = self.call.translate(outcome);
        let response = self.subscription.execution.respond_with(value).await;
        let response =
            response.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
        self.last_id += 1;
        *self.subscription.last_event.lock() = Instant::now();
        let head = format!("id: {}\ndata: ", self.last_id);
        let event = [head.as_bytes(), &response, b"\n\n"].concat();
        let sent = self.chunks.send_timeout(event, WRITE_TIMEOUT).await;
        sent.map_err(|_| Refusal::new(Code::Unavailable, "the client stopped reading the events"))
    }
}

impl Output for EventStream<'_> {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        self.opened();
        Box::pin(self.send(Ok(item)))
    }

    fn opened(&mut self) {
        let Some((respond, mut chunks)) = self.unopened.take() else {
            return;
        };
        let body = Body::from_stream(futures_util::stream::poll_fn(move |context| {
            let received = chunks.poll_recv(context);
            received.map(|chunk| chunk.map(Ok::<_, Infallible>))
        }));
        let response = ([(CONTENT_TYPE, "text/event-stream")], body).into_response();
        // If the client has disconnected, this closes the channel, which ends the subscription.
        let _ = respond.send(Ok(response));
    }
}

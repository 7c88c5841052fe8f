//! Idle and request header timeouts for HTTP connections.
//!
//! The idle timeout between requests is longer than the keep-alive time of load balancers and
//! reverse proxies. If this server closed a connection while they send the next request on it,
//! their client would get a 502.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use hyper::service::Service;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Instant, Sleep, sleep_until};

/// Timeout for the request line and headers, from their first byte. For the first request it runs
/// from the start of the connection.
const HEAD_TIMEOUT: Duration = Duration::from_secs(30);

pub struct TimeoutStream<S> {
    stream: S,
    idle_timeout: Duration,
    /// The time of the last read or write.
    last_activity: Instant,
    /// The deadline for a request head that has started to arrive.
    head: Option<Instant>,
    end: Pin<Box<Sleep>>,
    is_handling: Arc<AtomicBool>,
}

/// A service wrapper that signals to the connection when a request is being handled.
pub struct TrackedService<A> {
    inner: A,
    is_handling: Arc<AtomicBool>,
}

impl<S> TimeoutStream<S> {
    /// Wraps a stream and its service. `silence` is the idle timeout.
    pub fn new<A>(stream: S, silence: Duration, inner: A) -> (TimeoutStream<S>, TrackedService<A>) {
        let is_handling = Arc::<AtomicBool>::default();
        let moved = Instant::now();
        let head = moved + HEAD_TIMEOUT;
        let answering = TrackedService {
            inner,
            is_handling: is_handling.clone(),
        };
        let end = Box::pin(sleep_until(head));
        (
            TimeoutStream {
                stream,
                idle_timeout: silence,
                last_activity: moved,
                head: Some(head),
                end,
                is_handling,
            },
            answering,
        )
    }

    pub fn into_inner(self) -> S {
        self.stream
    }

    fn reset_timer(&mut self) {
        let silence = self.last_activity + self.idle_timeout;
        self.end
            .as_mut()
            .reset(self.head.map_or(silence, |head| head.min(silence)));
    }

    /// Passes on the result of a socket operation, or fails if a timeout has expired.
    fn or_idle<T>(
        &mut self,
        cx: &mut Context<'_>,
        outcome: Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        if outcome.is_ready() {
            self.last_activity = Instant::now();
            self.reset_timer();
            return outcome;
        }
        ready!(self.end.as_mut().poll(cx));
        // The head is complete and the request is being handled, so only the idle timeout applies.
        if self.is_handling.load(Relaxed) && self.head.take().is_some() {
            self.reset_timer();
            ready!(self.end.as_mut().poll(cx));
        }
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for TimeoutStream<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let outcome = Pin::new(&mut self.stream).poll_read(cx, buf);
        if outcome.is_ready() {
            if self.is_handling.load(Relaxed) {
                self.head = None
            } else {
                _ = self
                    .head
                    .get_or_insert_with(|| Instant::now() + HEAD_TIMEOUT)
            }
        }
        self.or_idle(cx, outcome)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for TimeoutStream<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let outcome = Pin::new(&mut self.stream).poll_write(cx, bytes);
        // A response is being written, so the next request head has not started.
        if outcome.is_ready() {
            self.head = None;
        }
        self.or_idle(cx, outcome)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        // A flush with nothing to write does not count as activity.
        match Pin::new(&mut self.stream).poll_flush(cx) {
            Poll::Ready(flushed) => Poll::Ready(flushed),
            Poll::Pending => self.or_idle(cx, Poll::Pending),
        }
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

impl<R, A> Service<R> for TrackedService<A>
where
    A: Service<R, Future: Send + 'static>,
{
    type Response = A::Response;
    type Error = A::Error;
    type Future = Pin<Box<dyn Future<Output = Result<A::Response, A::Error>> + Send>>;

    fn call(&self, request: R) -> Self::Future {
        self.is_handling.store(true, Relaxed);
        let answer = self.inner.call(request);
        let is_handling = self.is_handling.clone();
        Box::pin(async move {
            let answer = answer.await;
            is_handling.store(false, Relaxed);
            answer
        })
    }
}

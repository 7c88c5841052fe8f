//! A request body that is streamed as it arrives. The request fails unless the body is complete.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt;
use hyper::body::{Body, Frame, SizeHint};
use meerkat_storage::Content;
use tokio::sync::mpsc;
use tokio::time::timeout;

/// Forwards content to the HTTP client chunk by chunk.
pub struct Pump {
    content: Content,
    left: u64,
    size: u64,
    wait: Duration,
    parts: mpsc::Sender<io::Result<Bytes>>,
}

/// The body that the HTTP client reads.
pub struct StreamedBody {
    parts: mpsc::Receiver<io::Result<Bytes>>,
    left: u64,
}

/// The outcome of forwarding a body.
#[derive(Debug, PartialEq, Eq)]
pub enum PumpOutcome {
    /// The whole body was forwarded.
    Complete,
    /// The content failed or had the wrong length.
    Broken(String),
    /// The HTTP client did not accept the next chunk in time.
    Stalled,
    /// The HTTP client stopped reading.
    Refused,
}

/// Creates the pump and its body. At most one chunk is buffered.
pub fn channel(content: Content, size: u64, wait: Duration) -> (Pump, StreamedBody) {
    let (sender, receiver) = mpsc::channel(1);
    let pump = Pump {
        content,
        left: size,
        size,
        wait,
        parts: sender,
    };
    (
        pump,
        StreamedBody {
            parts: receiver,
            left: size,
        },
    )
}

impl Pump {
    pub async fn run(mut self) -> PumpOutcome {
        while let Some(part) = self.content.next().await {
            let part = match part {
                Ok(part) => part,
                Err(error) => return self.broken(error.to_string()).await,
            };
            match self.left.checked_sub(part.len() as u64) {
                Some(left) => self.left = left,
                None => {
                    let size = self.size;
                    return self
                        .broken(format!("received more than the declared {size} bytes"))
                        .await;
                }
            }
            match timeout(self.wait, self.parts.send(Ok(part))).await {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return PumpOutcome::Refused,
                Err(_) => return PumpOutcome::Stalled,
            }
        }
        match self.left {
            0 => PumpOutcome::Complete,
            left => {
                let came = self.size - left;
                let size = self.size;
                self.broken(format!("received {came} of {size} bytes"))
                    .await
            }
        }
    }

    /// Fails the body, so that S3 does not treat the request as complete.
    async fn broken(self, why: String) -> PumpOutcome {
        let error = io::Error::new(io::ErrorKind::UnexpectedEof, why.clone());
        // A reader that has stopped does not need the error.
        let _ = timeout(self.wait, self.parts.send(Err(error))).await;
        PumpOutcome::Broken(why)
    }
}

impl Body for StreamedBody {
    type Data = Bytes;
    type Error = io::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, io::Error>>> {
        let polled = self.parts.poll_recv(cx);
        if let Poll::Ready(Some(Ok(part))) = &polled {
            self.left = self.left.saturating_sub(part.len() as u64);
        }
        polled.map(|part| part.map(|part| part.map(Frame::data)))
    }

    fn is_end_stream(&self) -> bool {
        self.left == 0
    }

    fn size_hint(&self) -> SizeHint {
        SizeHint::with_exact(self.left)
    }
}

#[cfg(test)]
mod tests {
    use futures_util::stream;

    use super::*;

    const WAIT: Duration = Duration::from_secs(10);

    fn content(parts: &[&'static str]) -> Content {
        let parts: Vec<_> = parts
            .iter()
            .map(|part| Ok(Bytes::from_static(part.as_bytes())))
            .collect();
        Box::pin(stream::iter(parts))
    }

    async fn all(mut parts: StreamedBody) -> (Vec<u8>, bool) {
        let mut bytes = Vec::new();
        while let Some(part) = std::future::poll_fn(|cx| Pin::new(&mut parts).poll_frame(cx)).await
        {
            match part {
                Ok(frame) => bytes.extend_from_slice(&frame.into_data().unwrap_or_default()),
                Err(_) => return (bytes, false),
            }
        }
        (bytes, true)
    }

    #[tokio::test]
    async fn complete_body_is_forwarded() {
        let (pump, parts) = channel(content(&["to", "to", "to"]), 6, WAIT);
        assert_eq!(
            tokio::join!(pump.run(), all(parts)),
            (PumpOutcome::Complete, (b"tototo".to_vec(), true))
        );
    }

    #[tokio::test]
    async fn body_of_the_wrong_length_fails_the_request() {
        for parts in [&["to", "to"][..], &["to", "to", "to", "t"], &[]] {
            let (pump, parts) = channel(content(parts), 6, WAIT);
            let (pumped, (_, whole)) = tokio::join!(pump.run(), all(parts));
            assert!(
                matches!(pumped, PumpOutcome::Broken(_)) && !whole,
                "{pumped:?}"
            );
        }
    }

    #[tokio::test(start_paused = true)]
    async fn pump_stops_when_the_reader_stalls_or_is_dropped() {
        let (pump, parts) = channel(content(&["to", "to", "to"]), 6, WAIT);
        let begun = tokio::time::Instant::now();
        assert_eq!(pump.run().await, PumpOutcome::Stalled);
        assert_eq!(begun.elapsed(), WAIT);
        drop(parts);
        let (pump, parts) = channel(content(&["to", "to", "to"]), 6, WAIT);
        drop(parts);
        assert_eq!(pump.run().await, PumpOutcome::Refused);
    }
}

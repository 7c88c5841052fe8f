//! Boxed futures, and results that rarely need one.

use std::pin::Pin;
use std::task::{Context, Poll};

/// A boxed future, for trait methods and for rarely called functions that would otherwise be
/// compiled into every calling crate.
pub type Fut<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// A result that is usually immediate, and a future only if a store must be queried. Hooks return
/// it, so that the common case allocates nothing.
pub enum MaybeReady<'a, T> {
    /// The result is already available.
    Now(T),
    /// The result must be awaited.
    Later(Fut<'a, T>),
}

impl<'a, T> MaybeReady<'a, T> {
    /// Boxes a future as a deferred result.
    pub fn later(future: impl Future<Output = T> + Send + 'a) -> MaybeReady<'a, T> {
        MaybeReady::Later(Box::pin(future))
    }

    /// Returns a future for the result.
    pub fn get(self) -> MaybeReadyFuture<'a, T> {
        MaybeReadyFuture(Some(self))
    }
}

/// The future of a [`MaybeReady`]. Written by hand because every stanza calls every hook: an
/// immediate result compiles to nothing, whereas an `async fn` would cost a call and a state
/// machine.
pub struct MaybeReadyFuture<'a, T>(Option<MaybeReady<'a, T>>);

impl<T: Unpin> Future for MaybeReadyFuture<'_, T> {
    type Output = T;

    #[inline]
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        match self.0.take() {
            Some(MaybeReady::Now(value)) => Poll::Ready(value),
            Some(MaybeReady::Later(mut future)) => {
                let polled = future.as_mut().poll(context);
                if polled.is_pending() {
                    self.0 = Some(MaybeReady::Later(future));
                }
                polled
            }
            // Already completed. Callers do not poll again.
            None => Poll::Pending,
        }
    }
}

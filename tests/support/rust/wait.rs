//! Waiting for a condition that no event announces.
//!
//! The macros read like `assert!` with a time limit. Their condition may await and borrow freely,
//! and their message is evaluated only on failure.

use std::time::Duration;

use tokio::time::Instant;

/// The usual limit. It detects a hang, and is long enough for a busy machine.
pub const TIMEOUT: Duration = Duration::from_secs(30);

const FIRST_PAUSE: Duration = Duration::from_millis(5);
const LONGEST_PAUSE: Duration = Duration::from_millis(50);

/// Evaluates a condition until it is `true`, `Some` or `Ok`, and returns its value. Panics with the
/// message once `limit` has passed. A condition that can hang needs a timeout of its own.
#[macro_export]
macro_rules! wait_until {
    ($limit:expr, $condition:expr, $($message:tt)+) => {
        $crate::poll!($limit, $condition, |pause| ::tokio::time::sleep(pause).await, $($message)+)
    };
}

/// Like [`wait_until`], but blocks the thread.
#[macro_export]
macro_rules! block_until {
    ($limit:expr, $condition:expr, $($message:tt)+) => {
        $crate::poll!($limit, $condition, |pause| ::std::thread::sleep(pause), $($message)+)
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! poll {
    ($limit:expr, $condition:expr, |$pause:ident| $sleep:expr, $($message:tt)+) => {{
        let mut deadline = $crate::wait::Deadline::after($limit);
        loop {
            let detail = match $crate::wait::Attempt::outcome($condition) {
                Ok(value) => break value,
                Err(detail) => detail,
            };
            let Some($pause) = deadline.next_pause() else {
                panic!("timed out: {}{}", format_args!($($message)+), detail);
            };
            $sleep;
        }
    }};
}

pub struct Deadline {
    end: Instant,
    pause: Duration,
}

impl Deadline {
    pub fn after(limit: Duration) -> Deadline {
        Deadline {
            end: Instant::now() + limit,
            pause: Duration::ZERO,
        }
    }

    /// Returns the pause before the next attempt, or `None` if the time is up.
    pub fn next_pause(&mut self) -> Option<Duration> {
        self.pause = (2 * self.pause).clamp(FIRST_PAUSE, LONGEST_PAUSE);
        (Instant::now() < self.end).then_some(self.pause)
    }
}

/// The result of evaluating a condition once.
pub trait Attempt {
    type Value;

    /// Returns the value, or a suffix for the message.
    fn outcome(self) -> Result<Self::Value, String>;
}

impl Attempt for bool {
    type Value = ();

    fn outcome(self) -> Result<(), String> {
        self.then_some(()).outcome()
    }
}

impl<T> Attempt for Option<T> {
    type Value = T;

    fn outcome(self) -> Result<T, String> {
        self.ok_or_else(String::new)
    }
}

impl<T, E: std::fmt::Debug> Attempt for Result<T, E> {
    type Value = T;

    fn outcome(self) -> Result<T, String> {
        self.map_err(|error| format!(": {error:?}"))
    }
}

#[cfg(test)]
mod tests {
    use super::TIMEOUT;

    #[test]
    fn first_value_is_returned() {
        let mut attempts = [None, None, Some(7)].into_iter();
        assert_eq!(
            block_until!(TIMEOUT, attempts.next().flatten(), "no value"),
            7
        );
    }

    #[tokio::test(start_paused = true)]
    #[should_panic(expected = "timed out: no number: ParseIntError")]
    async fn timeout_reports_the_last_error() {
        wait_until!(TIMEOUT, "x".parse::<u8>(), "no number");
    }
}

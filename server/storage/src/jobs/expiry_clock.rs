//! The clock that decides when old data is deleted.
//!
//! The system clock can be wrong temporarily: a virtual machine resumes, a battery is flat, or an
//! operator mistypes the date. Data deleted because of that is lost permanently. This clock
//! therefore advances with the monotonic clock, and accepts a forward jump of the system clock only
//! after the jump has persisted for a day. Its time is saved in the store, which also protects a
//! node that starts or joins a cluster with a wrong clock.

use std::time::Duration;

use meerkat_base::time::{Clock, Millis};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::{Store, StoreError, Write};

/// The largest forward step that is accepted immediately, such as a restart or a clock correction.
/// An error of one hour has no significant effect on expiry.
const LEAP: Millis = 60 * 60 * 1000;
const HOLDS_FOR: Duration = Duration::from_secs(24 * 60 * 60);
const KEEP_EVERY: Duration = Duration::from_secs(10 * 60);
/// The shared item in which the time is saved.
const COLLECTION: &str = "clock";
const KEY: &str = "expiry";

/// A wall clock that ignores large forward jumps until they have persisted for a day.
pub struct ExpiryClock {
    /// The underlying clock, without jump protection.
    pub clock: Clock,
    believed: Mutex<Believed>,
    kept: Mutex<Option<Instant>>,
}

#[derive(Debug, Clone, Copy)]
struct Believed {
    time: Millis,
    at: Instant,
    /// The size of the system clock's pending forward jump, and when it was first observed.
    leap: Option<(Millis, Instant)>,
}

impl ExpiryClock {
    /// Creates a clock without a saved time, trusting the current time of `clock`.
    pub fn new(clock: Clock) -> ExpiryClock {
        ExpiryClock::since(clock, clock.now())
    }

    /// Creates a clock that continues from the time saved in the store, if there is one.
    pub async fn open(clock: Clock, store: &dyn Store) -> Result<ExpiryClock, StoreError> {
        let kept = store.shared_item(COLLECTION, KEY).await?;
        let kept = kept.and_then(|kept| std::str::from_utf8(&kept).ok()?.parse().ok());
        Ok(ExpiryClock::since(
            clock,
            kept.unwrap_or_else(|| clock.now()),
        ))
    }

    fn since(clock: Clock, time: Millis) -> ExpiryClock {
        let believed = Believed {
            time,
            at: Instant::now(),
            leap: None,
        };
        ExpiryClock {
            clock,
            believed: Mutex::new(believed),
            kept: Mutex::default(),
        }
    }

    /// Returns the time to use for expiry decisions.
    pub fn now(&self) -> Millis {
        self.believed.lock().look(self.clock.now(), Instant::now())
    }

    /// Saves the time in the store, at most once every ten minutes.
    pub async fn keep(&self, store: &dyn Store) -> Result<(), StoreError> {
        if self
            .kept
            .lock()
            .is_some_and(|kept| kept.elapsed() < KEEP_EVERY)
        {
            return Ok(());
        }
        let value = self.now().to_string().into();
        let (collection, key) = (COLLECTION.to_owned(), KEY.to_owned());
        store
            .write(Write::SetSharedItem {
                collection,
                key,
                value,
                limit: 1,
            })
            .await?;
        *self.kept.lock() = Some(Instant::now());
        Ok(())
    }
}

impl Believed {
    fn look(&mut self, clock: Millis, now: Instant) -> Millis {
        let expected = self.time + now.duration_since(self.at).as_millis() as Millis;
        self.at = now;
        let ahead = clock.saturating_sub(expected);
        self.time = match self.leap {
            _ if ahead <= LEAP => {
                self.leap = None;
                clock
            }
            Some((before, since)) if ahead.abs_diff(before) <= LEAP => {
                if now.duration_since(since) >= HOLDS_FOR {
                    tracing::warn!(
                        "the clock jump has persisted for a day: expiry follows the system clock again"
                    );
                    self.leap = None;
                    clock
                } else {
                    expected
                }
            }
            _ => {
                let hours = ahead / LEAP;
                tracing::warn!(
                    hours,
                    "the system clock jumped forward: expiry ignores the jump until it has persisted for a day"
                );
                self.leap = Some((ahead, now));
                expected
            }
        };
        self.time
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::Memory;

    const HOUR: Duration = Duration::from_secs(3600);
    const DAY: Millis = 24 * LEAP;
    const START: Millis = 1_795_261_800_000;

    fn believed() -> (Believed, Instant) {
        let at = Instant::now();
        (
            Believed {
                time: START,
                at,
                leap: None,
            },
            at,
        )
    }

    #[test]
    fn forward_jump_is_accepted_only_after_a_day() {
        let (mut believed, start) = believed();
        for hour in 1..24 {
            let expected = START + u64::from(hour) * LEAP;
            assert_eq!(
                believed.look(expected + 40 * DAY, start + HOUR * hour),
                expected
            );
        }
        let (expected, now) = (START + 25 * LEAP, start + HOUR * 25);
        assert_eq!(believed.look(expected + 40 * DAY, now), expected + 40 * DAY);
        assert_eq!(
            believed.look(expected + 40 * DAY + 1, now),
            expected + 40 * DAY + 1
        );
    }

    #[test]
    fn corrected_clock_is_trusted_immediately_and_resets_the_jump() {
        let (mut believed, start) = believed();
        assert_eq!(believed.look(START + 40 * DAY, start), START);
        assert_eq!(believed.look(START + 5, start + HOUR / 60), START + 5);
        // Two days later, the time since the first jump does not count towards the second.
        let (now, right) = (start + HOUR * 48, START + 2 * DAY);
        assert_eq!(believed.look(right, now), right);
        assert_eq!(believed.look(right + 40 * DAY, now), right);
    }

    #[test]
    fn real_elapsed_time_is_not_a_jump() {
        let (mut believed, start) = believed();
        assert_eq!(
            believed.look(START + 31 * DAY, start + HOUR * 24 * 31),
            START + 31 * DAY
        );
    }

    #[tokio::test(start_paused = true)]
    async fn saved_time_overrides_a_wrong_clock_at_startup() {
        let store = Memory::new();
        let right = Clock::Runtime {
            start: Instant::now(),
            at: START,
        };
        ExpiryClock::open(right, &store)
            .await
            .expect("reads")
            .keep(&store)
            .await
            .expect("keeps");
        let wrong = Clock::Runtime {
            start: Instant::now(),
            at: START + 40 * DAY,
        };
        assert_eq!(
            ExpiryClock::open(wrong, &store).await.expect("reads").now(),
            START
        );
    }
}

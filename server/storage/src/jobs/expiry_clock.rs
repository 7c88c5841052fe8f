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
const JUMP_THRESHOLD: Millis = 60 * 60 * 1000;
const JUMP_ACCEPTED_AFTER: Duration = Duration::from_hours(24);
const SAVE_INTERVAL: Duration = Duration::from_mins(10);
/// The shared item in which the time is saved.
const COLLECTION: &str = "clock";
const KEY: &str = "expiry";

/// A wall clock that ignores large forward jumps until they have persisted for a day.
pub struct ExpiryClock {
    /// The underlying clock, without jump protection.
    pub clock: Clock,
    trusted: Mutex<TrustedTime>,
    saved_at: Mutex<Option<Instant>>,
}

#[derive(Debug, Clone, Copy)]
struct TrustedTime {
    time: Millis,
    at: Instant,
    jump: Option<Jump>,
}

/// A forward jump of the system clock that is not yet accepted.
#[derive(Debug, Clone, Copy)]
struct Jump {
    size: Millis,
    /// The time at which it was first observed.
    since: Instant,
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
        let believed = TrustedTime {
            time,
            at: Instant::now(),
            jump: None,
        };
        ExpiryClock {
            clock,
            trusted: Mutex::new(believed),
            saved_at: Mutex::default(),
        }
    }

    /// Returns the time to use for expiry decisions.
    pub fn now(&self) -> Millis {
        self.trusted
            .lock()
            .observe(self.clock.now(), Instant::now())
    }

    /// Saves the time in the store, at most once every ten minutes.
    pub async fn save(&self, store: &dyn Store) -> Result<(), StoreError> {
        if self
            .saved_at
            .lock()
            .is_some_and(|kept| kept.elapsed() < SAVE_INTERVAL)
        {
            return Ok(());
        }
        let value = self.now().to_string().into();
        let collection = COLLECTION.to_owned();
        let key = KEY.to_owned();
        store
            .write(Write::SetSharedItem {
                collection,
                key,
                value,
                limit: 1,
            })
            .await?;
        *self.saved_at.lock() = Some(Instant::now());
        Ok(())
    }
}

impl TrustedTime {
    fn observe(&mut self, clock: Millis, now: Instant) -> Millis {
        let expected = self.time + now.duration_since(self.at).as_millis() as Millis;
        self.at = now;
        let ahead = clock.saturating_sub(expected);
        self.time = match self.jump {
            _ if ahead <= JUMP_THRESHOLD => {
                self.jump = None;
                clock
            }
            Some(Jump { size, since }) if ahead.abs_diff(size) <= JUMP_THRESHOLD => {
                if now.duration_since(since) >= JUMP_ACCEPTED_AFTER {
                    tracing::warn!(
                        "the clock jump has persisted for a day: expiry follows the system clock again"
                    );
                    self.jump = None;
                    clock
                } else {
                    expected
                }
            }
            _ => {
                let hours = ahead / JUMP_THRESHOLD;
                tracing::warn!(
                    hours,
                    "the system clock jumped forward: expiry ignores the jump until it has persisted for a day"
                );
                self.jump = Some(Jump {
                    size: ahead,
                    since: now,
                });
                expected
            }
        };
        self.time
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::memory::MemoryStore;

    const HOUR: Duration = Duration::from_hours(1);
    const DAY: Millis = 24 * JUMP_THRESHOLD;
    const START: Millis = 1_795_261_800_000;

    fn trusted() -> (TrustedTime, Instant) {
        let at = Instant::now();
        (
            TrustedTime {
                time: START,
                at,
                jump: None,
            },
            at,
        )
    }

    #[test]
    fn forward_jump_is_accepted_only_after_a_day() {
        let (mut believed, start) = trusted();
        for hour in 1..24 {
            let expected = START + u64::from(hour) * JUMP_THRESHOLD;
            assert_eq!(
                believed.observe(expected + 40 * DAY, start + HOUR * hour),
                expected
            );
        }
        let expected = START + 25 * JUMP_THRESHOLD;
        let now = start + HOUR * 25;
        assert_eq!(
            believed.observe(expected + 40 * DAY, now),
            expected + 40 * DAY
        );
        assert_eq!(
            believed.observe(expected + 40 * DAY + 1, now),
            expected + 40 * DAY + 1
        );
    }

    #[test]
    fn corrected_clock_is_trusted_immediately_and_resets_the_jump() {
        let (mut believed, start) = trusted();
        assert_eq!(believed.observe(START + 40 * DAY, start), START);
        assert_eq!(believed.observe(START + 5, start + HOUR / 60), START + 5);
        // Two days later, the time since the first jump does not count towards the second.
        let now = start + HOUR * 48;
        let right = START + 2 * DAY;
        assert_eq!(believed.observe(right, now), right);
        assert_eq!(believed.observe(right + 40 * DAY, now), right);
    }

    #[test]
    fn real_elapsed_time_is_not_a_jump() {
        let (mut believed, start) = trusted();
        assert_eq!(
            believed.observe(START + 31 * DAY, start + HOUR * 24 * 31),
            START + 31 * DAY
        );
    }

    #[tokio::test(start_paused = true)]
    async fn saved_time_overrides_a_wrong_clock_at_startup() {
        let store = MemoryStore::new();
        let right = Clock::Runtime {
            start: Instant::now(),
            at: START,
        };
        ExpiryClock::open(right, &store)
            .await
            .expect("reads")
            .save(&store)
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

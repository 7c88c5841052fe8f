//! The time by which old things are deleted.
//!
//! A machine's clock may be wrong for a moment: a virtual machine goes on, a battery is flat, somebody mistypes. What
//! is deleted by it is gone for good. So this time moves on by what has passed, as the monotonic clock has it, and
//! follows a leap ahead only when the clock has held there for a day. The store keeps it, so that a server that
//! starts with a wrong clock, or joins others with one, knows better.

use std::time::Duration;

use meerkat_base::time::{Clock, Millis};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::{Store, StoreError, Write};

/// A restart, or a clock that is set right, is no leap: nothing expires by the hour that is missed afterwards.
const LEAP: Millis = 60 * 60 * 1000;
const HOLDS_FOR: Duration = Duration::from_secs(24 * 60 * 60);
const KEEP_EVERY: Duration = Duration::from_secs(10 * 60);
/// Where the store keeps it.
const COLLECTION: &str = "clock";
const KEY: &str = "expiry";

pub struct ExpiryClock {
    pub clock: Clock,
    believed: Mutex<Believed>,
    kept: Mutex<Option<Instant>>,
}

#[derive(Debug, Clone, Copy)]
struct Believed {
    time: Millis,
    at: Instant,
    /// How far ahead of that the clock is, and since when.
    leap: Option<(Millis, Instant)>,
}

impl ExpiryClock {
    /// One that knows of no earlier time.
    pub fn new(clock: Clock) -> ExpiryClock {
        ExpiryClock::since(clock, clock.now())
    }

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

    pub fn now(&self) -> Millis {
        self.believed.lock().look(self.clock.now(), Instant::now())
    }

    /// Lets the store know, now and then.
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
                        "the clock has held for a day: what is old by it is deleted again"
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
                    "the clock leapt ahead: nothing is deleted by it until it has held for a day"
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
    fn a_leap_ahead_is_not_followed_until_it_has_held_for_a_day() {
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
    fn a_clock_that_comes_back_is_believed_at_once_and_leaps_anew_later() {
        let (mut believed, start) = believed();
        assert_eq!(believed.look(START + 40 * DAY, start), START);
        assert_eq!(believed.look(START + 5, start + HOUR / 60), START + 5);
        // Two days later: the day of the first leap does not count for this one.
        let (now, right) = (start + HOUR * 48, START + 2 * DAY);
        assert_eq!(believed.look(right, now), right);
        assert_eq!(believed.look(right + 40 * DAY, now), right);
    }

    #[test]
    fn days_that_really_pass_are_followed() {
        let (mut believed, start) = believed();
        assert_eq!(
            believed.look(START + 31 * DAY, start + HOUR * 24 * 31),
            START + 31 * DAY
        );
    }

    #[tokio::test(start_paused = true)]
    async fn a_server_that_starts_with_a_wrong_clock_knows_better() {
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

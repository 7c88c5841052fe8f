//! Counters and histograms shared by all sessions of a run.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use super::histogram::Histogram;

/// Maximum number of error messages kept. Further errors are only counted.
pub const PROBLEMS_MAX: usize = 5;

pub struct Meter {
    /// A random number that every stanza of this run carries.
    pub run: u32,
    epoch: Instant,
    /// The measured interval, in nanoseconds since the epoch. Latency is recorded for every message
    /// that was due within it, however late it arrives, so that slow messages at the end are not
    /// omitted.
    begin: AtomicU64,
    end: AtomicU64,
    sent: AtomicU64,
    arrived: AtomicU64,
    errors: AtomicU64,
    stale: AtomicU64,
    latency: Mutex<Histogram>,
    lateness: Mutex<Histogram>,
    problems: Mutex<Vec<String>>,
}

impl Meter {
    pub fn new() -> Meter {
        Meter {
            run: rand::random(),
            epoch: Instant::now(),
            begin: AtomicU64::new(u64::MAX),
            end: AtomicU64::new(u64::MAX),
            sent: AtomicU64::new(0),
            arrived: AtomicU64::new(0),
            errors: AtomicU64::new(0),
            stale: AtomicU64::new(0),
            latency: Mutex::new(Histogram::new()),
            lateness: Mutex::new(Histogram::new()),
            problems: Mutex::new(Vec::new()),
        }
    }

    /// Returns the nanoseconds since the run's epoch.
    pub fn now(&self) -> u64 {
        u64::try_from(self.epoch.elapsed().as_nanos()).unwrap_or(u64::MAX)
    }

    pub fn begin(&self) {
        self.begin.store(self.now(), Ordering::Relaxed);
    }

    /// Ends the measured interval. Talkers send no new messages after this.
    pub fn end(&self) {
        self.end.store(self.now(), Ordering::Relaxed);
    }

    /// Returns the time when sending ended, or `u64::MAX` if it has not.
    pub fn end_of_sending(&self) -> u64 {
        self.end.load(Ordering::Relaxed)
    }

    pub fn count_sent(&self, stanzas: u64) {
        self.sent.fetch_add(stanzas, Ordering::Relaxed);
    }

    pub fn sent(&self) -> u64 {
        self.sent.load(Ordering::Relaxed)
    }

    /// Counts first deliveries, given the intended send time of each.
    pub fn count_arrived(&self, now: u64, sent_at: &[u64]) {
        self.arrived
            .fetch_add(sent_at.len() as u64, Ordering::Relaxed);
        self.record(&self.latency, now, sent_at);
    }

    pub fn arrived(&self) -> u64 {
        self.arrived.load(Ordering::Relaxed)
    }

    /// Records the tool's own lag for messages that were due at `intended` and written at `now`.
    pub fn count_late(&self, now: u64, intended: &[u64]) {
        self.record(&self.lateness, now, intended);
    }

    /// Counts a stanza from an earlier run.
    pub fn count_stale(&self) {
        self.stale.fetch_add(1, Ordering::Relaxed);
    }

    pub fn stale(&self) -> u64 {
        self.stale.load(Ordering::Relaxed)
    }

    /// Records an error, such as a bounced message or a lost session.
    pub fn record_problem(&self, text: impl FnOnce() -> String) {
        self.errors.fetch_add(1, Ordering::Relaxed);
        if let Ok(mut problems) = self.problems.lock()
            && problems.len() < PROBLEMS_MAX
        {
            problems.push(text());
        }
    }

    pub fn errors(&self) -> u64 {
        self.errors.load(Ordering::Relaxed)
    }

    pub fn problems(&self) -> Vec<String> {
        self.problems
            .lock()
            .map(|problems| problems.clone())
            .unwrap_or_default()
    }

    pub fn latency(&self) -> Histogram {
        self.latency
            .lock()
            .map_or_else(|_| Histogram::new(), |histogram| histogram.clone())
    }

    pub fn lateness(&self) -> Histogram {
        self.lateness
            .lock()
            .map_or_else(|_| Histogram::new(), |histogram| histogram.clone())
    }

    fn record(&self, histogram: &Mutex<Histogram>, now: u64, since: &[u64]) {
        let begin = self.begin.load(Ordering::Relaxed);
        let end = self.end.load(Ordering::Relaxed);
        if now < begin {
            return;
        }
        if let Ok(mut histogram) = histogram.lock() {
            for then in since.iter().filter(|then| (begin..end).contains(*then)) {
                histogram.record(now.saturating_sub(*then));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_messages_due_within_the_interval_are_timed() {
        let meter = Meter::new();
        meter.count_arrived(meter.now(), &[0]);
        meter.begin();
        let within = meter.now();
        meter.count_arrived(meter.now(), &[0, within]);
        meter.end();
        meter.count_arrived(meter.now(), &[within, meter.now()]);
        assert_eq!(meter.arrived(), 5);
        assert_eq!(meter.latency().latency().unwrap().count, 2);
    }
}

//! Runs talkers and listeners through warm-up, the measured interval and the drain, and sums their
//! results.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

use crate::error::{LoadError, Result};
use crate::flow::{Flow, Listener, Sender};
use crate::measure::meter::Meter;
use crate::measure::process::Measured;
use crate::measure::report::{Faults, Phase, Stopwatch};
use crate::options::Period;
use crate::pacing::Pacing;

/// Idle time after which missing messages count as lost.
const QUIET: Duration = Duration::from_secs(5);
/// Time to listen for duplicates after all messages have arrived.
const DUPLICATES: Duration = Duration::from_millis(300);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The pacer wakes talkers at most this often; messages due in between are sent together.
const PACER_STEP: Duration = Duration::from_micros(50);

pub struct Conversation {
    pub meter: Arc<Meter>,
    pub talkers: Vec<Sender>,
    pub listeners: Vec<Listener>,
    /// All flows, by number.
    pub flows: Vec<Arc<Flow>>,
    /// Number of listeners that receive each stanza.
    pub fan: u64,
    pub unit: &'static str,
    pub name: &'static str,
    /// The open loop's schedule. `None` in a closed loop.
    pub pacing: Option<Pacing>,
}

impl Conversation {
    pub async fn run(self, period: &Period, process: Option<Measured>) -> Result<(Phase, Faults)> {
        let Conversation {
            meter,
            talkers,
            listeners,
            flows,
            fan,
            unit,
            name,
            pacing,
        } = self;
        let (stop, stopped) = watch::channel(false);
        let listeners: Vec<_> = listeners
            .into_iter()
            .map(|listener| tokio::spawn(listener.run(stopped.clone())))
            .collect();
        let talkers: Vec<_> = talkers
            .into_iter()
            .map(|talker| tokio::spawn(talker.run(stopped.clone())))
            .collect();
        let pacer = pacing.map(|pacing| Pacer::start(pacing, flows.clone(), meter.clone()));

        sleep(Duration::from_secs_f64(period.warmup)).await;
        let stopwatch = Stopwatch::start(process)?;
        meter.begin();
        let before = meter.arrived();
        sleep(Duration::from_secs_f64(period.duration)).await;
        let operations = meter.arrived() - before;
        meter.end();
        let mut phase = stopwatch.stop(name, unit, operations, None)?;

        drain(&meter, fan, Duration::from_secs_f64(period.drain)).await;
        drop(pacer);
        let _ = stop.send(true);
        let faults = add_up(&meter, &flows, talkers, listeners).await?;
        phase.latency_us = meter.latency().latency();
        Ok((phase, faults))
    }
}

/// Waits for messages in flight.
async fn drain(meter: &Meter, fan: u64, limit: Duration) {
    let deadline = Instant::now() + limit;
    let mut last = (meter.sent(), meter.arrived());
    let mut progress = Instant::now();
    while Instant::now() < deadline && progress.elapsed() < QUIET {
        sleep(POLL_INTERVAL).await;
        let now = (meter.sent(), meter.arrived());
        if now == last && now.0 * fan == now.1 {
            return sleep(DUPLICATES).await;
        }
        if now != last {
            progress = Instant::now();
        }
        last = now;
    }
}

async fn add_up(
    meter: &Meter,
    flows: &[Arc<Flow>],
    talkers: Vec<JoinHandle<u64>>,
    listeners: Vec<JoinHandle<crate::flow::Tally>>,
) -> Result<Faults> {
    let ended = |_| LoadError::Options("a worker task ended unexpectedly".into());
    let mut unacknowledged = 0;
    for talker in talkers {
        unacknowledged += talker.await.map_err(ended)?;
    }
    let mut lost = 0;
    let mut duplicated = 0;
    let mut out_of_order = 0;
    for listener in listeners {
        let tally = listener.await.map_err(ended)?;
        unacknowledged += tally.unacknowledged;
        for (sequence, flow) in tally.sequences.iter().zip(flows.iter().skip(tally.first)) {
            lost += sequence.lost(flow.sent());
            duplicated += sequence.duplicated;
            out_of_order += sequence.out_of_order;
        }
    }
    Ok(Faults {
        lost,
        duplicated,
        out_of_order,
        unacknowledged,
        ..Faults::of(meter)
    })
}

/// A thread that wakes talkers when messages of the open loop are due. The runtime's timers have a
/// resolution of one millisecond, which would dominate the measured latency.
struct Pacer {
    stop: Arc<AtomicBool>,
    thread: Option<thread::JoinHandle<()>>,
}

impl Pacer {
    fn start(pacing: Pacing, flows: Vec<Arc<Flow>>, meter: Arc<Meter>) -> Pacer {
        let stop = Arc::new(AtomicBool::new(false));
        let stopping = stop.clone();
        let thread = thread::spawn(move || {
            let mut woken = 0;
            while !stopping.load(Ordering::Relaxed) {
                let due = pacing.due(meter.now());
                // One wake-up covers all due messages of a flow.
                let from = woken.max(due.saturating_sub(flows.len() as u64));
                for flow in (from..due)
                    .filter_map(|pacing| flows.get((pacing % flows.len() as u64) as usize))
                {
                    flow.wake();
                }
                woken = due;
                let next = pacing.time_of(due);
                thread::sleep(
                    Duration::from_nanos(next.saturating_sub(meter.now())).max(PACER_STEP),
                );
            }
        });
        Pacer {
            stop,
            thread: Some(thread),
        }
    }
}

impl Drop for Pacer {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            // The thread sleeps only until the next message, so this does not block for long.
            let _ = thread.join();
        }
    }
}

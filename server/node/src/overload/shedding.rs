//! Frees memory: drops caches, and ends hibernating sessions and those that hold the most data.
//!
//! A session ends here as it does for any other cause, so its unacknowledged messages are kept
//! (delivery: session-end).

use std::cmp::Reverse;
use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use meerkat_base::memory_pressure::OverloadStage;
use meerkat_config::Save;
use meerkat_net::socket::LINGER;
use meerkat_router::session::{End, Session};
use meerkat_telemetry::overload::ShedAction;

use super::budget::Usage;
use super::{Node, stages};

/// How often caches are dropped while the stage stays the same, and at most when it rises.
const CACHE_INTERVAL: Duration = Duration::from_mins(1);
const MIN_CACHE_INTERVAL: Duration = Duration::from_secs(1);
/// The time that ended sessions get to free their memory before more are chosen.
const ROUND_INTERVAL: Duration = Duration::from_millis(100);
/// The pause after a round that ended no session, outside the critical stage.
const IDLE_ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// The most sessions of one kind that a round ends. Ending a session briefly takes more memory.
const MAX_ENDED_PER_ROUND: usize = 1_000;
/// Stanzas that await their commit, and the socket buffers of ended sessions, are freed without
/// ending any further session. Below this share of the budget there is time to wait for that.
const WAIT_BELOW_PERCENT: u64 = 90;
/// The time from the end of a session until its socket has been dropped.
const SOCKET_CLOSING_TIME: Duration = LINGER.saturating_add(Duration::from_millis(500));
/// The memory of a session that holds no data.
const IDLE_SESSION_BYTES: usize = 3 << 10;
/// A connected session that holds less is never ended.
const MIN_HELD_BYTES: usize = 8 << 10;
/// Below the critical stage, a connected session is ended only if it has held this much for this
/// long while logins were refused.
const PERSISTENT_BYTES: usize = 32 << 10;
const PERSISTENT_FOR: Duration = Duration::from_secs(3);

/// Decides when to shed, and what.
#[derive(Default)]
pub struct Shedder {
    stage: OverloadStage,
    caches_dropped: Option<Instant>,
    next_round: Option<Instant>,
    /// The sessions that were ended here, until they have saved their messages and finished.
    ending: Vec<Holder>,
    /// The sockets of those sessions, which outlive them.
    closing: ClosingSockets,
    /// The sessions that have held [`PERSISTENT_BYTES`] in every round since the given time.
    watched: Option<(Instant, HashSet<u64>)>,
}

/// A session, and the bytes that it held when the round began.
struct Holder {
    session: Arc<Session>,
    output: usize,
    input: usize,
    /// An upper estimate of the socket buffers that count against the budget, and that are freed if
    /// the session is ended.
    socket: usize,
}

/// The estimated buffers of the sockets that are being closed, each with the time at which it will
/// have been freed.
#[derive(Default)]
struct ClosingSockets(Vec<(Instant, usize)>);

impl Shedder {
    /// Sheds the load that is due in `stage`.
    pub fn shed(&mut self, node: &Node, stage: OverloadStage, usage: Usage, now: Instant) {
        self.ending
            .retain(|holder| !holder.session.control.is_finished() || holder.committing() > 0);
        let has_risen = stage > std::mem::replace(&mut self.stage, stage);
        let interval = if has_risen {
            MIN_CACHE_INTERVAL
        } else {
            CACHE_INTERVAL
        };
        if stage >= OverloadStage::Caches
            && self.caches_dropped.is_none_or(|at| now - at >= interval)
        {
            self.caches_dropped = Some(now);
            drop_caches(node);
        }
        if stage < OverloadStage::Logins {
            self.watched = None;
        }
        let is_due = has_risen || self.next_round.is_none_or(|at| at <= now);
        if stage >= OverloadStage::Hibernating && is_due {
            let ended = self.end_sessions(node, usage, now);
            let pause = if ended > 0 || stage == OverloadStage::Critical {
                ROUND_INTERVAL
            } else {
                IDLE_ROUND_INTERVAL
            };
            self.next_round = Some(now + pause);
        }
    }

    /// Ends enough sessions to get back to the first threshold, as far as the stage allows. Returns
    /// their number.
    fn end_sessions(&mut self, node: &Node, usage: Usage, now: Instant) -> usize {
        let mut being_freed = 0;
        let mut freed_later = self.closing.bytes(now);
        for holder in &self.ending {
            freed_later += holder.committing();
            if !holder.session.control.is_finished() {
                being_freed += holder.bytes();
            }
        }
        let mut hibernating = Vec::new();
        let mut connected = Vec::new();
        for holder in holders(node, usage) {
            freed_later += holder.committing();
            if holder.session.control.is_hibernating() {
                hibernating.push(holder);
            } else if holder.bytes() >= MIN_HELD_BYTES {
                connected.push(holder);
            }
        }
        let mut excess = excess_bytes(usage, being_freed, freed_later);
        match self.stage {
            OverloadStage::Critical => {}
            OverloadStage::Logins => connected = self.persistent(connected, usage, now),
            _ => connected.clear(),
        }
        let hibernating = self.end_largest(node, hibernating, &mut excess, now);
        let connected = self.end_largest(node, connected, &mut excess, now);
        if hibernating + connected > 0 {
            tracing::warn!(hibernating, connected, "ended sessions to free memory");
        }
        hibernating + connected
    }

    /// Returns the holders that keep logins refused without driving usage any higher. Returns none
    /// if ending all of them would hardly help.
    fn persistent(&mut self, mut holders: Vec<Holder>, usage: Usage, now: Instant) -> Vec<Holder> {
        let (since, earlier) = self.watched.take().unzip();
        holders.retain(|holder| {
            let is_watched = |ids: &HashSet<u64>| ids.contains(&holder.session.id.number);
            holder.bytes() >= PERSISTENT_BYTES && earlier.as_ref().is_none_or(is_watched)
        });
        let since = since.unwrap_or(now);
        if now - since < PERSISTENT_FOR {
            let ids = holders.iter().map(|holder| holder.session.id.number);
            self.watched = Some((since, ids.collect()));
            return Vec::new();
        }
        let held: usize = holders.iter().map(Holder::bytes).sum();
        if (held as u64) < usage.bytes_at(1) {
            holders.clear();
        }
        holders
    }

    /// Ends sessions until their memory covers `excess`: the largest first, and among those of
    /// about the same size, the one that has been silent longest. Returns their number.
    fn end_largest(
        &mut self,
        node: &Node,
        mut holders: Vec<Holder>,
        excess: &mut usize,
        now: Instant,
    ) -> usize {
        holders.sort_by_cached_key(|holder| {
            let size = (holder.bytes() + holder.socket) / MIN_HELD_BYTES;
            (Reverse(size), holder.session.last_activity())
        });
        let mut ended = 0;
        for holder in holders.into_iter().take(MAX_ENDED_PER_ROUND) {
            if *excess == 0 {
                break;
            }
            *excess = excess.saturating_sub(holder.bytes() + holder.socket + IDLE_SESSION_BYTES);
            let action = if holder.session.control.is_hibernating() {
                ShedAction::Hibernating
            } else if holder.input > holder.output {
                ShedAction::LargeSender
            } else {
                ShedAction::SlowReader
            };
            if holder.session.end(End::Overloaded) {
                node.metrics.overload.shed.of(action).add(1);
                self.closing.add(holder.socket, now);
                self.ending.push(holder);
                ended += 1;
            }
        }
        ended
    }
}

impl Holder {
    fn bytes(&self) -> usize {
        self.output + self.input
    }

    /// Returns the current size of the session's stanzas that await their commit.
    fn committing(&self) -> usize {
        self.session.inbound.pending().1
    }
}

impl ClosingSockets {
    fn add(&mut self, bytes: usize, now: Instant) {
        if bytes > 0 {
            self.0.push((now + SOCKET_CLOSING_TIME, bytes));
        }
    }

    /// Returns the bytes that have not been freed yet.
    fn bytes(&mut self, now: Instant) -> usize {
        self.0.retain(|(freed_at, _)| now < *freed_at);
        self.0.iter().map(|(_, bytes)| bytes).sum()
    }
}

/// Returns the memory above the first threshold for which further sessions must be ended.
fn excess_bytes(usage: Usage, mut being_freed: usize, freed_later: usize) -> usize {
    if usage.percent() < WAIT_BELOW_PERCENT {
        being_freed += freed_later;
    }
    let target = usage.bytes_at(stages::threshold(OverloadStage::Caches));
    usage.used.saturating_sub(target + being_freed as u64) as usize
}

fn drop_caches(node: &Node) {
    node.router.accounts().release_unused();
    node.pubsub.free_cache_memory();
    node.rooms.pages.clear();
    if let Some(cold) = &node.cold {
        cold.free_cache_memory();
    }
    node.metrics.overload.shed.of(ShedAction::Caches).add(1);
}

/// Returns the sessions that may be ended. While the store is down, this excludes those that may
/// hold the only copy of a message (delivery: save-mode).
fn holders(node: &Node, usage: Usage) -> impl Iterator<Item = Holder> {
    let config = node.config();
    let can_save = node.store_condition.is_good();
    let sessions = node.router.local_sessions().all().into_iter();
    sessions
        .filter(|session| session.ended().is_none())
        .filter(move |session| can_save || config.save(session.jid.domain()) == Save::Always)
        .map(move |session| {
            // With stream management, the kernel holds a second copy of at most the unacknowledged
            // stanzas (XEP-0198 section 4). Without it, the kernel has the only copy, and keeps it.
            let frees_socket = usage.counts_socket_buffers
                && session.inbound.is_managed()
                && !session.control.is_hibernating();
            let held = session.held.output();
            Holder {
                output: session.queued_bytes() + held,
                input: session.held.input(),
                socket: if frees_socket { held } else { 0 },
                session,
            }
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn closing_sockets_spare_other_sessions_only_while_there_is_time() {
        let start = Instant::now();
        let mut closing = ClosingSockets::default();
        closing.add(150, start);
        let mut excess = |used, elapsed: Duration| {
            let usage = Usage {
                used,
                budget: 1_000,
                counts_socket_buffers: true,
            };
            excess_bytes(usage, 0, closing.bytes(start + elapsed))
        };
        assert_eq!(excess(850, ROUND_INTERVAL), 0);
        assert_eq!(excess(880, LINGER), 30);
        assert_eq!(excess(900, LINGER), 200);
        assert_eq!(excess(850, SOCKET_CLOSING_TIME), 150);
    }
}

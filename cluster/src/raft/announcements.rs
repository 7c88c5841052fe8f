//! Decides when a follower is told of a commit.
//!
//! After each commit, openraft sends every follower an empty append, and awaits its response. Only
//! a follower that waits for the entry needs that. The others learn of the commit with the next
//! entry or heartbeat.
//!
//! | Entry | Announced at once to |
//! |---|---|
//! | A record | Its proposer, and any follower that has asked for a read index |
//! | Any other, such as a change of the session table | Every follower |

use std::collections::BTreeMap;

use futures_util::{Stream, StreamExt, stream};
use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use parking_lot::Mutex;
use tokio::sync::watch;

use super::history::sealing::unseal;
use super::records::is_record;
use super::{Entry, LogId, Proposal, Types};
use crate::NodeId;

type Append = AppendEntriesRequest<Types>;

/// The highest index whose commit each follower waits for.
#[derive(Default)]
pub struct AwaitedCommits(Mutex<BTreeMap<NodeId, watch::Sender<u64>>>);

impl AwaitedCommits {
    pub fn add(&self, follower: NodeId, index: u64) {
        if let Some(awaited) = self.0.lock().get(&follower) {
            awaited.send_if_modified(|known| std::mem::replace(known, index.max(*known)) < index);
        }
    }

    pub fn subscribe(&self, follower: NodeId) -> watch::Receiver<u64> {
        self.0.lock().entry(follower).or_default().subscribe()
    }
}

/// One replication stream. It continues only while the follower accepts every request.
struct Filter<S, F> {
    requests: S,
    announce: F,
    awaited: watch::Receiver<u64>,
    /// The last entry that the follower has, once the stream has sent a request.
    replicated: Option<LogId>,
    /// The last entry that the follower knows to be committed.
    announced: u64,
    /// The last entry that every follower needs at once.
    urgent: u64,
    /// The latest announcement that was not sent.
    withheld: Option<Append>,
}

/// Removes the requests that only announce a commit from a replication stream, and passes those that
/// the follower needs to `announce`. They get no response, because it would tell the leader nothing.
pub fn without_announcements(
    requests: impl Stream<Item = Append> + Send + Unpin + 'static,
    awaited: watch::Receiver<u64>,
    announce: impl Fn(Append) + Send + 'static,
) -> impl Stream<Item = Append> + Send + Unpin + 'static {
    let filter = Filter {
        requests,
        announce,
        awaited,
        replicated: None,
        announced: 0,
        urgent: 0,
        withheld: None,
    };
    Box::pin(stream::unfold(filter, |mut filter| async move {
        Some((filter.next().await?, filter))
    }))
}

impl<S: Stream<Item = Append> + Unpin, F: Fn(Append)> Filter<S, F> {
    async fn next(&mut self) -> Option<Append> {
        loop {
            let needed = self.urgent.max(*self.awaited.borrow_and_update());
            if let Some(request) = self.withheld.take_if(|_| needed > self.announced) {
                self.record(&request);
                (self.announce)(request);
            }
            let request = tokio::select! {
                biased;
                request = self.requests.next() => request?,
                Ok(()) = self.awaited.changed(), if self.withheld.is_some() => continue,
            };
            let is_current = self.replicated.is_some() && request.prev_log_id == self.replicated;
            if is_current && request.entries.is_empty() {
                self.withheld = Some(request);
                continue;
            }
            if !is_current {
                // The earlier entries are not known here.
                self.urgent = index(request.prev_log_id);
            }
            self.withheld = None;
            self.record(&request);
            return Some(request);
        }
    }

    fn record(&mut self, request: &Append) {
        let last = request.entries.last().map(|entry| entry.log_id);
        self.replicated = last.or(request.prev_log_id);
        self.announced = index(request.leader_commit).min(index(self.replicated));
        if let Some(entry) = request.entries.iter().rfind(|entry| is_urgent(entry)) {
            self.urgent = entry.log_id.index;
        }
    }
}

fn is_urgent(entry: &Entry) -> bool {
    let payload = unseal(entry.clone()).payload;
    !matches!(payload, EntryPayload::Normal(Proposal(bytes)) if is_record(&bytes))
}

fn index(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.index)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use futures_util::FutureExt;
    use tokio::sync::mpsc;

    use super::super::Vote;
    use super::super::records::to_entry;
    use super::*;

    const FOLLOWER: NodeId = NodeId(2);

    fn id(index: u64) -> Option<LogId> {
        Some(LogId::new(Vote::new(1, 1).leader_id, index))
    }

    /// Returns a request that follows the entry `after`.
    fn append(after: u64, payload: Option<&[u8]>, committed: u64) -> Append {
        let entry = |payload: &[u8]| Entry {
            log_id: id(after + 1).expect("an id"),
            payload: EntryPayload::Normal(Proposal(payload.to_vec().into())),
        };
        Append {
            vote: Vote::new_committed(1, 1),
            prev_log_id: id(after),
            entries: payload.map(entry).into_iter().collect(),
            leader_commit: id(committed),
        }
    }

    #[tokio::test]
    async fn record_is_announced_on_request_and_a_table_change_at_once() {
        let (awaited, announced) = (AwaitedCommits::default(), Arc::new(Mutex::new(Vec::new())));
        let (requests, mut queue) = mpsc::channel(4);
        let record = announced.clone();
        let mut sent = without_announcements(
            stream::poll_fn(move |context| queue.poll_recv(context)),
            awaited.subscribe(FOLLOWER),
            move |request| record.lock().push(index(request.leader_commit)),
        );
        let mut is_sent = |request: Option<Append>| {
            request.inspect(|it| requests.try_send(it.clone()).expect("room"));
            sent.next().now_or_never().is_some()
        };
        assert!(is_sent(Some(append(5, None, 5))), "a heartbeat or a probe");

        assert!(is_sent(Some(append(5, Some(&to_entry(b"save")), 5))));
        assert!(!is_sent(Some(append(6, None, 6))));
        assert!(announced.lock().is_empty());
        awaited.add(FOLLOWER, 6);
        assert!(!is_sent(None));
        assert_eq!(*announced.lock(), [6]);

        assert!(is_sent(Some(append(6, Some(b"\x07open"), 6))));
        assert!(!is_sent(Some(append(7, None, 7))));
        assert_eq!(*announced.lock(), [6, 7]);
    }
}

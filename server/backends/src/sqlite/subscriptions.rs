//! Passes subscription writes to the writer in groups, so that more of them share a commit.
//!
//! A commit costs as much as ten subscription writes. Each client, and each account, has only one
//! of them in progress, and its next one is ready just after the reply. A writer that starts its
//! next commit at once misses all of those, and the clients split into groups that take turns.

use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_storage::WriteResult;
use tokio::sync::{mpsc, oneshot};

use super::apply::Change;
use super::writer::{Job, Reply};

/// The maximum number of writes in a group.
const MAX_GROUP: usize = 256;
/// With this many writes in progress, the next group waits for `PAUSE` after a commit.
const BUSY_WRITES: usize = 4;
const PAUSE: Duration = Duration::from_millis(1);

pub type Subscription = (Change, Reply<WriteResult>);

/// Starts the task, which exits when the returned queue is dropped.
pub fn start(jobs: mpsc::Sender<Job>) -> mpsc::Sender<Subscription> {
    let (sender, queue) = mpsc::channel(jobs.max_capacity());
    Task::job("subscription writer").spawn(run(queue, jobs));
    sender
}

/// If the writer has exited, the replies are dropped, which their callers report as a closed store.
async fn run(mut queue: mpsc::Receiver<Subscription>, jobs: mpsc::Sender<Job>) {
    let mut group = Vec::new();
    let max_group = MAX_GROUP.min(jobs.max_capacity());
    while queue.recv_many(&mut group, max_group).await > 0 {
        let writes = group.len();
        // The writer replies in order, so the last reply marks the end of the group.
        let (last, committed) = oneshot::channel();
        let Some((_, reply)) = group.last_mut() else {
            return;
        };
        let reply = std::mem::replace(reply, last);
        let Ok(permits) = jobs.reserve_many(writes).await else {
            return;
        };
        for (permit, (change, answer)) in permits.zip(group.drain(..)) {
            permit.send(Job::Change { change, answer });
        }
        let Ok(result) = committed.await else { return };
        let _ = reply.send(result);
        if writes + queue.len() >= BUSY_WRITES {
            tokio::time::sleep(PAUSE).await;
        }
    }
}

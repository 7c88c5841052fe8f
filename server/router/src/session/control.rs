//! Signals from a session's reader to its task. Each signal has a single slot that a newer value
//! overwrites, so a client cannot fill a queue with them.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use cluster::SessionId;
use meerkat_net::socket::Socket;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

use super::transfer::SessionSnapshot;
use super::{Delivery, Session};

/// Coordinates a session's task with its connection's reader and with other tasks.
#[derive(Default)]
pub struct SessionControl {
    signals: Mutex<Option<Box<Signals>>>,
    reader: Mutex<Option<Reader>>,
    /// The session has no connection, and awaits resumption.
    hibernating: AtomicBool,
    /// The client has indicated that it is inactive (XEP-0352).
    inactive: AtomicBool,
    /// The task has applied all signals, and can write no stanza until the client acknowledges some.
    blocked: AtomicBool,
    /// The session's task has finished: queues processed, presence sent, session table updated.
    finished: AtomicBool,
    /// Notified when the task is blocked or finished, the reader ends, half of the mailbox is free
    /// again, the last pending response is complete, or the session ends. Waiters are rare, so
    /// they share it to keep idle sessions small.
    pub(super) changed: Notify,
}

/// Signals that the task has not seen yet.
#[derive(Default)]
pub struct Signals {
    /// A new connection that takes over the session.
    pub attach: Option<Attach>,
    /// A request to transfer the session to another node.
    pub transfer_out: Option<TransferRequest>,
    /// The session table has applied the transfer to another node.
    pub moved: bool,
    /// The node is draining or stopping: the stream ends, and the session awaits resumption
    /// elsewhere.
    pub detach: bool,
    /// A commit is in doubt: the connection is dropped, and the session waits to be resumed.
    pub disconnect: bool,
    /// The connection of this generation broke.
    pub lost: Option<u64>,
    /// The latest `h` from the client's `<a/>`.
    pub acknowledged: Option<u32>,
    /// Number of `<r/>` requests not answered yet.
    pub answers_due: u16,
    /// `<enable/>` was accepted: write the reply, then start numbering stanzas.
    pub enable: Option<Enable>,
    /// `true` for `<active/>`, `false` for `<inactive/>`.
    pub active: Option<bool>,
    /// Raw bytes to write in order, such as `<failed/>`. One slot suffices, because they either end
    /// the stream or answer a request that is not repeated.
    pub bytes: Option<Vec<u8>>,
    /// The node will forget its older removals, so the queued messages must be replaced now.
    pub replace_removed: bool,
}

/// A new connection that resumes the session.
pub struct Attach {
    /// The connection's socket.
    pub socket: Arc<Socket>,
    /// The number that distinguishes this connection from the session's earlier ones.
    pub generation: u64,
    /// The client's count of handled stanzas.
    pub h: u32,
    /// The ID by which the client resumed. `None` if it has already received `<resumed/>`.
    pub previd: Option<String>,
}

/// Another node's request to take over the session.
pub struct TransferRequest {
    /// The session's new ID on that node.
    pub to: SessionId,
    /// The client's `h`. `None` in a handover, which no client has requested.
    pub h: Option<u32>,
    /// Receives the session's snapshot and stanzas. Dropped if the session stays.
    pub snapshot: oneshot::Sender<(SessionSnapshot, Vec<Arc<Delivery>>)>,
}

/// An accepted request to enable stream management (XEP-0198).
pub struct Enable {
    /// The `<enabled/>` element, to be written after all earlier stanzas.
    pub answer: Vec<u8>,
    /// Seconds for which the session can be resumed. `None` if resumption is disabled.
    pub resume_seconds: Option<u32>,
}

/// The reader of the session's connection.
struct Reader {
    generation: u64,
    stop: Arc<Notify>,
}

impl SessionControl {
    /// Updates the pending signals, and wakes the session's task.
    pub fn signal(&self, session: &Session, what: impl FnOnce(&mut Signals)) {
        let mut signals = self.signals.lock();
        what(signals.get_or_insert_default());
        self.blocked.store(false, Ordering::Release);
        drop(signals);
        session.wake.notify_one();
    }

    /// Records that the task waits for an acknowledgement, unless a pending signal may bring it.
    pub fn report_blocked(&self) {
        let signals = self.signals.lock();
        self.blocked.store(signals.is_none(), Ordering::Release);
        drop(signals);
        self.changed.notify_waiters();
    }

    /// Waits until the task needs an acknowledgement that it has not been given.
    pub async fn until_blocked(&self) {
        self.until(|| self.blocked.load(Ordering::Acquire)).await;
    }

    /// Takes the pending signals, if there are any.
    pub fn take(&self) -> Option<Box<Signals>> {
        self.signals.lock().take()
    }

    /// Returns whether a pending signal ends or replaces the connection of this generation. The
    /// loss of an earlier connection may be signaled late, and is ignored.
    pub fn replaces_connection(&self, generation: u64) -> bool {
        let said = self.signals.lock();
        said.as_ref().is_some_and(|said| {
            said.attach.is_some() || said.transfer_out.is_some() || said.lost == Some(generation)
        })
    }

    /// Returns whether the session has no connection and awaits resumption.
    pub fn is_hibernating(&self) -> bool {
        self.hibernating.load(Ordering::Relaxed)
    }

    /// Returns whether the client has indicated that it is inactive (XEP-0352).
    pub fn is_inactive(&self) -> bool {
        self.inactive.load(Ordering::Relaxed)
    }

    /// Records the client's state (XEP-0352).
    pub fn set_inactive(&self, inactive: bool) {
        self.inactive.store(inactive, Ordering::Relaxed);
    }

    /// Records whether the session is without a connection.
    pub fn set_hibernating(&self, sleeping: bool) {
        self.hibernating.store(sleeping, Ordering::Relaxed);
    }

    /// Registers a new reader. Returns the notification on which it must stop.
    pub fn begin_reader(&self, generation: u64) -> Arc<Notify> {
        let stop = Arc::new(Notify::new());
        let former = self.reader.lock().replace(Reader {
            generation,
            stop: stop.clone(),
        });
        // If two clients resume the session concurrently, the second wins.
        if let Some(former) = former {
            former.stop.notify_one();
        }
        stop
    }

    /// Unregisters the reader of this generation, unless a later one has replaced it.
    pub fn end_reader(&self, generation: u64) {
        let mut reader = self.reader.lock();
        if reader.as_ref().is_some_and(|r| r.generation == generation) {
            *reader = None;
        }
        drop(reader);
        self.changed.notify_waiters();
    }

    /// Stops the reader if it is of this generation. A later connection's reader keeps running.
    pub fn stop_reader_of(&self, generation: u64) {
        if let Some(reader) = self
            .reader
            .lock()
            .as_ref()
            .filter(|reader| reader.generation == generation)
        {
            reader.stop.notify_one();
        }
    }

    /// Signals the current reader, if any, to stop.
    pub fn stop_reader(&self) {
        if let Some(reader) = &*self.reader.lock() {
            reader.stop.notify_one();
        }
    }

    /// Stops the reader and waits until none is registered. Also stops a reader that a concurrent
    /// caller starts.
    pub async fn without_reader(&self) {
        self.until(|| {
            self.stop_reader();
            self.reader.lock().is_none()
        })
        .await;
    }

    /// Marks the session's task as finished, and wakes the callers of `until_finished`.
    pub fn finished(&self) {
        self.finished.store(true, Ordering::Release);
        self.changed.notify_waiters();
    }

    /// Returns whether the session's task has finished.
    pub fn is_finished(&self) -> bool {
        self.finished.load(Ordering::Acquire)
    }

    /// Waits until the session's task has finished.
    pub async fn until_finished(&self) {
        self.until(|| self.is_finished()).await;
    }

    pub(super) async fn until(&self, done: impl Fn() -> bool) {
        loop {
            let changed = self.changed.notified();
            tokio::pin!(changed);
            changed.as_mut().enable();
            if done() {
                return;
            }
            changed.await;
        }
    }
}

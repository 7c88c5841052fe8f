//! Signals from a session's reader to its task. Each fact has one place that a newer one overwrites, so that no client
//! can fill a queue with them.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use cluster::SessionId;
use meerkat_net::socket::Socket;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};

use super::transfer::SessionSnapshot;
use super::{Delivery, Session};

#[derive(Default)]
pub struct SessionControl {
    signals: Mutex<Option<Box<Signals>>>,
    reader: Mutex<Option<Reader>>,
    /// Nobody is connected: the session waits to be resumed.
    hibernating: AtomicBool,
    /// The client says that nobody looks at it (XEP-0352).
    inactive: AtomicBool,
    /// The session's task has finished: queues disposed of, presence sent, table told.
    finished: AtomicBool,
    finish: Notify,
}

/// Signals that the task has not seen yet.
#[derive(Default)]
pub struct Signals {
    /// A connection that takes the session over.
    pub attach: Option<Attach>,
    /// A connection on another node is to take it over.
    pub transfer_out: Option<TransferRequest>,
    /// It goes on there: the session table says so.
    pub moved: bool,
    /// The node goes: the stream ends, and the session waits to be resumed elsewhere.
    pub detach: bool,
    /// A commit is in doubt: the connection is dropped, and the session waits to be resumed.
    pub disconnect: bool,
    /// The connection of this generation broke.
    pub lost: Option<u64>,
    /// `<a h='..'/>`.
    pub acknowledged: Option<u32>,
    /// So many `<r/>` have no answer yet.
    pub answers_due: usize,
    /// `<enable/>` was accepted: these bytes, then numbers.
    pub enable: Option<Enable>,
    /// `<active/>` or `<inactive/>`.
    pub active: Option<bool>,
    /// Bytes to be written in their turn, such as `<failed/>`. At most one at a time: it ends the
    /// stream or answers a request that is not repeated.
    pub bytes: Option<Vec<u8>>,
}

pub struct Attach {
    pub socket: Arc<Socket>,
    pub generation: u64,
    /// The client's `h`, and the id by which it asked unless it has its `<resumed/>` already.
    pub h: u32,
    pub previd: Option<String>,
}

/// Another node asks for the session, as this one.
pub struct TransferRequest {
    pub to: SessionId,
    /// The client's `h`.
    pub h: u32,
    /// The session's snapshot; nothing where it stays.
    pub snapshot: oneshot::Sender<(SessionSnapshot, Vec<Arc<Delivery>>)>,
}

pub struct Enable {
    /// `<enabled/>`, to be written behind everything that came before it.
    pub answer: Vec<u8>,
    /// Seconds for which the session may be resumed; `None`: it may not.
    pub resume_seconds: Option<u32>,
}

/// The reader of the session's connection.
struct Reader {
    generation: u64,
    stop: Arc<Notify>,
}

impl SessionControl {
    pub fn signal(&self, session: &Session, what: impl FnOnce(&mut Signals)) {
        what(self.signals.lock().get_or_insert_default());
        session.wake.notify_one();
    }

    pub fn take(&self) -> Option<Box<Signals>> {
        self.signals.lock().take()
    }

    /// Has somebody said that the connection of this generation is gone, or that another takes its place? (The end
    /// of an earlier one may be told late.)
    pub fn replaces_connection(&self, generation: u64) -> bool {
        let said = self.signals.lock();
        said.as_ref().is_some_and(|said| {
            said.attach.is_some() || said.transfer_out.is_some() || said.lost == Some(generation)
        })
    }

    pub fn is_hibernating(&self) -> bool {
        self.hibernating.load(Ordering::Relaxed)
    }

    pub fn is_inactive(&self) -> bool {
        self.inactive.load(Ordering::Relaxed)
    }

    pub fn set_inactive(&self, inactive: bool) {
        self.inactive.store(inactive, Ordering::Relaxed);
    }

    pub fn set_hibernating(&self, sleeping: bool) {
        self.hibernating.store(sleeping, Ordering::Relaxed);
    }

    /// A reader begins. It stops when it is notified.
    pub fn begin_reader(&self, generation: u64) -> Arc<Notify> {
        let stop = Arc::new(Notify::new());
        let former = self.reader.lock().replace(Reader {
            generation,
            stop: stop.clone(),
        });
        // Two clients that resume the session at once: the second has it.
        if let Some(former) = former {
            former.stop.notify_one();
        }
        stop
    }

    pub fn end_reader(&self, generation: u64) {
        let mut reader = self.reader.lock();
        if reader.as_ref().is_some_and(|r| r.generation == generation) {
            *reader = None;
        }
        drop(reader);
        self.finish.notify_waiters();
    }

    /// The reader of this generation, if it is still the one: a later connection keeps its own.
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

    pub fn stop_reader(&self) {
        if let Some(reader) = &*self.reader.lock() {
            reader.stop.notify_one();
        }
    }

    /// Stops the reader and waits until none is left, nor one of somebody else who waited for the same.
    pub async fn without_reader(&self) {
        self.until(|| {
            self.stop_reader();
            self.reader.lock().is_none()
        })
        .await;
    }

    pub fn finished(&self) {
        self.finished.store(true, Ordering::Release);
        self.finish.notify_waiters();
    }

    /// Waits until the session's task has finished.
    pub async fn until_finished(&self) {
        self.until(|| self.finished.load(Ordering::Acquire)).await;
    }

    async fn until(&self, done: impl Fn() -> bool) {
        loop {
            let changed = self.finish.notified();
            tokio::pin!(changed);
            changed.as_mut().enable();
            if done() {
                return;
            }
            changed.await;
        }
    }
}

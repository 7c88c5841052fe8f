//! The attachment of a replica to its room: a stream of numbered slices in each direction. Every
//! failure is recovered from in the same way: the replica reattaches, sends its report, and
//! receives a snapshot.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use cluster::{Boot, NodeId};
use meerkat_router::Router;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

const SLICE_BYTES: usize = 256 << 10;
/// Maximum number of peer messages queued for a task. Further messages are dropped, which the
/// receiver detects from the gap in slice numbers.
const INBOX_CAPACITY: usize = 8_192;
/// Delay before sending is retried on a link that rejected a slice.
pub const RETRY: Duration = Duration::from_millis(50);

/// Identifies one attachment of a node's replica.
pub type Token = u64;

#[derive(Serialize, Deserialize)]
pub struct Slice<T> {
    pub token: Token,
    pub number: u64,
    pub content: Vec<T>,
}

pub trait EstimateSize {
    fn bytes(&self) -> usize;
}

/// One end of an attachment.
pub struct Link<T> {
    pub node: NodeId,
    pub token: Token,
    /// The boots of this node and of the peer. Peer messages can be lost only when one of them
    /// changes.
    boots: [Option<Boot>; 2],
    sent: u64,
    received: u64,
    unsent: VecDeque<T>,
    pub unsent_bytes: usize,
}

impl<T: EstimateSize> Link<T> {
    pub fn new(node: NodeId, token: Token, router: &Router) -> Link<T> {
        Link {
            node,
            token,
            boots: boots(node, router),
            sent: 0,
            received: 0,
            unsent: VecDeque::new(),
            unsent_bytes: 0,
        }
    }

    /// Returns whether both nodes have been up since the link was created.
    pub fn is_intact(&self, router: &Router) -> bool {
        self.boots == boots(self.node, router)
    }

    /// Accepts the number of a received slice. Returns false if an earlier slice is missing.
    pub fn accept(&mut self, number: u64) -> bool {
        let is_next = self.received == number;
        self.received += u64::from(is_next);
        is_next
    }

    pub fn push(&mut self, item: T) {
        self.unsent_bytes += item.bytes();
        self.unsent.push_back(item);
    }

    pub fn clear(&mut self) {
        self.unsent = VecDeque::new();
        self.unsent_bytes = 0;
    }

    /// Sends the queued items in slices. `send` returns the slice if it cannot be sent yet, and its
    /// items stay queued.
    pub fn flush(&mut self, mut send: impl FnMut(NodeId, Slice<T>) -> Option<Slice<T>>) {
        while !self.unsent.is_empty() {
            let mut content = Vec::new();
            let mut bytes = 0;
            while bytes < SLICE_BYTES
                && let Some(item) = self.unsent.pop_front()
            {
                bytes += item.bytes();
                content.push(item);
            }
            if let Some(refused) = send(
                self.node,
                Slice {
                    token: self.token,
                    number: self.sent,
                    content,
                },
            ) {
                return refused
                    .content
                    .into_iter()
                    .rev()
                    .for_each(|item| self.unsent.push_front(item));
            }
            self.sent += 1;
            self.unsent_bytes -= bytes;
        }
        self.clear();
    }
}

pub fn boot_of(node: NodeId, router: &Router) -> Option<Boot> {
    router
        .cluster()
        .node(node)
        .filter(|record| record.is_up)
        .map(|record| record.boot)
}

fn boots(other: NodeId, router: &Router) -> [Option<Boot>; 2] {
    [router.node(), other].map(|node| boot_of(node, router))
}

/// A task's message queue. Unlike a channel, it holds no allocation while empty.
pub struct Inbox<T> {
    queue: Mutex<Vec<T>>,
    has_cluster_changed: AtomicBool,
    pub wake: Notify,
}

impl<T> Inbox<T> {
    pub fn new() -> Inbox<T> {
        Inbox {
            queue: Mutex::default(),
            has_cluster_changed: AtomicBool::new(false),
            wake: Notify::new(),
        }
    }

    /// Enqueues without checking the limit. For senders that enforce their own.
    pub fn push(&self, mail: T) {
        self.queue.lock().push(mail);
        self.wake.notify_one();
    }

    pub fn try_push(&self, mail: T) {
        if self.queue.lock().len() < INBOX_CAPACITY {
            self.push(mail);
        }
    }

    pub fn take(&self) -> Vec<T> {
        std::mem::take(&mut self.queue.lock())
    }

    pub fn is_empty(&self) -> bool {
        self.queue.lock().is_empty()
    }

    pub fn signal_cluster_change(&self) {
        self.has_cluster_changed.store(true, Ordering::SeqCst);
        self.wake.notify_one();
    }

    pub fn take_cluster_change(&self) -> bool {
        self.has_cluster_changed.swap(false, Ordering::SeqCst)
    }
}

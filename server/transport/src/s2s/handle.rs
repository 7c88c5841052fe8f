//! The handle through which other tasks inspect and control an s2s stream.

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::SetOnce;
use tokio::time::Instant;
use xmpp_core::s2s::dialback::Verdict;
use xmpp_core::s2s::{Pair, Proof};

use super::connect::{PeerVerification, Security};
use crate::exchange::Control;
use crate::exchange::sender::Attachment;

pub struct StreamHandle {
    pub control: Arc<Control>,
    pub is_incoming: bool,
    /// The stream carries stanzas in both directions (XEP-0288).
    pub is_bidi: bool,
    /// Other local domains can be added to the stream by dialback.
    pub can_be_shared: bool,
    pub security: Security,
    pub since: Instant,
    /// Set to the final `h` when the stream has ended.
    pub ended: SetOnce<Option<u32>>,
    pub state: Mutex<StreamState>,
}

#[derive(Default)]
pub struct StreamState {
    /// Bounded by the node's routes and by the verifications that the stream has started.
    pub commands: Vec<Command>,
    pub pairs: Vec<Authenticated>,
    pub confirm: &'static str,
    pub resume_id: Option<String>,
}

#[derive(Clone)]
pub struct Authenticated {
    pub pair: Pair,
    pub proof: Proof,
    pub verification: PeerVerification,
}

pub enum Command {
    /// Sends this route's stanzas. A domain pair that is new to the stream is first authenticated
    /// by dialback.
    Attach(Attachment),
    Verified(Pair, Result<PeerVerification, Verdict>),
}

impl StreamHandle {
    /// Queues a command for the stream's task. A closing stream drops it.
    pub fn send(&self, command: Command) {
        let mut state = self.state.lock();
        if !self.control.is_closing() {
            state.commands.push(command);
            self.control.interrupt();
        }
    }

    pub fn find(&self, pair: &Pair) -> Option<Authenticated> {
        self.state
            .lock()
            .pairs
            .iter()
            .find(|known| known.pair == *pair)
            .cloned()
    }
}

//! A server stream as other tasks see it.

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::SetOnce;
use tokio::time::Instant;
use xmpp_core::s2s::dialback::Verdict;
use xmpp_core::s2s::{Pair, Proof};

use super::connect::{Ground, Security};
use crate::exchange::Control;
use crate::exchange::sender::Attachment;

pub struct StreamHandle {
    pub control: Arc<Control>,
    pub is_incoming: bool,
    /// Stanzas go both ways (XEP-0288).
    pub is_bidi: bool,
    /// Other domains of this server may be claimed on it.
    pub can_be_shared: bool,
    pub security: Security,
    pub since: Instant,
    /// Set when it has ended: its last `h`.
    pub ended: SetOnce<Option<u32>>,
    pub state: Mutex<StreamState>,
}

#[derive(Default)]
pub struct StreamState {
    /// Bounded by the node's routes and by the verifications that the stream has begun.
    pub commands: Vec<Command>,
    pub pairs: Vec<Authenticated>,
    pub confirm: &'static str,
    pub resume_id: Option<String>,
}

#[derive(Clone)]
pub struct Authenticated {
    pub pair: Pair,
    pub proof: Proof,
    pub ground: Ground,
}

pub enum Command {
    /// Send this route's stanzas. A pair that the stream does not have yet is claimed first.
    Attach(Attachment),
    Verified(Pair, Result<Ground, Verdict>),
}

impl StreamHandle {
    /// A stream that is closing drops the command.
    pub fn send(&self, command: Command) {
        let mut state = self.state.lock();
        if !self.control.is_closing() {
            state.commands.push(command);
            self.control.call();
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

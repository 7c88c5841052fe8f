//! Stream Management (XEP-0198): stanza counters, the queue of unacknowledged stanzas, and the
//! protocol elements. The caller owns the socket and the session.

mod elements;
mod id;
mod outgoing;

pub use elements::{
    Enable, Enabled, Resume, failed, parse_a, write_a, write_enabled, write_r, write_resumed,
};
pub use id::SmId;
pub use outgoing::{HandledTooHigh, Outgoing};

/// The count of the peer's stanzas that were handled, reported as `h` (delivery: handled-once).
/// Only messages, presence and IQs count (XEP-0198 section 4).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Incoming {
    handled: u32,
}

impl Incoming {
    /// Creates a counter at zero. Call it when `<enable/>` is received.
    pub fn new() -> Incoming {
        Incoming::default()
    }

    /// Counts one handled stanza. The count wraps from 2^32 - 1 to zero.
    pub fn decided(&mut self) {
        self.handled = self.handled.wrapping_add(1);
    }

    /// Returns the count, modulo 2^32.
    pub fn h(&self) -> u32 {
        self.handled
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_count_wraps() {
        let mut incoming = Incoming {
            handled: u32::MAX - 1,
        };
        incoming.decided();
        assert_eq!(incoming.h(), u32::MAX);
        incoming.decided();
        assert_eq!(incoming.h(), 0);
    }
}

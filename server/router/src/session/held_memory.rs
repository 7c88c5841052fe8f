//! The memory that a session holds for its client, by which an overloaded server chooses the
//! sessions to end (docs/operate/overload.md).

use std::sync::atomic::{AtomicU16, Ordering};

/// The sizes of the buffers that only a session's own tasks can see. The tasks report them before
/// they wait. Sizes are in KiB and saturate, to keep idle sessions small.
#[derive(Default)]
pub struct HeldMemory {
    output: AtomicU16,
    input: AtomicU16,
}

impl HeldMemory {
    /// Records the output that has left the mailbox, but is unwritten or unacknowledged.
    #[inline]
    pub fn set_output(&self, bytes: usize) {
        self.output.store(kibibytes(bytes), Ordering::Relaxed);
    }

    /// Records the input that was read ahead, or does not form a complete stanza yet.
    #[inline]
    pub fn set_input(&self, bytes: usize) {
        self.input.store(kibibytes(bytes), Ordering::Relaxed);
    }

    /// Returns the bytes of output, without the mailbox.
    pub fn output(&self) -> usize {
        usize::from(self.output.load(Ordering::Relaxed)) << 10
    }

    /// Returns the bytes of input.
    pub fn input(&self) -> usize {
        usize::from(self.input.load(Ordering::Relaxed)) << 10
    }
}

#[inline]
fn kibibytes(bytes: usize) -> u16 {
    u16::try_from(bytes >> 10).unwrap_or(u16::MAX)
}

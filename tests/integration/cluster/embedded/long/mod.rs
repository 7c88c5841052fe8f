//! The tests that only the long form runs.

mod disks;
mod flipped_bits;
mod handover;
mod large_copy;
mod reconfiguring;
mod resizing;
mod reverts;

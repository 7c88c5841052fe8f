//! The tests that only the long form runs.

mod s3_direct;
mod s3_faults;

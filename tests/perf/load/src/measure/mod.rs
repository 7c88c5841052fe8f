//! Measurement and reporting.

pub mod histogram;
pub mod meter;
pub mod process;
pub mod report;
pub mod sequence;
mod usage;

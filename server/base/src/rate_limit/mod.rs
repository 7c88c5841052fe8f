//! Rate limiters. They use Tokio's clock, so they follow paused time in tests.

pub mod token_bucket;
pub mod window;

//! The integration tests of this crate. `tests/run` runs each module as a job of its own.

mod links;
#[path = "../../tests/support/rust/seeds.rs"]
mod seeds;
mod simulation;
#[path = "../../tests/support/rust/speed.rs"]
mod speed;
mod timely;

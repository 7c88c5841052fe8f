//! The unit tests of crates that have few. In such a crate, `cargo test` would compile all of it a
//! second time for them. The items that they use are public, and `#[doc(hidden)]`.

mod ctl;
mod doctor;

//! Deterministic cluster simulation, with one file per invariant. Nodes run in one process on an
//! in-memory network. Simulated time advances whenever all tasks are idle.
//!
//! `MEERKAT_SEEDS=1000` runs more seeds than the default; `MEERKAT_SEED=17` runs only that seed. A
//! failing seed is printed, and reproduces the run exactly.

mod compaction;
mod converge;
mod dead_node;
mod joining;
mod leader;
mod members;
mod messages;
mod offline_messages;
mod one_session;
mod quorum;
mod records;
mod replay;
mod restart;
mod reverts;
mod sim;
mod upgrade;

//! Faults of PostgreSQL under a server with sessions and load: real connections of clients on one side, a real
//! database on the other, and something that goes wrong with it.
//!
//! Under load, senders get a temporary error while nothing can be saved, and are served again within seconds once it
//! can. A sender whose commit is in doubt is disconnected and resumes; no session ends. What was acknowledged has arrived,
//! once and in order, and is in its sender's archive; what was refused is nowhere (delivery: saved-first, handled-once,
//! unanswered-commit, never-twice).
//!
//! `MEERKAT_OUTAGE_SECONDS` says how long a database stays away.

mod away;
mod components;
mod conflicts;
mod disk;
mod late;
mod live;
mod load;
mod pair;
mod read_only;
mod rollback;
mod rooms;
mod standby;
mod subscription;

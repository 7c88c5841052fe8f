//! PostgreSQL faults under load, with real client connections and a real database.
//!
//! Senders get a temporary error while nothing can be saved, and are served again within seconds of
//! recovery. A sender whose commit is in doubt is disconnected and resumes; no session ends. Every
//! acknowledged message arrives once and in order, and is in its sender's archive. No rejected
//! message is delivered or archived (delivery: saved-first, handled-once, unanswered-commit,
//! never-twice).
//!
//! `MEERKAT_OUTAGE_SECONDS` sets the duration of an outage.

mod live;
mod load;
mod long;
mod pair;
mod read_only;
mod unavailable;

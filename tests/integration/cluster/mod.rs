//! Several real servers, on PostgreSQL or replicated SQLite: forming a cluster and leaving it
//! (docs/operate/cluster.md).

mod collector;
mod departures;
mod embedded;
mod failover;
mod leaving;
mod long;
mod lost_disks;
mod operator;
mod restored;
mod traces;

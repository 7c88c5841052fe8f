//! Several real servers, on PostgreSQL or replicated SQLite: forming a cluster and leaving it
//! (docs/operate/cluster.md).

mod backup;
mod collector;
mod cookie;
mod departures;
mod directories;
mod embedded;
mod failover;
mod joining;
mod leaving;
mod lost_disks;
mod operator;
mod refused;
mod restarts;
mod restored;
mod resumption;
mod strangers;
mod traces;

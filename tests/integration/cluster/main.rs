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
mod process_cluster;
mod refused;
mod restored;
mod resumption;
mod traces;

#[path = "../meerkatctl/client.rs"]
#[allow(dead_code, reason = "shared with another test suite")]
mod client;
#[path = "../meerkatctl/findings.rs"]
mod findings;
#[path = "../meerkatctl/http.rs"]
mod http;
#[path = "../meerkatctl/server.rs"]
#[allow(dead_code, reason = "shared with another test suite")]
mod server;

//! The operator's tool against a running server, both the real binaries (docs/meerkatctl.md;
//! docs/meerkatctl.md).

mod accounts;
mod archives;
mod backup;
mod buckets;
mod client;
mod cold;
mod database;
mod doctor;
mod doctor_features;
mod first_run;
mod import;
mod lifecycle;
mod old_clients;
mod reload;
mod reports;
mod rooms;
mod rosters;
mod server;
mod sessions;
mod socket;
mod stanzas;
mod uploads;
mod usage;

//! The tests that only the long form runs.

mod backup_stream;
mod buckets;
mod cold;
mod database;
mod doctor_features;
mod rooms;
mod stanzas;
mod store_choice;

//! The event stream of a real server with a real Apache Kafka: the events that a consumer receives,
//! also when the broker, the server or both are killed.

#[allow(
    dead_code,
    reason = "shared with the tests of meerkatctl, which use all of it"
)]
#[path = "../meerkatctl/client.rs"]
mod client;
mod conversation;
mod fixture;
mod full;
mod kill;
mod logins;
mod msk;
mod secure;
#[allow(
    dead_code,
    reason = "shared with the tests of meerkatctl, which use all of it"
)]
#[path = "../meerkatctl/server.rs"]
mod server;
mod webhooks;

//! The event stream of a real server with a real Apache Kafka: the events that a consumer receives,
//! also when the broker, the server or both are killed.

mod conversation;
mod fixture;
mod full;
mod kill;
mod logins;
mod msk;
mod removal;
mod secure;
mod webhooks;

//! The event stream of a real server with a real Apache Kafka: the events that a consumer receives,
//! also when the broker, the server or both are killed.

mod conversation;
mod fixture;
mod full;
mod long;
mod msk;
mod webhooks;

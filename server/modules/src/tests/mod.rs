//! Tests of the router and the services that need a whole server with its modules.

mod accounts;
mod federation;
mod message;
mod peers;

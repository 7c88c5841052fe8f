//! Tests of the router and the services that need a whole server with its modules.

mod accounts;
mod app_start;
mod commit;
mod federation;
mod full_disk;
mod message;
mod peers;

//! HTTP File Upload over real connections (XEP-0363 sections 6 to 9): which requests are rejected,
//! and how files are served.

mod bounds;
mod client;
mod fixture;
mod get;
mod long;
mod nodes;
mod put;
mod s3;
mod s3_pages;
mod tls;

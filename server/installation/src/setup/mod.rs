//! The planning part of `meerkatctl setup`: the configuration and the DNS records of a real domain.
//!
//! The interaction with the operator and with the server is in `ctl/setup`.

mod addresses;
mod audience;
mod config_file;
mod error;
mod machine;
mod network;
mod plan;
mod reachability;
mod records;
mod storage;
mod web_ports;
mod web_server;

use std::net::IpAddr;
use std::path::PathBuf;

use crate::paths::ConfigArgs;
pub use addresses::Addresses;
pub use audience::Audience;
pub use error::SetupError;
pub use machine::{Machine, is_turn_port_taken};
pub use network::Network;
pub use plan::Plan;
pub use reachability::Reachability;
pub use records::{Record, ports, records, udp_ports};
pub use web_ports::HttpsFallback;
pub use web_server::{Forwarding, WebServer};

#[derive(clap::Args)]
pub struct Options {
    /// The domain of the accounts: example.org for juliet@example.org
    pub domain: String,
    /// Whom the server is for [default: ask on a terminal; otherwise a group of all users, and the default limits]
    #[arg(long = "for", value_name = "WHOM")]
    pub audience: Option<Audience>,
    /// This machine's host name, if the domain itself points to a separate web site [default: the
    /// domain]
    #[arg(long, value_name = "NAME")]
    pub host: Option<String>,
    /// The user name of the first administrator [default: admin]
    #[arg(long, value_name = "NAME")]
    pub admin: Option<String>,
    /// Do not create the group in which the users that you create or invite are each other's contacts, as for a public server
    #[arg(long)]
    pub no_group: bool,
    /// Do not enable the built-in STUN and TURN server for calls
    #[arg(long)]
    pub no_turn: bool,
    /// The contact email address for the CA
    #[arg(long, value_name = "ADDRESS")]
    pub email: Option<String>,
    /// Accept the CA's terms of service without a prompt
    #[arg(long)]
    pub accept_terms: bool,
    /// A public IP address of this machine; repeat it for IPv4 and IPv6 [default: detected]
    #[arg(long, value_name = "IP")]
    pub address: Vec<IpAddr>,
    /// The local port that receives ACME challenges, if a web server or NAT forwards them from port
    /// 80 [default: 80]
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..), conflicts_with = "dns_hook")]
    pub http_port: Option<u16>,
    /// The port of the web site and of uploads [default: 443 if it is free, otherwise 5443]
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..), conflicts_with = "behind_proxy")]
    pub https_port: Option<u16>,
    /// Leave ports 80 and 443 to a web server that forwards requests, print its configuration, and make links point to it
    #[arg(long)]
    pub behind_proxy: bool,
    /// Validate with DNS-01 through this web service (lego's httpreq protocol) instead of on port
    /// 80
    #[arg(
        long,
        value_name = "URL",
        env = "MEERKAT__TLS__ACME__DNS_HOOK",
        hide_env_values = true
    )]
    pub dns_hook: Option<String>,
    /// How long to wait for the DNS records and the certificate
    #[arg(long, value_name = "SECONDS", default_value_t = 1800, value_parser = clap::value_parser!(u64).range(..=604_800))]
    pub timeout: u64,
    /// The ACME directory of the CA [default: Let's Encrypt]
    #[arg(long, value_name = "URL", env = "MEERKAT__TLS__ACME__DIRECTORY")]
    pub acme_directory: Option<String>,
    /// The CA certificates that verify the ACME directory, in PEM format [default: the system's]
    #[arg(long, value_name = "FILE", env = "MEERKAT__TLS__ACME__CA")]
    pub acme_ca: Option<PathBuf>,
    /// The key ID for external account binding, if the CA requires it
    #[arg(
        long,
        value_name = "ID",
        env = "MEERKAT__TLS__ACME__EAB_KEY_ID",
        requires = "eab_hmac_key"
    )]
    pub eab_key_id: Option<String>,
    /// The HMAC key for external account binding
    #[arg(
        long,
        value_name = "KEY",
        env = "MEERKAT__TLS__ACME__EAB_HMAC_KEY",
        hide_env_values = true,
        allow_hyphen_values = true,
        requires = "eab_key_id"
    )]
    pub eab_hmac_key: Option<String>,
    #[command(flatten)]
    pub place: ConfigArgs,
}

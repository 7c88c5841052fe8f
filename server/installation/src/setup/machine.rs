//! The state of the machine and its server, and the ports that this server can use.

use std::io;
use std::net::{IpAddr, Ipv4Addr, TcpListener, UdpSocket};
use std::path::{Path, PathBuf};

use meerkat_config::{MainStore, Turn};

/// The state before setup. The fields about the server are empty if it is not running.
pub struct Machine {
    /// Whether systemd runs the server.
    pub has_unit: bool,
    pub pid: Option<u32>,
    pub data_dir: Option<PathBuf>,
    pub store: Option<MainStore>,
    /// The server's client and HTTP ports, which it releases when it restarts.
    pub own_ports: Vec<u16>,
    /// The HTTPS port of a domain that already has accounts. Their links contain it.
    pub established_https_port: Option<u16>,
    /// Whether the built-in TURN server is wanted, and its port is available.
    pub with_turn: bool,
}

impl Machine {
    /// Returns the error with which the server would fail to listen on a port.
    pub(super) fn check_port(&self, ip: IpAddr, port: u16) -> io::Result<()> {
        if self.own_ports.contains(&port) {
            return Ok(());
        }
        let first = if ip.is_unspecified() {
            Ipv4Addr::UNSPECIFIED.into()
        } else {
            ip
        };
        TcpListener::bind((first, port))?;
        // A web server may listen on IPv6 only. The machine may also have no IPv6.
        if let Err(error) = TcpListener::bind((ip, port))
            && error.kind() == io::ErrorKind::AddrInUse
        {
            return Err(error);
        }
        match self.pid.and_then(|pid| may_bind(pid, port)) {
            Some(false) => Err(io::ErrorKind::PermissionDenied.into()),
            _ => Ok(()),
        }
    }

    pub(super) fn is_port_taken(&self, ip: IpAddr, port: u16) -> bool {
        (self.check_port(ip, port)).is_err_and(|error| error.kind() == io::ErrorKind::AddrInUse)
    }
}

/// Returns whether a program has the TURN port, as coturn does beside a former XMPP server.
pub fn is_turn_port_taken() -> bool {
    let defaults = meerkat_config::parse("", Path::new("defaults"), &meerkat_config::environment());
    let turn = defaults.map_or_else(|_| Turn::default(), |config| config.modules.turn);
    let any = Ipv4Addr::UNSPECIFIED.into();
    let address = (
        if turn.ip.is_unspecified() {
            any
        } else {
            turn.ip
        },
        turn.port,
    );
    let errors = [
        UdpSocket::bind(address).err(),
        TcpListener::bind(address).err(),
    ];
    (errors.iter().flatten()).any(|error| error.kind() == io::ErrorKind::AddrInUse)
}

/// Returns whether process `pid` may bind `port`. Setup may run as root while the server lacks
/// CAP_NET_BIND_SERVICE (capabilities(7)).
fn may_bind(pid: u32, port: u16) -> Option<bool> {
    const NET_BIND_SERVICE: u64 = 1 << 10;
    let first_unprivileged =
        std::fs::read_to_string("/proc/sys/net/ipv4/ip_unprivileged_port_start").ok()?;
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let capabilities = status
        .lines()
        .find_map(|line| line.strip_prefix("CapEff:"))?;
    let has_capability = u64::from_str_radix(capabilities.trim(), 16).ok()? & NET_BIND_SERVICE != 0;
    Some(has_capability || port >= first_unprivileged.trim().parse().ok()?)
}

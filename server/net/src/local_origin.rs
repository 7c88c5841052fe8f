//! The origin of a web page that a browser loaded from its own machine.

use std::fmt;

/// A plain HTTP origin on the client's own machine. It is small because every session has room for
/// one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LocalOrigin {
    /// An index into [`LOCAL_HOSTS`].
    host: u8,
    /// The port as the client sees it. A container's port may be published under another number.
    port: u16,
}

const LOCAL_HOSTS: [&str; 3] = ["localhost", "127.0.0.1", "[::1]"];

impl LocalOrigin {
    /// Returns `None` unless the host is `localhost`, `127.0.0.1` or `[::1]`.
    pub fn new(host: &str, port: Option<u16>) -> Option<LocalOrigin> {
        let host = LOCAL_HOSTS
            .iter()
            .position(|local| local.eq_ignore_ascii_case(host))?;
        Some(LocalOrigin {
            host: host as u8,
            port: port.unwrap_or(80),
        })
    }
}

impl fmt::Display for LocalOrigin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "http://{}:{}",
            LOCAL_HOSTS[usize::from(self.host)],
            self.port
        )
    }
}

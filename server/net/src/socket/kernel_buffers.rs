//! The kernel's buffers of a connection. Version 2 of cgroups charges them to the process, and a
//! peer that does not read can fill several megabytes.
//!
//! All of these operations are best effort, and do nothing on a transport without a TCP socket.

use std::time::Duration;

use socket2::SockRef;
use tokio::net::TcpStream;

use super::Socket;

impl Socket {
    /// Returns the number of received bytes that have not been read yet.
    pub fn unread_bytes(&self) -> usize {
        let unread = self.tcp().map(rustix::io::ioctl_fionread);
        unread.and_then(Result::ok).unwrap_or(0) as usize
    }

    /// Makes writes block while the kernel holds `bytes` that it has not sent. `None` restores the
    /// system's default.
    pub fn limit_unsent_bytes(&self, bytes: Option<u32>) {
        #[cfg(target_os = "linux")]
        if let Some(stream) = self.tcp() {
            let _ = SockRef::from(stream).set_tcp_notsent_lowat(bytes.unwrap_or(0));
        }
    }

    /// Makes the kernel reset the connection and discard its buffers if the peer takes no data for
    /// `timeout`, even after the socket has been closed.
    pub fn discard_unsent_after(&self, timeout: Duration) {
        #[cfg(target_os = "linux")]
        if let Some(stream) = self.tcp() {
            let _ = SockRef::from(stream).set_tcp_user_timeout(Some(timeout));
        }
    }

    /// Makes the kernel reset the connection and discard its buffers when the socket is dropped,
    /// whatever the peer does.
    pub fn discard_unsent_on_drop(&self) {
        if let Some(stream) = self.tcp() {
            let _ = SockRef::from(stream).set_linger(Some(Duration::ZERO));
        }
    }

    fn tcp(&self) -> Option<&TcpStream> {
        match self {
            Socket::Plain(stream) | Socket::Tls(stream, _) => Some(stream),
            Socket::WebSocket(web) => web.inner.tcp(),
            Socket::Bosh(_) | Socket::Memory(_) | Socket::Closed => None,
        }
    }
}

//! The behavior of a session's reader and task near the memory budget (docs/operate/overload.md).

use std::time::Duration;

use meerkat_net::socket::Socket;
use meerkat_router::session::End;
use tokio::time::timeout;

use super::reader::Reader;
use super::task::SessionTask;

/// The unsent data that the kernel may hold for a connection under memory pressure. Further output
/// stays in the session, where it is visible and can be shed.
pub(super) const UNSENT_BYTES: u32 = 32 * 1024;
/// The most unread input that counts against a session, so that one fast sender does not rank
/// before the slow readers to which it sends.
const MAX_COUNTED_UNREAD_BYTES: usize = 128 * 1024;
/// Timeout for the last writes of a session that is shed. Its memory is freed only afterwards.
pub(super) const SHED_WRITE_TIMEOUT: Duration = Duration::from_millis(50);
/// How long the kernel keeps the output of a shed session for a client that does not read it.
const DISCARD_UNSENT_AFTER: Duration = Duration::from_secs(30);

impl Reader {
    /// Pauses after a read of `bytes` in the critical stage. `queued` is the size of the input
    /// that was read ahead. Returns false if the session was shed.
    pub(super) async fn throttle(&self, bytes: usize, queued: usize) -> bool {
        let unread = self.socket.unread_bytes().min(MAX_COUNTED_UNREAD_BYTES);
        self.session
            .held
            .set_input(self.scanner.memory() + queued + unread);
        tokio::select! {
            () = self.router.memory_pressure().throttle(bytes) => {}
            // Keep the request for the point at which the reader normally stops.
            () = self.stop.notified() => self.stop.notify_one(),
        }
        self.session.ended() != Some(End::Overloaded)
    }
}

impl SessionTask {
    /// Reports the unacknowledged output, and `unwritten` further bytes.
    #[inline]
    pub(super) fn report_held_output(&self, unwritten: usize) {
        let unacknowledged = self.unacknowledged.as_ref().map_or(0, |u| u.queue.bytes());
        self.session.held.set_output(unacknowledged + unwritten);
    }

    /// Prepares the socket of a shed session for its last writes.
    pub(super) fn prepare_to_shed(&self, socket: &Socket) {
        socket.limit_unsent_bytes(None);
        // Without stream management, written messages count as delivered, so the kernel must keep
        // trying to send them.
        if self.unacknowledged.is_some() {
            socket.discard_unsent_after(DISCARD_UNSENT_AFTER);
            // The memory monitor expects these buffers to be freed once the reader has lingered.
            // A client that reads slowly could put off the timeout indefinitely.
            if self.router.memory_pressure().counts_socket_buffers() {
                socket.discard_unsent_on_drop();
            }
        }
    }

    /// Tries to complete the stalled write of a shed session, so that a stream error can follow it.
    pub(super) async fn complete_last_write(&self, socket: &Socket, rest: &[u8]) -> bool {
        self.prepare_to_shed(socket);
        let written = timeout(SHED_WRITE_TIMEOUT, socket.write_all(rest)).await;
        matches!(written, Ok(Ok(())))
    }
}

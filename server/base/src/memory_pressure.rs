//! How close the process is to its memory budget (docs/operate/overload.md). The node's memory
//! monitor sets the stage, and the code that takes in new work reads it.

use std::pin::pin;
use std::sync::atomic::{AtomicBool, AtomicU8, Ordering};
use std::time::Duration;

use strum::{IntoStaticStr, VariantArray};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

/// The size of one read from a client in the critical stage.
pub const THROTTLED_READ_BYTES: usize = 1024;
/// Smaller amounts are never delayed, so that acknowledgements, pings and short messages pass.
pub const UNTHROTTLED_BYTES: usize = 512;
/// The rate to which each source of data is slowed in the critical stage.
const THROTTLED_BYTES_PER_SECOND: u64 = 4096;
/// The longest delay for one piece of data.
const MAX_THROTTLE: Duration = Duration::from_secs(2);
/// The time that a refused connection has to complete its TLS handshake and send a stream header,
/// without which it cannot be sent a stream error.
pub const REFUSAL_GRACE: Duration = Duration::from_secs(3);

/// The load that the server is shedding. Each stage includes the earlier ones.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray,
)]
#[strum(serialize_all = "kebab-case")]
pub enum OverloadStage {
    /// Nothing is shed.
    #[default]
    Normal,
    /// Caches are dropped.
    Caches,
    /// Hibernating sessions are ended.
    Hibernating,
    /// New logins are refused.
    Logins,
    /// Input is throttled, and the sessions that hold the most memory are ended.
    Critical,
}

impl OverloadStage {
    /// All stages, in ascending order.
    pub const ALL: [OverloadStage; 5] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the stage's name in logs and in `meerkatctl status`.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// The current [`OverloadStage`]. Reading it costs one relaxed load.
#[derive(Debug, Default)]
pub struct MemoryPressure {
    stage: AtomicU8,
    counts_socket_buffers: AtomicBool,
    changed: Notify,
}

impl MemoryPressure {
    /// Returns the current stage.
    pub fn stage(&self) -> OverloadStage {
        OverloadStage::ALL[usize::from(self.stage.load(Ordering::Relaxed))]
    }

    /// Sets the stage, and wakes the tasks that wait for a change.
    pub fn set_stage(&self, stage: OverloadStage) {
        if self.stage.swap(stage as u8, Ordering::SeqCst) != stage as u8 {
            self.changed.notify_waiters();
        }
    }

    /// Returns whether the kernel's socket buffers count against the budget.
    pub fn counts_socket_buffers(&self) -> bool {
        self.counts_socket_buffers.load(Ordering::Relaxed)
    }

    /// Records whether the kernel's socket buffers count against the budget.
    pub fn set_counts_socket_buffers(&self, counts: bool) {
        self.counts_socket_buffers.store(counts, Ordering::Relaxed);
    }

    /// Returns whether the server is shedding any load.
    #[inline]
    pub fn is_raised(&self) -> bool {
        self.has_reached(OverloadStage::Caches)
    }

    /// Returns whether new logins are refused.
    #[inline]
    pub fn refuses_logins(&self) -> bool {
        self.has_reached(OverloadStage::Logins)
    }

    /// Returns whether input must be throttled.
    #[inline]
    pub fn is_critical(&self) -> bool {
        self.has_reached(OverloadStage::Critical)
    }

    /// Waits until `condition` holds, such as [`MemoryPressure::is_critical`].
    pub async fn until(&self, condition: impl Fn(&MemoryPressure) -> bool) {
        loop {
            let mut changed = pin!(self.changed.notified());
            // Register before checking, so that no change is missed.
            changed.as_mut().enable();
            if condition(self) {
                return;
            }
            changed.await;
        }
    }

    /// Resolves when a connection that has not logged in must be closed. If logins are already
    /// refused, the connection first gets [`REFUSAL_GRACE`].
    pub async fn until_login_is_cut_off(&self) {
        if self.refuses_logins() {
            sleep(REFUSAL_GRACE).await;
        }
        self.until(MemoryPressure::refuses_logins).await;
    }

    /// Delays a caller that has just taken `bytes` into memory, while the stage is critical.
    pub async fn throttle(&self, bytes: usize) {
        if self.is_critical() && bytes >= UNTHROTTLED_BYTES {
            let delay = Duration::from_millis(bytes as u64 * 1000 / THROTTLED_BYTES_PER_SECOND);
            let relieved = self.until(|pressure| !pressure.is_critical());
            let _ = timeout(delay.min(MAX_THROTTLE), relieved).await;
        }
    }

    #[inline]
    fn has_reached(&self, stage: OverloadStage) -> bool {
        self.stage.load(Ordering::Relaxed) >= stage as u8
    }
}

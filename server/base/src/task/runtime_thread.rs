//! A thread with a runtime of its own, for work that must neither wait for other load nor delay it.

use tokio::runtime::{Builder, Handle, RuntimeFlavor};
use tokio::sync::oneshot;

/// A running thread. Dropping this stops it, and cancels its tasks.
pub struct RuntimeThread {
    /// The thread's runtime.
    pub handle: Handle,
    _stop: Option<oneshot::Sender<()>>,
}

impl RuntimeThread {
    /// Starts the thread. A simulation gets its current runtime, whose clock it controls.
    pub fn start(name: &str) -> std::io::Result<RuntimeThread> {
        let handle = Handle::current();
        if handle.runtime_flavor() == RuntimeFlavor::CurrentThread {
            return Ok(RuntimeThread {
                handle,
                _stop: None,
            });
        }
        let runtime = Builder::new_current_thread().enable_all().build()?;
        let handle = runtime.handle().clone();
        let (stop, stopped) = oneshot::channel();
        std::thread::Builder::new()
            .name(name.to_owned())
            .spawn(move || {
                let _ = runtime.block_on(stopped);
                runtime.shutdown_background();
            })?;
        Ok(RuntimeThread {
            handle,
            _stop: Some(stop),
        })
    }
}

//! A progress bar on standard error, shown only on a terminal.

use std::io::{self, IsTerminal, Write};
use std::time::{Duration, Instant};

const WIDTH: usize = 30;

/// A progress bar with an estimate of the remaining time.
pub struct Bar {
    all: usize,
    done: usize,
    began: Instant,
}

impl Bar {
    /// Creates a bar that is full when `advance` has counted up to `all`. Returns `None` if
    /// standard error is not a terminal.
    pub fn on_terminal(all: usize) -> Option<Bar> {
        io::stderr().is_terminal().then(|| Bar {
            all,
            done: 0,
            began: Instant::now(),
        })
    }

    /// Advances the bar by `by`, and shows `what` as the total so far.
    pub fn advance(&mut self, by: usize, what: &str) {
        self.done += by;
        let line = line(self.done, self.all, self.began.elapsed(), what);
        // Wrapping is off for this line, because `\r` returns only to the start of the last row.
        // The remainder of a longer previous line is erased.
        show(&format!("\r\x1b[?7l{line}\x1b[K\x1b[?7h"));
    }
}

/// Erases the bar, so that later output starts on a clean line.
impl Drop for Bar {
    fn drop(&mut self) {
        show("\r\x1b[K");
    }
}

/// Writes progress to standard error. Unlike `eprint!`, it does not abort the command if the
/// terminal or pipe is closed.
pub fn show(text: &str) {
    let _ = io::stderr().write_all(text.as_bytes());
}

/// Formats a bar with its estimate, or only `what` if the total is unknown (0).
pub fn line(done: usize, all: usize, elapsed: Duration, what: &str) -> String {
    if all == 0 {
        return format!("{what} ...");
    }
    let done = done.min(all);
    let full = WIDTH * done / all;
    let bar = format!(
        "[{}{}] {:3} %  {what}",
        "#".repeat(full),
        " ".repeat(WIDTH - full),
        100 * done / all
    );
    // It is too early for a useful estimate.
    if done == 0 || elapsed < Duration::from_secs(1) {
        return bar;
    }
    match elapsed.as_secs_f64() * (all - done) as f64 / done as f64 {
        0.0 => bar,
        seconds if seconds < 120.0 => format!("{bar}, {} s left", seconds.ceil()),
        seconds => format!("{bar}, {} min left", (seconds / 60.0).ceil()),
    }
}

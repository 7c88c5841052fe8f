//! Progress on standard error.

use std::io::{self, Write};
use std::time::{Duration, Instant};

use indicatif::{HumanDuration, ProgressBar, ProgressStyle};
use meerkat_import::ImportProgress;

const LINE_INTERVAL: Duration = Duration::from_secs(5);

/// Creates a bar, which is drawn only on a terminal and erased when it is dropped. A `total` of 0
/// stands for an unknown number.
pub fn bar(total: u64) -> ProgressBar {
    let template = match total {
        0 => "{msg} ...",
        _ => "[{bar:30}] {percent:>3} %  {msg}, {eta} left",
    };
    let style = ProgressStyle::with_template(template).expect("a valid template");
    ProgressBar::new(total).with_style(style.progress_chars("# "))
}

/// The progress of a long job: a bar on a terminal, and periodic lines otherwise.
pub struct Progress {
    bar: ProgressBar,
    step: &'static str,
    last_line: Instant,
}

impl Progress {
    pub fn new(step: &'static str, total: u64) -> Progress {
        let bar = bar(total);
        bar.set_message(step);
        let last_line = Instant::now();
        Progress {
            bar,
            step,
            last_line,
        }
    }

    pub fn show(&mut self, done: u64, what: String) {
        self.bar.set_position(done);
        if self.bar.is_hidden() && self.last_line.elapsed() >= LINE_INTERVAL {
            self.last_line = Instant::now();
            let left = HumanDuration(self.bar.eta());
            let line = match self
                .bar
                .length()
                .and_then(|total| (100 * done).checked_div(total))
            {
                Some(percent) => format!("{:3} %  {what}, {left:#} left", percent.min(100)),
                None => format!("{what} ..."),
            };
            // Unlike `eprintln!`, this does not abort the job if the pipe is closed.
            let _ = writeln!(io::stderr(), "{line}");
        }
        self.bar.set_message(what);
    }
}

impl ImportProgress for Progress {
    fn begin(&mut self, step: &'static str, total: u64) {
        self.bar.finish_and_clear();
        *self = Progress {
            last_line: self.last_line,
            ..Progress::new(step, total)
        };
    }

    fn advance(&mut self, units: u64) {
        let done = self.bar.position() + units;
        self.show(done, format!("{done} {}", self.step));
    }
}

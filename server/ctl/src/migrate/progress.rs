//! The progress of an import on standard error: a bar on a terminal, and periodic lines otherwise.

use std::time::{Duration, Instant};

use meerkat_import::ImportProgress;

use crate::progress_bar::{Bar, line, show};

const BAR_INTERVAL: Duration = Duration::from_millis(100);
const LINE_INTERVAL: Duration = Duration::from_secs(5);

pub struct StepProgress {
    step: &'static str,
    total: usize,
    done: usize,
    /// The value of `done` that the bar shows.
    drawn: usize,
    began: Instant,
    last_output: Instant,
    bar: Option<Bar>,
}

impl StepProgress {
    pub fn new() -> StepProgress {
        StepProgress {
            step: "",
            total: 0,
            done: 0,
            drawn: 0,
            began: Instant::now(),
            last_output: Instant::now(),
            bar: None,
        }
    }
}

impl ImportProgress for StepProgress {
    fn begin(&mut self, step: &'static str, total: u64) {
        *self = StepProgress {
            step,
            total: total as usize,
            last_output: self.last_output,
            bar: Bar::on_terminal(total as usize),
            ..StepProgress::new()
        };
        if let Some(bar) = &mut self.bar {
            bar.advance(0, step);
        }
    }

    fn advance(&mut self, units: u64) {
        self.done += units as usize;
        let interval = self.bar.as_ref().map_or(LINE_INTERVAL, |_| BAR_INTERVAL);
        if self.last_output.elapsed() < interval {
            return;
        }
        let text = format!("{} {}", self.done, self.step);
        match &mut self.bar {
            Some(bar) => bar.advance(self.done - self.drawn, &text),
            None => show(&(line(self.done, self.total, self.began.elapsed(), &text) + "\n")),
        }
        (self.drawn, self.last_output) = (self.done, Instant::now());
    }
}

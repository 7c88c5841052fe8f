//! The latest log lines of this process, for `meerkatctl server logs` and the console.
//!
//! These lines leave the machine. The levels `debug` and `trace` and the lines of libraries can
//! contain stanzas or credentials, so they are never kept.

use std::collections::VecDeque;
use std::fmt::{self, Write};
use std::sync::Arc;

use meerkat_base::time::{Clock, Millis};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

use super::addresses::{self, AddressPolicy};
use super::filter::is_own;

/// The target of audit records. They have their own log, and a backend's sends would displace all
/// other lines within a second.
pub const AUDIT_TARGET: &str = "server::admin::audit::record";
const LINES_PER_SEVERITY: usize = 1_000;
const LINE_MAX_BYTES: usize = 1_024;
/// The last character of a line that was too long.
const TRUNCATED: char = '…';

/// One queue for each [`Severity`], so that routine lines do not displace errors. It is global, as
/// the subscriber is.
static LINES: Mutex<[VecDeque<Arc<LogLine>>; 3]> = Mutex::new([const { VecDeque::new() }; 3]);

/// The levels that are kept, the most severe first.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// The level `error`.
    Error,
    /// The level `warn`.
    Warning,
    /// The level `info`.
    Info,
}

/// One log event.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct LogLine {
    /// The time of the event.
    pub time: Millis,
    /// Its level.
    pub severity: Severity,
    /// The module that logged it.
    pub target: String,
    /// The message, followed by the fields as `name=value`.
    pub message: String,
}

/// A selection of lines.
#[derive(Debug, Serialize, Deserialize)]
pub struct LogQuery {
    /// The least severe level.
    pub severity: Severity,
    /// A text that the message or the target must contain, ignoring case.
    pub text: String,
    /// The maximum number of lines.
    pub limit: usize,
}

/// Returns the selected lines, newest first.
pub fn read(query: &LogQuery) -> Vec<LogLine> {
    let queues = LINES.lock()[..=query.severity as usize].to_vec();
    let mut lines: Vec<_> = queues.into_iter().flatten().collect();
    lines.sort_by_key(|line| line.time);
    let text = query.text.to_lowercase();
    lines
        .into_iter()
        .rev()
        .filter(|line| line.target.contains(&text) || line.message.to_lowercase().contains(&text))
        .take(query.limit)
        .map(Arc::unwrap_or_clone)
        .collect()
}

/// Removes the addresses that the policy hides from the lines that were kept before it applied.
pub(super) fn redact_kept(policy: &AddressPolicy) {
    for line in LINES.lock().iter_mut().flatten() {
        if policy.hides_in(&line.target) {
            Arc::make_mut(line).redact();
        }
    }
}

impl LogLine {
    fn redact(&mut self) {
        let truncated = self.message.strip_suffix(TRUNCATED);
        let redacted = addresses::redact(truncated.unwrap_or(&self.message).as_bytes());
        let mut message = String::from_utf8_lossy(&redacted).into_owned();
        if truncated.is_some() {
            // The truncation may have left the start of an address.
            message.truncate(message.trim_end_matches(addresses::is_address_char).len());
            message.push(TRUNCATED);
        }
        self.message = message;
    }
}

/// The layer that keeps the lines.
#[derive(Default)]
pub(super) struct RecentLines(pub(super) AddressPolicy);

impl<S: Subscriber> Layer<S> for RecentLines {
    fn on_event(&self, event: &Event<'_>, _: Context<'_, S>) {
        let severity = match *event.metadata().level() {
            Level::ERROR => Severity::Error,
            Level::WARN => Severity::Warning,
            Level::INFO => Severity::Info,
            _ => return,
        };
        let target = event.metadata().target();
        if !is_own(target) || target == AUDIT_TARGET {
            return;
        }
        let mut message = LineWriter::default();
        event.record(&mut message);
        let mut line = LogLine {
            time: Clock::System.now(),
            severity,
            target: target.to_owned(),
            message: message.text,
        };
        if self.0.hides_in(target) {
            line.redact();
        }
        let queue = &mut LINES.lock()[severity as usize];
        if queue.len() == LINES_PER_SEVERITY {
            queue.pop_front();
        }
        queue.push_back(Arc::new(line));
    }
}

/// Formats the fields of an event, up to [`LINE_MAX_BYTES`].
#[derive(Default)]
struct LineWriter {
    text: String,
    is_full: bool,
}

impl Visit for LineWriter {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        // The macros of `tracing` record the message first.
        let _ = match field.name() {
            "message" => write!(self, "{value:?}"),
            name => write!(self, " {name}={value:?}"),
        };
    }
}

impl Write for LineWriter {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        if !self.is_full {
            let end = text.floor_char_boundary(LINE_MAX_BYTES - self.text.len());
            self.text.push_str(&text[..end]);
            self.is_full = end < text.len();
            self.text.extend(self.is_full.then_some(TRUNCATED));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::Registry;
    use tracing_subscriber::layer::SubscriberExt;

    use super::*;

    #[test]
    fn the_buffer_is_bounded_and_keeps_only_safe_lines() {
        tracing::subscriber::with_default(Registry::default().with(RecentLines::default()), || {
            tracing::error!(detail = "é".repeat(LINE_MAX_BYTES), "sample");
            for number in 0..=LINES_PER_SEVERITY {
                tracing::warn!(number, "sample");
            }
            tracing::debug!("sample of a stanza");
            tracing::error!(target: "aws_config", "sample of a token");
        });
        let find = |text: &str| {
            read(&LogQuery {
                severity: Severity::Info,
                text: text.to_owned(),
                limit: usize::MAX,
            })
        };
        assert!(find("sample of").is_empty());
        assert!(find("sample number=0").is_empty());
        assert_eq!(find("SAMPLE number=").len(), LINES_PER_SEVERITY);
        let error = &find("sample detail")[0].message;
        assert!(error.strip_suffix('…').unwrap().len() <= LINE_MAX_BYTES);
    }
}

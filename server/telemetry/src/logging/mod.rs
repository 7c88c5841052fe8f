//! Logging to standard output, as text or JSON, with a level that can be changed at run time.
//!
//! Meerkat's own code logs at the configured level. Libraries log only warnings and errors unless a
//! filter names them, because some of them log payloads at lower levels.

mod addresses;
mod filter;
pub mod recent;

use std::io::{self, IsTerminal};

use meerkat_config::{General, LogFilter, LogFormat, LogLevel};
use parking_lot::Mutex;
use tracing_subscriber::fmt::{self, MakeWriter};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::registry::Registry;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{Layer, reload};

use addresses::{AddressPolicy, RedactedOutput};
use filter::TargetFilter;

/// The handle that changes log levels at run time. It is shared by reference.
#[derive(Debug)]
pub struct Logging {
    handle: reload::Handle<TargetFilter, Registry>,
    levels: Mutex<LogLevels>,
    addresses: AddressPolicy,
}

#[derive(Debug, Clone)]
struct LogLevels {
    level: LogLevel,
    filters: Vec<LogFilter>,
}

/// Installs the global subscriber, which logs to standard output. Call it once, at the start of
/// `main`.
pub fn init(general: &General) -> Logging {
    let (subscriber, logging) = build(general, io::stdout, io::stdout().is_terminal());
    // Fails if a subscriber is already installed, as in tests. That subscriber then gets the
    // events.
    let _ = subscriber.try_init();
    logging
}

impl Logging {
    /// Returns a handle that controls no subscriber, for a server within another program.
    pub fn detached(general: &General) -> Logging {
        build(general, io::sink, false).1
    }

    /// Returns the current log level.
    pub fn level(&self) -> LogLevel {
        self.levels.lock().level
    }

    /// Changes the log level, and keeps the filters.
    pub fn set_level(&self, level: LogLevel) {
        self.change(|chosen| chosen.level = level);
    }

    /// Applies the level, the filters and `log_addresses` of a reloaded configuration.
    pub fn apply(&self, general: &General) {
        self.addresses.set(general.log_addresses);
        recent::redact_kept(&self.addresses);
        self.change(|chosen| {
            chosen.level = general.log_level;
            chosen.filters = general.log_filters.clone();
        });
    }

    fn change(&self, change: impl FnOnce(&mut LogLevels)) {
        let mut chosen = self.levels.lock();
        change(&mut chosen);
        // Fails only if the subscriber has been dropped.
        let _ = self.handle.reload(chosen.targets());
    }
}

impl LogLevels {
    fn targets(&self) -> TargetFilter {
        TargetFilter::new(self.level, &self.filters)
    }
}

fn build<W>(
    general: &General,
    writer: W,
    colours: bool,
) -> (impl tracing::Subscriber + Send + Sync + 'static, Logging)
where
    W: for<'a> MakeWriter<'a> + Send + Sync + 'static,
{
    let chosen = LogLevels {
        level: general.log_level,
        filters: general.log_filters.clone(),
    };
    let (targets, handle) = reload::Layer::new(chosen.targets());
    let addresses = AddressPolicy::default();
    addresses.set(general.log_addresses);
    let writer = RedactedOutput {
        output: writer,
        policy: addresses.clone(),
    };
    let lines = fmt::layer().with_writer(writer).with_ansi(colours);
    let lines = match general.log_format {
        LogFormat::Text => lines.boxed(),
        LogFormat::Json => lines.json().flatten_event(true).boxed(),
    };
    let subscriber = Registry::default()
        .with(targets)
        .with(lines)
        .with(recent::RecentLines(addresses.clone()));
    (
        subscriber,
        Logging {
            handle,
            levels: Mutex::new(chosen),
            addresses,
        },
    )
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use tracing::subscriber::with_default;

    use super::*;

    #[derive(Clone, Default)]
    struct Lines(Arc<Mutex<Vec<u8>>>);

    impl io::Write for Lines {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.lock().extend_from_slice(bytes);
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    impl Lines {
        fn take(&self) -> String {
            String::from_utf8(std::mem::take(&mut self.0.lock())).unwrap()
        }
    }

    fn logged(general: &General, act: impl FnOnce(&Logging, &Lines)) {
        let lines = Lines::default();
        let writer = lines.clone();
        let (subscriber, logging) = build(general, move || writer.clone(), false);
        with_default(subscriber, || act(&logging, &lines));
    }

    fn log_samples() {
        tracing::info!(target: "meerkat_transport::c2s", "server info");
        tracing::debug!(target: "meerkat_transport::c2s", "server debug");
        tracing::warn!(target: "hyper::proto", "library warning");
        tracing::info!(target: "hyper::proto", "library info");
    }

    fn logged_samples(text: &str) -> Vec<&str> {
        let all = [
            "server info",
            "server debug",
            "library warning",
            "library info",
        ];
        all.into_iter().filter(|line| text.contains(line)).collect()
    }

    #[test]
    fn the_level_changes_at_run_time() {
        logged(&General::default(), |logging, lines| {
            log_samples();
            assert_eq!(
                logged_samples(&lines.take()),
                ["server info", "library warning"]
            );
            logging.set_level(LogLevel::Debug);
            assert_eq!(logging.level(), LogLevel::Debug);
            log_samples();
            assert_eq!(
                logged_samples(&lines.take()),
                ["server info", "server debug", "library warning"]
            );
            logging.set_level(LogLevel::None);
            log_samples();
            assert_eq!(lines.take(), "");
        });
    }

    #[test]
    fn filters_apply_to_individual_targets() {
        let log_filters = vec![
            "hyper=info".parse().unwrap(),
            "meerkat_transport::c2s=error".parse().unwrap(),
        ];
        let general = General {
            log_filters,
            ..General::default()
        };
        logged(&general, |logging, lines| {
            log_samples();
            assert_eq!(
                logged_samples(&lines.take()),
                ["library warning", "library info"]
            );
            logging.apply(&General::default());
            log_samples();
            assert_eq!(
                logged_samples(&lines.take()),
                ["server info", "library warning"]
            );
        });
    }

    #[test]
    fn json_has_one_object_per_line() {
        let general = General {
            log_format: LogFormat::Json,
            ..General::default()
        };
        logged(&general, |_, lines| {
            tracing::info!(target: "server", jid = "juliet@localhost/\"x\"", "the session\nbegan");
            tracing::info!(target: "server", "again");
            let text = lines.take();
            let objects: Vec<serde_json::Value> = text
                .lines()
                .map(|line| serde_json::from_str(line).unwrap())
                .collect();
            assert_eq!(objects.len(), 2);
            assert_eq!(objects[0]["jid"], "juliet@localhost/\"x\"");
            assert_eq!(objects[0]["message"], "the session\nbegan");
            assert_eq!(objects[0]["level"], "INFO");
        });
    }

    #[test]
    fn text_has_one_line_per_event_and_no_colours_in_a_file() {
        logged(&General::default(), |_, lines| {
            tracing::info!(target: "server", jid = "juliet@localhost", "the session began");
            let text = lines.take();
            assert!(
                text.ends_with(" INFO server: the session began jid=\"juliet@localhost\"\n"),
                "{text}"
            );
            assert!(!text.contains('\u{1b}'));
        });
    }
}

//! Selects log events by their target and level.

use meerkat_config::{LogFilter, LogLevel};
use tracing::level_filters::LevelFilter;
use tracing::subscriber::Interest;
use tracing::{Metadata, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

/// The prefixes of Meerkat's own targets.
const OWN: [&str; 3] = ["server", "xmpp_core", "cluster"];

/// The log level of each target. The longest matching prefix applies.
#[derive(Debug)]
pub struct TargetFilter {
    default: LevelFilter,
    /// If a prefix occurs twice, the later entry applies.
    prefixes: Vec<(String, LevelFilter)>,
}

impl TargetFilter {
    /// Builds the filter from `general.log_level` and `general.log_filters`.
    pub fn new(level: LogLevel, filters: &[LogFilter]) -> TargetFilter {
        let level = level_filter(level);
        let libraries = [
            // It warns several times a second about an unreachable node; the cluster logs that
            // once.
            ("openraft", level.min(LevelFilter::ERROR)),
            // Its API logs every error that it returns, even during a planned stop; the caller
            // knows which ones matter.
            ("openraft::raft::", LevelFilter::OFF),
            // It logs a malformed token in full; the AWS backend reports its failures instead.
            ("aws_config", LevelFilter::OFF),
            // It warns about every malformed packet, which anyone can send.
            ("stun_types", LevelFilter::OFF),
        ];
        let own = OWN.iter().map(|name| (*name, level));
        let configured = filters
            .iter()
            .map(|filter| (filter.target.as_str(), level_filter(filter.level)));
        let prefixes = libraries.into_iter().chain(own).chain(configured);
        TargetFilter {
            default: level.min(LevelFilter::WARN),
            prefixes: prefixes
                .map(|(prefix, level)| (prefix.to_owned(), level))
                .collect(),
        }
    }

    /// Returns the most verbose level that is logged for a target.
    fn level(&self, target: &str) -> LevelFilter {
        self.prefixes
            .iter()
            .filter(|(prefix, _)| has_prefix(target, prefix))
            .max_by_key(|(prefix, _)| prefix.len())
            .map_or(self.default, |(_, level)| *level)
    }

    fn allows(&self, metadata: &Metadata<'_>) -> bool {
        self.level(metadata.target()) >= *metadata.level()
    }
}

impl<S: Subscriber> Layer<S> for TargetFilter {
    /// The result is cached, so the prefixes are searched once per call site and reload.
    fn register_callsite(&self, metadata: &'static Metadata<'static>) -> Interest {
        if self.allows(metadata) {
            Interest::always()
        } else {
            Interest::never()
        }
    }

    fn enabled(&self, metadata: &Metadata<'_>, _: Context<'_, S>) -> bool {
        self.allows(metadata)
    }

    fn max_level_hint(&self) -> Option<LevelFilter> {
        self.prefixes
            .iter()
            .map(|(_, level)| *level)
            .chain([self.default])
            .max()
    }
}

/// Returns whether a target belongs to Meerkat, and not to a library.
pub fn is_own(target: &str) -> bool {
    OWN.iter().any(|prefix| has_prefix(target, prefix))
}

/// `server` also stands for all `meerkat*` targets (docs/operate/logging.md).
fn has_prefix(target: &str, prefix: &str) -> bool {
    target.starts_with(prefix) || (prefix == "server" && target.starts_with("meerkat"))
}

fn level_filter(level: LogLevel) -> LevelFilter {
    match level {
        LogLevel::None => LevelFilter::OFF,
        LogLevel::Error => LevelFilter::ERROR,
        LogLevel::Warn => LevelFilter::WARN,
        LogLevel::Info => LevelFilter::INFO,
        LogLevel::Debug => LevelFilter::DEBUG,
        LogLevel::Trace => LevelFilter::TRACE,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::logging::recent::AUDIT_TARGET;

    fn level(filters: &[&str], target: &str) -> LevelFilter {
        let filters: Vec<LogFilter> = filters.iter().map(|text| text.parse().unwrap()).collect();
        TargetFilter::new(LogLevel::Info, &filters).level(target)
    }

    #[test]
    fn server_selects_every_crate_of_the_server() {
        for target in ["server::daemon", "meerkat_transport::c2s::reader"] {
            assert_eq!(level(&[], target), LevelFilter::INFO);
            assert_eq!(level(&["server=debug"], target), LevelFilter::DEBUG);
        }
        for target in ["cluster::raft", "xmpp_core::sasl"] {
            assert_eq!(level(&["server=debug"], target), LevelFilter::INFO);
        }
    }

    #[test]
    fn audit_records_have_the_documented_prefix() {
        let filters = ["server=warn", "server::admin::audit=info"];
        assert_eq!(level(&filters, AUDIT_TARGET), LevelFilter::INFO);
        assert_eq!(level(&filters, "meerkat_admin::socket"), LevelFilter::WARN);
    }

    #[test]
    fn the_longest_prefix_applies() {
        let filters = ["meerkat_backends::postgres=trace", "server=error"];
        assert_eq!(
            level(&filters, "meerkat_backends::postgres::writer"),
            LevelFilter::TRACE
        );
        assert_eq!(
            level(&filters, "meerkat_backends::sqlite::writer"),
            LevelFilter::ERROR
        );
        assert_eq!(level(&filters, "hyper::proto"), LevelFilter::WARN);
    }
}

//! Selects log events by their target and level.

use meerkat_config::{LogFilter, LogLevel};
use tracing::level_filters::LevelFilter;
use tracing::subscriber::Interest;
use tracing::{Metadata, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

use super::former_targets::current_and_former;

/// The targets of Meerkat's own code. `server` also matches the `meerkat_*` crates, through their
/// former targets.
pub(super) const OWN: &[&str] = &["server", "xmpp_core", "cluster"];

/// The log level of each target. The longest prefix of its current or a former name applies.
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
    pub fn level(&self, target: &str) -> LevelFilter {
        let names = current_and_former(target);
        self.prefixes
            .iter()
            .filter(|(prefix, _)| names.iter().any(|name| name.starts_with(prefix)))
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

    fn level(filters: &[&str], target: &str) -> LevelFilter {
        let filters: Vec<LogFilter> = filters.iter().map(|text| text.parse().unwrap()).collect();
        TargetFilter::new(LogLevel::Info, &filters).level(target)
    }

    #[test]
    fn current_and_former_names_select_the_same_module() {
        for filter in [
            "server=debug",
            "server::c2s=debug",
            "meerkat=debug",
            "meerkat_transport::c2s=debug",
        ] {
            assert_eq!(
                level(&[filter], "meerkat_transport::c2s::reader"),
                LevelFilter::DEBUG,
                "{filter}"
            );
        }
        assert_eq!(
            level(&["server::c2s=debug"], "meerkat_transport::s2s"),
            LevelFilter::INFO
        );
    }

    #[test]
    fn a_former_name_does_not_select_modules_that_moved_below_it() {
        let filters = ["server::router=debug"];
        assert_eq!(
            level(&filters, "meerkat_router::commit"),
            LevelFilter::DEBUG
        );
        assert_eq!(
            level(&filters, "meerkat_router::account_cache::shared"),
            LevelFilter::INFO
        );
    }

    #[test]
    fn the_longest_prefix_applies() {
        let filters = ["server::plugins::postgres=trace", "server=error"];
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

//! A filter in `general.log_filters` that named a module of an earlier release still selects that
//! module.

use std::path::Path;

use meerkat_config::LogLevel;
use meerkat_telemetry::logging::TargetFilter;
use meerkat_tests::files::files_below;
use tracing_subscriber::filter::LevelFilter;

const RECORDED: &str = include_str!("log-targets.txt");

#[test]
fn each_recorded_target_selects_its_module() {
    let modules = modules();
    let recorded: Vec<&str> = RECORDED
        .lines()
        .filter(|line| !line.starts_with('#'))
        .collect();
    assert!(recorded.len() > 100, "{recorded:?}");
    for target in recorded {
        // The second filter disables the submodules, so that only the module itself can match.
        let filters = [format!("{target}=debug"), format!("{target}::=none")];
        let filter = TargetFilter::new(
            LogLevel::Info,
            &filters.map(|text| text.parse().expect("a filter")),
        );
        let is_selected = |module: &String| filter.level(module) == LevelFilter::DEBUG;
        assert!(
            modules.iter().any(is_selected),
            "{target} selects no module: add a row to `former_targets.rs`"
        );
    }
}

#[test]
fn the_log_level_applies_to_every_crate() {
    let filter = TargetFilter::new(LogLevel::Trace, &[]);
    for module in modules() {
        assert_eq!(filter.level(&module), LevelFilter::TRACE, "{module}");
    }
}

/// Returns the module paths of all source files below `server/`.
fn modules() -> Vec<String> {
    let server = Path::new(env!("CARGO_MANIFEST_DIR")).join("../server");
    let module = |file: &Path| {
        let file = file
            .strip_prefix(&server)
            .ok()?
            .to_str()?
            .strip_suffix(".rs")?;
        let (directory, path) = file.split_once("src/")?;
        let name = directory
            .strip_suffix('/')
            .map_or("server".to_owned(), |name| {
                format!("meerkat_{}", name.replace('-', "_"))
            });
        let parts = path
            .split('/')
            .filter(|part| !["mod", "lib"].contains(part));
        Some(parts.fold(name, |path, part| format!("{path}::{part}")))
    };
    files_below(&server, &|_| false)
        .iter()
        .filter_map(|file| module(file))
        .collect()
}

//! The output of `meerkat --check` for a valid configuration.

use std::io::{self, IsTerminal, Write};
use std::path::Path;

use meerkat_config::{Change, Config};
use meerkat_convert::Note;
use meerkat_installation::config_warnings;
use meerkat_node::restrictions;

/// Prints the changed settings on a terminal. Otherwise prints every key as TOML, with the warnings
/// and the verdict as comments. Warnings do not affect the exit code, because the check may run as
/// another user or on another machine than the server.
pub fn report(
    config: &Config,
    conversion_notes: &[Note],
    file: Option<&Path>,
    data_dir: &Path,
) -> io::Result<()> {
    let mut warnings = config_warnings::warnings(config);
    if let Ok(plan) = meerkat_membership::read_plan(&config.cluster, data_dir)
        && plan.cluster.is_some_and(|part| part.is_cookie_well_known)
    {
        warnings.extend(plan.warnings);
    }
    warnings.extend(conversion_notes.iter().map(ToString::to_string));
    warnings.extend(
        config
            .storage
            .ignored_postgres_url(data_dir)
            .map(|ignored| ignored.to_string()),
    );
    let store = meerkat_backends::backend(config, data_dir).check_settings();
    warnings.extend(store.err().map(|error| error.reason().to_string()));
    warnings.extend(meerkat_membership::own_chain_warning(config));
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let predicted = runtime.block_on(restrictions::predict(config, data_dir));
    // A name lookup that has timed out must not delay the exit.
    runtime.shutdown_background();
    warnings.extend(predicted.warnings);
    let mut out = io::stdout().lock();
    let is_terminal = out.is_terminal();
    let settings = if is_terminal {
        changed_settings(config)
    } else {
        meerkat_config::resolved_toml(config)
    };
    let name = file.map_or_else(|| "no file".to_owned(), |file| file.display().to_string());
    let verdict = match warnings.len() {
        0 => format!("The configuration ({name}) is valid."),
        1 => format!("The configuration ({name}) is valid, with 1 warning."),
        count => format!("The configuration ({name}) is valid, with {count} warnings."),
    };
    writeln!(out, "{settings}")?;
    let prefix = if is_terminal { "" } else { "# " };
    let notes = warnings
        .iter()
        .map(|warning| format!("warning: {warning}"))
        .chain(predicted.notes.iter().map(|note| format!("note: {note}")))
        .chain([verdict]);
    for note in notes {
        // A file name must not end the comment.
        writeln!(out, "{prefix}{}", note.replace(char::is_control, " "))?;
    }
    out.flush()
}

fn changed_settings(config: &Config) -> String {
    let line = |Change { key, new, .. }| match new {
        Some(value) => format!("  {key} = {value}\n"),
        None => format!("  {key} is removed\n"),
    };
    let lines: Vec<String> = meerkat_config::diff(&Config::default(), config)
        .into_iter()
        .map(line)
        .collect();
    if lines.is_empty() {
        "All settings have their defaults (`meerkat --check | cat` prints them).\n".to_owned()
    } else {
        format!(
            "Settings that differ from the defaults (`meerkat --check | cat` prints all):\n{}",
            lines.concat()
        )
    }
}

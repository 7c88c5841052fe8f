//! The manual pages. The programs' pages are generated from their command-line definitions and
//! `meerkat.toml(5)` from the configuration reference, so every option, command and key is covered.

use std::io::{self, Write};

use clap::{CommandFactory, ValueEnum};
use clap_mangen::Man;
use meerkat_config::reference_toml;
use roff::{Roff, bold, roman};

#[derive(Debug, Clone, Copy, ValueEnum)]
pub enum ManualPage {
    Meerkat,
    Meerkatctl,
    #[value(name = "meerkat.toml")]
    Configuration,
}

/// A section of a page: its heading, and its terms with their descriptions.
type Section = (&'static str, &'static [(&'static str, &'static str)]);

const SERVER: &[Section] = &[
    (
        "SIGNALS",
        &[
            (
                "SIGTERM, SIGINT",
                "Stop the server gracefully: close all streams and flush pending writes.",
            ),
            (
                "SIGHUP",
                "Reload the configuration, like meerkatctl server reload.",
            ),
        ],
    ),
    (
        "EXIT STATUS",
        &[
            ("0", "The server was stopped."),
            (
                "1",
                "The server failed or, with --check, the configuration is invalid. The reason is on standard error.",
            ),
            (
                "2",
                "Invalid usage, or the cluster rejected this node. Restarting does not help.",
            ),
        ],
    ),
    (
        "FILES",
        &[
            (
                "/etc/meerkat/meerkat.toml",
                "The configuration file, unless --config or MEERKAT_CONFIG specifies another.",
            ),
            (
                "/var/lib/meerkat",
                "The data directory, unless --data, MEERKAT_DATA or general.data_dir specifies another.",
            ),
        ],
    ),
    ("SEE ALSO", &[("meerkatctl(1), meerkat.toml(5)", "")]),
];

const TOOL: &[Section] = &[
    (
        "EXIT STATUS",
        &[
            ("0", "The command succeeded, or the check passed."),
            (
                "1",
                "The command failed, with the reason on standard error, or the check did not pass.",
            ),
            ("2", "Invalid usage."),
            ("3", "The server is not running or did not respond."),
        ],
    ),
    ("SEE ALSO", &[("meerkat(1), meerkat.toml(5)", "")]),
];

/// Returns a page in roff format.
pub fn page(page: ManualPage) -> io::Result<String> {
    let mut text = Vec::new();
    write(page, &mut text)?;
    let text = String::from_utf8_lossy(&text);
    // Each rendered fragment starts with the same preamble, which the page needs only once.
    let definitions = text.split_once(".TH").unwrap_or_default().0;
    Ok(format!("{definitions}{}", text.replace(definitions, "")))
}

fn write(page: ManualPage, out: &mut dyn Write) -> io::Result<()> {
    match page {
        ManualPage::Meerkat => {
            program(meerkat_installation::server_arguments::command(), out)?;
            sections(SERVER).to_writer(out)
        }
        ManualPage::Meerkatctl => {
            let tool = super::Arguments::command();
            program(tool.clone(), out)?;
            Roff::new().control("SH", ["COMMANDS"]).to_writer(out)?;
            commands(&tool, "", out)?;
            sections(TOOL).to_writer(out)
        }
        ManualPage::Configuration => configuration().to_writer(out),
    }
}

fn program(mut command: clap::Command, out: &mut dyn Write) -> io::Result<()> {
    let usage = usage(&mut command);
    let page = Man::new(command).manual("Meerkat");
    page.render_title(out)?;
    page.render_name_section(out)?;
    Roff::new()
        .control("SH", ["SYNOPSIS"])
        .text([roman(usage)])
        .to_writer(out)?;
    page.render_description_section(out)?;
    page.render_options_section(out)
}

fn usage(command: &mut clap::Command) -> String {
    command
        .render_usage()
        .to_string()
        .trim_start_matches("Usage: ")
        .to_owned()
}

/// Writes all subcommands of `parent`, each with its usage and its own options.
fn commands(parent: &clap::Command, before: &str, out: &mut dyn Write) -> io::Result<()> {
    for command in parent.get_subcommands() {
        let name = format!("{before}{}", command.get_name());
        if command.has_subcommands() {
            commands(command, &format!("{name} "), out)?;
            continue;
        }
        let mut command = command.clone().disable_help_flag(true).bin_name(&name);
        let usage = usage(&mut command);
        let about = command
            .get_long_about()
            .or(command.get_about())
            .map_or_default(ToString::to_string);
        let mut heading = Roff::new();
        heading.control("SS", [usage.as_str()]);
        for paragraph in about.split("\n\n") {
            heading.control("PP", []).text([roman(paragraph)]);
        }
        heading.to_writer(out)?;
        if command.get_arguments().next().is_some() {
            let mut options = Vec::new();
            Man::new(command).render_options_section(&mut options)?;
            // The options belong in the command's subsection, not in a section of their own.
            let options = String::from_utf8_lossy(&options).replace(".SH OPTIONS\n", "");
            out.write_all(options.as_bytes())?;
        }
    }
    Ok(())
}

fn sections(sections: &[Section]) -> Roff {
    let mut page = Roff::new();
    for (heading, entries) in sections {
        page.control("SH", [*heading]);
        for (term, meaning) in *entries {
            if meaning.is_empty() {
                page.text([roman(*term)])
            } else {
                page.control("TP", [])
                    .text([bold(*term)])
                    .text([roman(*meaning)])
            };
        }
    }
    page
}

/// Builds `meerkat.toml(5)`. In the reference, a comment describes the table or key that follows
/// it. A comment before an empty line is a paragraph of its own.
fn configuration() -> Roff {
    let mut page = Roff::new();
    page.control("TH", ["meerkat.toml", "5", "", "", "Meerkat"]);
    page.control("SH", ["NAME"]).text([roman(
        "meerkat.toml - configuration file of the Meerkat XMPP server",
    )]);
    page.control("SH", ["DESCRIPTION"]);
    let mut sentences = Vec::new();
    let mut is_below_tables = false;
    for line in reference_toml().lines() {
        match line.strip_prefix('#') {
            Some("") => paragraph(&mut page, &mut sentences),
            Some(words) if words.starts_with(' ') => sentences.push(words.trim_start().to_owned()),
            _ if line.is_empty() => {
                paragraph(&mut page, &mut sentences);
                if !is_below_tables {
                    let examples =
                        "A setting that starts with # is an example, and is unset by default.";
                    page.control("SH", ["KEYS"]).text([roman(examples)]);
                    is_below_tables = true;
                }
            }
            setting => {
                if setting.unwrap_or(line).starts_with('[') {
                    page.control("SS", [line])
                } else {
                    page.control("TP", []).text([bold(line)])
                };
                page.text([roman(sentences.join(" "))]);
                sentences.clear();
            }
        }
    }
    page.control("SH", ["SEE ALSO"])
        .text([roman("meerkat(1), meerkatctl(1)")]);
    page
}

fn paragraph(page: &mut Roff, sentences: &mut Vec<String>) {
    if !sentences.is_empty() {
        page.control("PP", []).text([roman(sentences.join(" "))]);
        sentences.clear();
    }
}

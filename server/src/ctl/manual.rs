//! The manual pages. Those of the programs come from the definitions of their command lines, `meerkat.toml(5)` from the
//! reference of the configuration: no page can lack an option, a command or a key.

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

/// A section of a page, with its terms and what they mean.
type Section = (&'static str, &'static [(&'static str, &'static str)]);

const SERVER: &[Section] = &[
    (
        "SIGNALS",
        &[
            (
                "SIGTERM, SIGINT",
                "Stops the server: streams end, what is due is written.",
            ),
            (
                "SIGHUP",
                "Reads the configuration again, as meerkatctl server reload does.",
            ),
        ],
    ),
    (
        "EXIT STATUS",
        &[
            ("0", "The server was stopped."),
            (
                "1",
                "It failed, and the reason is on standard error; with --check: the configuration has faults.",
            ),
            (
                "2",
                "Wrong usage, or its cluster refuses this node: starting it again does not help.",
            ),
        ],
    ),
    (
        "FILES",
        &[
            (
                "/etc/meerkat/meerkat.toml",
                "The configuration, where --config and MEERKAT_CONFIG name no other.",
            ),
            (
                "/var/lib/meerkat",
                "The data, where --data, MEERKAT_DATA and general.data_dir name no other folder.",
            ),
        ],
    ),
    ("SEE ALSO", &[("meerkatctl(1), meerkat.toml(5)", "")]),
];

const TOOL: &[Section] = &[
    (
        "EXIT STATUS",
        &[
            ("0", "Done, or the answer is yes."),
            (
                "1",
                "Refused, and the reason is on standard error; or the answer is no.",
            ),
            ("2", "Wrong usage."),
            ("3", "No server answers there."),
        ],
    ),
    ("SEE ALSO", &[("meerkat(1), meerkat.toml(5)", "")]),
];

/// A page as `man` reads it.
pub fn page(page: ManualPage) -> io::Result<String> {
    let mut text = Vec::new();
    write(page, &mut text)?;
    let text = String::from_utf8_lossy(&text);
    // Every part begins with the same definitions, which a page needs once.
    let definitions = text.split_once(".TH").unwrap_or_default().0;
    Ok(format!("{definitions}{}", text.replace(definitions, "")))
}

fn write(page: ManualPage, out: &mut dyn Write) -> io::Result<()> {
    match page {
        ManualPage::Meerkat => {
            program(crate::daemon::command(), out)?;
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

/// All commands below one, each with its usage and its own options.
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
            .get_about()
            .map(ToString::to_string)
            .unwrap_or_default();
        let mut heading = Roff::new();
        heading.control("SS", [usage.as_str()]).text([roman(about)]);
        heading.to_writer(out)?;
        if command.get_arguments().next().is_some() {
            let mut options = Vec::new();
            Man::new(command).render_options_section(&mut options)?;
            // They stand in the command's section, and not in one of their own.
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
            match meaning.is_empty() {
                true => page.text([roman(*term)]),
                false => page
                    .control("TP", [])
                    .text([bold(*term)])
                    .text([roman(*meaning)]),
            };
        }
    }
    page
}

/// In the reference, sentences stand before the table or the key that they explain, and alone before an empty line.
fn configuration() -> Roff {
    let mut page = Roff::new();
    page.control("TH", ["meerkat.toml", "5", "", "", "Meerkat"]);
    page.control("SH", ["NAME"]).text([roman(
        "meerkat.toml - the configuration of the XMPP server meerkat",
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
                    let examples = "What begins with # is an example: by default it is absent.";
                    page.control("SH", ["KEYS"]).text([roman(examples)]);
                    is_below_tables = true;
                }
            }
            setting => {
                match setting.unwrap_or(line).starts_with('[') {
                    true => page.control("SS", [line]),
                    false => page.control("TP", []).text([bold(line)]),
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

#[cfg(test)]
mod tests {
    use super::*;

    /// As `man` prints it, without its markup.
    fn text(page: ManualPage) -> String {
        super::page(page)
            .unwrap()
            .replace("\\-", "-")
            .replace("\\fB", "")
            .replace("\\fR", "")
    }

    #[test]
    fn all_commands_and_options_are_there() {
        fn check(command: &clap::Command, name: &str, page: &str) {
            assert!(page.contains(name), "{name} is missing");
            for option in command
                .get_arguments()
                .filter_map(|argument| argument.get_long())
            {
                assert!(
                    page.contains(&format!("--{option}")),
                    "--{option} of {name} is missing"
                );
            }
            for below in command.get_subcommands() {
                check(below, below.get_name(), page);
            }
        }
        check(
            &crate::daemon::command(),
            "meerkat",
            &text(ManualPage::Meerkat),
        );
        check(
            &crate::ctl::Arguments::command(),
            "meerkatctl",
            &text(ManualPage::Meerkatctl),
        );
    }

    #[test]
    fn all_keys_are_there() {
        let page = text(ManualPage::Configuration);
        for line in reference_toml()
            .lines()
            .filter(|line| !line.starts_with("# ") && *line != "#")
        {
            assert!(page.contains(line), "{line} is missing");
        }
    }
}

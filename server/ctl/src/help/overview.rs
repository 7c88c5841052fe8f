//! The list of commands in `meerkatctl --help`, grouped by task. Clap has only one heading for all
//! subcommands.

use std::fmt::Write;

use clap::Command;
use clap::builder::StyledStr;

/// The headings in the order of their use, each with its commands.
pub const GROUPS: &[(&str, &[&str])] = &[
    (
        "Everyday",
        &[
            "setup", "status", "doctor", "invite", "account", "group", "report", "console",
        ],
    ),
    (
        "Users",
        &[
            "session",
            "device",
            "blocklist",
            "roster",
            "vcard",
            "last",
            "private",
        ],
    ),
    (
        "Rooms, messages and files",
        &[
            "muc",
            "muc_light",
            "message",
            "mam",
            "offline",
            "upload",
            "pubsub",
            "broadcast",
        ],
    ),
    (
        "Backups and migration",
        &["db", "config", "import", "export"],
    ),
    (
        "The server and its cluster",
        &[
            "server",
            "cluster",
            "domain",
            "certificate",
            "s2s",
            "spam",
            "turn",
            "stat",
        ],
    ),
    (
        "Starting and stopping",
        &["start", "live", "restart", "stop", "started", "stopped"],
    ),
    (
        "Integration with a backend",
        &[
            "token",
            "audit",
            "stanza",
            "inbox",
            "httpUpload",
            "externalServices",
            "events",
        ],
    ),
    ("This program", &["version", "completions", "manual"]),
];

/// Commands that exist only so that scripts for `mongooseimctl` keep working.
pub const FOR_MONGOOSEIM: &[&str] = &[
    "mnesia",
    "cets",
    "join_cluster",
    "leave_cluster",
    "remove_from_cluster",
];

/// Returns the program's definition with the overview in place of clap's list.
pub fn with_overview(program: Command) -> Command {
    let header = *program.get_styles().get_header();
    let mut overview = StyledStr::new();
    for (heading, names) in GROUPS {
        let commands = names.iter().enumerate().filter_map(|(at, name)| {
            // The list needs only this much. A clone would copy the options of all subcommands.
            let command = program.find_subcommand(name)?;
            let mut about = command.get_about().cloned().unwrap_or_default();
            for alias in command.get_visible_aliases() {
                let _ = write!(about, " [alias: {alias}]");
            }
            Some(Command::new(name).about(about).display_order(at))
        });
        let list = Command::new("group")
            .subcommands(commands)
            .disable_help_subcommand(true)
            .help_template("{subcommands}")
            .render_help();
        let _ = writeln!(overview, "{header}{heading}:{header:#}\n{}", list.ansi());
    }
    let names = FOR_MONGOOSEIM.join(", ");
    let _ = write!(
        overview,
        "{header}For MongooseIM's scripts:{header:#} {names}"
    );
    program.before_help(overview).help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{{before-help}}\
         {header}Options:{header:#}\n{{options}}{{after-help}}"
    ))
}

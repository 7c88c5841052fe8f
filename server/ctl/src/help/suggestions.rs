//! Suggests a command after a wrong guess. Clap compares only the spelling, and only among the
//! commands of one level, so it would offer `cluster` for `adduser`.

use std::ffi::OsString;

use clap::Command;
use clap::error::{ContextKind, ContextValue, ErrorKind};

/// Each command, with the words that people know from `prosodyctl`, `ejabberdctl` and the shell. A
/// guess of two words is a category and a word in it. Guesses are in the form of `normalized`.
pub const GUESSES: &[(&str, &[&str])] = &[
    (
        "account registerUser",
        &[
            "adduser",
            "useradd",
            "createuser",
            "newuser",
            "register",
            "account add",
            "account create",
            "account new",
            "account adduser",
            "account register",
        ],
    ),
    (
        "account removeUser",
        &[
            "deluser",
            "userdel",
            "deleteuser",
            "unregister",
            "account delete",
            "account remove",
            "account deluser",
        ],
    ),
    (
        "account changeUserPassword",
        &[
            "passwd",
            "password",
            "changepassword",
            "setpassword",
            "account passwd",
            "account password",
            "account changepassword",
        ],
    ),
    (
        "invite resetPassword",
        &["reset", "account reset", "account resetpassword"],
    ),
    (
        "account listUsers",
        &["users", "accounts", "registeredusers", "account list"],
    ),
    ("account", &["user"]),
    ("account banUser", &["ban", "banaccount", "account ban"]),
    (
        "account unbanUser",
        &["unban", "unbanaccount", "account unban"],
    ),
    (
        "session listSessions",
        &["online", "connectedusers", "session list"],
    ),
    ("session kickUser", &["kick", "session kick"]),
    ("account announce", &["wall"]),
    ("muc listRooms", &["rooms", "muconlinerooms", "muc list"]),
    ("muc createInstantRoom", &["createroom", "muc create"]),
    (
        "muc deleteRoom",
        &["destroyroom", "muc delete", "muc destroy"],
    ),
    ("muc", &["room"]),
    ("db backup", &["dump"]),
    ("doctor", &["check", "diagnose", "health", "config check"]),
    ("server reload", &["reloadconfig", "config reload"]),
    ("server logs", &["log"]),
    ("certificate", &["cert", "certs", "tls", "acme"]),
    ("cluster list", &["nodes", "listcluster"]),
    ("s2s", &["federation"]),
    ("setup", &["init", "install"]),
    ("import", &["migrate"]),
    ("db migrate", &["migrate"]),
    ("db check", &["check"]),
];

/// With more candidates than this, as for `list`, a guess says too little.
const MAX_SUGGESTIONS: usize = 4;

/// Replaces the suggestions in an error about an unknown command, if there are better ones.
pub fn improve(error: &mut clap::Error, program: &Command, arguments: &[OsString]) {
    let (ErrorKind::InvalidSubcommand, Some(ContextValue::String(word))) =
        (error.kind(), error.get(ContextKind::InvalidSubcommand))
    else {
        return;
    };
    let category = arguments
        .iter()
        .take_while(|argument| *argument != word.as_str())
        .filter(|argument| *argument != "help")
        .find_map(|argument| program.find_subcommand(argument));
    let found = suggestions(program, category, word);
    if (1..=MAX_SUGGESTIONS).contains(&found.len()) {
        error.insert(
            ContextKind::SuggestedSubcommand,
            ContextValue::Strings(found),
        );
    }
}

fn suggestions(program: &Command, category: Option<&Command>, word: &str) -> Vec<String> {
    let word = normalized(word);
    let guess = match category {
        Some(category) => format!("{} {word}", category.get_name()),
        None => word.clone(),
    };
    let listed: Vec<String> = GUESSES
        .iter()
        .filter(|(_, guesses)| guesses.contains(&guess.as_str()))
        .map(|(command, _)| (*command).to_owned())
        .collect();
    if !listed.is_empty() {
        return listed;
    }
    // The name is right, but its category is missing, or its case or separators are wrong.
    let categories = match category {
        Some(category) => vec![category],
        None => program.get_subcommands().collect(),
    };
    let mut found = Vec::new();
    for category in categories {
        let names = category.get_subcommands().map(Command::get_name);
        let matching = names.filter(|name| normalized(name) == word);
        found.extend(matching.map(|name| format!("{} {name}", category.get_name())));
    }
    found
}

fn normalized(word: &str) -> String {
    word.replace(['_', '-'], "").to_lowercase()
}

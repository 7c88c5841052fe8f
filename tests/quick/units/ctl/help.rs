use clap::CommandFactory;
use meerkat_ctl::Arguments;
use meerkat_ctl::help::overview::{FOR_MONGOOSEIM, GROUPS};
use meerkat_ctl::help::suggestions::GUESSES;

#[test]
fn overview_lists_each_command_once() {
    let program = Arguments::command();
    let mut defined: Vec<&str> = program
        .get_subcommands()
        .map(|command| command.get_name())
        .collect();
    let grouped = GROUPS.iter().flat_map(|(_, names)| *names);
    let mut listed: Vec<&str> = grouped.chain(FOR_MONGOOSEIM).copied().collect();
    defined.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, defined);
}

#[test]
fn suggested_commands_exist_and_guesses_do_not() {
    let program = Arguments::command();
    let exists = |path: &str| {
        path.split(' ')
            .try_fold(&program, |parent, name| parent.find_subcommand(name))
            .is_some()
    };
    for (command, guesses) in GUESSES {
        assert!(exists(command), "{command}");
        for guess in *guesses {
            assert!(!exists(guess), "{guess} is a command");
            assert!(
                !guess.contains(|c: char| c.is_uppercase() || "_-".contains(c)),
                "{guess} cannot match"
            );
        }
    }
}

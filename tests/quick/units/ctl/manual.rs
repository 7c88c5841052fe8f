use clap::CommandFactory;
use meerkat_config::reference_toml;
use meerkat_ctl::Arguments;
use meerkat_ctl::manual::{self, ManualPage};

/// Returns the page without escapes and font markup.
fn text(page: ManualPage) -> String {
    manual::page(page)
        .unwrap()
        .replace("\\-", "-")
        .replace("\\fB", "")
        .replace("\\fR", "")
}

#[test]
fn pages_list_all_commands_and_options() {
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
        &meerkat_installation::server_arguments::command(),
        "meerkat",
        &text(ManualPage::Meerkat),
    );
    check(
        &Arguments::command(),
        "meerkatctl",
        &text(ManualPage::Meerkatctl),
    );
}

#[test]
fn configuration_page_lists_all_keys() {
    let page = text(ManualPage::Configuration);
    for line in reference_toml()
        .lines()
        .filter(|line| !line.starts_with("# ") && *line != "#")
    {
        assert!(page.contains(line), "{line} is missing");
    }
}

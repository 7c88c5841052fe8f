//! Shared contacts. Meerkat keeps groups in its database, so they become commands.

use std::collections::BTreeMap;
use std::path::Path;

use super::Host;
use crate::draft::Draft;
use crate::files::read_text;
use crate::note::Label;
use crate::tree::Node;

const RUN_COMMANDS: &str =
    "create the groups after the import, with the commands at the end of the converted file";
/// The group to which public groups are shown.
const AUDIENCE: &str = "All accounts";

pub(super) fn convert(host: &Host<'_>, directory: &Path, draft: &mut Draft) {
    if host.has("roster_allinall") {
        draft.command(
            "group create --everyone",
            &[("domain", host.name()), ("name", "Everyone")],
        );
        draft.note(
            host.module_entry("roster_allinall"),
            Label::ActionNeeded,
            RUN_COMMANDS,
        );
    }
    let option = host.option("groups_file");
    option.consume();
    if !host.has("groups") || !option.is_set() {
        return;
    }
    match read_text(&directory.join(option.scalar().unwrap_or_default())) {
        Ok(text) => create_groups(&parse(&text), host.name(), option, draft),
        Err(error) => draft.note(
            option,
            Label::ActionNeeded,
            &format!("{error}; create the groups with `meerkatctl group create`"),
        ),
    }
}

/// Returns the JIDs of each group. The name of a public group starts with a plus sign.
fn parse(text: &str) -> BTreeMap<&str, Vec<String>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    let mut group = "default";
    for line in text.split(['\n', '\r']).map(str::trim) {
        if let Some(name) = line.strip_circumfix('[', ']') {
            group = name;
        } else if let Some(jid) = line
            .split(['=', ' ', '\t'])
            .next()
            .filter(|jid| jid.contains('@'))
        {
            groups.entry(group).or_default().push(jid.to_lowercase());
        }
    }
    groups
}

fn create_groups(
    groups: &BTreeMap<&str, Vec<String>>,
    domain: &str,
    option: &Node,
    draft: &mut Draft,
) {
    let mut has_audience = false;
    for (title, members) in groups {
        let name = title.trim_prefix('+');
        let (own, others): (Vec<_>, Vec<_>) = members
            .iter()
            .map(String::as_str)
            .partition(|jid| jid.ends_with(&format!("@{domain}")));
        if own.is_empty() && name == *title {
            continue;
        }
        if !others.is_empty() {
            let message = format!(
                "a group has accounts of one domain, so {name} of {domain} lacks {}",
                others.join(", ")
            );
            draft.note(option, Label::Lost, &message);
        }
        if own.is_empty() {
            continue;
        }
        let group = [("domain", domain), ("name", name)];
        if name == *title {
            draft.command("group create", &group);
        } else {
            if !std::mem::replace(&mut has_audience, true) {
                draft.command(
                    "group create --everyone --no-contacts",
                    &[group[0], ("name", AUDIENCE)],
                );
            }
            draft.command(
                "group create",
                &[group[0], group[1], ("shown-to", AUDIENCE)],
            );
            draft.note(
                option,
                Label::LessPrivate,
                "the members of a public group also get all accounts as contacts",
            );
        }
        for jid in own {
            draft.command("group addMember", &[group[0], group[1], ("user", jid)]);
        }
        draft.note(option, Label::ActionNeeded, RUN_COMMANDS);
    }
}

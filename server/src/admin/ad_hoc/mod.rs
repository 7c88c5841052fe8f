//! Exposes `meerkatctl` commands to `general.admins` as Ad-Hoc Commands (XEP-0050). The form is
//! generated from the command-line definition, and the submitted form is converted to a command
//! line.

pub mod service_administration;

use std::sync::{Arc, LazyLock, Weak};

use clap::{Arg, ArgAction, FromArgMatches, Subcommand};
use meerkat_base::future::Fut;
use meerkat_router::hooks::Iq;
use meerkat_router::hooks::ad_hoc::{CommandInfo, CommandResult, Commands};
use meerkat_router::{Router, retry_later_error};
use serde_json::Value;
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Element, StanzaError, ns};

use super::{Admin, AdminCommand, Code, Completion, Output, Refusal};

const FORM_TYPE: &str = "urn:meerkat:ctl";
/// A list is truncated at this size, because it is returned in one stanza.
const MAX_LIST_BYTES: usize = 128 * 1024;
/// The allowance for the markup around each item of a list.
const ITEM_OVERHEAD_BYTES: usize = 10;
/// The categories and individual commands that are offered. None of them stops a server, changes a
/// cluster or reads a file. A new category is not offered until it is listed here.
const OFFERED: &str = "session roster muc pubsub stanza s2s device invite events upload \
    account#registerUser account#removeUser account#changeUserPassword account#checkPassword account#checkUser \
    account#listUsers account#countUsers account#banUser account#unbanUser mam#count mam#purge \
    server#status server#version server#getLoglevel server#setLoglevel domain#list domain#details domain#enable \
    domain#disable cluster#list cluster#status cluster#sessions";

static TOOL: LazyLock<clap::Command> =
    LazyLock::new(|| AdminCommand::augment_subcommands(clap::Command::new("meerkatctl")));
/// Each offered command: its node (`CATEGORY#COMMAND`), its display name and its clap definition.
static ALL: LazyLock<Vec<(String, String, &clap::Command)>> = LazyLock::new(|| {
    let mut all = Vec::new();
    for (category, command) in TOOL.get_subcommands().flat_map(|category| {
        category
            .get_subcommands()
            .map(|command| (category.get_name(), command))
    }) {
        let node = format!("{category}#{}", command.get_name());
        if OFFERED
            .split(' ')
            .any(|offered| offered == category || offered == node)
        {
            all.push((
                node,
                format!("{category}: {}", first_sentence(command.get_about())),
                command,
            ));
        }
    }
    all
});

/// The ad-hoc commands of administrators.
pub struct OperatorCommands(pub Weak<Admin>);

impl Commands for OperatorCommands {
    fn offered(&self, iq: &Iq<'_>) -> Vec<CommandInfo> {
        let is_allowed = self
            .0
            .upgrade()
            .is_some_and(|admin| iq.is_from_admin(&admin.node.config()));
        let all = service_administration::offered().chain(
            ALL.iter()
                .map(|(node, name, _)| (node.as_str(), name.as_str())),
        );
        all.map(|(node, name)| CommandInfo {
            node,
            name,
            is_allowed,
        })
        .collect()
    }

    fn form(&self, node: &str) -> Option<Element> {
        let Some(arguments) = arguments(node) else {
            return service_administration::form(node);
        };
        (!arguments.is_empty())
            .then(|| forms::form("form", FORM_TYPE).children(arguments.into_iter().map(field)))
    }

    fn execute<'a>(
        &'a self,
        node: &'a str,
        form: Submitted<'a>,
        iq: &'a Iq<'a>,
        _: &'a Arc<Router>,
    ) -> Fut<'a, CommandResult> {
        Box::pin(async move {
            let admin = self.0.upgrade().ok_or_else(retry_later_error)?;
            tracing::info!(admin = %iq.from, node, "admin executed an ad-hoc command");
            let Some(arguments) = arguments(node) else {
                return service_administration::execute(node, form, iq.to(), &admin).await;
            };
            let mut options = Vec::new();
            let mut positional = vec!["--".to_owned()];
            for argument in arguments {
                let values = form
                    .values(var(argument))
                    .into_iter()
                    .flatten()
                    .filter(|value| !value.is_empty());
                match (argument.get_long(), argument.get_action()) {
                    (Some(long), ArgAction::SetTrue) => options
                        .extend((form.boolean(long)? == Some(true)).then(|| format!("--{long}"))),
                    (Some(long), _) => {
                        options.extend(values.map(|value| format!("--{long}={value}")))
                    }
                    (None, _) => positional.extend(values),
                }
            }
            let (results, notes) = run(node, [options, positional].concat(), &admin).await?;
            let lines = results.iter().map(|result| {
                forms::value(
                    result
                        .as_str()
                        .map_or_else(|| result.to_string(), str::to_owned),
                )
            });
            Ok([
                notes,
                vec![
                    forms::form("result", FORM_TYPE)
                        .child(forms::field("text-multi", "result", "Result").children(lines)),
                ],
            ]
            .concat())
        })
    }
}

/// Runs a command. Returns its result (or the items of its list) and human-readable notes.
pub(super) async fn run(
    node: &str,
    arguments: Vec<String>,
    admin: &Arc<Admin>,
) -> Result<(Vec<Value>, Vec<Element>), StanzaError> {
    let words = ["meerkatctl"]
        .into_iter()
        .chain(node.split('#'))
        .map(str::to_owned)
        .chain(arguments);
    let command = TOOL
        .clone()
        .try_get_matches_from(words)
        .and_then(|matches| AdminCommand::from_arg_matches(&matches))
        .map_err(|error| {
            let text = error
                .to_string()
                .split("\n\n")
                .next()
                .unwrap_or_default()
                .replace("error: ", "");
            StanzaError::bad_request()
                .with_text(text)
                .with_extra(Element::new("bad-payload", ns::COMMANDS))
        })?;
    let note = |type_, text: &str| {
        Element::new("note", ns::COMMANDS)
            .attr("type", type_)
            .text(text)
    };
    let mut list = CollectedList::default();
    let outcome = admin.run(command, &mut list).await;
    match (outcome, list.items) {
        (Ok(Completion::Single(result)), _) => Ok((
            vec![result.clone()],
            result["message"]
                .as_str()
                .map(|text| note("info", text))
                .into_iter()
                .collect(),
        )),
        (Ok(Completion::List), items) => Ok((items, Vec::new())),
        (Err(refusal), items) if items.is_empty() => Err(stanza_error(refusal)),
        (Err(refusal), items) => Ok((items, vec![note("warn", &refusal.message)])),
    }
}

/// Collects the items of a list in memory, up to `MAX_LIST_BYTES`.
#[derive(Default)]
struct CollectedList {
    items: Vec<Value>,
    bytes: usize,
}

impl Output for CollectedList {
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>> {
        Box::pin(async move {
            if self.bytes >= MAX_LIST_BYTES {
                let why = "the list is truncated; use meerkatctl to see all of it";
                return Err(Refusal::new(Code::Limit, why));
            }
            self.bytes += item.to_string().len() + ITEM_OVERHEAD_BYTES;
            self.items.push(item);
            Ok(())
        })
    }
}

fn arguments(node: &str) -> Option<Vec<&'static Arg>> {
    let (.., command) = ALL.iter().find(|(known, ..)| known == node)?;
    Some(
        command
            .get_arguments()
            .filter(|argument| var(argument) != "password-stdin")
            .collect(),
    )
}

fn var(argument: &Arg) -> &str {
    argument.get_long().unwrap_or(argument.get_id().as_str())
}

fn field(argument: &Arg) -> Element {
    let options = argument.get_possible_values();
    let type_ = match argument.get_action() {
        ArgAction::SetTrue => "boolean",
        ArgAction::Append => "text-multi",
        _ if argument.get_id().as_str().ends_with("password") => "text-private",
        _ if options.is_empty() => "text-single",
        _ => "list-single",
    };
    forms::field(type_, var(argument), &first_sentence(argument.get_help()))
        .children((argument.is_required_set() && type_ != "boolean").then(forms::required))
        .children(
            options
                .iter()
                .filter(|_| type_ == "list-single")
                .map(|option| forms::option(option.get_name())),
        )
}

/// Returns the first sentence of a help text. Later sentences apply only to the shell.
fn first_sentence(help: Option<&clap::builder::StyledStr>) -> String {
    let text = help
        .map(ToString::to_string)
        .unwrap_or_default()
        .replace("? ", "?. ");
    text.split(". ").next().unwrap_or_default().to_owned()
}

fn stanza_error(Refusal { code, message }: Refusal) -> StanzaError {
    let error = match code {
        Code::Exists => StanzaError::conflict(),
        Code::NotFound => StanzaError::item_not_found(),
        Code::Limit | Code::Busy | Code::Unavailable => retry_later_error(),
        _ => StanzaError::bad_request(),
    };
    error.with_text(message)
}

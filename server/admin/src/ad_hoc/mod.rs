//! Exposes `meerkatctl` commands to `general.admins` as Ad-Hoc Commands (XEP-0050). The forms are
//! generated from the catalog.

pub mod service_administration;

use std::sync::{Arc, LazyLock, Weak};

use meerkat_base::future::Fut;
use meerkat_router::hooks::Iq;
use meerkat_router::hooks::ad_hoc::{CommandInfo, CommandResult, Commands};
use meerkat_router::{Router, retry_later_error};
use serde_json::Value;
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Element, StanzaError, ns};

use super::catalog::{self, Argument, ArgumentType, CatalogEntry};
use super::{Admin, AdminCommand, Caller, Code, CollectedList, Completion, Interface, Refusal};

const FORM_TYPE: &str = "urn:meerkat:ctl";
/// A list is truncated at this size, because it is returned in one stanza.
const MAX_LIST_BYTES: usize = 128 * 1024;

/// The nodes with which the list of commands begins, and their names there. The order spans the
/// catalog and XEP-0133, so it is not a property of a command's rule.
const COMMON: [(&str, &str); 10] = [
    ("invite#create", "Invite a new user"),
    ("invite#resetPassword", "Reset a password"),
    ("http://jabber.org/protocol/admin#add-user", "Add user"),
    ("account#banUser", "Ban user"),
    ("account#unbanUser", "Lift a ban"),
    (
        "http://jabber.org/protocol/admin#delete-user",
        "Delete user",
    ),
    (
        "http://jabber.org/protocol/admin#get-registered-users-list",
        "List registered users",
    ),
    ("report#list", "List spam reports"),
    (
        "http://jabber.org/protocol/admin#announce",
        "Announce to online users",
    ),
    ("server#status", "Show the server's status"),
];

/// A command that is offered.
struct OfferedCommand {
    /// `CATEGORY#COMMAND`, or a node of XEP-0133.
    node: String,
    name: String,
    /// `None` for a command of XEP-0133.
    entry: Option<&'static CatalogEntry>,
    /// The index in [`COMMON`].
    position: Option<usize>,
}

static OFFERED: LazyLock<Vec<OfferedCommand>> = LazyLock::new(|| {
    let standard = service_administration::offered()
        .map(|(node, name)| OfferedCommand::new(node.to_owned(), name.to_owned(), None));
    let entries = catalog::entries().filter(|entry| entry.rule.is_ad_hoc);
    let offer = |entry: &'static CatalogEntry| {
        let category = entry.rule.command.split('/').next().unwrap_or_default();
        let name = format!("{category}: {}", entry.summary());
        OfferedCommand::new(entry.rule.command.replace('/', "#"), name, Some(entry))
    };
    let mut all: Vec<_> = standard.chain(entries.map(offer)).collect();
    all.sort_by_key(|command| command.position.unwrap_or(usize::MAX));
    all
});

impl OfferedCommand {
    fn new(node: String, name: String, entry: Option<&'static CatalogEntry>) -> OfferedCommand {
        let position = COMMON.iter().position(|(common, _)| *common == node);
        OfferedCommand {
            node,
            name: position.map_or(name, |index| COMMON[index].1.to_owned()),
            entry,
            position,
        }
    }
}

/// The ad-hoc commands of administrators.
pub struct OperatorCommands(pub Weak<Admin>);

impl Commands for OperatorCommands {
    fn offered(&self, iq: &Iq<'_>) -> Vec<CommandInfo> {
        let is_allowed = self
            .0
            .upgrade()
            .is_some_and(|admin| iq.is_from_admin(&admin.node.config()));
        let describe = |command: &'static OfferedCommand| CommandInfo {
            node: &command.node,
            name: &command.name,
            is_allowed,
            is_common: command.position.is_some(),
        };
        OFFERED.iter().map(describe).collect()
    }

    fn form(&self, node: &str) -> Option<Element> {
        let Some(entry) = find(node) else {
            return service_administration::form(node);
        };
        (!entry.arguments.is_empty())
            .then(|| forms::form("form", FORM_TYPE).children(entry.arguments.iter().map(field)))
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
            let caller = Caller {
                session: iq.session.map(|session| session.id),
                ..Caller::unrestricted(iq.from.bare().to_string(), Interface::AdHoc)
            };
            let Some(entry) = find(node) else {
                return service_administration::execute(node, form, iq.to(), &caller, &admin).await;
            };
            let command = entry.parse(values(entry, &form)?);
            let (results, notes) = run(command, &caller, &admin).await?;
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
async fn run(
    parsed: Result<AdminCommand, Refusal>,
    caller: &Caller,
    admin: &Admin,
) -> Result<(Vec<Value>, Vec<Element>), StanzaError> {
    let command = parsed.map_err(bad_payload)?;
    let note = |type_, text: &str| {
        Element::new("note", ns::COMMANDS)
            .attr("type", type_)
            .text(text)
    };
    let mut list = CollectedList::new(MAX_LIST_BYTES);
    let outcome = admin.run(caller, command, &mut list).await;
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

fn find(node: &str) -> Option<&'static CatalogEntry> {
    OFFERED.iter().find(|offered| offered.node == node)?.entry
}

/// Returns the non-empty values of a submitted form.
fn values(
    entry: &'static CatalogEntry,
    form: &Submitted<'_>,
) -> Result<Vec<(&'static Argument, String)>, StanzaError> {
    let mut values = Vec::new();
    for argument in &entry.arguments {
        let texts = if argument.type_ == ArgumentType::Boolean {
            Vec::from_iter(form.boolean(var(argument))?.map(|value| value.to_string()))
        } else {
            form.values(var(argument)).into_iter().flatten().collect()
        };
        let present = texts.into_iter().filter(|text| !text.is_empty());
        values.extend(present.map(|text| (argument, text)));
    }
    Ok(values)
}

/// Returns the name of an argument's field, which is that of the command-line option.
fn var(argument: &Argument) -> &str {
    let definition = &argument.definition;
    definition
        .get_long()
        .unwrap_or(definition.get_id().as_str())
}

fn field(argument: &Argument) -> Element {
    let (type_, options) = match &argument.type_ {
        ArgumentType::Boolean => ("boolean", &[][..]),
        _ if argument.is_list => ("text-multi", &[][..]),
        ArgumentType::Password => ("text-private", &[][..]),
        ArgumentType::Choice(choices) => ("list-single", &choices[..]),
        _ => ("text-single", &[][..]),
    };
    forms::field(type_, var(argument), argument.summary())
        .children(argument.is_required.then(forms::required))
        .children(options.iter().map(forms::option))
}

fn bad_payload(refusal: Refusal) -> StanzaError {
    stanza_error(refusal).with_extra(Element::new("bad-payload", ns::COMMANDS))
}

fn stanza_error(refusal: Refusal) -> StanzaError {
    let error = match refusal.code {
        Code::Exists => StanzaError::conflict(),
        Code::NotFound => StanzaError::item_not_found(),
        Code::Forbidden => StanzaError::forbidden(),
        Code::NotAllowed => StanzaError::not_allowed(),
        Code::Limit | Code::Busy | Code::Unavailable => retry_later_error(),
        _ => StanzaError::bad_request(),
    };
    error.with_text(refusal.message)
}

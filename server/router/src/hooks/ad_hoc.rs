//! Ad-hoc commands (XEP-0050) with at most one form each, for the domain and its services. No state
//! is kept between a form and its submission, so any node can handle the submission.

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId};
use xmpp_core::forms::Submitted;
use xmpp_core::{Element, StanzaError, ns};

use crate::Router;
use crate::hooks::registry::{Identity, info};
use crate::hooks::{Iq, IqResult};

/// How long a form can be submitted after it was requested.
const SESSION: Millis = 600_000;

/// The result of a command: its notes and its result form.
pub type CommandResult = Result<Vec<Element>, StanzaError>;

/// A command as listed for one requester.
pub struct CommandInfo {
    /// The disco node that identifies the command.
    pub node: &'static str,
    /// The human-readable name.
    pub name: &'static str,
    /// Whether the requester may execute the command. If not, it is hidden from disco.
    pub is_allowed: bool,
    /// Whether the command is listed before those that are not, of all modules.
    pub is_common: bool,
}

/// A set of ad-hoc commands.
pub trait Commands: Send + Sync {
    /// Lists the commands, with the permissions of the sender of `iq`.
    fn offered(&self, iq: &Iq<'_>) -> Vec<CommandInfo>;

    /// Returns the command's input form, or `None` if it takes no input.
    fn form(&self, node: &str) -> Option<Element>;

    /// Executes a command that the requester is allowed to use.
    fn execute<'a>(
        &'a self,
        node: &'a str,
        form: Submitted<'a>,
        iq: &'a Iq<'a>,
        router: &'a Arc<Router>,
    ) -> Fut<'a, CommandResult>;
}

/// Answers a disco query about commands (sections 2.2 and 2.3). Returns `None` if the query is for
/// another node.
pub fn disco(all: &[&dyn Commands], iq: &Iq<'_>) -> Option<Element> {
    let node = iq.query.attribute("node").filter(|_| !iq.is_set)?;
    let mut allowed = all
        .iter()
        .flat_map(|commands| commands.offered(iq))
        .filter(|command| command.is_allowed);
    let (type_, name) = match node {
        ns::COMMANDS => ("command-list", "Commands"),
        _ => (
            "command-node",
            allowed.find(|command| command.node == node)?.name,
        ),
    };
    let item = |command: CommandInfo| {
        Element::new("item", ns::DISCO_ITEMS)
            .attr("jid", iq.to())
            .attr("node", command.node)
            .attr("name", command.name)
    };
    let answer = match iq.query.ns() {
        ns::DISCO_INFO => info(
            &[Identity {
                category: "automation",
                type_,
                name: Some(name),
            }],
            &[ns::COMMANDS, ns::DATA_FORMS],
        ),
        _ => {
            let mut listed: Vec<_> = allowed.filter(|_| node == ns::COMMANDS).collect();
            listed.sort_by_key(|command| !command.is_common);
            Element::new("query", ns::DISCO_ITEMS).children(listed.into_iter().map(item))
        }
    };
    Some(answer.attr("node", node))
}

/// Handles a command request (section 2.4). A client that knows the form may submit it with its
/// first request.
pub async fn execute(all: &[&dyn Commands], iq: &Iq<'_>, router: &Arc<Router>) -> IqResult {
    let node = iq
        .query
        .attribute("node")
        .filter(|_| iq.is_set)
        .ok_or_else(StanzaError::bad_request)?;
    let found = all.iter().find_map(|commands| {
        Some((
            commands,
            commands
                .offered(iq)
                .into_iter()
                .find(|known| known.node == node)?,
        ))
    });
    let (commands, offered) = found.ok_or_else(StanzaError::item_not_found)?;
    if !offered.is_allowed {
        return Err(StanzaError::forbidden());
    }
    let answer = Element::new("command", ns::COMMANDS)
        .attr("node", node)
        .attr("sessionid", session_id(node, iq, router)?);
    let submitted = Submitted::within(&iq.query);
    match iq.query.attribute("action") {
        action if action == Some("cancel") || submitted.is_some_and(Submitted::is_cancelled) => {
            return Ok(Some(answer.attr("status", "canceled")));
        }
        None | Some("execute" | "complete" | "next") => {}
        Some("prev") => return Err(specific(StanzaError::bad_request(), "bad-action")),
        Some(_) => return Err(specific(StanzaError::bad_request(), "malformed-action")),
    }
    if submitted.is_none()
        && let Some(form) = commands.form(node)
    {
        let actions = Element::new("actions", ns::COMMANDS)
            .attr("execute", "complete")
            .child(Element::new("complete", ns::COMMANDS));
        return Ok(Some(
            answer
                .attr("status", "executing")
                .child(actions)
                .child(form),
        ));
    }
    let form = submitted.unwrap_or(Submitted(&iq.query)).normalized()?;
    let results = commands.execute(node, Submitted(&form), iq, router).await?;
    Ok(Some(answer.attr("status", "completed").children(results)))
}

/// Creates or validates the session ID. It encodes the start time, and is bound to the requester
/// and the command as a stanza ID is to an account.
fn session_id(node: &str, iq: &Iq<'_>, router: &Router) -> Result<String, StanzaError> {
    let whose = AccountNumber(cluster::rendezvous(&format!("{} {node}", iq.from), 0) | 1 << 63);
    let Some(given) = iq.query.attribute("sessionid") else {
        return Ok(router.stanza_ids.encode(whose, MessageId(router.now())));
    };
    match router.stanza_ids.decode(whose, given) {
        None => Err(specific(StanzaError::bad_request(), "bad-sessionid")),
        Some(MessageId(begun)) if router.now().saturating_sub(begun) > SESSION => {
            Err(specific(StanzaError::not_allowed(), "session-expired"))
        }
        Some(_) => Ok(given.to_owned()),
    }
}

fn specific(error: StanzaError, condition: &str) -> StanzaError {
    error.with_extra(Element::new(condition, ns::COMMANDS))
}

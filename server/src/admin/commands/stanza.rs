//! `meerkatctl stanza ...`: sends stanzas on behalf of an account or a domain, through the normal
//! routing path.

use std::fmt;

use meerkat_services::accounts::AccountError;
use meerkat_telemetry::limit::LimitKind;
use serde::{Deserialize, Serialize};
use xmpp_core::{Condition, Element, Jid, Kind, Stanza, Type, ns};

use super::args;
use crate::admin::rule::Effect::Send;
use crate::admin::rule::Rule;
use crate::admin::rule::Target::{Account, Recorded, StanzaSender};
use crate::admin::{Admin, Code, Dispatcher, Refusal};

/// The commands of `meerkatctl stanza`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum StanzaCommand {
    /// Send a chat message
    SendMessage(SendMessage),
    /// Send a raw stanza, and print the client's response if it is an IQ request
    SendStanza(SendStanza),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "stanza/sendMessage",
        Send,
        &[Account("from"), Recorded("to")],
    ),
    Rule::manage("stanza/sendStanza", Send, &[StanzaSender("stanza")]),
];

/// Arguments of `sendMessage`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SendMessage {
    /// The sender: an account's bare or full JID, or a hosted domain
    #[arg(long, value_name = "JID")]
    pub from: String,
    /// The recipient's bare or full JID
    #[arg(long, value_name = "JID")]
    pub to: String,
    /// The message body
    #[arg(long)]
    pub body: String,
}

/// Arguments of `sendStanza`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SendStanza {
    /// The XML of a message, presence or iq, with `from` and `to`; an IQ request must be addressed
    /// to a session
    #[arg(long, value_name = "XML")]
    pub stanza: String,
}

/// The result of both commands.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub(super) struct SendResult {
    /// The stanza's `id`.
    id: Option<String>,
    /// The client's response to an IQ request.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<String>,
}

impl fmt::Display for SendResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.answer, &self.id) {
            (Some(answer), _) => f.write_str(answer),
            (None, Some(id)) => write!(f, "Sent, with id {id}"),
            (None, None) => f.write_str("Sent"),
        }
    }
}

impl StanzaCommand {
    pub(super) fn dispatch<'a, D: Dispatcher<'a>>(self, to: D) -> D::Return {
        match self {
            Self::SendMessage(arguments) => to.single(|admin| send_message(admin, arguments)),
            Self::SendStanza(SendStanza { stanza }) => to.single(|admin| send_xml(admin, stanza)),
        }
    }
}

async fn send_message(admin: &Admin, arguments: SendMessage) -> Result<SendResult, Refusal> {
    let message = Stanza::message(Type::Chat)
        .with_from(args::address(&arguments.from)?)
        .with_to(args::address(&arguments.to)?)
        .with_child(&Element::new("body", ns::CLIENT).text(&arguments.body));
    send(admin, validated(&message, admin)?).await
}

/// Checks a stanza that was built from arguments, which may be too long or contain characters that
/// are invalid in XML.
pub(super) fn validated(stanza: &Stanza, admin: &Admin) -> Result<Stanza, Refusal> {
    let mut xml = Vec::new();
    stanza.write(&mut xml);
    read(&xml, admin)
}

async fn send_xml(admin: &Admin, xml: String) -> Result<SendResult, Refusal> {
    send(admin, read(xml.trim().as_bytes(), admin)?).await
}

pub(super) async fn send(admin: &Admin, stanza: Stanza) -> Result<SendResult, Refusal> {
    let stanza = with_id(stanza);
    check_sender(admin, stanza.from.as_ref()).await?;
    check_recipient(admin, &stanza).await?;
    let id = stanza.id.as_deref().map(str::to_owned);
    if stanza.kind == Kind::Iq && matches!(stanza.type_, Type::Get | Type::Set) {
        let answer = Some(send_iq_request(admin, stanza).await?);
        return Ok(SendResult { id, answer });
    }
    admin.node.router.submit_as_operator(stanza).await?;
    Ok(SendResult { id, answer: None })
}

/// Sends an IQ request to a client and returns the response. The server's own IQ handlers only
/// serve clients.
async fn send_iq_request(admin: &Admin, iq: Stanza) -> Result<String, Refusal> {
    let bad = |why: &str| Err(Refusal::new(Code::BadStanza, why));
    let (Some(from), Some(to)) = (&iq.from, &iq.to) else {
        return bad("an IQ requires `from` and `to`");
    };
    if from.resource().is_some() {
        return bad(
            "the `from` of an IQ request must have no resource, so that the response returns to meerkatctl",
        );
    }
    let router = &admin.node.router;
    if to.local().is_none() || to.resource().is_none() {
        return bad(
            "an IQ of type get or set must be addressed to a session: set `to` to user@domain/resource",
        );
    }
    if router.session_at(to).is_none() {
        return Err(Refusal::new(
            Code::NotFound,
            format!("there is no session {to}"),
        ));
    }
    let id = iq.id.clone().unwrap_or_default();
    let to = to.clone();
    match router.send_and_wait(iq).await {
        Some(answer) => {
            let mut xml = Vec::new();
            answer.with_id(&id).write(&mut xml);
            Ok(String::from_utf8_lossy(&xml).into_owned())
        }
        None => Err(Refusal::new(
            Code::Unavailable,
            format!("{to} did not respond"),
        )),
    }
}

/// Parses a stanza with the same validation as a client's stanza.
fn read(xml: &[u8], admin: &Admin) -> Result<Stanza, Refusal> {
    let most = admin.node.config().limits.stanza_bytes;
    if xml.len() as u64 > u64::from(most) {
        admin.node.metrics.limit_reached(LimitKind::StanzaBytes);
        return Err(Refusal::new(
            Code::Limit,
            format!("a stanza must be at most {most} bytes"),
        ));
    }
    Stanza::read(xml).map_err(|error| {
        let condition = error.condition.as_str();
        let why = error.text.map_or_else(
            || condition.to_owned(),
            |text| format!("{condition}, {text}"),
        );
        Refusal::new(Code::BadStanza, format!("invalid stanza: {why}"))
    })
}

/// Adds an `id` to a message or IQ that has none, so that it can be identified.
fn with_id(stanza: Stanza) -> Stanza {
    match (stanza.kind, &stanza.id) {
        (Kind::Message | Kind::Iq, None) => {
            stanza.with_id(&format!("{:016x}", rand::random::<u64>()))
        }
        _ => stanza,
    }
}

/// Checks that the sender is a hosted domain or an existing account.
async fn check_sender(admin: &Admin, from: Option<&Jid>) -> Result<(), Refusal> {
    let Some(from) = from else {
        return Err(Refusal::new(
            Code::BadStanza,
            "the stanza has no `from` attribute",
        ));
    };
    check_account(admin, from).await
}

/// Checks the recipient first. The router would return the error to the stanza's sender, not to the
/// operator.
async fn check_recipient(admin: &Admin, stanza: &Stanza) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let Some(to) = &stanza.to else {
        return Err(Refusal::new(
            Code::BadStanza,
            "the stanza has no `to` attribute",
        ));
    };
    if router.is_served(to.domain()) {
        return check_account(admin, to).await;
    }
    let from = stanza.from.as_ref().map_or("", Jid::domain);
    match router.federation().find_route(from, to.domain()) {
        Ok(_) => Ok(()),
        Err(error)
            if error.condition == Condition::PolicyViolation && !router.is_ours(to.domain()) =>
        {
            let why = format!(
                "federation with {} is refused by s2s.policy or an [[s2s.remote]] entry",
                to.domain()
            );
            Err(Refusal::new(Code::NotServed, why))
        }
        Err(_) => Err(AccountError::NotServed(to.domain().to_owned()).into()),
    }
}

async fn check_account(admin: &Admin, jid: &Jid) -> Result<(), Refusal> {
    if !admin.node.router.is_served(jid.domain()) {
        return Err(AccountError::NotServed(jid.domain().to_owned()).into());
    }
    let bare = jid.bare();
    match jid.local() {
        None => Ok(()),
        Some(_) if admin.node.directory.find(&bare).await?.is_some() => Ok(()),
        Some(_) => Err(AccountError::Missing(bare).into()),
    }
}

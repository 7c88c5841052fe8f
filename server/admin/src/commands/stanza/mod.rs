//! `meerkatctl stanza ...`: sends stanzas on behalf of an account or a domain, through the normal
//! routing path. The commands that read messages are in `messages.rs`.

pub(super) mod messages;
pub(super) mod submission;

use std::fmt;

use clap::ValueEnum;
use meerkat_services::accounts::AccountError;
use meerkat_services::accounts::external::IfUnverifiable;
use meerkat_services::conversation::reference::KEEP_UNREAD;
use meerkat_storage::idempotency::NewKey;
use meerkat_telemetry::limit::LimitKind;
use serde::{Deserialize, Serialize};
use xmpp_core::{
    BareJid, Condition, Element, Jid, Kind, Limits, Stanza, StanzaError, StreamError, Type, ns,
};

use self::messages::{GetLastMessages, SubscribeForMessages};
use self::submission::Submitted;
use super::session;
use super::shared::content::ContentArgs;
use super::shared::outgoing::{self, SendAs};
use super::shared::{account_lookup, args, message_id};
use super::stored_message::Conversation;
use crate::rule::Effect::{ReadPrivate, Send};
use crate::rule::Rule;
use crate::rule::Target::{Account, Recorded, StanzaSender};
use crate::{Admin, Code, Dispatcher, Refusal, RefusalReason, SecretField, Subject};

/// The commands of `meerkatctl stanza`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum StanzaCommand {
    /// Send a message to an account or a room
    ///
    /// The message is archived, copied to the sender's clients and queued for an offline recipient,
    /// like one from a client. The command returns once it is saved. The result has its `id`, and
    /// its `stanzaId` in the room's or the sender's archive. A retry with the same idempotency key
    /// returns the `stanzaId` only while the archive has the message.
    ///
    /// In a MUC Light room, the sender must be a member. In a MUC room, it must be the full JID of
    /// a session in the room, or the bare JID of an account in general.admins, whose message then
    /// comes from the room itself.
    ///
    /// With `bounce`, the result names a rejection in `rejected`, and only a sender with a full JID
    /// receives the error. A full offline queue, an oversized stanza and an unavailable store fail
    /// the command even then. The sender's archive keeps a rejected message, unless the request has
    /// an idempotency key.
    ///
    /// A single attachment without a body is sent as XEP-0066 and XEP-0385, and other attachments
    /// as XEP-0447. A reply is XEP-0461 without a quotation, a mention XEP-0372, and data XEP-0335.
    /// All recipients see the JID of a mention, so use room/nick in a room that hides real JIDs.
    /// Data can have 32 levels and numbers of 64 bits, and alone it causes no push notification.
    SendMessage(SendMessage),
    /// Send a headline, which only the recipient's online clients receive
    SendMessageHeadLine(SendHeadline),
    /// Send a raw stanza, and print the response if it is an IQ request
    ///
    /// An IQ to the sender's own account or to a service runs with that account's rights, so it can
    /// publish a PEP item or create a room. Requests that need a session, such as enabling carbons,
    /// are rejected. The response is returned in `answer`.
    ///
    /// A message without an `id` gets one, and with `bounce`, so does a presence.
    SendStanza(SendStanza),
    /// List the latest messages in an account's MAM archive, oldest first
    ///
    /// The result has the stanzas as they were sent. To show a chat with its edits and removals
    /// applied, use `message list`.
    ///
    /// For the next page, subtract one microsecond from the first `timestamp`, pass it as `before`
    /// with all six fractional digits, and keep the other arguments. The last three digits number
    /// the matching messages within their millisecond, up to 999. A `before` with at most three
    /// digits includes its whole millisecond. Messages are in the order in which they were saved,
    /// so the times of concurrent ones can be out of order.
    GetLastMessages(GetLastMessages),
    /// Print each message that an account receives, until interrupted
    ///
    /// This includes headlines and the messages of MUC Light rooms, but not the messages that were
    /// queued earlier, which stay queued. The account's clients still receive their messages and
    /// push notifications, and contacts do not see the account as online.
    ///
    /// Without `consume`, a full offline queue rejects new messages before they reach the
    /// subscription. With it, a message leaves the queue once it is passed to the connection, so a
    /// broken connection can lose the last ones. Read them from the archive.
    ///
    /// The subscription ends with the code `unavailable` if the node stops or drains, `busy` if it
    /// is close to its memory budget, `limit` if the reader falls behind by limits.mailbox_stanzas
    /// or limits.mailbox_bytes, `notAllowed` if the session is kicked or the account is banned or
    /// recovered, `notFound` if the account is removed, `notServed` if the domain is removed or
    /// disabled, and `forbidden` within 10 seconds after the token expires or is revoked.
    ///
    /// An account can have 10 subscriptions, and a node 512. Each counts as a session whose
    /// resource starts with `meerkat-observer-`, but not towards limits.sessions_per_account. The
    /// audit log records its start and its end. In meerkatctl, it uses one of the control socket's
    /// 32 connections.
    SubscribeForMessages(SubscribeForMessages),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "stanza/sendMessage",
        Send,
        &[Account("from"), Recorded("to")],
    )
    .needs_whole_jids()
    .for_own_account()
    .saves_key_with_message(),
    Rule::manage(
        "stanza/sendMessageHeadLine",
        Send,
        &[Account("from"), Recorded("to")],
    )
    .needs_whole_jids()
    .for_own_account()
    .saves_key_with_message(),
    Rule::manage(
        "stanza/sendStanza",
        Send,
        &[StanzaSender("stanza"), Account("from"), Recorded("to")],
    )
    .needs_whole_jids()
    .for_own_account()
    .saves_key_with_message(),
    Rule::manage(
        "stanza/getLastMessages",
        ReadPrivate,
        &[Account("caller"), Recorded("with")],
    )
    .for_own_account(),
    Rule::manage(
        "stanza/subscribeForMessages",
        ReadPrivate,
        &[Account("caller")],
    )
    .for_own_account()
    .stream(),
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
    #[command(flatten)]
    #[serde(flatten)]
    content: ContentArgs,
    /// The message type; if omitted, groupchat for a room of this server, and otherwise chat
    #[arg(long = "type", value_name = "TYPE", ignore_case = true)]
    #[serde(rename = "type", default, skip_serializing_if = "Option::is_none")]
    pub type_: Option<MessageType>,
    /// The message subject
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subject: Option<String>,
    /// Leave the sender's unread messages unread, as for an automatic reply
    #[arg(long = "keepUnread")]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keep_unread: bool,
    #[command(flatten)]
    #[serde(flatten)]
    pub options: SendOptions,
}

/// Arguments of `sendMessageHeadLine`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SendHeadline {
    /// The sender: an account's bare or full JID, or a hosted domain
    #[arg(long, value_name = "JID")]
    pub from: String,
    /// The recipient's bare or full JID
    #[arg(long, value_name = "JID")]
    pub to: String,
    /// The message subject
    #[arg(long)]
    pub subject: Option<String>,
    /// The message body
    #[arg(long)]
    pub body: Option<String>,
    #[command(flatten)]
    #[serde(flatten)]
    pub options: SendOptions,
}

/// Arguments of `sendStanza`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SendStanza {
    /// The XML of a message, presence or iq
    #[arg(long, value_name = "XML")]
    pub stanza: String,
    /// The sender, which overrides the stanza's `from`
    #[arg(long, value_name = "JID")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The recipient, which overrides the stanza's `to`
    #[arg(long, value_name = "JID")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    #[command(flatten)]
    #[serde(flatten)]
    pub options: SendOptions,
}

/// The options that give the behavior of MongooseIM and ejabberd.
#[derive(Clone, Copy, Default, Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase")]
pub struct SendOptions {
    /// If the stanza is rejected for good, send the error to its sender instead of failing; do not
    /// wait for the response to an IQ
    #[arg(long)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub bounce: bool,
    /// Allow a sender in a hosted domain that has no account
    #[arg(long = "allowUnknownSender")]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub allow_unknown_sender: bool,
}

/// The types of a message (RFC 6121 section 5.2.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
pub enum MessageType {
    /// A message in a one-to-one conversation
    Chat,
    /// A standalone message
    Normal,
    /// A notification for online clients
    Headline,
    /// A message to a MUC or MUC Light room
    Groupchat,
}

/// The result of sending a stanza.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct SendResult {
    /// The stanza's `id`.
    id: Option<String>,
    /// The ID that `sendMessage` has given the message in its room, or else in its sender's archive
    /// (XEP-0359).
    #[serde(rename = "stanzaId", default, skip_serializing_if = "Option::is_none")]
    stanza_id: Option<String>,
    /// The response to an IQ request.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<SecretField>,
    /// With `bounce`, the error condition if the stanza was rejected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rejected: Option<String>,
}

impl SendResult {
    fn of(stanza: &Stanza) -> SendResult {
        SendResult {
            id: stanza.id.as_deref().map(str::to_owned),
            stanza_id: None,
            answer: None,
            rejected: None,
        }
    }
}

impl fmt::Display for SendResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(condition) = &self.rejected {
            return write!(f, "Rejected with {condition}");
        }
        match (&self.answer, &self.id) {
            (Some(answer), _) => f.write_str(&answer.0),
            (None, Some(id)) => write!(f, "Sent, with id {id}"),
            (None, None) => f.write_str("Sent"),
        }
    }
}

impl StanzaCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::SendMessage(arguments) => to.single(|admin| send_message(admin, arguments)),
            Self::SendMessageHeadLine(arguments) => {
                to.single(|admin| send_headline(admin, arguments))
            }
            Self::SendStanza(arguments) => to.single(|admin| send_xml(admin, arguments)),
            Self::GetLastMessages(arguments) => to.single(|admin| messages::last(admin, arguments)),
            Self::SubscribeForMessages(arguments) => {
                to.list(|admin, items| messages::subscribe(admin, arguments, items))
            }
        }
    }
}

async fn send_message(admin: &Admin, arguments: SendMessage) -> Result<SendResult, Refusal> {
    let from = args::address(&arguments.from)?;
    let to = args::address(&arguments.to)?;
    admin.expect_message(&from, &to);
    let type_ = match arguments.type_ {
        None if Conversation::is_room(admin, &to) => Type::Groupchat,
        None | Some(MessageType::Chat) => Type::Chat,
        Some(MessageType::Normal) => Type::Normal,
        Some(MessageType::Headline) => Type::Headline,
        Some(MessageType::Groupchat) => Type::Groupchat,
    };
    let message = message(type_, arguments.subject, None);
    let message = arguments.content.add_to(message, admin, &from, &to).await?;
    let message = message.with_from(from).with_to(to);
    let hint = (arguments.keep_unread).then(|| Element::new("keep-unread", KEEP_UNREAD));
    let message = hint.iter().fold(message, Stanza::with_child);
    check_size(&serialize(&message), admin)?;
    send(admin, message, arguments.options).await
}

async fn send_headline(admin: &Admin, arguments: SendHeadline) -> Result<SendResult, Refusal> {
    let message = message(Type::Headline, arguments.subject, arguments.body)
        .with_from(args::address(&arguments.from)?)
        .with_to(args::address(&arguments.to)?);
    check_size(&serialize(&message), admin)?;
    send(admin, message, arguments.options).await
}

/// Builds a message that is valid for any text, because the writer replaces forbidden characters.
fn message(type_: Type, subject: Option<String>, body: Option<String>) -> Stanza {
    let mut message = Stanza::message(type_);
    for (name, text) in [("subject", subject), ("body", body)] {
        if let Some(text) = text {
            message = message.with_child(&Element::new(name, ns::CLIENT).text(&text));
        }
    }
    message
}

/// Checks a stanza that was built from arguments, which may be too long or contain characters that
/// are invalid in XML.
pub(super) fn validated(stanza: &Stanza, admin: &Admin) -> Result<Stanza, Refusal> {
    read(&serialize(stanza), admin)
}

pub(super) fn xml(stanza: &Stanza) -> String {
    String::from_utf8_lossy(&serialize(stanza)).into_owned()
}

fn serialize(stanza: &Stanza) -> Vec<u8> {
    let mut xml = Vec::new();
    stanza.write(&mut xml);
    xml
}

async fn send_xml(admin: &Admin, arguments: SendStanza) -> Result<SendResult, Refusal> {
    let mut stanza = read(arguments.stanza.trim().as_bytes(), admin)?;
    if let Some(from) = &arguments.from {
        stanza.from = Some(args::address(from)?);
    }
    if let Some(to) = &arguments.to {
        stanza.to = Some(args::address(to)?);
    }
    // A retry could not find the stanza ID again, because the caller's `id` need not be unique.
    let result = send(admin, stanza, arguments.options).await?;
    Ok(SendResult {
        stanza_id: None,
        ..result
    })
}

/// Returns when the stanza is saved, forwarded or rejected (delivery: saved-first).
pub(super) async fn send(
    admin: &Admin,
    stanza: Stanza,
    options: SendOptions,
) -> Result<SendResult, Refusal> {
    let stanza = with_id(admin, stanza, options.bounce || admin.user.is_some());
    let key = admin.key_for(&stanza, &SendResult::of(&stanza)).await?;
    send_with_key(admin, stanza, options, key).await
}

/// Like [`send`], for a command that has another result, and has called `Admin::key_for` with it.
pub(super) async fn send_with_key(
    admin: &Admin,
    stanza: Stanza,
    options: SendOptions,
    key: Option<Box<NewKey>>,
) -> Result<SendResult, Refusal> {
    let lacks = |name| {
        Refusal::new(
            Code::BadStanza,
            format!("the stanza has no `{name}` attribute"),
        )
    };
    let from = stanza.from.as_ref().ok_or_else(|| lacks("from"))?;
    if options.allow_unknown_sender {
        check_served(admin, from)?;
    } else {
        check_account(admin, from, IfUnverifiable::Create).await?;
    }
    let to = stanza.to.clone().ok_or_else(|| lacks("to"))?;
    let mut result = SendResult::of(&stanza);
    // A user must not learn from `check_recipient` which accounts exist.
    if options.bounce || admin.user.is_some() {
        account_lookup::provision(admin, &to).await?;
        match submission::submit(admin, &stanza, key).await? {
            Submitted::Sent(stanza_id) => result.stanza_id = stanza_id,
            Submitted::Rejected(error) | Submitted::OutOfReach(error) => {
                admin.claim_key().await?;
                admin.node.router.bounce(&stanza, &error).await;
                result.rejected = Some(error.condition.as_str().to_owned());
            }
        }
        return Ok(result);
    }
    check_recipient(admin, from, &to).await?;
    if stanza.kind == Kind::Iq && matches!(stanza.type_, Type::Get | Type::Set) {
        let answer = Box::pin(send_iq_request(admin, stanza, &to)).await?;
        result.answer = Some(SecretField(answer));
        return Ok(result);
    }
    match submission::submit(admin, &stanza, key).await? {
        Submitted::Sent(stanza_id) => Ok(SendResult {
            stanza_id,
            ..result
        }),
        Submitted::OutOfReach(error) => {
            Err(Refusal::from(error).because(RefusalReason::OutOfReach))
        }
        Submitted::Rejected(error) => {
            let reason = Box::pin(outgoing::find_reason(admin, &stanza, &error)).await;
            Err(Refusal::from(error).because(reason))
        }
    }
}

/// Sends an IQ request and returns the response. The request gets an ID by which any node
/// recognizes the response, so the sender's sessions never see it.
async fn send_iq_request(admin: &Admin, iq: Stanza, to: &Jid) -> Result<String, Refusal> {
    let router = &admin.node.router;
    let id = iq.id.clone().unwrap_or_default();
    let answer = if to.local().is_some() && to.is_full() && router.is_served(to.domain()) {
        session::find(admin, to).await?;
        outgoing::query(admin, iq).await
    } else {
        let busy = || Refusal::new(Code::Busy, "too many IQ requests are pending; try again");
        let expected = router.expect_answer(to).ok_or_else(busy)?;
        let sent = outgoing::send(admin, iq.with_id(expected.id()), SendAs::Operator).await;
        sent.map_err(StanzaError::from)?;
        expected.with_timeout().await
    };
    let silent = || {
        Refusal::new(Code::Unavailable, format!("{to} did not respond"))
            .about(Subject::UnknownOutcome)
    };
    Ok(xml(&answer.ok_or_else(silent)?.with_id(&id)))
}

pub(crate) fn check_size(xml: &[u8], admin: &Admin) -> Result<(), Refusal> {
    let most = admin.node.config().limits.stanza_bytes;
    if xml.len() as u64 > u64::from(most) {
        admin.node.metrics.limit_reached(LimitKind::StanzaBytes);
        return Err(Refusal::new(
            Code::Limit,
            format!("a stanza must be at most {most} bytes"),
        ));
    }
    Ok(())
}

/// Parses a stanza with the same validation as a client's stanza.
fn read(xml: &[u8], admin: &Admin) -> Result<Stanza, Refusal> {
    check_size(xml, admin)?;
    parse(xml, admin.node.config().limits.xml()).map_err(|error| {
        let (code, condition) = (code_of(&error, Code::BadStanza), error.condition.as_str());
        let why = error.text.map_or_else(
            || condition.to_owned(),
            |text| format!("{condition}, {text}"),
        );
        Refusal::new(code, format!("invalid stanza: {why}"))
    })
}

/// Returns the code for XML that was refused, which is `invalid` unless it exceeds a limit.
pub(super) fn code_of(error: &StreamError, invalid: Code) -> Code {
    error.exceeded.map_or(invalid, |_| Code::Limit)
}

/// Parses a stanza. An IQ gets an `id` if it has none, which the parser would reject.
pub(crate) fn parse(xml: &[u8], limits: Limits) -> Result<Stanza, StreamError> {
    let read = |xml: &[u8]| Stanza::read_input(xml, limits);
    read(xml).or_else(|error| {
        let Some(rest) = xml.strip_prefix(b"<iq") else {
            return Err(error);
        };
        let start = format!("<iq id='{}'", new_id());
        read(&[start.as_bytes(), rest].concat()).map_err(|_| error)
    })
}

/// Adds an `id` to a message that has none, so that it can be identified. Callers of MongooseIM's
/// APIs expect one for presence too.
fn with_id(admin: &Admin, stanza: Stanza, includes_presence: bool) -> Stanza {
    match (stanza.kind, &stanza.id) {
        (Kind::Message, None) => stanza.with_id(&message_id::generate(admin)),
        (Kind::Presence, None) if includes_presence => stanza.with_id(&new_id()),
        _ => stanza,
    }
}

fn new_id() -> String {
    format!("{:016x}", rand::random::<u64>())
}

/// Checks the recipient first, because the router drops some stanzas for a missing account
/// silently, and archives others for their sender.
pub(super) async fn check_recipient(admin: &Admin, from: &Jid, to: &Jid) -> Result<(), Refusal> {
    // A caller must not learn which accounts exist beyond its reach.
    if let Err(error) = admin.check_reach(from, to).await {
        // Nor which accounts of a visible domain have a limit of their own.
        let domain = BareJid::new(None, to.domain());
        if error == StanzaError::service_unavailable()
            && domain.is_ok_and(|domain| admin.may_see(&domain.jid()))
        {
            return Err(AccountError::Missing(to.bare()).into());
        }
        let refusal = Refusal::from(error);
        let reason = (!refusal.is_temporary()).then_some(RefusalReason::OutOfReach);
        return Err(refusal.because(reason));
    }
    let (router, domain) = (&admin.node.router, to.domain());
    if router.is_served(domain) {
        check_account(admin, to, IfUnverifiable::Create).await
    } else if router.is_ours(domain) && !router.is_component(domain) {
        // A service, such as MUC, reports its own errors.
        Ok(())
    } else {
        check_route(admin, from.domain(), domain)
    }
}

/// Checks that stanzas can be routed to a remote server or a component.
pub(super) fn check_route(admin: &Admin, from: &str, to: &str) -> Result<(), Refusal> {
    let router = &admin.node.router;
    match router.federation().find_route(from, to) {
        Ok(_) => Ok(()),
        Err(error) if error.condition == Condition::PolicyViolation && !router.is_ours(to) => {
            let why =
                format!("federation with {to} is refused by s2s.policy or an [[s2s.remote]] entry");
            Err(Refusal::new(Code::NotServed, why))
        }
        Err(_) => Err(AccountError::NotServed(to.to_owned()).into()),
    }
}

/// Checks that a JID belongs to a hosted domain or an existing account. It uses the account cache,
/// so that sending a message needs no read from the store.
pub(super) async fn check_account(
    admin: &Admin,
    jid: &Jid,
    unverifiable: IfUnverifiable,
) -> Result<(), Refusal> {
    let router = &admin.node.router;
    check_served(admin, jid)?;
    if jid.local().is_none() {
        return Ok(());
    }
    let bare = jid.bare();
    let found = router.accounts().find_recipient(&bare, Kind::Message);
    match found.get().await? {
        // An anonymous user exists while it has a session.
        Some(account) if !account.is_guest() || !router.cluster().find(&bare).is_empty() => Ok(()),
        None if account_lookup::query_backend(admin, &bare, unverifiable).await? => Ok(()),
        _ => Err(AccountError::Missing(bare).into()),
    }
}

fn check_served(admin: &Admin, jid: &Jid) -> Result<(), Refusal> {
    if admin.node.router.is_served(jid.domain()) {
        return Ok(());
    }
    Err(AccountError::NotServed(jid.domain().to_owned()).into())
}

//! The commands of `meerkatctl stanza` that read an account's messages. Only a subscription with
//! `--consume` acknowledges them; otherwise the account's clients still receive all of them.

use std::fmt;

use meerkat_base::time::Millis;
use meerkat_router::observer::{Observer, ObserverError, ObserverMode};
use meerkat_router::session::{End, MailboxBounds};
use meerkat_services::accounts::AccountError;
use meerkat_services::accounts::external::IfUnverifiable;
use meerkat_storage::archive::{ArchiveFilter, RemoteJidHash};
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use xmpp_core::date::format_utc;
use xmpp_core::{BareJid, Jid, Stanza, ns};

use crate::commands::shared::history::{self, History};
use crate::commands::shared::text::one_line;
use crate::commands::shared::{account_lookup, args};
use crate::commands::stanza;
use crate::{Admin, Code, ItemSender, Refusal, Subject};

/// Number of messages read from the store per query.
const CHUNK: usize = 50;
/// The size of stanzas at which `getLastMessages` stops.
const MAX_RESULT_BYTES: usize = 4 << 20;
/// The number of scanned messages at which a search for a full JID stops.
const MAX_SCANNED: usize = 5_000;
/// Maximum subscriptions on one node. It is half of an admin listener's default connection limit,
/// so that other commands remain possible.
const MAX_SUBSCRIPTIONS: usize = 512;

static SUBSCRIPTIONS: Semaphore = Semaphore::const_new(MAX_SUBSCRIPTIONS);
/// Users have their own limit, so that they cannot use up that of the operators.
static USER_SUBSCRIPTIONS: Semaphore = Semaphore::const_new(MAX_SUBSCRIPTIONS);

/// Arguments of `getLastMessages`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GetLastMessages {
    /// The account whose MAM archive is read
    #[arg(long, value_name = "JID")]
    pub caller: String,
    /// Only messages from or to this bare or full JID
    #[arg(long, value_name = "JID")]
    pub with: Option<String>,
    /// The maximum number of messages, which modules.mam.max_page also limits
    #[arg(long, default_value_t = 50)]
    pub limit: u32,
    /// Only messages up to and including this time, such as 2026-01-31T12:00:00Z
    #[arg(long, value_name = "TIME")]
    pub before: Option<String>,
}

/// Arguments of `subscribeForMessages`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SubscribeForMessages {
    /// The account whose incoming messages are printed
    #[arg(long, value_name = "JID")]
    pub caller: String,
    /// Remove each message from the offline queue once it is handed over; it stays in the archive
    #[arg(long)]
    #[serde(default)]
    pub consume: bool,
}

/// A message that an account has sent or received.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(crate) struct AccountMessage {
    sender: String,
    /// The time at which the server received the message.
    timestamp: String,
    /// The ID in the MAM archive for `getLastMessages`, and the same as `id` in a subscription.
    stanza_id: String,
    /// The message as XML.
    stanza: String,
    /// The `id` attribute, or empty.
    id: String,
    /// The text of `<body/>`, if the message has one.
    body: Option<String>,
}

impl fmt::Display for AccountMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = one_line(self.body.as_ref().unwrap_or(&self.stanza));
        write!(f, "{}  {}  {text}", self.timestamp, self.sender)
    }
}

/// The result of `getLastMessages`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(crate) struct LastMessages {
    /// The messages, oldest first.
    stanzas: Vec<AccountMessage>,
    /// The limit that was applied.
    limit: u32,
    /// Whether older messages may be missing, because the result reached 4 MiB or the search for a
    /// full JID reached 5,000 messages.
    truncated: bool,
}

impl fmt::Display for LastMessages {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines: Vec<String> = self.stanzas.iter().map(ToString::to_string).collect();
        if self.truncated {
            lines.push("The result is truncated; use --before to read older messages".to_owned());
        } else if lines.is_empty() {
            lines.push("No messages".to_owned());
        }
        f.write_str(&lines.join("\n"))
    }
}

pub(crate) async fn last(
    admin: &Admin,
    arguments: GetLastMessages,
) -> Result<LastMessages, Refusal> {
    let jid = args::owner(&arguments.caller)?;
    let with = arguments.with.as_deref().map(args::address).transpose()?;
    let until = history::upper_bound(arguments.before.as_deref())?;
    let filter = ArchiveFilter {
        with: with.as_ref().map(|with| RemoteJidHash::of(&with.bare())),
        ..ArchiveFilter::default()
    };
    let router = &admin.node.router;
    args::served_domain(admin, jid.domain())?;
    if !router.modules().has_archives {
        let why = "message archives are disabled by modules.mam.enabled";
        return Err(Refusal::new(Code::Disabled, why));
    }
    let account = account_lookup::find(admin, &jid).await?;
    let missing = || AccountError::Missing(jid.clone());
    let owner = account.ok_or_else(missing)?.number;
    let limit = (arguments.limit).min(admin.node.config().modules.mam.max_page);
    let mut result = LastMessages {
        stanzas: Vec::new(),
        limit,
        truncated: false,
    };
    let (mut bytes, mut scanned) = (0, 0);
    let mut history = History::open(router.store(), owner, filter, until).await?;
    'reading: while result.stanzas.len() < limit as usize {
        let page = history.previous_page(CHUNK).await?;
        for (message, timestamp) in page.iter().rev() {
            if result.stanzas.len() == limit as usize {
                break 'reading;
            }
            if bytes >= MAX_RESULT_BYTES || scanned >= MAX_SCANNED {
                result.truncated = true;
                break 'reading;
            }
            scanned += 1;
            let Ok(stanza) = Stanza::read_trusted(&message.stanza) else {
                tracing::error!(%jid, id = message.id.0, "failed to parse an archived message");
                continue;
            };
            if with.as_ref().is_none_or(|with| is_with(&stanza, with)) {
                bytes += message.stanza.len();
                result.stanzas.push(AccountMessage {
                    stanza_id: router.stanza_ids().of(&jid, owner, message),
                    timestamp: timestamp.to_string(),
                    ..describe(&stanza, &jid, message.time)
                });
            }
        }
        if page.len() < CHUNK {
            break;
        }
    }
    result.stanzas.reverse();
    Ok(result)
}

pub(crate) async fn subscribe(
    admin: &Admin,
    arguments: SubscribeForMessages,
    mut items: ItemSender<'_, AccountMessage>,
) -> Result<(), Refusal> {
    let jid = args::owner(&arguments.caller)?;
    stanza::check_account(admin, &jid.jid(), IfUnverifiable::Skip).await?;
    let permits = match admin.user {
        Some(_) => &USER_SUBSCRIPTIONS,
        None => &SUBSCRIPTIONS,
    };
    let _permit = permits.try_acquire().map_err(|_| {
        let why = format!("a node may have at most {MAX_SUBSCRIPTIONS} subscriptions to messages");
        Refusal::new(Code::Limit, why).about(Subject::Capacity)
    })?;
    let node = &admin.node;
    let mode = if arguments.consume {
        ObserverMode::Consume
    } else {
        ObserverMode::Watch
    };
    let mut observer = observe(admin, &jid, mode).await?;
    items.opened();
    loop {
        let message = tokio::select! {
            message = observer.next() => message,
            () = node.until_stop_requested() => Err(End::Shutdown),
            () = items.until_closed() => return Ok(()),
        };
        let message = message.map_err(ended)?;
        let message = describe(&message, &jid, node.router.now());
        items.send(message).await?;
        observer.confirm();
    }
}

/// Opens a session of the account that has no client.
pub(crate) async fn observe(
    admin: &Admin,
    jid: &BareJid,
    mode: ObserverMode,
) -> Result<Observer, Refusal> {
    let config = admin.node.config();
    let bounds = MailboxBounds::new(
        config.limits.mailbox_stanzas as usize,
        config.limits.mailbox_bytes as usize,
    );
    let opened = Observer::open(&admin.node.router, jid, mode, bounds).await;
    if let (Ok(observer), None) = (&opened, &admin.user) {
        observer.mark_as_operators();
    }
    opened.map_err(|error| match error {
        ObserverError::NoAccount => AccountError::Missing(jid.clone()).into(),
        ObserverError::TooMany => {
            Refusal::new(Code::Limit, error.to_string()).about(Subject::Capacity)
        }
        ObserverError::Unavailable => Refusal::new(Code::Unavailable, error.to_string()),
    })
}

/// The archive's index has only bare JIDs, so a resource is compared here.
fn is_with(stanza: &Stanza, with: &Jid) -> bool {
    with.is_bare() || stanza.from.as_ref() == Some(with) || stanza.to.as_ref() == Some(with)
}

fn describe(stanza: &Stanza, account: &BareJid, time: Millis) -> AccountMessage {
    let id = stanza.id.as_deref().unwrap_or_default().to_owned();
    // RFC 6120 section 8.1.2.1: a stanza without `from` comes from the account itself.
    let sender = stanza.from.as_ref().map_or(account.as_str(), Jid::as_str);
    AccountMessage {
        sender: sender.to_owned(),
        timestamp: format_utc(time),
        stanza_id: id.clone(),
        stanza: stanza::xml(stanza),
        id,
        body: stanza.payload.text_of("body", ns::CLIENT),
    }
}

fn ended(end: End) -> Refusal {
    let (code, cause) = match end {
        End::Slow(_) => (Code::Limit, "its reader did not keep up with the messages"),
        End::Kicked => (Code::NotAllowed, "its session was closed by an operator"),
        End::Removed => (Code::NotFound, "the account was removed"),
        End::HostGone => (Code::NotServed, "the domain is no longer served"),
        End::Shutdown => (Code::Unavailable, "the node is stopping or draining"),
        End::Overloaded => (Code::Busy, "the node is overloaded"),
        _ => (Code::Unavailable, "its session was lost"),
    };
    Refusal::new(code, format!("the subscription has ended: {cause}"))
}

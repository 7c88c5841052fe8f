//! The commands that close sessions.

use std::fmt;

use cluster::Entry;
use futures_util::future::join_all;
use meerkat_router::observer::is_observer;
use meerkat_router::peers::KickResult;
use meerkat_router::session::End;
use serde::{Deserialize, Serialize};

use super::lookup::{find, node_name, of_account};
use crate::commands::shared::args;
use crate::commands::shared::text::display_fields;
use crate::{Admin, CheckResult, Code, Refusal, Subject};

/// Maximum length of the reason for a kick.
pub const MAX_REASON_BYTES: usize = 1024;

/// Arguments of `kickUser`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Kick {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The reason, which is sent to the client and logged
    #[arg(long)]
    pub reason: Option<String>,
    /// Send the stream error `conflict`, as MongooseIM does, instead of `policy-violation`
    #[arg(long)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub conflict: bool,
}

/// Arguments of `kickUserSession`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct KickSession {
    /// The session's full JID, user@domain/resource
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The reason, which is sent to the client and logged
    #[arg(long)]
    pub reason: Option<String>,
    /// Send the stream error `conflict`, as MongooseIM does, instead of `policy-violation`
    #[arg(long)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub conflict: bool,
}

/// The result of `kickUserSession`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct KickedSession {
    jid: String,
    /// False if the session's node did not respond.
    kicked: bool,
    message: String,
}

display_fields!(KickedSession: message);

impl CheckResult for KickedSession {
    fn failure(&self) -> Option<String> {
        (!self.kicked).then(|| self.message.clone())
    }
}

/// The result of `kickUser`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct KickedSessions(Vec<KickedSession>);

impl fmt::Display for KickedSessions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines: Vec<String> = self.0.iter().map(ToString::to_string).collect();
        f.write_str(&lines.join("\n"))
    }
}

impl CheckResult for KickedSessions {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        let reasons: Vec<String> = self.0.iter().filter_map(KickedSession::failure).collect();
        (!reasons.is_empty()).then(|| reasons.join("\n"))
    }
}

pub(super) async fn kick_user(admin: &Admin, arguments: Kick) -> Result<KickedSessions, Refusal> {
    let jid = args::account(&arguments.user)?;
    let reason = validate_reason(arguments.reason)?;
    let entries = of_account(admin, &jid).await?;
    if entries.is_empty() {
        let why = format!("{jid} has no session");
        return Err(Refusal::new(Code::NotFound, why).about(Subject::Session));
    }
    let kicks = entries
        .iter()
        .map(|entry| kick(admin, entry, reason.as_deref(), arguments.conflict));
    Ok(KickedSessions(join_all(kicks).await))
}

pub(super) async fn kick_session(
    admin: &Admin,
    arguments: KickSession,
) -> Result<KickedSession, Refusal> {
    let jid = args::session(&arguments.user)?;
    let reason = validate_reason(arguments.reason)?;
    let entry = find(admin, &jid).await?;
    Ok(kick(admin, &entry, reason.as_deref(), arguments.conflict).await)
}

/// Checks that a reason is short enough for the final stream error.
fn validate_reason(reason: Option<String>) -> Result<Option<String>, Refusal> {
    match reason {
        Some(text) if text.len() > MAX_REASON_BYTES => Err(Refusal::new(
            Code::Limit,
            format!("the reason must be at most {MAX_REASON_BYTES} bytes"),
        )),
        reason => Ok(reason.filter(|text| !text.is_empty())),
    }
}

/// Closes a session on any node, and waits until it is gone.
async fn kick(admin: &Admin, entry: &Entry, reason: Option<&str>, conflict: bool) -> KickedSession {
    let jid = &entry.jid;
    tracing::info!(%jid, node = entry.session.node.0, reason, "closing a session at an operator's request");
    let peers = admin.node.router.peers();
    let ended = if conflict && !is_observer(entry) {
        // Nodes of all versions send `conflict` for this cause. Earlier ones ignore the reason.
        let reason = reason.or(Some("the session was ended by an operator"));
        peers.kick_with(entry.session, End::Replaced, reason).await
    } else {
        peers.kick(entry.session, reason).await
    };
    let message = match ended {
        KickResult::Ended => format!("The session {jid} was closed"),
        KickResult::StillEnding => format!("The session {jid} is still closing"),
        KickResult::Unknown => {
            let node = node_name(&admin.node.membership.names(), entry.session.node);
            format!("{node} did not respond, so the session {jid} may still be open")
        }
    };
    KickedSession {
        jid: jid.to_string(),
        kicked: ended != KickResult::Unknown,
        message,
    }
}

//! `account banUser` and `account getBan`, and the durations that bans in rooms share with them.

use meerkat_base::time::Millis;
use meerkat_services::accounts::{AccountBan, AccountError};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::BanUser;
use crate::commands::shared::text::{display_fields, one_line};
use crate::commands::shared::{account_lookup, args};
use crate::{Admin, Code, Refusal};

/// The result of `banUser`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(crate) struct NewBan {
    jid: String,
    /// The time at which the ban ends. Absent if it is permanent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<String>,
    message: String,
}

display_fields!(NewBan: message);

/// The result of `getBan`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(crate) struct BanStatus {
    jid: String,
    banned: bool,
    /// Null unless the account is banned.
    reason: Option<String>,
    /// Null unless the ban has a duration.
    until: Option<String>,
    /// Whether the account was deleted, and only its ban remains.
    deleted: bool,
    message: String,
}

display_fields!(BanStatus: message);

pub(crate) async fn ban(admin: &Admin, arguments: BanUser) -> Result<NewBan, Refusal> {
    let jid = args::account(&arguments.user)?;
    let until = end_after(admin, arguments.seconds)?;
    account_lookup::provision(admin, &jid.jid()).await?;
    let access = &admin.node.access;
    access.ban_until(&jid, &arguments.reason, until).await?;
    let until = until.map(format_utc);
    Ok(NewBan {
        jid: jid.to_string(),
        message: format!(
            "The account {jid} was banned{}",
            until_text(until.as_deref())
        ),
        until,
    })
}

pub(crate) async fn show(admin: &Admin, user: String) -> Result<BanStatus, Refusal> {
    let (jid, directory) = (args::account(&user)?, &admin.node.directory);
    let account = account_lookup::find(admin, &jid).await?;
    let deleted = account.is_none();
    let ban = match account {
        Some(account) => {
            let until = directory.ban_end(&jid).await?;
            account.banned.map(|reason| AccountBan { reason, until })
        }
        None => directory.kept_ban(&jid).await?,
    };
    let until = ban.as_ref().and_then(|ban| ban.until).map(format_utc);
    let state = match &ban {
        Some(ban) => format!(
            "banned{}: {}",
            until_text(until.as_deref()),
            one_line(&ban.reason)
        ),
        None if deleted => return Err(AccountError::Missing(jid).into()),
        None => "not banned".to_owned(),
    };
    let noun = if deleted {
        "deleted account"
    } else {
        "account"
    };
    Ok(BanStatus {
        jid: jid.to_string(),
        banned: ban.is_some(),
        reason: ban.map(|ban| ban.reason),
        until,
        deleted,
        message: format!("The {noun} {jid} is {state}"),
    })
}

/// Converts the argument `seconds` into a time.
pub(crate) fn end_after(admin: &Admin, seconds: Option<u32>) -> Result<Option<Millis>, Refusal> {
    if seconds == Some(0) {
        let why = "seconds must be at least 1; omit it for an unlimited duration";
        return Err(Refusal::new(Code::BadRequest, why));
    }
    Ok(seconds.map(|seconds| admin.node.router.now() + Millis::from(seconds) * 1_000))
}

/// Returns the end of a sentence about a ban or a mute.
pub(crate) fn until_text(until: Option<&str>) -> String {
    until.map_or_else(String::new, |until| format!(" until {until}"))
}

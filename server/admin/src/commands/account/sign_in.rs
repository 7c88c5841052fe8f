//! `meerkatctl account approveSignIn`, `releaseSignIn` and `rebindUsers`: the person to whom an
//! account of an external backend belongs.

use meerkat_base::time::{DAY, Millis};
use meerkat_services::access::sign_in::SignInError;
use meerkat_services::accounts::bindings::Reopened;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, date};

use crate::commands::shared::args;
use crate::commands::shared::text::{counted, display_fields};
use crate::{Admin, Code, Refusal};

const DEFAULT_DAYS: u32 = 30;
const MAX_DAYS: u32 = 365;
/// The number of accounts that a result names.
const MAX_NAMED: usize = 100;

/// Arguments of `rebindUsers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RebindUsers {
    /// A domain whose backend is LDAP, JWT or OpenID Connect
    #[arg(long)]
    domain: String,
    /// The time for the move, up to 365 days; 0 ends it. Default: 30
    #[arg(long)]
    days: Option<u32>,
}

/// The result of `rebindUsers`.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct Rebound {
    /// The number of accounts that have passed to a new ID.
    rebound: u64,
    /// The number of accounts whose ID has not changed.
    pending: u64,
    /// The number of accounts that keep their ID, because they are banned, the directory lacks their
    /// user, or they are in `general.admins` and the caller is restricted.
    left_out: u64,
    /// The first 100 of those.
    left_out_users: Vec<String>,
    message: String,
}

display_fields!(Rebound: message);

/// The result of `approveSignIn` and `releaseSignIn`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct SignInChange {
    /// Whether the next user who signs in under this name gets the account.
    approved: bool,
    message: String,
}

display_fields!(SignInChange: message);

pub(super) async fn approve(admin: &Admin, user: String) -> Result<SignInChange, Refusal> {
    let jid = args::account(&user)?;
    let approved = admin.node.access.approve_sign_in(&jid).await;
    let approved = approved.map_err(|error| refusal(&jid, error))?;
    let message = if approved {
        format!("The next user who signs in as {jid} gets this account")
    } else {
        format!(
            "{jid} already belongs to a user of the provider; `account releaseSignIn` ends that"
        )
    };
    Ok(SignInChange { approved, message })
}

pub(super) async fn release(admin: &Admin, user: String) -> Result<SignInChange, Refusal> {
    let jid = args::account(&user)?;
    let released = admin.node.access.release_sign_in(&jid).await;
    released.map_err(|error| refusal(&jid, error))?;
    Ok(SignInChange {
        approved: true,
        message: format!(
            "All access to {jid} has ended. The next user who signs in under this name gets the account, with its messages"
        ),
    })
}

pub(super) async fn rebind(admin: &Admin, arguments: RebindUsers) -> Result<Rebound, Refusal> {
    let domain = args::served_domain(admin, &arguments.domain)?;
    let days = arguments.days.unwrap_or(DEFAULT_DAYS);
    if days > MAX_DAYS {
        let why = format!("days must be at most {MAX_DAYS}");
        return Err(Refusal::new(Code::BadRequest, why));
    }
    let until = admin.node.router.now() + Millis::from(days) * DAY;
    let mut result = Rebound::default();
    let mut count = |jid: &BareJid, state| match state {
        Reopened::Unbound => {}
        Reopened::Pending => result.pending += 1,
        Reopened::Rebound => result.rebound += 1,
        Reopened::LeftOut => {
            result.left_out += 1;
            if result.left_out_users.len() < MAX_NAMED {
                result.left_out_users.push(jid.to_string());
            }
        }
    };
    let is_protected = |jid: &BareJid| admin.is_protected(jid);
    let done = (admin.node.access).rebind_users(&domain, until, &is_protected, &mut count);
    done.await.map_err(|error| refusal(&domain, error))?;
    let [rebound, pending] = [result.rebound, result.pending].map(|it| counted(it, "account"));
    result.message = format!("With a new ID: {rebound}. Unchanged: {pending}");
    result.message += &match days {
        0 => ". No further account can pass to a new ID".to_owned(),
        _ => format!(
            ", each of which can pass to a new one until {:.10}",
            date::format_utc(until)
        ),
    };
    if result.left_out > 0 {
        let (count, names) = (
            counted(result.left_out, "account"),
            result.left_out_users.join(", "),
        );
        let more = if result.left_out > MAX_NAMED as u64 {
            ", ..."
        } else {
            ""
        };
        result.message += &format!(
            ". Left out, as banned, protected, or without a matching entry: {count} ({names}{more})"
        );
    }
    Ok(result)
}

fn refusal(subject: impl std::fmt::Display, error: SignInError) -> Refusal {
    match error {
        SignInError::Account(error) => error.into(),
        _ => Refusal::new(Code::NotAllowed, format!("{subject}: {error}")),
    }
}

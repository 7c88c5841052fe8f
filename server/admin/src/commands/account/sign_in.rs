//! `meerkatctl account approveSignIn` and `releaseSignIn`: who gets an account with single sign-on.

use meerkat_services::access::sign_in::SignInError;
use meerkat_storage::Capability;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::commands::shared::args;
use crate::commands::shared::text::display_fields;
use crate::{Admin, Code, Refusal};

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

fn refusal(jid: &BareJid, error: SignInError) -> Refusal {
    match error {
        SignInError::Account(error) => error.into(),
        SignInError::Upgrading => Capability::SingleSignOn.unavailable().into(),
        _ => Refusal::new(Code::NotAllowed, format!("{jid}: {error}")),
    }
}

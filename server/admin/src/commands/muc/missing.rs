//! Reports the local names without an account that a command has given an affiliation. That is no
//! error, because backends add members before they create their accounts.

use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::Admin;
use crate::commands::shared::account_lookup;

/// A part of the result of a command that sets affiliations.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct MissingAccounts {
    /// The local JIDs that got an affiliation but have no account. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_accounts: Vec<String>,
}

impl MissingAccounts {
    /// Looks up the users. The command has already taken effect, so a failed lookup is only logged.
    pub async fn among(admin: &Admin, users: &[BareJid]) -> MissingAccounts {
        let mut missing_accounts = Vec::new();
        for user in users {
            if !may_look_up(admin, user) {
                continue;
            }
            match account_lookup::find(admin, user).await {
                Ok(Some(_)) => {}
                Ok(None) => missing_accounts.push(user.to_string()),
                Err(error) => {
                    tracing::warn!(%user, %error, "failed to look up the account of a room's member");
                    break;
                }
            }
        }
        missing_accounts.sort();
        missing_accounts.dedup();
        MissingAccounts { missing_accounts }
    }

    /// Returns the text to append to the result's message.
    pub fn warning(&self) -> String {
        if self.missing_accounts.is_empty() {
            return String::new();
        }
        format!("; no such account: {}", self.missing_accounts.join(", "))
    }
}

/// A user, or the admin of another domain, must not learn which accounts exist.
fn may_look_up(admin: &Admin, user: &BareJid) -> bool {
    let domains = admin.caller_domains.as_ref();
    admin.user.is_none()
        && !user.is_domain()
        && admin.node.router.is_served(user.domain())
        && domains.is_none_or(|domains| domains.iter().any(|own| own == user.domain()))
}

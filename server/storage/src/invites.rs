//! The stored form of an invitation (XEP-0401).

use std::collections::BTreeMap;

use meerkat_base::percent;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::AccountNumber;

/// An invitation to register an account, to become a contact, or both; or a password reset link.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Invite {
    /// The domain on which the invitation is valid.
    pub domain: String,
    /// The account that created the invitation, or `None` if an operator did so without one.
    pub inviter: Option<BareJid>,
    /// The number of that account, which a later holder of its name does not have. Earlier releases
    /// omit it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inviter_number: Option<AccountNumber>,
    /// True if the inviter used an admin command, which only `general.admins` can run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_admin: bool,
    /// The username reserved for the invitee.
    pub username: Option<String>,
    /// True if the invitation allows registering an account.
    pub registers: bool,
    /// True if the invitee and the inviter become contacts.
    pub subscribes: bool,
    /// The groups that the new account joins, each with its ID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub groups: BTreeMap<String, u64>,
    /// Set for a link that resets the password of the account `username`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resets: Option<PasswordReset>,
    /// The expiry time.
    pub expires: Millis,
    /// The number of remaining uses.
    pub uses: u32,
    /// The initial number of uses. Earlier releases omit it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub total_uses: Option<u32>,
    /// The time of creation. Earlier releases omit it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub created: Option<Millis>,
    /// An operator's note, which the invitee does not see.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
    /// The credential with which a caller of the HTTP API created it. Earlier releases omit it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub credential: Option<ApiCredential>,
}

/// The credential of the HTTP API that has created a link or a token.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ApiCredential {
    /// An API token.
    Token {
        /// The token's name.
        name: String,
        /// The token's hash.
        hash: String,
        /// The time at which everything that the token creates expires at the latest.
        until: Option<Millis>,
    },
    /// A user of `[[admin.users]]`.
    User {
        /// The user's name.
        name: String,
        /// A slow hash of the user's password.
        digest: String,
    },
}

impl ApiCredential {
    /// Returns the time that nothing created with the credential may outlast.
    pub fn until(&self) -> Option<Millis> {
        match self {
            ApiCredential::Token { until, .. } => *until,
            ApiCredential::User { .. } => None,
        }
    }
}

/// The state of an account when its password reset link was created. A change voids the link.
#[derive(Clone, Serialize, Deserialize)]
pub struct PasswordReset {
    /// The account's number.
    pub account: AccountNumber,
    /// The salts of its SCRAM credentials, in hexadecimal.
    pub salts: Vec<String>,
    /// True if the account was in `general.admins`, so that the link needed the role `admin`.
    pub is_admin: bool,
}

impl Invite {
    /// Returns true if the token lets a client send a registration request.
    pub fn permits_registration(&self) -> bool {
        self.registers || self.resets.is_some()
    }

    /// Returns true if this is a password reset link for the account.
    pub fn resets_password_of(&self, jid: &BareJid) -> bool {
        self.resets.is_some() && self.reserves(jid)
    }

    /// Returns true if the invitation is neither used up nor expired.
    pub fn is_open(&self, now: Millis) -> bool {
        self.uses > 0 && self.expires > now
    }

    /// Returns true if the invitation reserves the username of `jid`.
    pub fn reserves(&self, jid: &BareJid) -> bool {
        self.domain == jid.domain() && self.username.as_deref() == jid.local()
    }

    /// Returns the `xmpp:` URI of the invitation (XEP-0445 section 2).
    pub fn uri(&self, token: &str) -> String {
        let domain = percent::encode(&self.domain);
        let may_register = if self.registers { ";ibr=y" } else { "" };
        match (
            &self.username,
            self.inviter
                .as_ref()
                .and_then(BareJid::local)
                .filter(|_| self.subscribes),
        ) {
            (Some(name), _) => format!(
                "xmpp:{}@{domain}?register;preauth={token}",
                percent::encode(name)
            ),
            (None, Some(inviter)) => {
                format!(
                    "xmpp:{}@{domain}?roster;preauth={token}{may_register}",
                    percent::encode(inviter)
                )
            }
            (None, None) => format!("xmpp:{domain}?register;preauth={token}"),
        }
    }
}

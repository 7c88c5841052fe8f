//! The stored form of an invitation (XEP-0401).

use meerkat_base::percent;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

/// An invitation to register an account, to become a contact, or both.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Invite {
    /// The domain on which the invitation is valid.
    pub domain: String,
    /// The inviting account, or `None` if an operator created the invitation.
    pub inviter: Option<BareJid>,
    /// The username reserved for the invitee.
    pub username: Option<String>,
    /// True if the invitation allows registering an account.
    pub registers: bool,
    /// True if the invitee and the inviter become contacts.
    pub subscribes: bool,
    /// The expiry time.
    pub expires: Millis,
    /// The number of remaining uses.
    pub uses: u32,
}

impl Invite {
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

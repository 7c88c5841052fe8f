//! The stored form of an invitation (XEP-0401).

use meerkat_base::percent;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Invite {
    pub domain: String,
    /// `None`: an operator's.
    pub inviter: Option<BareJid>,
    /// Kept free for it.
    pub username: Option<String>,
    /// It makes an account; it makes the invited and the inviter contacts.
    pub registers: bool,
    pub subscribes: bool,
    pub expires: Millis,
    /// Those that are left.
    pub uses: u32,
}

impl Invite {
    pub fn is_open(&self, now: Millis) -> bool {
        self.uses > 0 && self.expires > now
    }

    pub fn reserves(&self, jid: &BareJid) -> bool {
        self.domain == jid.domain() && self.username.as_deref() == jid.local()
    }

    /// XEP-0445 section 2.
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

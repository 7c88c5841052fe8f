//! The party whose action is checked, as the circuit breakers and the quotas identify it.

use std::net::IpAddr;

use meerkat_router::hooks::{RoutedStanza, Sender};
use meerkat_storage::AccountNumber;
use xmpp_core::BareJid;

/// The party whose action is checked. All but `Account` are *external*: they need no credentials
/// from this server.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Requester {
    /// A local user. The number distinguishes it from a deleted account with the same name.
    Account(BareJid, Option<AccountNumber>),
    /// A user of SASL ANONYMOUS.
    Anonymous(BareJid),
    /// Another server or a component, which can invent any number of users.
    Domain(String),
    /// The network of a client that has not logged in.
    Network(IpAddr),
}

impl Requester {
    /// Returns `None` for the stanzas of the server and of the operator. They are exempt, or a
    /// backend would call itself.
    pub fn of(routed: &RoutedStanza) -> Option<Requester> {
        let from = routed.stanza.from.as_ref()?;
        if let Sender::Remote(_) = routed.sender {
            return Some(Requester::Domain(from.domain().to_owned()));
        }
        let is_from_user = routed.session().is_some() || routed.is_from_user_api;
        is_from_user.then(|| match routed.sender_account.as_deref() {
            Some(account) if account.is_guest() => Requester::Anonymous(from.bare()),
            account => Requester::Account(from.bare(), account.map(|account| account.number)),
        })
    }

    pub(super) fn is_external(&self) -> bool {
        !matches!(self, Requester::Account(..))
    }
}

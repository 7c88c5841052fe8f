//! The party whose action is checked, as the circuit breakers and the quotas identify it.

use std::net::IpAddr;

use meerkat_router::boundary::Boundary;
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
    /// Returns `None` for a stanza that is exempt from the filter.
    pub fn of(routed: &RoutedStanza) -> Option<Requester> {
        let from = routed.stanza.from.as_ref()?;
        if let Sender::Remote(_) = routed.sender {
            return Some(Requester::Domain(from.domain().to_owned()));
        }
        let is_checked = routed.is_subject_to(Boundary::Filter);
        is_checked.then(|| match routed.sender_account.as_deref() {
            Some(account) if account.is_guest() => Requester::Anonymous(from.bare()),
            account => Requester::Account(from.bare(), account.map(|account| account.number)),
        })
    }

    pub(super) fn is_external(&self) -> bool {
        !matches!(self, Requester::Account(..))
    }
}

//! The reasons why a remote server is unreachable. Stanza errors, the log and `s2s status` all use
//! the same message.

use std::fmt;
use std::io::ErrorKind;
use std::net::SocketAddr;

use meerkat_net::tls::TrustError;
use meerkat_net::xml_stream::StreamEnd;
use meerkat_router::federation::outbound::refused_by_policy;
use xmpp_core::s2s::dialback::Verdict;
use xmpp_core::s2s::outgoing;
use xmpp_core::{Jid, StanzaError, StreamCondition};

#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum ConnectError {
    #[error("it is refused by this server's policy")]
    Policy,
    /// The cluster has no quorum, so this node cannot claim the route.
    #[error("this server's cluster has no quorum")]
    NoQuorum,
    #[error("the DNS lookup failed ({0})")]
    Dns(String),
    #[error("there is no such domain in DNS")]
    NoSuchDomain,
    #[error("its DNS records declare that it has no XMPP server")]
    NotOffered,
    /// The target of an SRV record has no address.
    #[error("its server {0} has no address in DNS")]
    NoAddress(String),
    #[error("its DNS records lead to a private address or a system port")]
    PrivateAddress,
    #[error("failed to connect to {0} ({1})")]
    Connect(SocketAddr, ErrorKind),
    #[error("the connection timed out")]
    Timeout,
    #[error("it does not support TLS")]
    NoTls,
    #[error("the TLS handshake failed ({0})")]
    Handshake(String),
    #[error("its certificate {0}")]
    Certificate(TrustError),
    #[error("it refuses this server's certificate ({0})")]
    External(String),
    #[error(fmt = fmt_dialback)]
    Dialback(Verdict),
    #[error("{0}")]
    Stream(Box<StreamEnd>),
}

fn fmt_dialback(verdict: &Verdict, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let Verdict::Error(condition, text) = verdict else {
        return f.write_str("it rejected this server's dialback key as invalid");
    };
    let reason = if text.is_empty() {
        condition.as_str()
    } else {
        text
    };
    write!(f, "it could not verify this server by dialback ({reason})")
}

impl ConnectError {
    /// Returns whether the domain definitely has no usable XMPP server.
    pub fn is_not_found(&self) -> bool {
        match self {
            ConnectError::NoSuchDomain
            | ConnectError::NotOffered
            | ConnectError::PrivateAddress => true,
            ConnectError::Stream(end) => matches!(&**end, StreamEnd::Received(Some(error))
                if matches!(error.condition, StreamCondition::HostUnknown | StreamCondition::HostGone)),
            _ => false,
        }
    }

    pub fn is_host_unknown(&self) -> bool {
        matches!(self, ConnectError::Stream(end)
            if matches!(&**end, StreamEnd::Received(Some(error)) if error.condition == StreamCondition::HostUnknown))
    }

    /// Returns whether the failure needs an operator's intervention, rather than a retry.
    pub fn is_permanent(&self) -> bool {
        use ConnectError::*;
        self.is_not_found()
            || matches!(
                self,
                Policy | NoTls | Certificate(_) | External(_) | Dialback(_)
            )
    }

    /// Ranks how far the attempt got. If several targets fail, the highest rank is reported.
    pub fn progress(&self) -> u8 {
        match self {
            ConnectError::PrivateAddress | ConnectError::NoSuchDomain => 0,
            ConnectError::Dns(_) | ConnectError::NoAddress(_) => 1,
            ConnectError::Connect(..) | ConnectError::Timeout => 2,
            ConnectError::Certificate(_)
            | ConnectError::External(_)
            | ConnectError::Dialback(_) => 4,
            _ => 3,
        }
    }

    pub fn to_error(&self, theirs: &Jid) -> StanzaError {
        let error = match self {
            ConnectError::Policy => return refused_by_policy(theirs.as_str()),
            failure if failure.is_not_found() => StanzaError::remote_server_not_found(),
            _ => StanzaError::remote_server_timeout(),
        };
        error.with_text(self.message(theirs))
    }

    pub fn message(&self, theirs: &Jid) -> String {
        format!("{theirs} cannot be reached: {self}")
    }
}

impl From<StreamEnd> for ConnectError {
    fn from(end: StreamEnd) -> ConnectError {
        ConnectError::Stream(Box::new(end))
    }
}

impl From<outgoing::Failure> for ConnectError {
    fn from(failure: outgoing::Failure) -> ConnectError {
        match failure {
            outgoing::Failure::Ended(error) => StreamEnd::Received(error).into(),
            outgoing::Failure::Protocol(error) => StreamEnd::Fault(error).into(),
            outgoing::Failure::NoTls => ConnectError::NoTls,
            outgoing::Failure::External(reason) => ConnectError::External(reason),
            outgoing::Failure::Dialback(verdict) => ConnectError::Dialback(verdict),
        }
    }
}

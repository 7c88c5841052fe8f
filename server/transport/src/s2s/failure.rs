//! The reasons why a remote server is unreachable. Stanza errors, the log and `s2s status` all use
//! the same message.

use std::fmt;
use std::io::ErrorKind;
use std::net::SocketAddr;

use meerkat_net::tls::Distrust;
use meerkat_net::xml_stream::StreamEnd;
use meerkat_router::federation::outbound::refused_by_policy;
use xmpp_core::s2s::dialback::Verdict;
use xmpp_core::s2s::outgoing;
use xmpp_core::{Jid, StanzaError, StreamCondition};

#[derive(Debug, Clone, PartialEq)]
pub enum Failure {
    Policy,
    /// The cluster has no quorum, so this node cannot claim the route.
    NoMajority,
    Dns(String),
    NoSuchDomain,
    NotOffered,
    /// The target of an SRV record has no address.
    NoAddress(String),
    PrivateAddress,
    Connect(SocketAddr, ErrorKind),
    Timeout,
    NoTls,
    Handshake(String),
    Certificate(Distrust),
    External(String),
    Dialback(Verdict),
    Stream(Box<StreamEnd>),
}

impl Failure {
    /// Returns whether the domain definitely has no usable XMPP server.
    pub fn is_not_found(&self) -> bool {
        match self {
            Failure::NoSuchDomain | Failure::NotOffered | Failure::PrivateAddress => true,
            Failure::Stream(end) => matches!(&**end, StreamEnd::Received(Some(error))
                if matches!(error.condition, StreamCondition::HostUnknown | StreamCondition::HostGone)),
            _ => false,
        }
    }

    pub fn is_host_unknown(&self) -> bool {
        matches!(self, Failure::Stream(end)
            if matches!(&**end, StreamEnd::Received(Some(error)) if error.condition == StreamCondition::HostUnknown))
    }

    /// Returns whether the failure needs an operator's intervention, rather than a retry.
    pub fn is_lasting(&self) -> bool {
        use Failure::*;
        self.is_not_found()
            || matches!(
                self,
                Policy | NoTls | Certificate(_) | External(_) | Dialback(_)
            )
    }

    /// Ranks how far the attempt got. If several targets fail, the highest rank is reported.
    pub fn progress(&self) -> u8 {
        match self {
            Failure::PrivateAddress | Failure::NoSuchDomain => 0,
            Failure::Dns(_) | Failure::NoAddress(_) => 1,
            Failure::Connect(..) | Failure::Timeout => 2,
            Failure::Certificate(_) | Failure::External(_) | Failure::Dialback(_) => 4,
            _ => 3,
        }
    }

    pub fn to_error(&self, theirs: &Jid) -> StanzaError {
        let error = match self {
            Failure::Policy => return refused_by_policy(theirs.as_str()),
            failure if failure.is_not_found() => StanzaError::remote_server_not_found(),
            _ => StanzaError::remote_server_timeout(),
        };
        error.with_text(self.sentence(theirs))
    }

    pub fn sentence(&self, theirs: &Jid) -> String {
        format!("{theirs} cannot be reached: {self}")
    }
}

impl From<StreamEnd> for Failure {
    fn from(end: StreamEnd) -> Failure {
        Failure::Stream(Box::new(end))
    }
}

impl From<outgoing::Failure> for Failure {
    fn from(failure: outgoing::Failure) -> Failure {
        match failure {
            outgoing::Failure::Ended(error) => StreamEnd::Received(error).into(),
            outgoing::Failure::Protocol(error) => StreamEnd::Fault(error).into(),
            outgoing::Failure::NoTls => Failure::NoTls,
            outgoing::Failure::External(why) => Failure::External(why),
            outgoing::Failure::Dialback(verdict) => Failure::Dialback(verdict),
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Failure::Policy => f.write_str("it is refused by this server's policy"),
            Failure::NoMajority => f.write_str("this server's cluster has no quorum"),
            Failure::Dns(why) => write!(f, "the DNS lookup failed ({why})"),
            Failure::NoSuchDomain => f.write_str("there is no such domain in DNS"),
            Failure::NotOffered => {
                f.write_str("its DNS records declare that it has no XMPP server")
            }
            Failure::NoAddress(host) => write!(f, "its server {host} has no address in DNS"),
            Failure::PrivateAddress => {
                f.write_str("its DNS records lead to a private address or a system port")
            }
            Failure::Connect(address, kind) => write!(f, "failed to connect to {address} ({kind})"),
            Failure::Timeout => f.write_str("the connection timed out"),
            Failure::NoTls => f.write_str("it does not support TLS"),
            Failure::Handshake(why) => write!(f, "the TLS handshake failed ({why})"),
            Failure::Certificate(distrust) => write!(f, "its certificate {distrust}"),
            Failure::External(why) => write!(f, "it refuses this server's certificate ({why})"),
            Failure::Dialback(Verdict::Error(condition, text)) => {
                let why = if text.is_empty() {
                    condition.as_str()
                } else {
                    text
                };
                write!(f, "it could not verify this server by dialback ({why})")
            }
            Failure::Dialback(_) => {
                f.write_str("it rejected this server's dialback key as invalid")
            }
            Failure::Stream(end) => end.fmt(f),
        }
    }
}

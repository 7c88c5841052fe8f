//! Opens an outgoing s2s stream: tries each target in turn, negotiates TLS, verifies the peer's
//! certificate, and authenticates this server.

use std::net::SocketAddr;
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_config::{Policy, S2sTls};
use meerkat_net::socket::Socket;
use meerkat_net::tls::{PeerCertificate, TrustError, ascii};
use meerkat_net::xml_stream::{
    NEGOTIATION_TIMEOUT, SENDING_TIMEOUT, StreamEnd, XmlStream, set_tcp_timeout,
};
use meerkat_telemetry::limit::LimitKind;
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use xmpp_core::s2s::dialback::Verdict;
use xmpp_core::s2s::outgoing::{Established, Outgoing, Purpose, Step};
use xmpp_core::s2s::{Pair, Proof};
use xmpp_core::{Condition, ns};

use super::S2s;
use super::failure::ConnectError;
use super::resolve::Target;

/// Timeouts for the TCP connection and for stream negotiation, while there is another target to
/// try.
const TARGET_TIMEOUTS: Timeouts = Timeouts {
    connect: Duration::from_secs(3),
    negotiation: Duration::from_secs(10),
};
const LAST_TARGET_TIMEOUTS: Timeouts = Timeouts {
    connect: Duration::from_secs(10),
    negotiation: NEGOTIATION_TIMEOUT,
};
/// How long only dialback is used with a server that rejected this server's certificate but
/// accepted dialback.
const DIALBACK_ONLY: Duration = Duration::from_hours(1);
/// Timeout for verifying a dialback key. It is shorter than that of the incoming stream, so that
/// its server receives the reason.
const VERIFICATION: Duration = Duration::from_secs(25);

/// How the peer was verified as the server of its domain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PeerVerification {
    Certificate,
    /// The certificate of the parent domain. Many servers host rooms at `conference.` without a
    /// certificate for that name.
    ParentCertificate,
    Dane,
    /// DNS only, which the policy `dialback` allows.
    Dns,
}

/// The TLS details of a connection, as shown by `s2s status`.
#[derive(Clone)]
pub struct Security {
    pub address: SocketAddr,
    pub version: &'static str,
    pub cipher: &'static str,
    pub certificate: Option<String>,
    /// The certificate's expiry, in seconds since the Unix epoch.
    pub expires: Option<i64>,
}

pub struct Connected {
    pub xml: XmlStream,
    pub established: Established,
    pub security: Security,
    pub verification: PeerVerification,
    /// The remote server was addressed by the A-labels of its domain.
    pub uses_a_labels: bool,
}

/// The time limits of an attempt to reach one target.
#[derive(Clone, Copy)]
struct Timeouts {
    connect: Duration,
    negotiation: Duration,
}

impl S2s {
    /// Opens a stream on which `pair.ours` is authenticated.
    pub(super) async fn connect(&self, pair: &Pair) -> Result<Connected, ConnectError> {
        let _permit = self.connecting.acquire().await;
        let by = |preferred| {
            self.try_targets(
                pair,
                Purpose::Send {
                    preferred,
                    secret: self.secret.clone(),
                },
            )
        };
        let dialback_until = self
            .domains
            .history(&pair.theirs, |history| history.dialback_until.take());
        let (connected, until) = match dialback_until.filter(|until| *until > Instant::now()) {
            Some(until) => (by(Proof::Dialback).await?, until),
            None => match by(Proof::External).await {
                Err(refused) if may_be_our_certificate(&refused) => match by(Proof::Dialback).await
                {
                    Ok(connected) => (connected, Instant::now() + DIALBACK_ONLY),
                    Err(_) => return Err(refused),
                },
                other => return other,
            },
        };
        self.domains
            .history(&pair.theirs, |history| history.dialback_until = Some(until));
        Ok(connected)
    }

    /// Verifies a dialback key with the domain's authoritative server, on a dedicated connection
    /// (XEP-0220 section 2.2).
    pub(super) async fn verify(
        &self,
        pair: &Pair,
        id: String,
        key: String,
    ) -> Result<PeerVerification, Verdict> {
        let verify = async {
            let _permit = self.verifying.acquire().await;
            self.try_targets(pair, Purpose::Verify { id, key }).await
        };
        if self.verifying.available_permits() == 0 {
            self.router.metrics().limit_reached(LimitKind::Connecting);
        }
        let (verdict, reason) = match timeout(VERIFICATION, verify)
            .await
            .unwrap_or(Err(ConnectError::Timeout))
        {
            Ok(Connected {
                xml,
                verification: ground,
                ..
            }) => {
                close_stream(xml, None);
                return Ok(ground);
            }
            Err(ConnectError::Dialback(Verdict::Invalid)) => (
                Verdict::Invalid,
                "its server did not issue that dialback key".to_owned(),
            ),
            Err(failure) => {
                let condition = match &failure {
                    ConnectError::Certificate(_) => Condition::NotAuthorized,
                    failure if failure.is_not_found() => Condition::RemoteServerNotFound,
                    _ => Condition::RemoteServerTimeout,
                };
                (
                    Verdict::Error(condition, failure.message(&pair.theirs)),
                    failure.to_string(),
                )
            }
        };
        self.refused_stream(&pair.theirs, &reason);
        Err(verdict)
    }

    async fn try_targets(&self, pair: &Pair, purpose: Purpose) -> Result<Connected, ConnectError> {
        let targets = Box::pin(self.targets(pair.theirs.as_str())).await?;
        let mut furthest = ConnectError::NoSuchDomain;
        for (at, target) in targets.iter().enumerate() {
            let timeouts = if at + 1 < targets.len() {
                TARGET_TIMEOUTS
            } else {
                LAST_TARGET_TIMEOUTS
            };
            let mut tried =
                Box::pin(self.try_target(pair, &purpose, target, timeouts, false)).await;
            // RFC 7622 section 3.2.1 requires U-labels, but Prosody serves a name only as its
            // operator spelled it.
            if !pair.theirs.as_str().is_ascii()
                && tried.as_ref().is_err_and(ConnectError::is_host_unknown)
            {
                tried = Box::pin(self.try_target(pair, &purpose, target, timeouts, true)).await;
            }
            match tried {
                // The server has rejected the authentication, and would do so at its other
                // addresses too.
                Err(
                    failure
                    @ (ConnectError::External(_) | ConnectError::Dialback(Verdict::Invalid)),
                ) => {
                    return Err(failure);
                }
                Err(failure) if failure.progress() >= furthest.progress() => furthest = failure,
                Err(_) => {}
                connected => return connected,
            }
        }
        Err(furthest)
    }

    async fn try_target(
        &self,
        pair: &Pair,
        purpose: &Purpose,
        target: &Target,
        timeouts: Timeouts,
        uses_a_labels: bool,
    ) -> Result<Connected, ConnectError> {
        let (stream, address) = self.connect_tcp(target, timeouts.connect).await?;
        set_tcp_timeout(&stream, SENDING_TIMEOUT);
        let mut xml = XmlStream::new(Socket::Plain(stream), ns::SERVER);
        let negotiation = async {
            let is_direct = target.tls == S2sTls::Direct;
            let mut outgoing = Outgoing::new(pair.clone(), purpose.clone(), is_direct);
            if uses_a_labels {
                outgoing.use_a_labels();
            }
            let mut step = if is_direct {
                Step::StartTls
            } else {
                Step::Restart
            };
            let mut secured = None;
            loop {
                step = match step {
                    Step::Read => outgoing.handle_frame(xml.negotiate().await?, &mut xml.out)?,
                    Step::StartTls => {
                        let stream = xml.take_plain().await?;
                        let (socket, security, verification) =
                            Box::pin(self.tls_handshake(stream, address, pair, purpose, target))
                                .await?;
                        xml = XmlStream::new(socket, ns::SERVER);
                        secured = Some((security, verification));
                        Step::Restart
                    }
                    Step::Restart => {
                        xml.scanner.reset();
                        outgoing.open(&mut xml.out);
                        Step::Read
                    }
                    Step::Done(established) => {
                        return Ok((established, secured.ok_or(ConnectError::NoTls)?));
                    }
                };
            }
        };
        match timeout(timeouts.negotiation, negotiation)
            .await
            .unwrap_or(Err(ConnectError::Timeout))
        {
            Ok((established, (security, verification))) => Ok(Connected {
                xml,
                established,
                security,
                verification,
                uses_a_labels,
            }),
            Err(failure) => {
                close_stream(
                    xml,
                    if let ConnectError::Stream(end) = &failure {
                        Some(end)
                    } else {
                        None
                    },
                );
                Err(failure)
            }
        }
    }

    async fn tls_handshake(
        &self,
        stream: TcpStream,
        address: SocketAddr,
        pair: &Pair,
        purpose: &Purpose,
        target: &Target,
    ) -> Result<(Socket, Security, PeerVerification), ConnectError> {
        let is_rejected = match purpose {
            Purpose::Send { preferred, .. } => *preferred == Proof::Dialback,
            Purpose::Verify { .. } => self.domains.history(&pair.theirs, |history| {
                history.dialback_until > Some(Instant::now())
            }),
        };
        let ours = (!is_rejected).then_some(pair.ours.as_str());
        let theirs = pair.theirs.as_str();
        let handshake = self
            .tls
            .connect_server(stream, ours, theirs, target.tls == S2sTls::Direct)
            .await;
        let (stream, connection) =
            handshake.map_err(|error| ConnectError::Handshake(error.to_string()))?;
        let certificate = self.trust.inspect(connection.peer_certificates());
        let security = Security::of(address, &connection, certificate.as_ref().ok());
        let verification = match self.check(certificate, theirs, target).await {
            Err(_) if self.config().s2s.policy(theirs) == Policy::Dialback => PeerVerification::Dns,
            checked => checked.map_err(ConnectError::Certificate)?,
        };
        Ok((Socket::tls(stream, connection), security, verification))
    }

    /// Verifies the peer's certificate against the domain, never against the SRV target, which a
    /// DNS spoofer could choose.
    async fn check(
        &self,
        certificate: Result<PeerCertificate, TrustError>,
        theirs: &str,
        target: &Target,
    ) -> Result<PeerVerification, TrustError> {
        let certificate = certificate?;
        let Err(distrust) = certificate.check(theirs) else {
            return Ok(PeerVerification::Certificate);
        };
        if theirs
            .split_once('.')
            .is_some_and(|(_, parent)| certificate.check(parent).is_ok())
        {
            return Ok(PeerVerification::ParentCertificate);
        }
        if self.config().s2s.dane
            && let Ok(dns) = self.dns()
            && dns
                .has_tlsa(
                    target.tls.service(),
                    &ascii(theirs),
                    &target.host,
                    target.port,
                    &certificate.key_hash,
                )
                .await
        {
            return Ok(PeerVerification::Dane);
        }
        Err(distrust)
    }
}

/// Returns whether the peer may have rejected this server's certificate. With TLS 1.3 the alert
/// arrives after the handshake, or the connection is simply closed.
fn may_be_our_certificate(failure: &ConnectError) -> bool {
    match failure {
        ConnectError::External(_) | ConnectError::Handshake(_) => true,
        ConnectError::Stream(end) => matches!(**end, StreamEnd::Broken(_)),
        _ => false,
    }
}

fn close_stream(mut xml: XmlStream, end: Option<&StreamEnd>) {
    xml.write_end(end.and_then(StreamEnd::sent));
    Task::isolated("disconnect").spawn(async move { xml.disconnect().await });
}

impl Security {
    pub(super) fn of(
        address: SocketAddr,
        connection: &rustls::Connection,
        certificate: Option<&PeerCertificate>,
    ) -> Security {
        let is_1_3 = connection.protocol_version() == Some(rustls::ProtocolVersion::TLSv1_3);
        Security {
            address,
            version: if is_1_3 { "TLS 1.3" } else { "TLS 1.2" },
            cipher: connection
                .negotiated_cipher_suite()
                .and_then(|suite| suite.suite().as_str())
                .unwrap_or_default(),
            certificate: certificate.map(|certificate| certificate.description.clone()),
            expires: certificate.map(|certificate| certificate.expires),
        }
    }
}

impl PeerVerification {
    pub fn as_str(self) -> &'static str {
        match self {
            PeerVerification::Certificate => "its certificate",
            PeerVerification::ParentCertificate => "the certificate of the domain above it",
            PeerVerification::Dane => "DANE",
            PeerVerification::Dns => "DNS alone",
        }
    }
}

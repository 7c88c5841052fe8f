//! Drives a client's stream from its first byte until it has a session. The state machine is in
//! `xmpp_core::stream`; this module feeds it bytes, performs its actions, and answers its queries
//! from the store.

mod certificate;
mod inline;
pub(super) mod known_clients;
mod login;
mod single_sign_on;

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::random::random_bytes;
use meerkat_base::rate_limit::token_bucket::TokenBucket;
use meerkat_base::task::Task;
use meerkat_config::{ClientCertificates, TlsMode};
use meerkat_net::local_origin::LocalOrigin;
use meerkat_net::socket::{Received, Socket, buffers};
use meerkat_router::hooks::RegistrationState;
use meerkat_router::session::{ClientConnection, Session};
use meerkat_telemetry::limit::LimitKind;
use tokio::time::Instant;
use xmpp_core::sasl::{AuthError, TlsInfo};
use xmpp_core::sm::Resume;
use xmpp_core::stream::{Action, Established, Negotiation, Verdict};
use xmpp_core::xml::{Frame, Scanner};
use xmpp_core::{BareJid, Condition, Jid, StreamCondition, StreamError, Type};

use super::bind::{BoundSession, bind};
use super::reader::Reader;
use super::settings::{ListenerRate, Settings};
use super::task::{Connection, SessionTask};
use super::{C2s, resume};
use crate::admission::Permit;
use crate::http::Protection;
use crate::overload::refuse_login;
use certificate::CertificateState;
use login::LoginState;

pub struct Negotiator {
    c2s: Arc<C2s>,
    settings: Arc<Settings>,
    socket: Arc<Socket>,
    scanner: Scanner,
    negotiation: Negotiation,
    peer: SocketAddr,
    permit: Option<Permit>,
    login: LoginState,
    certificate_policy: ClientCertificates,
    certificate: CertificateState,
    registration: RegistrationState,
    /// Whether TLS is in use, here or at a trusted proxy.
    is_encrypted: bool,
    local_origin: Option<LocalOrigin>,
    /// For WebSocket and BOSH. On other listeners, the TLS mode decides.
    protection: Protection,
    rate: ListenerRate,
    /// Output that is flushed when there is no more input, so that pipelined requests cost one
    /// write.
    unsent: Vec<u8>,
    /// The `to` of the stream header, which selects the certificate.
    to: Option<String>,
    /// Number of bytes received so far.
    received: usize,
    has_registered: bool,
    outcome: Option<Outcome>,
    /// The session has taken over the connection.
    handed_over: bool,
    /// The session that this stream has resumed. Another login may have bound its resource.
    resumed: Option<Arc<Session>>,
}

/// The result of a successful negotiation.
enum Outcome {
    Bound(BoundSession),
    Resumed {
        session: Arc<Session>,
        previd: Option<String>,
        h: u32,
    },
}

/// The state of the negotiation after one action.
#[derive(PartialEq)]
enum Progress {
    Continue,
    /// More input is needed.
    NeedsInput,
    Finished,
}

impl Negotiator {
    pub fn new(
        c2s: Arc<C2s>,
        settings: Arc<Settings>,
        socket: Socket,
        tls: Option<TlsInfo>,
        peer: SocketAddr,
        mode: TlsMode,
        permit: Option<Permit>,
    ) -> Negotiator {
        let is_encrypted = tls.is_some();
        let mut negotiation = Negotiation::new(settings.stream(mode), tls, &mut random_bytes);
        if c2s.invites.has_open_registration(c2s.router.now()) {
            negotiation.expect_invited();
        }
        let scanner = if socket.is_web() {
            Scanner::framed(settings.limits)
        } else {
            Scanner::new(settings.limits)
        };
        Negotiator {
            c2s,
            settings,
            socket: Arc::new(socket),
            scanner,
            negotiation,
            peer,
            permit,
            login: LoginState::default(),
            certificate_policy: ClientCertificates::Off,
            certificate: CertificateState::Absent,
            registration: RegistrationState::default(),
            is_encrypted,
            local_origin: None,
            protection: Protection::Sufficient,
            rate: ListenerRate::default(),
            unsent: Vec::new(),
            to: None,
            received: 0,
            has_registered: false,
            outcome: None,
            handed_over: false,
            resumed: None,
        }
    }

    pub fn with_local_origin(mut self, origin: Option<LocalOrigin>) -> Negotiator {
        self.local_origin = origin;
        self
    }

    pub fn with_protection(mut self, protection: Protection) -> Negotiator {
        self.protection = protection;
        self
    }

    pub fn with_rate(mut self, rate: ListenerRate) -> Negotiator {
        self.rate = rate;
        self
    }

    /// Runs until a session is established, the client disconnects, or the deadline passes.
    pub async fn run(mut self, until: Instant) {
        let mut stopping = self.c2s.stopping.clone();
        let pressure = self.c2s.router.memory_pressure().clone();
        let mut until = until;
        let ended = loop {
            tokio::select! {
                is_over = self.negotiate() => if is_over { break true; } else { until = self.settings.unauthenticated_until() },
                _ = tokio::time::sleep_until(until) => {
                    self.c2s.router.metrics().limit_reached(LimitKind::UnauthenticatedSeconds);
                    self.negotiation.handle_timeout();
                    break false;
                }
                () = pressure.until_login_is_cut_off() => {
                    self.negotiation.handle_error(refuse_login(self.c2s.metrics()));
                    break false;
                }
                _ = stopping.wait_for(|stopping| *stopping) => {
                    self.negotiation.handle_shutdown();
                    break false;
                }
            }
        };
        if !ended {
            // Only the final stream error remains to be written.
            let last = async { while self.perform_action().await == Progress::Continue {} };
            let _ = tokio::time::timeout(Duration::from_secs(2), last).await;
        }
        if let Some(error) = self.negotiation.error() {
            self.c2s.router.metrics().stream_error(error);
        }
        if !self.handed_over {
            // End a session that the client was not informed of, or can no longer use.
            self.outcome = None;
            self.scanner.take_rest();
            self.socket.close();
            self.socket.linger().await;
        } else if let Some(session) = &self.resumed {
            // After the hand-over, so that the resumption does not wait for the store.
            Box::pin(self.c2s.devices.record_resource(session)).await;
        }
    }

    /// Negotiates the stream. Returns false after a registration: a client that registers several
    /// accounts gets a new deadline and byte limit for each.
    async fn negotiate(&mut self) -> bool {
        loop {
            match self.perform_action().await {
                Progress::Continue if std::mem::take(&mut self.has_registered) => {
                    self.received = 0;
                    return false;
                }
                Progress::Continue => {}
                Progress::Finished => return true,
                Progress::NeedsInput => match self.scanner.next() {
                    Ok(Some(Frame::Header(_))) if self.c2s.memory_pressure().refuses_logins() => {
                        let error = refuse_login(self.c2s.metrics());
                        self.negotiation.handle_error(error);
                    }
                    Ok(Some(Frame::Header(header))) if self.needs_https(header.to.as_deref()) => {
                        let error = StreamError::new(StreamCondition::PolicyViolation);
                        let error = error.with_text("this domain accepts logins only over HTTPS");
                        self.negotiation.handle_error(error);
                    }
                    // Conversations tries the domain's next address only if it gets no stream header.
                    Ok(Some(_)) if self.c2s.router.is_out_of_service() => return true,
                    Ok(Some(frame)) => {
                        if let CertificateState::Refused(error) = &self.certificate {
                            self.negotiation.handle_error(StreamError::clone(error));
                            continue;
                        }
                        if let Frame::Header(header) = &frame {
                            self.to.clone_from(&header.to);
                        }
                        self.negotiation.handle_frame(frame, &mut random_bytes);
                    }
                    Ok(None) => {
                        if self.flush().await == Progress::Finished {
                            return true;
                        }
                        self.feed().await
                    }
                    Err(error) => self.negotiation.handle_error(error),
                },
            }
        }
    }

    /// Returns whether a stream to this domain is refused. A restarted stream may omit the domain.
    fn needs_https(&self, to: Option<&str>) -> bool {
        let domain = to.or(self.to.as_deref()).unwrap_or_default();
        !self.protection.suffices_for(domain)
    }

    async fn flush(&mut self) -> Progress {
        let bytes = std::mem::take(&mut self.unsent);
        self.c2s.router.metrics().bytes_out(bytes.len());
        if self.socket.write_all(&bytes).await.is_ok() {
            Progress::Continue
        } else {
            Progress::Finished
        }
    }

    async fn feed(&mut self) {
        let (buffer, read) = loop {
            let mut buffer = buffers::read_buffer();
            match self.socket.try_read(&mut buffer) {
                Ok(read) => break (buffer, read),
                // A silent connection must not hold a buffer.
                Err(e) if e.kind() == ErrorKind::WouldBlock => drop(buffer),
                Err(_) => break (buffer, Received::END),
            }
            if self.socket.readable().await.is_err() {
                return self.negotiation.handle_eof();
            }
        };
        if read == Received::END {
            return self.negotiation.handle_eof();
        }
        self.received += read.wire;
        self.c2s.router.metrics().bytes_in(read.data);
        if self.received > self.settings.config.limits.unauthenticated_bytes as usize {
            self.c2s
                .router
                .metrics()
                .limit_reached(LimitKind::UnauthenticatedBytes);
            let error = StreamError::new(StreamCondition::PolicyViolation)
                .with_text("too much data before authentication");
            return self.negotiation.handle_error(error);
        }
        self.scanner.feed(&buffer[..read.data]);
    }

    /// Performs the next action of the state machine.
    async fn perform_action(&mut self) -> Progress {
        let Some(action) = self.negotiation.poll_action() else {
            let Some(login) = self.negotiation.pending_external_login() else {
                return Progress::NeedsInput;
            };
            Box::pin(self.log_in_with_certificate(login)).await;
            return Progress::Continue;
        };
        let reader = self.settings.reader.clone();
        let logins = &reader.logins;
        if begins_login(&action) {
            // A client can abandon an exchange without a failure (RFC 6120 section 6.4.2).
            self.login = LoginState::default();
        }
        match action {
            Action::Send(bytes) => self.unsent.extend(bytes),
            Action::StartTls { proceed } => return self.start_tls(proceed).await,
            Action::NewStream => self.scanner.reset(),
            Action::Secret { account, mechanism }
                if self.settings.config.uses_single_sign_on(&account) =>
            {
                let lookup = Box::pin(self.look_up_app_passwords(&account, mechanism));
                logins.run(lookup).await;
            }
            Action::Secret { account, mechanism } => {
                let lookup = logins.run(pin!(self.secret(&account, mechanism))).await;
                self.negotiation.answer_secret(lookup, &mut random_bytes);
            }
            Action::CheckPassword(check) if self.login.app_passwords.is_some() => {
                let check = Box::pin(self.check_app_password(check.into_password()));
                logins.run(check).await;
            }
            Action::CheckPassword(check) => logins.run(pin!(self.check_password(check))).await,
            Action::VerifyPassword { account, password }
                if self.c2s.directory.is_internal(&account) =>
            {
                let check = Box::pin(self.check_local_account(&account, password));
                let verdict = logins.run(check).await;
                self.negotiation.answer_checked(verdict);
            }
            // An authentication backend has its own limit, and must not hold up other logins.
            Action::VerifyPassword { account, password } => {
                let verified = Box::pin(self.verify(&account, &password)).await;
                self.negotiation
                    .answer_checked(verified.map_or_else(Verdict::Refused, |_| Verdict::Right));
            }
            Action::VerifyBearer { host, token } => {
                let verified = match BareJid::new(None, &host.name) {
                    Ok(domain) if self.settings.config.uses_single_sign_on(&domain) => {
                        Box::pin(self.verify_access_token(&domain, &token)).await
                    }
                    Ok(domain) => Box::pin(self.verify(&domain, &token)).await,
                    Err(_) => Err(AuthError::Unavailable),
                };
                self.negotiation
                    .answer_verified(verified.map(|account| (account, Vec::new())));
            }
            Action::VerifyToken {
                account,
                agent,
                mechanism,
                proof,
            } => {
                let verified = logins
                    .run(Box::pin(
                        self.verify_token(account, &agent, mechanism, &proof),
                    ))
                    .await;
                self.negotiation.answer_verified(verified);
            }
            Action::StoredHashes { .. } => self.negotiation.answer_hashes(&self.login.hashes),
            Action::Inline { account, inline } => Box::pin(self.inline(&account, inline)).await,
            Action::Authenticated { account, mechanism } => {
                self.authenticated(&account, mechanism).await
            }
            Action::AuthFailed {
                account,
                mechanism,
                error,
            } => {
                self.failed(account, mechanism, error).await;
            }
            Action::Register { host, request } => {
                let router = self.c2s.router.clone();
                match router
                    .answer_before_login(
                        &request,
                        &host.name,
                        self.peer.ip(),
                        &mut self.registration,
                    )
                    .await
                {
                    Some(reply) => {
                        self.has_registered = request.type_ == Type::Set && !reply.is_error();
                        self.negotiation.answer_register(&reply);
                        return self.flush().await;
                    }
                    None => self
                        .negotiation
                        .handle_error(StreamCondition::NotAuthorized.into()),
                }
            }
            Action::Bind { jid, by_server } => logins.run(pin!(self.bind(jid, by_server))).await,
            Action::Resume { account, resume } => self.resume(&account, resume).await,
            Action::Established(established) => {
                if self.flush().await == Progress::Continue {
                    self.established(established);
                }
                return Progress::Finished;
            }
            Action::Close => {
                self.flush().await;
                return Progress::Finished;
            }
        }
        Progress::Continue
    }

    async fn start_tls(&mut self, proceed: &'static [u8]) -> Progress {
        // RFC 6120 section 5.4.3.3: plaintext input must not be treated as encrypted.
        if !self.scanner.take_rest().iter().all(u8::is_ascii_whitespace) {
            self.negotiation.handle_injection();
            return Progress::Continue;
        }
        self.unsent.extend(proceed);
        if self.flush().await == Progress::Finished {
            return Progress::Finished;
        }
        let limits = self.settings.limits;
        self.scanner = Scanner::new(limits);
        let placeholder = Arc::new(Socket::Closed);
        let Ok(stream) = std::mem::replace(&mut self.socket, placeholder).into_plain() else {
            return Progress::Finished;
        };
        let within =
            Duration::from_secs(self.settings.config.limits.unauthenticated_seconds.into());
        let trust = self.c2s.client_trust(self.certificate_policy);
        match self
            .c2s
            .tls
            .accept(stream, self.to.as_deref(), false, trust, within)
            .await
        {
            Ok(accepted) => {
                self.socket = Arc::new(Socket::tls(accepted.socket, accepted.connection));
                self.is_encrypted = true;
                self.negotiation.tls_established(accepted.info);
                if let Some(presented) = accepted.certificate {
                    self.inspect_certificate(presented);
                }
                Progress::Continue
            }
            Err(error) => {
                tracing::debug!(peer = %self.peer, %error, "the TLS handshake failed");
                Progress::Finished
            }
        }
    }

    fn peer(&self) -> ClientConnection {
        ClientConnection {
            address: self.peer,
            encrypted: self.is_encrypted,
            local_origin: self.local_origin,
            mechanism: self.login.mechanism.map_or("", |it| self.name_of(it)),
        }
    }

    async fn bind(&mut self, jid: Jid, by_server: bool) {
        let router = self.c2s.router.clone();
        let config = self.settings.config.clone();
        let marked = self.login.revocable.as_ref().and_then(|mark| {
            jid.with_resource(&format!("{}/{mark}", jid.resource()?))
                .or_else(|_| jid.with_resource(mark))
                .ok()
        });
        let by_server = by_server || marked.is_some();
        let bound = match self.refusal_beside_sessions(&jid.bare()).await {
            Some(error) => Err(error),
            None => {
                let (jid, credentials) = (marked.unwrap_or(jid), self.login.credentials.clone());
                bind(router, config, jid, by_server, self.peer(), credentials).await
            }
        };
        match bound {
            Ok(bound) => {
                if self.login.credentials.device.is_some() {
                    Box::pin(self.c2s.devices.record_resource(&bound.session)).await;
                }
                self.negotiation.bound(&bound.session.jid);
                self.outcome = Some(Outcome::Bound(bound));
            }
            Err(error) => {
                self.c2s.router.metrics().stanza_error(error.condition);
                self.negotiation.bind_refused(&error);
            }
        }
    }

    async fn resume(&mut self, account: &BareJid, resume: Resume) {
        match self.find_resumable(account, &resume).await {
            Ok(session) => {
                self.negotiation.resumed();
                self.outcome = Some(Outcome::Resumed {
                    session,
                    previd: Some(resume.previd),
                    h: resume.h,
                });
            }
            Err(h) => self.negotiation.resume_failed(Condition::ItemNotFound, h),
        }
    }

    /// Returns the session to resume, which takes over this stream's credentials. The error is that
    /// of `resume::find`.
    async fn find_resumable(
        &self,
        account: &BareJid,
        resume: &Resume,
    ) -> Result<Arc<Session>, Option<u32>> {
        // A failure of the store must not cost the client its session, which every event ends anyway.
        if matches!(self.denial(account).await, Ok(Some(_))) {
            return Err(None);
        }
        let (credentials, peer) = (self.login.credentials.clone(), self.peer());
        resume::find(
            &self.c2s,
            &self.settings,
            account,
            resume,
            peer,
            credentials,
        )
        .await
    }

    /// Starts the session's task and its reader. The negotiation task then exits, which frees its
    /// state.
    fn established(&mut self, established: Established) {
        let Some(outcome) = self.outcome.take() else {
            return;
        };
        self.handed_over = true;
        let generation = resume::next_generation();
        let session = match outcome {
            Outcome::Bound(bound) => {
                let session = bound.into_session();
                let connection = Connection {
                    socket: self.socket.clone(),
                    generation,
                };
                let settings = self.settings.task.clone();
                let task =
                    SessionTask::new(self.c2s.clone(), session.clone(), settings, connection);
                Task::isolated("session").spawn(Box::new(task).run());
                session
            }
            Outcome::Resumed { session, previd, h } => {
                *session.client.lock() = self.peer();
                resume::attach(&session, self.socket.clone(), generation, previd, h);
                self.resumed = Some(session.clone());
                session
            }
        };
        tracing::info!(
            jid = %session.jid,
            peer = %self.peer,
            mechanism = self.name_of(established.mechanism),
            encrypted = self.is_encrypted,
            resumed = established.resumed,
            "session connected"
        );
        session.record_activity(self.c2s.router.now());
        let reader = Reader {
            router: self.c2s.router.clone(),
            stop: session.control.begin_reader(generation),
            session,
            socket: self.socket.clone(),
            scanner: std::mem::replace(&mut self.scanner, Scanner::new(self.settings.limits)),
            settings: self.settings.reader.clone(),
            generation,
            lang: established.lang.as_deref().map(Arc::from),
            handled: 0,
            deferred: None,
            bucket: TokenBucket::new(self.rate.resolve(&self.settings.config)),
            _permit: self.permit.take(),
        };
        Task::isolated("session reader").spawn(Box::new(reader).run());
    }
}

/// Returns whether this is the first query of a SASL exchange.
fn begins_login(action: &Action) -> bool {
    matches!(
        action,
        Action::Secret { .. }
            | Action::VerifyPassword { .. }
            | Action::VerifyBearer { .. }
            | Action::VerifyToken { .. }
    )
}

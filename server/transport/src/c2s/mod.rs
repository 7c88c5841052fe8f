//! Client connections: TLS, negotiation, and the two tasks of a bound session.
//!
//! ```text
//! listener -> negotiation -> bind ---> reader -> router
//!                 |                      | signals (session/control.rs)
//!                 `-> resume             v
//!                               mailbox -> task -> socket
//! ```

mod bind;
pub(crate) mod bosh;
mod deferred;
mod finish;
mod hibernation;
mod login_queue;
mod negotiation;
mod overload;
mod read_ahead;
mod reader;
mod resume;
mod send_queue;
mod settings;
mod task;
mod transfer_in;
mod transfer_out;
mod web;

use std::net::SocketAddr;
use std::sync::Arc;

use arc_swap::ArcSwap;
use meerkat_base::future::Fut;
use meerkat_base::memory_pressure::MemoryPressure;
use meerkat_base::time::Millis;
use meerkat_config::{ClientCertificates, Config, TlsMode};
use meerkat_net::socket::{Socket, memory};
use meerkat_net::tls::{AcceptError, ClientCertificate, ClientTrust, PendingHandshake, Tls};
use meerkat_router::Router;
use meerkat_services::access::Access;
use meerkat_services::accounts::AccountManager;
use meerkat_services::accounts::hashing::HashingPool;
use meerkat_services::devices::Devices;
use meerkat_services::invites::Invites;
use meerkat_services::self_service::SelfService;
use meerkat_telemetry::limit::LimitKind;
use meerkat_telemetry::metrics::Metrics;
use tokio::sync::watch;
use tokio::time::Instant;
use xmpp_core::sasl::TlsInfo;

use crate::admission::{Admission, Permit};
use crate::listener::AcceptedConnection;
use crate::overload::refuse_login;
use negotiation::Negotiator;
use negotiation::known_clients::KnownClients;
pub use settings::ListenerRate;
use settings::Settings;
pub use web::{WebClient, WebPeer};

/// The state that all client connections share.
pub struct C2s {
    /// Routes the stanzas of all sessions.
    pub router: Arc<Router>,
    /// Performs TLS handshakes with the server's certificates.
    pub tls: Arc<Tls>,
    /// Enforces connection limits and login rate limits.
    pub admission: Arc<Admission>,
    /// Hashes passwords outside the async runtime's threads.
    pub passwords: Arc<HashingPool>,
    /// Verifies external logins, and derives missing SCRAM credentials while the password is
    /// available.
    directory: Arc<AccountManager>,
    /// Checks that the credentials of a login are still valid.
    pub(crate) access: Arc<Access>,
    /// The registered devices of accounts, and their login tokens.
    pub devices: Arc<Devices>,
    /// Open invitations, which determine whether registration is offered.
    pub invites: Arc<Invites>,
    /// The changes that users make on the account page.
    pub self_service: Arc<SelfService>,
    bosh: bosh::BoshSessions,
    known_clients: KnownClients,
    /// The settings for streams and sessions, derived from the configuration.
    settings: ArcSwap<Settings>,
    timed_out: resume::TimedOutSessions,
    /// The key for the fake SCRAM salts of nonexistent accounts. All nodes share it.
    fake_key: [u8; 32],
    /// Becomes true when the server shuts down.
    stopping: watch::Receiver<bool>,
}

/// The services that authenticate and register clients.
pub struct AccountServices {
    /// Manages accounts and their credentials.
    pub directory: Arc<AccountManager>,
    /// Checks the credentials of logins.
    pub access: Arc<Access>,
    /// Tracks devices and their tokens.
    pub devices: Arc<Devices>,
    /// Validates invitations.
    pub invites: Arc<Invites>,
    /// Changes accounts for their users.
    pub self_service: Arc<SelfService>,
}

impl C2s {
    /// Creates the shared state. `fake_key` must be the same on all nodes.
    pub fn new(
        router: Arc<Router>,
        tls: Arc<Tls>,
        admission: Arc<Admission>,
        accounts: AccountServices,
        config: Arc<Config>,
        fake_key: [u8; 32],
        stopping: watch::Receiver<bool>,
    ) -> Arc<C2s> {
        let settings = ArcSwap::from_pointee(Settings::new(config, &router, fake_key));
        let timed_out = resume::TimedOutSessions::default();
        let AccountServices {
            directory,
            access,
            devices,
            invites,
            self_service,
        } = accounts;
        let passwords = directory.passwords.clone();
        let c2s = Arc::new(C2s {
            router,
            tls,
            admission,
            passwords,
            directory,
            access,
            devices,
            invites,
            self_service,
            bosh: Default::default(),
            known_clients: KnownClients::default(),
            settings,
            timed_out,
            fake_key,
            stopping,
        });
        c2s.handle_relayed_bosh();
        c2s
    }

    /// Applies a new configuration to future connections and sessions.
    pub fn reload(&self, config: Arc<Config>) {
        self.admission.reload(&config);
        self.settings
            .store(Arc::new(Settings::new(config, &self.router, self.fake_key)));
    }

    /// Serves an accepted connection until it is bound or closed.
    pub fn serve(
        self: Arc<Self>,
        arrival: AcceptedConnection,
        mode: TlsMode,
        certificates: ClientCertificates,
        rate: ListenerRate,
    ) -> Fut<'static, ()> {
        Box::pin(async move {
            self.router.metrics().connections_accepted.add(1);
            let until = self.unauthenticated_until();
            let Some((stream, peer, permit)) =
                arrival.admit(&self.admission, self.router.metrics()).await
            else {
                return;
            };
            if mode == TlsMode::Direct {
                return self
                    .serve_direct_tls(stream.into(), peer, permit, until, certificates, rate)
                    .await;
            }
            let (settings, socket) = (self.settings.load_full(), Socket::Plain(stream));
            Negotiator::new(self, settings, socket, None, peer, mode, Some(permit))
                .with_rate(rate)
                .with_certificates(certificates, None)
                .run(until)
                .await;
        })
    }

    /// Serves an admitted connection that begins with a TLS handshake. It must log in by `until`.
    pub(crate) async fn serve_direct_tls(
        self: Arc<Self>,
        handshake: PendingHandshake,
        peer: SocketAddr,
        permit: Permit,
        until: Instant,
        certificates: ClientCertificates,
        rate: ListenerRate,
    ) {
        let (socket, tls, presented) = {
            let trust = self.client_trust(certificates);
            let handshake = tokio::select! {
                biased;
                handshake = self.tls.accept(handshake, None, true, trust, until - Instant::now()) => handshake,
                () = self.memory_pressure().until_login_is_cut_off() => {
                    return drop(refuse_login(self.metrics()));
                }
            };
            match handshake {
                Ok(accepted) => (
                    Socket::tls(accepted.socket, accepted.connection),
                    Some(accepted.info),
                    accepted.certificate,
                ),
                Err(AcceptError::TimedOut) => {
                    return self.refuse(peer, LimitKind::UnauthenticatedSeconds);
                }
                Err(error) => return tracing::debug!(%peer, %error, "the TLS handshake failed"),
            }
        };
        let settings = self.settings.load_full();
        Negotiator::new(
            self,
            settings,
            socket,
            tls,
            peer,
            TlsMode::Direct,
            Some(permit),
        )
        .with_rate(rate)
        .with_certificates(certificates, presented)
        .run(until)
        .await;
    }

    /// Returns the time by which a connection that begins now must have logged in.
    pub(crate) fn unauthenticated_until(&self) -> Instant {
        self.settings.load().unauthenticated_until()
    }

    /// Returns how close the process is to its memory budget.
    pub(crate) fn memory_pressure(&self) -> &MemoryPressure {
        self.router.memory_pressure()
    }

    /// Returns whether the node accepts no more clients, because it is draining or stopping.
    pub(crate) fn is_closing(&self) -> bool {
        *self.stopping.borrow()
    }

    pub(crate) fn now(&self) -> Millis {
        self.router.now()
    }

    pub(crate) fn metrics(&self) -> &Metrics {
        self.router.metrics()
    }

    /// Returns the CAs from which a listener requests a certificate. Others must not ask, because
    /// apps would show a dialog.
    pub(crate) fn client_trust(&self, policy: ClientCertificates) -> Option<&ClientTrust> {
        (policy != ClientCertificates::Off).then_some(&self.access.certificates.trust)
    }

    pub(crate) fn refuse(&self, peer: SocketAddr, limit: LimitKind) {
        self.router.metrics().limit_reached(limit);
        tracing::debug!(%peer, ?limit, "a connection was refused");
    }

    /// Serves an in-memory connection like a listener without TLS. Used by tests with paused time.
    pub fn serve_memory_socket(
        self: Arc<Self>,
        socket: memory::MemorySocket,
        mode: TlsMode,
    ) -> Fut<'static, ()> {
        self.serve_memory_socket_with(socket, mode, None, None)
    }

    /// Like `serve_memory_socket`. With `tls`, the connection counts as encrypted. With
    /// `certificate`, the client has presented it to a listener on which that is optional.
    pub fn serve_memory_socket_with(
        self: Arc<Self>,
        socket: memory::MemorySocket,
        mode: TlsMode,
        tls: Option<TlsInfo>,
        certificate: Option<ClientCertificate>,
    ) -> Fut<'static, ()> {
        let settings = self.settings.load_full();
        let peer = socket.peer();
        let until = settings.unauthenticated_until();
        Box::pin(
            Negotiator::new(
                self,
                settings,
                Socket::Memory(socket),
                tls,
                peer,
                mode,
                None,
            )
            .with_certificates(ClientCertificates::Optional, certificate.map(Ok))
            .run(until),
        )
    }
}

#[cfg(test)]
mod tests {
    use meerkat_router::session::Session;

    use super::reader::Reader;
    use super::task::SessionTask;

    /// Limits the memory of an idle session, apart from its socket. If a future has grown, it holds
    /// rarely needed state: box that state. `Task` adds 24 bytes to a future, and Tokio 128.
    #[test]
    fn an_idle_session_is_small() {
        fn future<A, F: Future>(_: fn(A) -> F) -> usize {
            size_of::<F>()
        }
        let sizes = [
            ("the reader", size_of::<Reader>(), 448),
            ("the reader's future", future(Reader::run), 152),
            ("the task", size_of::<SessionTask>(), 224),
            ("the task's future", future(SessionTask::run), 280),
            ("the session", size_of::<Session>(), 624),
        ];
        for (name, bytes, limit) in sizes {
            assert!(bytes <= limit, "{name}: {bytes} bytes, at most {limit}");
        }
    }
}

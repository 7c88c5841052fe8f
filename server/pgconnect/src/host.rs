//! Connects to one host of a URL, with or without TLS.

use std::fmt;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use meerkat_base::future::Fut;
use sqlx::ConnectOptions;
use sqlx::postgres::{PgConnectOptions, PgConnection, PgSslMode};

use crate::addresses::{self, StalledAddresses};
use crate::relay::{self, AllowedMethods};
use crate::tls::{TlsError, TlsFiles, TlsMode, TlsSettings};

/// The size of each connection's prepared statement cache. It exceeds the number of distinct
/// statements.
const PREPARED_STATEMENTS: usize = 200;
/// The SQLSTATE of a connection that pg_hba.conf does not allow.
const NOT_AUTHORIZED: &str = "28000";

/// One host of a URL, with all settings for connecting to it. It displays as `HOST:PORT`.
#[derive(Clone)]
pub struct Host {
    pub(crate) address: Address,
    pub(crate) password: String,
    pub(crate) requirements: Arc<Requirements>,
    /// The settings of the startup message, without an address, a password or TLS.
    pub(crate) driver: PgConnectOptions,
    history: Arc<History>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Address {
    /// A host name, an IP address, or the directory of a Unix socket.
    pub name: String,
    /// Replaces the lookup of `name`.
    pub ip: Option<IpAddr>,
    pub port: u16,
}

/// The security settings that all hosts of a URL share.
pub struct Requirements {
    pub tls: TlsSettings,
    pub channel_binding: bool,
    pub methods: Option<AllowedMethods>,
    /// The user that must own the server's end of a Unix socket.
    pub peer: Option<String>,
}

#[derive(Default)]
struct History {
    /// sqlx has rejected a certificate that libpq accepts.
    needs_relay: AtomicBool,
    /// The error after which a connection first continued without TLS.
    fallback: OnceLock<String>,
    stalled: StalledAddresses,
}

impl Host {
    pub(crate) fn new(
        address: Address,
        driver: PgConnectOptions,
        password: String,
        requirements: Arc<Requirements>,
    ) -> Host {
        Host {
            address,
            password,
            requirements,
            driver: driver.statement_cache_capacity(PREPARED_STATEMENTS),
            history: Arc::default(),
        }
    }

    /// Connects and logs in. It reads the TLS files each time, so a renewed certificate needs no
    /// restart. The caller sets the time limit.
    pub fn connect(&self) -> Fut<'_, Result<PgConnection, sqlx::Error>> {
        Box::pin(async move {
            // libpq never uses TLS on a Unix socket.
            if self.address.is_socket() {
                return self.without_tls().await;
            }
            if self.address.ip.is_some() {
                return self.over_tcp().await;
            }
            let name = (self.address.name.as_str(), self.address.port);
            let found = tokio::net::lookup_host(name).await?.collect();
            let connect = |address| async move { self.at(address).over_tcp().await };
            addresses::try_each(found, &self.history.stalled, connect).await
        })
    }

    /// Returns why a connection with `sslmode=prefer` has continued without TLS, if one has.
    pub fn fallback_reason(&self) -> Option<&str> {
        self.history.fallback.get().map(String::as_str)
    }

    /// Returns this host with one of its addresses. TLS still verifies the name.
    fn at(&self, address: SocketAddr) -> Host {
        // sqlx takes no zone with an address, as in fe80::1%eth0, so it resolves such a name again.
        let has_zone = matches!(address, SocketAddr::V6(address) if address.scope_id() != 0);
        let mut host = self.clone();
        host.address.ip = (!has_zone).then_some(address.ip());
        host
    }

    async fn over_tcp(&self) -> Result<PgConnection, sqlx::Error> {
        match self.requirements.tls.mode {
            TlsMode::Disable => self.without_tls().await,
            TlsMode::Allow => self.allow_tls().await,
            TlsMode::Prefer => self.prefer_tls().await,
            _ => self.with_tls().await,
        }
    }

    async fn allow_tls(&self) -> Result<PgConnection, sqlx::Error> {
        match self.without_tls().await {
            Err(refusal) if is_not_authorized(&refusal) => match self.with_tls().await {
                Err(error) if TlsError::is_not_offered(&error) => Err(refusal),
                outcome => outcome,
            },
            outcome => outcome,
        }
    }

    async fn prefer_tls(&self) -> Result<PgConnection, sqlx::Error> {
        let error = match self.with_tls().await {
            Err(error) if TlsError::is_not_offered(&error) => return self.without_tls().await,
            // libpq also continues after a failed handshake, which anyone on the path can cause.
            Err(error) if is_not_authorized(&error) => error,
            outcome => return outcome,
        };
        let Ok(connection) = self.without_tls().await else {
            return Err(error);
        };
        if self.history.fallback.set(error.to_string()).is_ok() {
            tracing::warn!(host = %self, %error, "failed to connect to the database with TLS: continuing without it");
        }
        Ok(connection)
    }

    async fn without_tls(&self) -> Result<PgConnection, sqlx::Error> {
        if self.needs_own_login() {
            return relay::connect(self, None).await;
        }
        self.direct().ssl_mode(PgSslMode::Disable).connect().await
    }

    /// Tries sqlx's own TLS first, which saves the relay's extra socket. sqlx accepts no
    /// certificate that the relay rejects, so the relay decides whenever sqlx fails.
    async fn with_tls(&self) -> Result<PgConnection, sqlx::Error> {
        let tls = &self.requirements.tls;
        let files = TlsFiles::read(tls)?;
        let needs_relay = self.history.needs_relay.load(Ordering::Relaxed);
        if !needs_relay
            && !self.needs_own_login()
            && let Some(options) = tls.for_driver(&files, self.direct())
        {
            match options.connect().await {
                Err(error) if is_tls_failure(&error) => {}
                outcome => return outcome,
            }
        }
        let connection = relay::connect(self, Some(files)).await?;
        self.history.needs_relay.store(true, Ordering::Relaxed);
        Ok(connection)
    }

    fn needs_own_login(&self) -> bool {
        let required = &self.requirements;
        // sqlx's SCRAM fails for a password that SASLprep rejects, and for these characters in a name.
        let is_unusual =
            !self.password.is_ascii() || self.driver.get_username().contains([',', '=']);
        is_unusual
            || required.channel_binding
            || required.methods.is_some()
            || required.tls.requires_client_certificate
            || (required.peer.is_some() && self.address.is_socket())
    }

    fn direct(&self) -> PgConnectOptions {
        let Address { name, ip, port } = &self.address;
        let options = self.driver.clone().password(&self.password).port(*port);
        match (self.address.socket_directory(), ip) {
            (Some(directory), _) => options.socket(directory),
            (None, Some(ip)) => options.host(name).hostaddr(*ip),
            (None, None) => options.host(name),
        }
    }
}

impl fmt::Display for Host {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.address.name, self.address.port)
    }
}

impl Address {
    pub fn is_socket(&self) -> bool {
        self.ip.is_none() && self.name.starts_with(['/', '@'])
    }

    /// Returns the directory of a Unix socket. `@` stands for Linux's abstract namespace.
    pub fn socket_directory(&self) -> Option<String> {
        self.is_socket().then(|| match self.name.strip_prefix('@') {
            Some(name) => format!("\0{name}"),
            None => self.name.clone(),
        })
    }
}

/// Returns the path of the socket on which PostgreSQL listens.
pub fn socket_path(directory: &str, port: u16) -> PathBuf {
    Path::new(directory).join(format!(".s.PGSQL.{port}"))
}

fn is_not_authorized(error: &sqlx::Error) -> bool {
    let code = error.as_database_error().and_then(|error| error.code());
    code.is_some_and(|code| code == NOT_AUTHORIZED)
}

/// A failed handshake is reported as an I/O error.
fn is_tls_failure(error: &sqlx::Error) -> bool {
    match error {
        sqlx::Error::Tls(_) => true,
        sqlx::Error::Io(error) => error.kind() == io::ErrorKind::InvalidData,
        _ => false,
    }
}

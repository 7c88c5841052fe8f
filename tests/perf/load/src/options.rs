//! Options shared by several workloads.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

/// The server under test and its login settings.
#[derive(Args, Clone, Debug)]
pub struct Target {
    /// Host name or IP address of the server.
    #[arg(long, default_value = "127.0.0.1")]
    pub host: String,
    #[arg(long, default_value_t = 5222)]
    pub port: u16,
    /// The XMPP domain.
    #[arg(long, default_value = "localhost")]
    pub domain: String,
    #[arg(long, value_enum, default_value_t = TlsMode::None)]
    pub tls: TlsMode,
    /// Trust the CA certificates in this PEM file.
    #[arg(long, value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Accept any certificate.
    #[arg(long)]
    pub insecure: bool,
    /// Resume TLS sessions where the server allows it.
    #[arg(long)]
    pub tls_resume: bool,
    /// Connect by WebSocket (RFC 7395) at this path; over HTTPS with `--tls direct`.
    #[arg(long, value_name = "PATH")]
    pub websocket: Option<String>,
    #[arg(long, value_enum, default_value_t = Mechanism::Auto)]
    pub mechanism: Mechanism,
    /// Accounts are PREFIX0, PREFIX1, ... and all have the same password.
    #[arg(long, default_value = "load")]
    pub prefix: String,
    #[arg(long, env = "MEERKAT_LOAD_PASSWORD", default_value = "load-secret")]
    pub password: String,
    /// Number of the first account to use.
    #[arg(long, default_value_t = 0)]
    pub first: usize,
    /// Number of source addresses, starting at 127.0.0.2 [default: as many as the sessions need].
    #[arg(long)]
    pub sources: Option<u32>,
    /// Timeout for each login step, in seconds.
    #[arg(long, default_value_t = 30)]
    pub step_timeout: u64,
    /// Number of concurrent logins during setup.
    #[arg(long, default_value_t = 16)]
    pub setup_concurrency: usize,
}

/// Resource measurement and output options.
#[derive(Args, Clone, Debug)]
pub struct Output {
    /// Server process ID. The CPU time and memory of it and its descendants are read from /proc.
    #[arg(long)]
    pub pid: Option<u32>,
    /// Database process ID. Its CPU time is reported separately.
    #[arg(long, requires = "pid")]
    pub database_pid: Option<u32>,
    /// Print one JSON object instead of a table.
    #[arg(long)]
    pub json: bool,
    /// Time limit for the whole run, in seconds.
    #[arg(long, default_value_t = 900)]
    pub time_limit: u64,
    /// Number of I/O threads.
    #[arg(long, default_value_t = 1)]
    pub threads: usize,
}

/// The timing of the measurement.
#[derive(Args, Clone, Debug)]
pub struct Period {
    /// Warm-up time before the measured interval, in seconds.
    #[arg(long, default_value_t = 3.0)]
    pub warmup: f64,
    /// Length of the measured interval, in seconds.
    #[arg(long, default_value_t = 10.0)]
    pub duration: f64,
    /// Time to wait afterwards for messages still in flight, in seconds.
    #[arg(long, default_value_t = 30.0)]
    pub drain: f64,
}

/// Stream Management (XEP-0198) options.
#[derive(Args, Clone, Debug)]
pub struct Acknowledgement {
    /// Enable Stream Management (XEP-0198) on every session.
    #[arg(long)]
    pub sm: bool,
    /// Request an acknowledgement after this many stanzas.
    #[arg(long, default_value_t = 5)]
    pub ack_every: u64,
}

impl Acknowledgement {
    pub fn every(&self) -> Option<u64> {
        self.sm.then_some(self.ack_every)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum TlsMode {
    /// No encryption.
    None,
    /// STARTTLS (RFC 6120, section 5).
    #[value(name = "starttls")]
    StartTls,
    /// Direct TLS (XEP-0368).
    Direct,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Mechanism {
    /// The first of SCRAM-SHA-256, SCRAM-SHA-1 and PLAIN that the server offers.
    Auto,
    #[value(name = "scram-sha-256")]
    ScramSha256,
    #[value(name = "scram-sha-1")]
    ScramSha1,
    Plain,
    /// SASL2 with Bind 2: PLAIN for the first login, then the issued FAST token (XEP-0484).
    Fast,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Address {
    /// The bare JID, as used by clients without resource locking.
    Bare,
    /// The session's full JID.
    Full,
}

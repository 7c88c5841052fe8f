//! Admin commands: the requests that `meerkatctl` sends to a running server, and their handlers.
//!
//! A [`Command`] defines its names and arguments once, for both the command line and the control
//! socket. `commands` has one file per category. `socket/protocol.rs` defines the wire format, and
//! `socket/mod.rs` and `socket/connection.rs` implement the socket. The client side is in `ctl`.

mod ad_hoc;
pub mod commands;
pub mod password;
mod refusals;
mod reload;
pub mod socket;

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use meerkat_telemetry::logging::Logging;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::sync::Semaphore;

use crate::node::{Listening, Node};
use socket::ControlSocket;
use socket::connection::Output;
use socket::protocol::Refusal;

/// File name of the control socket in the data directory.
pub const SOCKET_NAME: &str = "ctl.sock";

/// Maximum number of concurrent control connections. Further connections get a `busy` error.
const MAX_CONNECTIONS: usize = 32;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum Command {
    /// Accounts: create, change, check, list, ban, remove, import, export
    #[command(subcommand)]
    Account(commands::account::AccountCommand),
    /// Sessions: list, count, kick
    #[command(subcommand)]
    Session(commands::session::SessionCommand),
    /// Devices of an account: list, revoke
    #[command(subcommand)]
    Device(commands::device::DeviceCommand),
    /// Account invitations: create, list, revoke
    #[command(subcommand)]
    Invite(commands::invite::InviteCommand),
    /// Spam and abuse reports from users: list, delete
    #[command(subcommand)]
    Report(commands::report::ReportCommand),
    /// Rosters: list, add and delete contacts
    #[command(subcommand)]
    Roster(commands::roster::RosterCommand),
    /// Message archives (MAM): verify, count, purge
    #[command(subcommand)]
    Mam(commands::mam::MamCommand),
    /// MUC rooms: create, configure, list, invite, kick, destroy
    #[command(subcommand)]
    Muc(commands::muc::MucCommand),
    /// PubSub nodes of accounts and of the service: list, purge, delete
    #[command(subcommand)]
    Pubsub(commands::pubsub::PubsubCommand),
    /// The server: status, log level, configuration
    #[command(subcommand)]
    Server(commands::server::ServerCommand),
    /// Send stanzas on behalf of an account or the server
    #[command(subcommand)]
    Stanza(commands::stanza::StanzaCommand),
    /// Uploaded files: test, list, remove, usage
    #[command(subcommand)]
    Upload(commands::upload::UploadCommand),
    /// Federation and components: list, status, close
    #[command(subcommand, name = "s2s")]
    S2s(commands::s2s::S2sCommand),
    /// Hosted domains: add, remove, enable, disable, details, list
    #[command(subcommand)]
    Domain(commands::domain::DomainCommand),
    /// TLS certificates: list, renew
    #[command(subcommand)]
    Certificate(commands::certificate::CertificateCommand),
    /// The event stream: status
    #[command(subcommand)]
    Events(commands::events::EventsCommand),
    /// The cluster: list, join, leave, remove
    #[command(subcommand)]
    Cluster(commands::cluster::ClusterCommand),
    /// The list of nodes, for mongooseimctl scripts
    #[command(subcommand)]
    Mnesia(commands::cluster::MnesiaCommand),
}

/// The result of a command; `None` if the result was a list whose items have already been sent.
type CommandResult = Result<Option<Value>, Refusal>;

/// The server state that commands operate on.
pub struct Admin {
    node: Arc<Node>,
    logging: Arc<Logging>,
    listening: Listening,
    /// The value of `--config`. The file is located again at each reload.
    config_option: Option<PathBuf>,
    /// The value of `--data`, which overrides the configuration file.
    data_option: Option<PathBuf>,
}

impl Admin {
    pub fn new(
        node: Arc<Node>,
        logging: Arc<Logging>,
        listening: Listening,
        config_option: Option<PathBuf>,
        data_option: Option<PathBuf>,
    ) -> Arc<Admin> {
        let admin = Arc::new(Admin {
            node,
            logging,
            listening,
            config_option,
            data_option,
        });
        let _ = admin
            .node
            .router
            .modules()
            .operator_commands
            .set(Arc::new(ad_hoc::OperatorCommands(Arc::downgrade(&admin))));
        admin
    }

    /// Serves the control socket until the future is dropped.
    pub async fn serve(self: Arc<Self>, socket: ControlSocket) {
        let places = Arc::new(Semaphore::new(MAX_CONNECTIONS));
        loop {
            let stream = match socket.listener.accept().await {
                Ok((stream, _)) => stream,
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a connection on the control socket");
                    tokio::time::sleep(Duration::from_secs(1)).await;
                    continue;
                }
            };
            let admin = self.clone();
            let place = places.clone().try_acquire_owned();
            tokio::spawn(async move {
                let served = match place {
                    Ok(_place) => socket::connection::serve(admin, stream).await,
                    Err(_) => socket::connection::refuse(stream).await,
                };
                if let Err(error) = served {
                    tracing::debug!(%error, "control socket connection failed");
                }
            });
        }
    }
}

impl Command {
    async fn run(self, admin: &Arc<Admin>, output: &mut Output) -> CommandResult {
        match self {
            Command::Account(command) => command.run(admin, output).await,
            Command::Session(command) => command.run(admin, output).await,
            Command::Device(command) => command.run(admin, output).await,
            Command::Invite(command) => command.run(admin, output).await,
            Command::Report(command) => command.run(admin, output).await,
            Command::Roster(command) => command.run(admin, output).await,
            Command::Mam(command) => command.run(admin, output).await,
            Command::Muc(command) => command.run(admin, output).await,
            Command::Pubsub(command) => command.run(admin, output).await,
            Command::Server(command) => command.run(admin).await,
            Command::Stanza(command) => command.run(admin).await,
            Command::Upload(command) => command.run(admin, output).await,
            Command::S2s(command) => command.run(admin, output).await,
            Command::Domain(command) => command.run(admin, output).await,
            Command::Certificate(command) => command.run(admin, output).await,
            Command::Events(command) => command.run(admin).await,
            Command::Cluster(command) => command.run(admin, output).await,
            Command::Mnesia(command) => command.run(admin).await,
        }
    }

    /// Returns whether the server stops after this command.
    fn stops_server(&self) -> bool {
        matches!(
            self,
            Command::Server(commands::server::ServerCommand::Stop {})
                | Command::Cluster(commands::cluster::ClusterCommand::Drain(
                    commands::cluster::DrainNode { stop: true, .. }
                ))
        )
    }
}

/// Returns a single result.
fn done(result: impl Serialize) -> CommandResult {
    let no_json = |error: serde_json::Error| {
        Refusal::new(socket::protocol::Code::Unavailable, error.to_string())
    };
    serde_json::to_value(result).map(Some).map_err(no_json)
}

/// Ends a list whose items have been sent.
fn listed() -> CommandResult {
    Ok(None)
}

/// The result of a command on one account or session.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct AccountResult {
    jid: String,
    message: String,
}

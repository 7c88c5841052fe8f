//! The operator's commands: what `meerkatctl` may ask of a running server, and what the server answers.
//!
//! A command is a value of [`Command`]: its names and arguments are written once, as the words of the
//! command line and as those of the control socket. One file per category says what its commands do;
//! `protocol.rs` is what passes through the socket, `socket.rs` and `connection.rs` are the socket itself.
//! The other side is `ctl`.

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

/// The control socket's name in the data folder.
pub const SOCKET_NAME: &str = "ctl.sock";

/// Connections to the control socket at one time; one more is told to try again.
const CONNECTIONS: usize = 32;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum Command {
    /// Accounts: make, change, check, list, ban, remove, import, export
    #[command(subcommand)]
    Account(commands::account::AccountCommand),
    /// Sessions: list, count, end
    #[command(subcommand)]
    Session(commands::session::SessionCommand),
    /// Devices of an account: list, revoke
    #[command(subcommand)]
    Device(commands::device::DeviceCommand),
    /// Invitations to make an account: create, list, revoke
    #[command(subcommand)]
    Invite(commands::invite::InviteCommand),
    /// Spam and abuse reports from users: list, delete
    #[command(subcommand)]
    Report(commands::report::ReportCommand),
    /// Contacts of an account: list, add, delete
    #[command(subcommand)]
    Roster(commands::roster::RosterCommand),
    /// Archives of messages: look over, count, purge
    #[command(subcommand)]
    Mam(commands::mam::MamCommand),
    /// Rooms: make, configure, list, invite, kick, destroy
    #[command(subcommand)]
    Muc(commands::muc::MucCommand),
    /// PubSub nodes of accounts and of the service: list, purge, delete
    #[command(subcommand)]
    Pubsub(commands::pubsub::PubsubCommand),
    /// The server: status, log level, configuration
    #[command(subcommand)]
    Server(commands::server::ServerCommand),
    /// Stanzas in the name of an account or of the server
    #[command(subcommand)]
    Stanza(commands::stanza::StanzaCommand),
    /// Uploaded files: test, list, remove, usage
    #[command(subcommand)]
    Upload(commands::upload::UploadCommand),
    /// Other servers and components: list, status, close
    #[command(subcommand, name = "s2s")]
    S2s(commands::s2s::S2sCommand),
    /// Served domains: add, remove, enable, disable, details, list
    #[command(subcommand)]
    Domain(commands::domain::DomainCommand),
    /// TLS certificates: list, renew
    #[command(subcommand)]
    Certificate(commands::certificate::CertificateCommand),
    /// The event stream: status
    #[command(subcommand)]
    Events(commands::events::EventsCommand),
    /// Several nodes that are one server: list, join, leave, remove
    #[command(subcommand)]
    Cluster(commands::cluster::ClusterCommand),
    /// The list of nodes, for scripts
    #[command(subcommand)]
    Mnesia(commands::cluster::MnesiaCommand),
}

/// What a command comes to: its result; or nothing, when its result was a list that has been given already.
type Answer = Result<Option<Value>, Refusal>;

/// What the commands work on.
pub struct Admin {
    node: Arc<Node>,
    logging: Arc<Logging>,
    listening: Listening,
    /// What `--config` said. The file is looked for again at each reload.
    config_option: Option<PathBuf>,
    /// What `--data` said, which goes before the file.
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

    /// Answers on the control socket until it is dropped.
    pub async fn serve(self: Arc<Self>, socket: ControlSocket) {
        let places = Arc::new(Semaphore::new(CONNECTIONS));
        loop {
            let stream = match socket.listener.accept().await {
                Ok((stream, _)) => stream,
                Err(error) => {
                    tracing::warn!(%error, "the control socket accepts nothing");
                    tokio::time::sleep(Duration::from_secs(1)).await;
                    continue;
                }
            };
            let (admin, place) = (self.clone(), places.clone().try_acquire_owned());
            tokio::spawn(async move {
                let served = match place {
                    Ok(_place) => socket::connection::serve(admin, stream).await,
                    Err(_) => socket::connection::refuse(stream).await,
                };
                if let Err(error) = served {
                    tracing::debug!(%error, "a connection to the control socket broke");
                }
            });
        }
    }
}

impl Command {
    async fn run(self, admin: &Arc<Admin>, output: &mut Output) -> Answer {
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

    /// Is it the one behind which the server stops?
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

/// A result that is there.
fn done(result: impl Serialize) -> Answer {
    let no_json = |error: serde_json::Error| {
        Refusal::new(socket::protocol::Code::Unavailable, error.to_string())
    };
    serde_json::to_value(result).map(Some).map_err(no_json)
}

/// A list that has been given.
fn listed() -> Answer {
    Ok(None)
}

/// What became of one account or session.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Told {
    jid: String,
    message: String,
}

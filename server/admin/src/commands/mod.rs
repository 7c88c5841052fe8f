//! The admin commands. Each module is a category of `meerkatctl`, except `shared`.

pub mod account;
mod audit;
mod blocklist;
mod broadcast;
pub mod certificate;
pub mod cluster;
mod device;
pub mod domain;
mod events;
mod external_services;
pub mod group;
pub mod http_upload;
mod inbox;
pub mod invite;
mod last;
mod mam;
pub mod muc;
mod muc_light;
mod offline;
mod private;
mod pubsub;
pub(crate) mod report;
mod roster;
mod s2s;
pub mod server;
pub mod session;
pub mod shared;
mod spam;
pub(crate) mod stanza;
mod stat;
pub mod stored_message;
mod system_info;
pub(crate) mod token;
pub mod turn;
mod upload;
mod vcard;

use serde::{Deserialize, Serialize};

use super::Dispatcher;
use super::rule::Rule;

/// A command with its arguments. It defines both the command line and the request in JSON.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum AdminCommand {
    /// Accounts: create, change, check, list, ban, recover, remove, import, export
    #[command(subcommand)]
    Account(account::AccountCommand),
    /// Banned accounts: add, remove, count, list
    #[command(subcommand)]
    Blocklist(blocklist::BlocklistCommand),
    /// Sessions: list, count, kick, set presence
    #[command(subcommand)]
    Session(session::SessionCommand),
    /// Devices of an account: list, revoke
    #[command(subcommand)]
    Device(device::DeviceCommand),
    /// Account invitations: create, list, revoke
    #[command(subcommand)]
    Invite(invite::InviteCommand),
    /// Groups of contacts: create, delete, list, add and remove members
    #[command(subcommand)]
    Group(group::GroupCommand),
    /// Spam and abuse reports from users: list, delete
    #[command(subcommand)]
    Report(report::ReportCommand),
    /// Block lists against spam from other servers: block, unblock, allow, list, check, status
    #[command(subcommand)]
    Spam(spam::SpamCommand),
    /// The built-in STUN and TURN server for calls: status
    #[command(subcommand)]
    Turn(turn::TurnCommand),
    /// Rosters: list, add and delete contacts, change subscriptions
    #[command(subcommand)]
    Roster(roster::RosterCommand),
    /// Last activity: get, set, count active accounts, list and remove inactive ones
    #[command(subcommand)]
    Last(last::LastCommand),
    /// Inboxes: list conversations, mark them as read, and empty the bins
    #[command(subcommand)]
    Inbox(inbox::InboxCommand),
    /// Offline messages: delete old or expired ones
    #[command(subcommand)]
    Offline(offline::OfflineCommand),
    /// vCards of accounts: get, set
    #[command(subcommand)]
    Vcard(vcard::VcardCommand),
    /// Private XML storage of accounts: get, set
    #[command(subcommand)]
    Private(private::PrivateCommand),
    /// Messages to all accounts of a domain: start, list, abort, delete
    #[command(subcommand)]
    Broadcast(broadcast::BroadcastCommand),
    /// Upload slots for backends
    #[command(subcommand)]
    HttpUpload(http_upload::HttpUploadCommand),
    /// STUN and TURN servers, with credentials
    #[command(subcommand)]
    ExternalServices(external_services::ExternalServicesCommand),
    /// Counts of accounts, sessions and federation streams
    #[command(subcommand)]
    Stat(stat::StatCommand),
    /// Single messages of chats and rooms: get, edit, remove
    #[command(subcommand)]
    Message(stored_message::MessageCommand),
    /// Message archives (MAM): verify, count, purge
    #[command(subcommand)]
    Mam(mam::MamCommand),
    /// MUC rooms: create, configure, list, invite, kick, destroy
    #[command(subcommand)]
    Muc(muc::MucCommand),
    /// MUC Light rooms: create, configure, list, invite, kick, delete
    #[command(subcommand, name = "muc_light")]
    #[serde(rename = "muc_light")]
    MucLight(muc_light::MucLightCommand),
    /// PubSub nodes of accounts and of the service: list, purge, delete
    #[command(subcommand)]
    Pubsub(pubsub::PubsubCommand),
    /// The server: status, log level, configuration
    #[command(subcommand)]
    Server(server::ServerCommand),
    /// Send stanzas on behalf of an account or the server, and read an account's messages
    #[command(subcommand)]
    Stanza(stanza::StanzaCommand),
    /// Uploaded files: test, list, remove, usage
    #[command(subcommand)]
    Upload(upload::UploadCommand),
    /// Federation and components: list, status, close
    #[command(subcommand, name = "s2s")]
    S2s(s2s::S2sCommand),
    /// Hosted domains: add, remove, enable, disable, details, list
    #[command(subcommand)]
    Domain(domain::DomainCommand),
    /// TLS certificates: list, renew
    #[command(subcommand)]
    Certificate(certificate::CertificateCommand),
    /// The event stream: status
    #[command(subcommand)]
    Events(events::EventsCommand),
    /// Tokens for the HTTP API: create, list, revoke, resume
    #[command(subcommand)]
    Token(token::TokenCommand),
    /// The audit log of admin commands: list
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    /// The cluster: list, join, leave, remove
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    /// The list of nodes, for mongooseimctl scripts
    #[command(subcommand)]
    Mnesia(cluster::MnesiaCommand),
    /// The list of nodes by their state, for mongooseimctl scripts
    #[command(subcommand)]
    Cets(system_info::CetsCommand),
}

/// Returns the rules of all categories.
pub fn rules() -> impl Iterator<Item = &'static Rule> {
    [
        account::RULES,
        audit::RULES,
        blocklist::RULES,
        broadcast::RULES,
        certificate::RULES,
        cluster::RULES,
        device::RULES,
        domain::RULES,
        events::RULES,
        external_services::RULES,
        group::RULES,
        http_upload::RULES,
        inbox::RULES,
        invite::RULES,
        last::RULES,
        mam::RULES,
        stored_message::RULES,
        muc::RULES,
        muc_light::RULES,
        offline::RULES,
        private::RULES,
        pubsub::RULES,
        report::RULES,
        roster::RULES,
        s2s::RULES,
        server::RULES,
        session::RULES,
        spam::RULES,
        turn::RULES,
        stanza::RULES,
        stat::RULES,
        system_info::RULES,
        token::RULES,
        upload::RULES,
        vcard::RULES,
    ]
    .into_iter()
    .flatten()
}

impl AdminCommand {
    /// Passes the command's handler to a dispatcher.
    pub fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            AdminCommand::Account(command) => command.dispatch(to),
            AdminCommand::Blocklist(command) => command.dispatch(to),
            AdminCommand::Session(command) => command.dispatch(to),
            AdminCommand::Device(command) => command.dispatch(to),
            AdminCommand::Invite(command) => command.dispatch(to),
            AdminCommand::Group(command) => command.dispatch(to),
            AdminCommand::Report(command) => command.dispatch(to),
            AdminCommand::Spam(command) => command.dispatch(to),
            AdminCommand::Turn(command) => command.dispatch(to),
            AdminCommand::Roster(command) => command.dispatch(to),
            AdminCommand::Last(command) => command.dispatch(to),
            AdminCommand::Inbox(command) => command.dispatch(to),
            AdminCommand::Offline(command) => command.dispatch(to),
            AdminCommand::Vcard(command) => command.dispatch(to),
            AdminCommand::Private(command) => command.dispatch(to),
            AdminCommand::Broadcast(command) => command.dispatch(to),
            AdminCommand::HttpUpload(command) => command.dispatch(to),
            AdminCommand::ExternalServices(command) => command.dispatch(to),
            AdminCommand::Stat(command) => command.dispatch(to),
            AdminCommand::Mam(command) => command.dispatch(to),
            AdminCommand::Message(command) => command.dispatch(to),
            AdminCommand::Muc(command) => command.dispatch(to),
            AdminCommand::MucLight(command) => command.dispatch(to),
            AdminCommand::Pubsub(command) => command.dispatch(to),
            AdminCommand::Server(command) => command.dispatch(to),
            AdminCommand::Stanza(command) => command.dispatch(to),
            AdminCommand::Upload(command) => command.dispatch(to),
            AdminCommand::S2s(command) => command.dispatch(to),
            AdminCommand::Domain(command) => command.dispatch(to),
            AdminCommand::Certificate(command) => command.dispatch(to),
            AdminCommand::Events(command) => command.dispatch(to),
            AdminCommand::Token(command) => command.dispatch(to),
            AdminCommand::Audit(command) => command.dispatch(to),
            AdminCommand::Cluster(command) => command.dispatch(to),
            AdminCommand::Mnesia(command) => command.dispatch(to),
            AdminCommand::Cets(command) => command.dispatch(to),
        }
    }

    /// Returns whether the server stops after this command.
    pub fn stops_server(&self) -> bool {
        matches!(
            self,
            AdminCommand::Server(server::ServerCommand::Stop {})
                | AdminCommand::Cluster(cluster::ClusterCommand::Drain(cluster::DrainNode {
                    stop: true,
                    ..
                }))
        )
    }
}

//! `meerkatctl`: the administration tool. It parses the command line into an `admin` command, sends
//! that to the local server's control socket, and prints the response as text or JSON.

#![warn(missing_docs)]

mod cluster;
mod connection;
mod convert;
mod db;
mod doctor;
mod export;
#[doc(hidden)]
pub mod failure;
#[doc(hidden)]
pub mod help;
mod import;
mod installation;
#[doc(hidden)]
pub mod joining;
#[doc(hidden)]
pub mod json;
#[doc(hidden)]
pub mod kubernetes;
mod launch;
#[doc(hidden)]
pub mod lifecycle;
mod locate;
#[doc(hidden)]
pub mod manual;
mod migrate;
#[doc(hidden)]
pub mod password;
mod portable;
mod print;
#[doc(hidden)]
mod progress_bar;
mod setup;
mod terminal;

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::parser::ValueSource;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand, ValueEnum};
use clap_complete::Shell;
use meerkat_admin::AdminCommand;
use meerkat_admin::commands::account::AccountCommand;
use meerkat_admin::commands::cluster::{ClusterCommand, Join, Leave, RemoveNode};
use meerkat_admin::commands::server::ServerCommand;
use meerkat_admin::socket::protocol::Line;
use meerkat_base::build_info::version_text;
use meerkat_installation::paths::ConfigArgs;

use connection::Connection;
use db::DatabaseCommand;
use failure::Failure;
use installation::{Installation, NamedSocket, Uses};
use joining::JoinWatch;
use json::ResultPath;
use manual::ManualPage;
use print::Presentation;

/// Administer the Meerkat server on this machine.
#[derive(Parser)]
#[command(name = "meerkatctl", version = version_text(), after_help = AFTER_HELP, arg_required_else_help = true)]
pub struct Arguments {
    /// The server's control socket [default: ctl.sock in the data directory]
    #[arg(
        long,
        global = true,
        value_name = "PATH",
        env = "MEERKAT_CTL",
        display_order = 1000
    )]
    socket: Option<PathBuf>,
    /// The socket comes from the command line, not from the variable.
    #[arg(skip)]
    has_socket_option: bool,
    /// Print JSON: {"data":{CATEGORY:{COMMAND:RESULT}}}, or {"errors":[...]}
    #[arg(long, global = true, display_order = 1001)]
    json: bool,
    /// Return the first result if a command that sends or changes something is repeated with this key
    #[arg(
        long = "idempotencyKey",
        alias = "idempotency-key",
        global = true,
        value_name = "KEY",
        display_order = 1002
    )]
    idempotency_key: Option<String>,
    #[command(subcommand)]
    task: Task,
}

impl Arguments {
    /// Returns the command for the running server, or `None` if `meerkatctl` does the work itself.
    pub fn admin_command(&self) -> Option<&AdminCommand> {
        match &self.task {
            Task::Admin(command) => Some(command),
            _ => None,
        }
    }
}

const AFTER_HELP: &str = "\
`meerkatctl COMMAND --help` describes a command, or lists the commands of a category such as `account`.
Exit codes: 0 success; 1 failure, with the reason on standard error; 2 invalid usage; 3 server not reachable.
If a password is not on the command line, meerkatctl prompts for it or reads it from standard input.";

#[derive(Subcommand)]
enum Task {
    /// Set up a server for a real domain: configuration, DNS records, certificate and the first
    /// administrator
    Setup(Box<meerkat_installation::setup::Options>),
    #[command(flatten)]
    Admin(AdminCommand),
    /// The database: backup, restore, status, check, migrate, copy
    #[command(subcommand)]
    Db(DatabaseCommand),
    /// Convert the configuration of another server
    #[command(subcommand)]
    Config(convert::ConfigCommand),
    /// Import a whole installation from MongooseIM, ejabberd, Prosody or XEP-0227 into an empty
    /// database, without a running server
    Import(migrate::ImportArgs),
    /// Export the accounts of a domain in the portable format of XEP-0227
    Export(portable::ExportArgs),
    /// Check the installation and suggest fixes: configuration, DNS, certificates, ports, services
    /// and system limits
    Doctor(ConfigArgs),
    /// Print a link to the web console, with an admin token that is valid for eight hours
    Console,
    /// Alias of `cluster join`
    #[command(name = "join_cluster")]
    JoinCluster(Join),
    /// Alias of `cluster leave`
    #[command(name = "leave_cluster")]
    LeaveCluster(Leave),
    /// Alias of `cluster remove --force`
    #[command(name = "remove_from_cluster")]
    RemoveFromCluster(RemoveNode),
    /// Start the server in the background, and wait until it responds
    Start(launch::Start),
    /// Run the server in the foreground, with its log on the terminal
    #[command(visible_alias = "foreground")]
    Live(ConfigArgs),
    /// Restart the running server, and wait until it responds again
    Restart(launch::Watch),
    /// Wait until the server is ready and has joined its cluster
    Started {
        #[command(flatten)]
        place: ConfigArgs,
        /// The maximum time to wait
        #[arg(long, value_name = "SECONDS", default_value_t = 60)]
        timeout: u64,
    },
    /// Show the server's domains, listeners and health
    Status(ConfigArgs),
    /// Stop the server gracefully, and wait until it has stopped
    Stop {
        #[command(flatten)]
        place: ConfigArgs,
        /// Return without waiting for the server to stop
        #[arg(long)]
        no_wait: bool,
    },
    /// Wait until the server has stopped
    Stopped(launch::Watch),
    /// Print the versions of meerkatctl and the server
    Version,
    /// Print a shell completion script; source it, or save it in the shell's completion directory
    Completions {
        shell: Shell,
        /// The program to generate completions for
        #[arg(value_enum, default_value_t = Program::Meerkatctl)]
        program: Program,
    },
    /// Print a manual page, for `man -l -`
    Manual {
        #[arg(value_enum)]
        page: ManualPage,
    },
}

#[derive(Clone, Copy, ValueEnum)]
enum Program {
    Meerkat,
    Meerkatctl,
}

/// Parses the command line. An option's value may start with a hyphen, as passwords and message
/// bodies can.
fn parse() -> Result<Arguments, clap::Error> {
    fn takes_any(command: clap::Command) -> clap::Command {
        let command = command.mut_args(|argument| {
            if !argument.is_positional() && argument.get_action().takes_values() {
                argument.allow_hyphen_values(true)
            } else {
                argument
            }
        });
        command.mut_subcommands(takes_any)
    }
    let mut command = takes_any(Arguments::command());
    let words: Vec<_> = std::env::args_os().collect();
    let matches = command.try_get_matches_from_mut(&words).or_else(|_| {
        // Clap reports help as an error. Only then is the overview worth its rendering time.
        command = help::overview::with_overview(takes_any(Arguments::command()));
        command.try_get_matches_from_mut(&words)
    });
    let matches = matches.map_err(|mut error| {
        help::suggestions::improve(&mut error, &command, words.get(1..).unwrap_or_default());
        error
    })?;
    let parsed = Arguments::from_arg_matches(&matches);
    Ok(Arguments {
        has_socket_option: matches.value_source("socket") == Some(ValueSource::CommandLine),
        ..parsed.map_err(|error| error.format(&mut command))?
    })
}

/// The entry point of `meerkatctl`.
pub fn main() -> ExitCode {
    let mut arguments = match parse() {
        Ok(arguments) => arguments,
        Err(error) => {
            if error.use_stderr() && std::env::args_os().any(|argument| argument == "--json") {
                // If printing fails, the exit code still reports the error.
                let _ = json::usage(&mut io::stdout().lock(), &error.to_string());
            }
            error.exit()
        }
    };
    let is_compatible = is_called_as_mongooseimctl();
    arguments.json |= is_compatible && matches!(arguments.task, Task::Admin(_));
    let ignores_answer = is_compatible && arguments.task.is_yes_or_no();
    let socket = arguments.socket.map(|path| NamedSocket {
        path,
        is_option: arguments.has_socket_option,
    });
    let path = arguments.task.path();
    let mut out = io::BufWriter::new(io::stdout().lock());
    let outcome = perform(
        arguments.task,
        arguments.idempotency_key,
        socket,
        arguments.json,
        &mut out,
    );
    let outcome = outcome.and_then(|code| out.flush().map(|()| code).map_err(Failure::Output));
    match outcome {
        Ok(_) if ignores_answer => ExitCode::SUCCESS,
        Ok(code) => code,
        Err(failure) => {
            if arguments.json {
                // If printing fails, the exit code still reports the error.
                let _ = json::failure(&mut out, &path, &failure).and_then(|()| out.flush());
            }
            failure.report()
        }
    }
}

/// Returns whether the program was started through a link with the name of MongooseIM's tool, whose
/// scripts read JSON and expect a negative answer to exit with 0.
fn is_called_as_mongooseimctl() -> bool {
    let program = std::env::args_os().next().unwrap_or_default();
    Path::new(&program).ends_with("mongooseimctl")
}

fn perform(
    mut task: Task,
    idempotency_key: Option<String>,
    socket: Option<NamedSocket>,
    json: bool,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    let path = task.path();
    if matches!(
        task,
        Task::Admin(AdminCommand::Server(ServerCommand::Doctor {}))
    ) {
        task = Task::Doctor(ConfigArgs::default());
    }
    let has_socket_option = socket.as_ref().is_some_and(|named| named.is_option);
    let (given, installation) = match task.place() {
        Some((place, uses)) => (place.clone(), Installation::resolve(socket, place, uses)?),
        None => (ConfigArgs::default(), Installation::of_socket(socket)),
    };
    let socket = installation.socket.as_path();
    if task.uses_guessed_server(socket) {
        installation.require_certain(&given, has_socket_option)?;
    }
    match task {
        Task::Start(start) => launch::print(launch::start(&start, socket)?, json, &path, out),
        Task::Live(place) => launch::live(&place, socket),
        Task::Restart(watch) => launch::print(launch::restart(&watch, socket)?, json, &path, out),
        Task::Stopped(watch) => launch::print(launch::stopped(&watch, socket)?, json, &path, out),
        Task::Started { timeout, .. } => lifecycle::started(socket, timeout, json, &path, out),
        Task::Stop { no_wait, .. } => lifecycle::stop(socket, no_wait, json, &path, out),
        Task::Status(_) => run_command(
            AdminCommand::Server(ServerCommand::Status {}),
            socket,
            json,
            out,
        ),
        Task::Version => {
            if !json {
                writeln!(out, "meerkatctl {}", env!("CARGO_PKG_VERSION"))
                    .map_err(Failure::Output)?;
                out.flush().map_err(Failure::Output)?;
            }
            run_command(
                AdminCommand::Server(ServerCommand::Version {}),
                socket,
                json,
                out,
            )
        }
        Task::Admin(AdminCommand::Account(AccountCommand::ImportUsers(arguments))) => {
            import::import(&arguments.filename, socket, json, &path, out)
        }
        Task::Admin(AdminCommand::Account(AccountCommand::ExportData(arguments))) => {
            export::export(arguments, socket, json, &path, out)
        }
        Task::Admin(AdminCommand::Server(ServerCommand::Stop {})) => {
            lifecycle::stop(socket, false, json, &path, out)
        }
        Task::Admin(AdminCommand::Cluster(ClusterCommand::Drain(arguments))) if arguments.stop => {
            let command = AdminCommand::Cluster(ClusterCommand::Drain(arguments));
            lifecycle::drain_and_stop(&command, socket, json, &path, out)
        }
        Task::Admin(AdminCommand::Cluster(ClusterCommand::Drain(arguments)))
            if arguments.kubernetes =>
        {
            kubernetes::before_stop(socket, json, out)
        }
        Task::Admin(AdminCommand::Cluster(ClusterCommand::Bootstrap(arguments)))
            if Connection::open(socket).is_err() =>
        {
            db::output::bootstrap_offline(&arguments, json, &path, out)
        }
        Task::Admin(AdminCommand::Cluster(ClusterCommand::Certificate(arguments))) => {
            cluster::certificate(&arguments, json, &path, out)
        }
        Task::Admin(command) => run_with_key(command, idempotency_key, socket, json, out),
        Task::Console => run_command(
            AdminCommand::Server(ServerCommand::Console {}),
            socket,
            json,
            out,
        ),
        Task::JoinCluster(arguments) => run_command(
            AdminCommand::Cluster(ClusterCommand::Join(arguments)),
            socket,
            json,
            out,
        ),
        Task::LeaveCluster(arguments) => run_command(
            AdminCommand::Cluster(ClusterCommand::Leave(arguments)),
            socket,
            json,
            out,
        ),
        Task::RemoveFromCluster(arguments) => {
            let remove = RemoveNode {
                force: true,
                ..arguments
            };
            run_command(
                AdminCommand::Cluster(ClusterCommand::Remove(remove)),
                socket,
                json,
                out,
            )
        }
        Task::Setup(options) => {
            installation.require_same_configuration(&options.place)?;
            setup::run(&options, socket, json, &path, out)
        }
        Task::Db(command) => db::output::run(command, &installation, json, &path, out),
        Task::Config(command) => convert::run(&command, json, &path, out),
        Task::Import(arguments) => {
            installation.socket_of_store(&arguments.place)?;
            migrate::run(&arguments, json, &path, out)
        }
        Task::Export(arguments) => portable::run(&arguments, socket, json, &path, out),
        Task::Doctor(place) => {
            installation.require_same_configuration(&place)?;
            doctor::run(&place, socket, json, &path, out)
        }
        Task::Completions { shell, program } => {
            let mut command = match program {
                Program::Meerkat => meerkat_installation::server_arguments::command(),
                Program::Meerkatctl => Arguments::command(),
            };
            let name = command.get_name().to_owned();
            let mut text = Vec::new();
            clap_complete::generate(shell, &mut command, name, &mut text);
            out.write_all(&text).map_err(Failure::Output)?;
            Ok(ExitCode::SUCCESS)
        }
        Task::Manual { page } => {
            let text = manual::page(page).map_err(Failure::Output)?;
            out.write_all(text.as_bytes()).map_err(Failure::Output)?;
            Ok(ExitCode::SUCCESS)
        }
    }
}

/// Sends one command, and prints its response as it arrives.
fn run_command(
    command: AdminCommand,
    socket: &Path,
    json: bool,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    run_with_key(command, None, socket, json, out)
}

fn run_with_key(
    mut command: AdminCommand,
    idempotency_key: Option<String>,
    socket: &Path,
    json: bool,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    // Connect first, so that there is no password prompt if the server is not running.
    let mut connection = Connection::open(socket)?;
    password::fill(&mut command)?;
    let path = json::path(&command);
    let is_stream = path.is_stream();
    let watch = JoinWatch::before(&command, socket);
    connection.idempotency_key = idempotency_key;
    connection.send(&command)?;
    // JSON output is the response itself, so it keeps the fields that only a newer server knows.
    let present = print::presenter(command);
    let mut items = 0u64;
    loop {
        match connection.next()? {
            Line::Item(item) => {
                if json && is_stream {
                    // A list that never ends cannot be one document, so each item is its own.
                    json::done(out, &path, &item)
                } else if json {
                    json::item(out, &path, items, &item)
                } else {
                    let text = present(&item).text.unwrap_or_default();
                    writeln!(out, "{}", terminal::escape(&text))
                }
                .map_err(Failure::Output)?;
                if is_stream {
                    out.flush().map_err(Failure::Output)?;
                } else {
                    items += 1;
                }
            }
            Line::End(_) => {
                if json {
                    json::end(out, &path, items).map_err(Failure::Output)?;
                }
                return Ok(ExitCode::SUCCESS);
            }
            Line::Done(result) => {
                let Presentation { mut text, failure } = present(&result);
                if let Some(watch) = &watch
                    && let Some(node) = watch.after(&mut connection)?
                {
                    text = text.map(|text| format!("{text}\nThe server {node} is ready"));
                }
                if json {
                    json::done(out, &path, &result).map_err(Failure::Output)?;
                } else if let Some(text) = text {
                    writeln!(out, "{text}").map_err(Failure::Output)?;
                }
                let Some(reason) = failure else {
                    return Ok(ExitCode::SUCCESS);
                };
                out.flush().map_err(Failure::Output)?;
                eprintln!("{reason}");
                return Ok(failure::REFUSED.into());
            }
            // After list items have been printed, a second JSON document must not be started.
            Line::Refused(refusal) if items > 0 => return Err(Failure::Interrupted(refusal)),
            Line::Refused(refusal) => return Err(Failure::Refused(refusal)),
        }
    }
}

impl Task {
    /// Returns whether the exit code is the answer to a question, rather than a failure.
    fn is_yes_or_no(&self) -> bool {
        matches!(
            self,
            Task::Admin(AdminCommand::Account(
                AccountCommand::CheckUser { .. } | AccountCommand::CheckPassword { .. }
            ))
        )
    }

    /// Returns whether an error in the configuration could lead the command to another server.
    fn uses_guessed_server(&self, socket: &Path) -> bool {
        match self {
            Task::Completions { .. }
            | Task::Manual { .. }
            | Task::Config(_)
            | Task::Admin(AdminCommand::Cluster(ClusterCommand::Certificate(_))) => false,
            // It creates the file, and refuses an invalid one.
            Task::Setup(_) => false,
            // Without a server, these read the configuration themselves, and report its errors.
            Task::Db(_) | Task::Import(_) | Task::Doctor(_) | Task::Start(_) | Task::Live(_) => {
                Connection::open(socket).is_ok()
            }
            _ => true,
        }
    }

    /// Returns the command's `--config` and `--data`, if it has them.
    fn place(&mut self) -> Option<(&mut ConfigArgs, Uses)> {
        Some(match self {
            Task::Db(command) => (command.place_mut(), Uses::Files),
            Task::Import(arguments) => (&mut arguments.place, Uses::Files),
            Task::Doctor(place) | Task::Live(place) => (place, Uses::SocketOrFiles),
            Task::Start(start) => (&mut start.place, Uses::SocketOrFiles),
            Task::Setup(options) => (&mut options.place, Uses::SocketOrFiles),
            Task::Admin(AdminCommand::Cluster(ClusterCommand::Bootstrap(arguments))) => {
                (&mut arguments.place, Uses::SocketOrFiles)
            }
            Task::Status(place) | Task::Started { place, .. } | Task::Stop { place, .. } => {
                (place, Uses::Socket)
            }
            Task::Restart(watch) | Task::Stopped(watch) => (&mut watch.place, Uses::Socket),
            _ => return None,
        })
    }

    /// Returns the path of the result in the JSON output.
    fn path(&self) -> ResultPath {
        match self {
            Task::Admin(command) => json::path(command),
            Task::Db(command) => ResultPath::new("db", command.name()),
            Task::Config(_) => ResultPath::new("config", "convert"),
            Task::Import(_) => ResultPath::new("server", "import"),
            Task::Export(_) => ResultPath::new("server", "export"),
            Task::Doctor(_) => ResultPath::new("server", "doctor"),
            Task::Console => ResultPath::new("server", "console"),
            Task::Setup(_) => ResultPath::new("server", "setup"),
            Task::JoinCluster(_) => ResultPath::new("cluster", "join"),
            Task::LeaveCluster(_) => ResultPath::new("cluster", "leave"),
            Task::RemoveFromCluster(_) => ResultPath::new("cluster", "remove"),
            Task::Start(_) => ResultPath::new("server", "start"),
            Task::Live(_) => ResultPath::new("server", "live"),
            Task::Restart(_) => ResultPath::new("server", "restart"),
            Task::Stopped(_) => ResultPath::new("server", "stopped"),
            Task::Started { .. } => ResultPath::new("server", "started"),
            Task::Status(_) => ResultPath::new("server", "status"),
            Task::Stop { .. } => ResultPath::new("server", "stop"),
            Task::Version => ResultPath::new("server", "version"),
            Task::Completions { .. } => ResultPath::new("server", "completions"),
            Task::Manual { .. } => ResultPath::new("server", "manual"),
        }
    }
}

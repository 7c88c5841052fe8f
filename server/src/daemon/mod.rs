//! The `meerkat` program: arguments, signals and exit codes.
//!
//! This code is in the library, not in `bin/meerkat.rs`, because a future is compiled in the crate
//! that first polls it. The binary would compile the whole server again, in one unit.

mod banner;
mod check;
mod disk_recovery;
mod mongooseim_image;

use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant};

use clap::Parser;
use meerkat_admin::Admin;
use meerkat_admin::socket::{ControlSocket, SocketError, StartingServer, StartupWait};
use meerkat_base::task::{self, Task};
use meerkat_config::{Config, permissions};
use meerkat_installation::data_lock::DataLock;
use meerkat_installation::paths::SOCKET_NAME;
use meerkat_installation::restart_failure::RestartFailure;
use meerkat_installation::server_arguments::Arguments;
use meerkat_installation::{config_file, file_modes};
use meerkat_membership::OpenError;
use meerkat_net::open_files;
use meerkat_node::{JoiningNode, Node, StartError};
use meerkat_telemetry::logging::{self, Logging};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::oneshot;

use self::disk_recovery::Recovery;

/// The entry point of `meerkat`.
pub fn main() -> ExitCode {
    let arguments = Arguments::parse();
    // Install the process-wide default TLS provider.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let environment = meerkat_config::environment();
    let file = meerkat_config::config_file(
        arguments.config.as_deref(),
        arguments.data.as_deref(),
        &environment,
    );
    let (mut config, notes) = match config_file::load_with_notes(file.as_deref(), &environment) {
        Ok(loaded) => loaded,
        Err(problems) => {
            eprintln!("{problems}");
            return arguments.config_exit_code.into();
        }
    };
    let data_dir = meerkat_config::data_dir(arguments.data.as_deref(), &environment, &config);
    meerkat_backends::choose_main_store(&mut config, &data_dir);
    if arguments.check {
        return match check::report(&config, &notes, file.as_deref(), &data_dir) {
            Err(error) if error.kind() != ErrorKind::BrokenPipe => {
                eprintln!("meerkat: failed to print the configuration: {error}");
                ExitCode::FAILURE
            }
            _ => ExitCode::SUCCESS,
        };
    }
    // MongooseIM's containers support the same variable. Secrets are masked.
    if std::env::var_os("PRINT_CONFIG_FILES_ON_START").is_some_and(|value| value == "true") {
        print!("{}", meerkat_config::resolved_toml(&config));
    }
    let logging = Arc::new(logging::init(&config.general));
    config_file::log_notes(&config, &notes);
    for warning in mongooseim_image::warnings(file.as_deref(), &environment) {
        tracing::warn!("{warning}");
    }
    let _in_use = DataLock::for_server(&data_dir);
    log_store(&config, &data_dir);
    protect_files(&config, file.as_deref(), &data_dir);
    open_files::raise();
    open_files::warn_if_too_low(&config);
    let denied = permissions::audit(&config, &data_dir);
    if let Some(denied) = &denied {
        tracing::warn!("{denied}: {}", denied.advice());
    }
    let runtime = match tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
    {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("meerkat: failed to start the runtime: {error}");
            return ExitCode::FAILURE;
        }
    };
    let has_invalid_store = meerkat_backends::backend(&config, &data_dir)
        .check_settings()
        .is_err();
    let ended = runtime.block_on(serve(&arguments, config, &data_dir, logging));
    // Read before the runtime shuts down, which can make a task panic.
    let panicked = task::fatal_panic();
    finish(runtime);
    if let Some(task) = panicked {
        eprintln!("meerkat: the background task \"{task}\" panicked");
        return ExitCode::FAILURE;
    }
    match ended {
        Ok(ExitReason::Stopped) => ExitCode::SUCCESS,
        Ok(ExitReason::Restart) => restart(false),
        Ok(ExitReason::Recovered) => restart(true),
        Ok(ExitReason::Refused(reason)) => {
            report_failure(&data_dir, &reason);
            REFUSED.into()
        }
        Ok(ExitReason::Failed(reason) | ExitReason::ReplicaLogFailed(reason)) => {
            report_failure(&data_dir, &reason);
            ExitCode::FAILURE
        }
        Err(error) => {
            report_failure(&data_dir, &permissions::explain(&error, denied));
            match error.downcast_ref::<StartError>() {
                Some(StartError::Cluster(error)) if error.is_refusal() => REFUSED.into(),
                Some(StartError::Modules(_)) => arguments.config_exit_code.into(),
                _ if has_invalid_store => arguments.config_exit_code.into(),
                _ => ExitCode::FAILURE,
            }
        }
    }
}

/// Prints the error with which the server exits. After a restart, `meerkatctl` may be waiting for it.
fn report_failure(data_dir: &Path, reason: &str) {
    eprintln!("meerkat: {reason}");
    // Every restart sets this variable.
    if std::env::var_os(disk_recovery::MARKER).is_some() {
        // Without the file, `meerkatctl` refers to the log.
        let _ = RestartFailure::record(data_dir, reason);
    }
}

/// Shuts down the runtime. All pending writes are complete, so a stuck task must not keep the
/// process alive.
fn finish(runtime: tokio::runtime::Runtime) {
    const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(10);
    let started = Instant::now();
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    if started.elapsed() >= SHUTDOWN_TIMEOUT {
        tracing::warn!("a task did not stop in time; exiting anyway");
    }
}

/// The reason why the server stopped.
enum ExitReason {
    Stopped,
    /// A restart was requested.
    Restart,
    /// The disk of a failed Raft log is writable again.
    Recovered,
    /// The cluster rejected this node.
    Refused(String),
    /// The node failed, and the service manager should restart it.
    Failed(String),
    /// A replica's Raft log failed, which a full disk can cause.
    ReplicaLogFailed(String),
}

/// The exit code of a node that its cluster rejects.
const REFUSED: u8 = 2;

/// Re-executes the program in the same process, so that the parent process sees no exit.
fn restart(is_recovery: bool) -> ExitCode {
    use std::os::unix::process::CommandExt;
    let error = match std::env::current_exe() {
        Ok(found) => std::process::Command::new(program(found))
            .args(std::env::args_os().skip(1))
            .env(disk_recovery::MARKER, is_recovery.to_string())
            .exec(),
        Err(error) => error,
    };
    eprintln!("meerkat: failed to restart: {error}");
    ExitCode::FAILURE
}

/// Returns the executable to restart. After an upgrade, Linux reports the running one as deleted,
/// and its replacement is used.
fn program(found: PathBuf) -> PathBuf {
    let before = found
        .to_str()
        .and_then(|path| path.strip_suffix(" (deleted)"))
        .map(PathBuf::from);
    match before {
        Some(path) if path.exists() => path,
        // There is no replacement, but the deleted file remains accessible while this process runs.
        Some(_) => "/proc/self/exe".into(),
        None => found,
    }
}

/// Logs which store is used. Called before opening the store, which may wait for a database.
fn log_store(config: &Config, data_dir: &Path) {
    tracing::info!(
        "the main store is {}",
        config.storage.describe_main(data_dir)
    );
    if let Some(ignored) = config.storage.ignored_postgres_url(data_dir) {
        tracing::warn!("{ignored}");
    }
}

/// Makes the server's own files private, and warns about the others that all users can read.
fn protect_files(config: &Config, file: Option<&Path>, data_dir: &Path) {
    let corrected = file_modes::correct(config, data_dir);
    if let Some(first) = corrected.first() {
        let (count, first) = (corrected.len(), first.display());
        tracing::info!(count, %first, "restricted files to their owner");
    }
    for exposed in file_modes::exposed(config, file, data_dir) {
        tracing::warn!("{exposed}: {}", exposed.advice());
    }
}

async fn serve(
    arguments: &Arguments,
    config: Config,
    data_dir: &Path,
    logging: Arc<Logging>,
) -> Result<ExitReason, Box<dyn std::error::Error>> {
    // Install the handlers first, so that no signal is lost during start-up.
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut hangup = signal(SignalKind::hangup())?;

    let started = Instant::now();
    // Opening may wait for the database. A stop signal during that wait is not a failure.
    let (joining, observed) = oneshot::channel();
    let node = tokio::select! {
        node = Node::open_observed(config, data_dir, joining) => match node {
            Err(StartError::Cluster(OpenError::MustRestart(_))) => return Ok(ExitReason::Restart),
            node => node?,
        },
        stop = serve_while_joining(observed, arguments, data_dir) => return Ok(stop?),
        _ = task::until_fatal_panic() => return Ok(ExitReason::Stopped),
        _ = terminate.recv() => return Ok(ExitReason::Stopped),
        _ = interrupt.recv() => return Ok(ExitReason::Stopped),
    };
    let socket = ControlSocket::bind(&data_dir.join(SOCKET_NAME))?;
    node.enforce_memory_budget();
    let admin_ports = node.bind_admin_ports()?;
    let mut listening = node.listen()?;
    let (config_option, data_option) = (arguments.config.as_deref(), arguments.data.as_deref());
    let environment = meerkat_config::environment();
    node.start_backups(meerkat_config::config_file(
        config_option,
        data_option,
        &environment,
    ));
    meerkat_doctor::start_alerts(&node);
    listening.admin = admin_ports.iter().map(|port| port.describe()).collect();
    // Keep running even if standard output is closed.
    let _ = write!(
        std::io::stdout(),
        "{}",
        banner::welcome(&node, &listening, socket.path())
    );
    let admin = Admin::new(
        node.clone(),
        logging,
        listening,
        arguments.config.clone(),
        arguments.data.clone(),
    );
    let _site_backend = meerkat_admin_http::connect_site(admin.clone());
    for port in admin_ports {
        node.serve_admin_port(port, |listener| {
            meerkat_admin_http::routes(admin.clone(), listener)
        });
    }
    let commands = Task::job("control socket").spawn(socket.serve(admin.clone()));
    let mut ended = ExitReason::Stopped;
    loop {
        tokio::select! {
            reason = node.membership.until_refused() => {
                ended = ExitReason::Refused(reason);
                break;
            }
            reason = node.membership.until_dead() => {
                ended = match node.router.store().replica() {
                    Some(_) => ExitReason::ReplicaLogFailed(reason),
                    None => ExitReason::Failed(reason),
                };
                break;
            }
            () = node.membership.until_restart_is_needed() => {
                node.request_restart();
                break;
            }
            _ = task::until_fatal_panic() => break,
            _ = terminate.recv() => break,
            _ = interrupt.recv() => break,
            () = node.until_stop_requested() => break,
            // `reload` logs its own result.
            _ = hangup.recv() => drop(admin.reload().await),
        }
    }
    let stop = async {
        // The admin API can still serve requests meanwhile, whose audit records must be saved.
        node.stop_serving().await;
        admin.stop().await;
        node.stop().await;
    };
    tokio::select! {
        () = stop => {}
        () = until_stop_is_overdue() => tracing::warn!("failed to stop in time after a panic; exiting anyway"),
    }
    // Remove the socket only after all writes are flushed: `meerkatctl stop` waits for that.
    commands.abort();
    let _ = commands.await;
    if node.is_restart_requested() {
        // The new program would not see a signal that has arrived during the stop.
        tokio::select! {
            biased;
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
            () = std::future::ready(()) => ended = ExitReason::Restart,
        }
    } else if let (ExitReason::ReplicaLogFailed(_), None) = (&ended, task::fatal_panic()) {
        let server = starting_server(
            StartupWait::DiskSpace(node.configured()),
            arguments,
            data_dir,
        );
        tokio::select! {
            recovery = disk_recovery::wait(server, started.elapsed()) => match recovery {
                Recovery::Restart => ended = ExitReason::Recovered,
                Recovery::StopRequested => ended = ExitReason::Stopped,
                Recovery::Failed => {}
            },
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
    }
    Ok(ended)
}

/// Limits the stop after a fatal panic, because it may wait for the task that has died.
async fn until_stop_is_overdue() {
    const TIMEOUT: Duration = Duration::from_secs(5);
    task::until_fatal_panic().await;
    tokio::time::sleep(TIMEOUT).await;
}

/// Serves the control socket for a node whose wait for its cluster drags on, until a stop request.
async fn serve_while_joining(
    observed: oneshot::Receiver<JoiningNode>,
    arguments: &Arguments,
    data_dir: &Path,
) -> Result<ExitReason, SocketError> {
    /// Longer than a normal start, after which scripts expect the socket to accept commands.
    const DELAY: Duration = Duration::from_secs(4);
    let Ok(node) = observed.await else {
        return std::future::pending().await;
    };
    tokio::time::sleep(DELAY).await;
    let socket = ControlSocket::bind(&data_dir.join(SOCKET_NAME))?;
    let server = starting_server(StartupWait::Cluster(node), arguments, data_dir);
    socket.serve_starting(server).await;
    Ok(ExitReason::Stopped)
}

fn starting_server<'a>(
    wait: StartupWait,
    arguments: &'a Arguments,
    data_dir: &'a Path,
) -> StartingServer<'a> {
    StartingServer {
        wait,
        data_dir,
        config_option: arguments.config.as_deref(),
        data_option: arguments.data.as_deref(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn restart_finds_the_executable_after_an_upgrade() {
        let folder = tempfile::TempDir::new().unwrap();
        let file = folder.path().join("meerkat");
        let deleted = PathBuf::from(format!("{} (deleted)", file.display()));
        assert_eq!(program(deleted.clone()), PathBuf::from("/proc/self/exe"));
        std::fs::write(&file, "the new one").unwrap();
        assert_eq!(program(deleted), file);
        assert_eq!(program(file.clone()), file);
    }
}

//! Starts and controls the local server during setup.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command as Process, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use meerkat_admin::commands::account::{AccountCommand, DomainArgs};
use meerkat_admin::commands::certificate::{CertificateCommand, CertificateReport, Renew};
use meerkat_admin::commands::server::{ReloadResult, ServerCommand, Status};
use meerkat_admin::commands::turn::TurnCommand;
use meerkat_admin::{AdminCommand, Refusal};
use meerkat_base::path_status::may_exist;
use meerkat_config::{Domain, HttpTls};
use meerkat_installation::container;
use meerkat_installation::paths::LOG_NAME;
use meerkat_installation::setup::{Machine, Options, Plan, SetupError, is_turn_port_taken};
use meerkat_services::acme::OrderStatus;
use serde::de::{DeserializeOwned, IgnoredAny};

use super::Console;
use crate::connection::{Connection, decode};
use crate::failure::Failure;
use crate::launch::{UNIT, has_unit, spawn};
use crate::lifecycle;

const ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
const START_TIMEOUT: Duration = Duration::from_mins(2);
const START_POLL: Duration = Duration::from_millis(100);
/// Maximum time for the server in a container to open its control socket.
const CONTAINER_START: Duration = Duration::from_secs(20);
const PACKAGE_FILE: &str = "/etc/meerkat/meerkat.toml";

/// The server that is being set up, which may not be running yet.
pub struct LocalServer<'a> {
    socket: &'a Path,
    /// The server's status before setup; `None` if it was not running.
    running: Option<Status>,
}

impl<'a> LocalServer<'a> {
    pub fn find(socket: &'a Path) -> Result<LocalServer<'a>, Failure> {
        let deadline = Instant::now() + CONTAINER_START;
        loop {
            match lifecycle::status(socket, ANSWER_TIMEOUT) {
                Ok((status, _)) => {
                    return Ok(LocalServer {
                        socket,
                        running: Some(status),
                    });
                }
                Err(Failure::NoServer { error, .. })
                    if error.kind() == io::ErrorKind::PermissionDenied =>
                {
                    return Err(SetupError::File {
                        file: socket.to_owned(),
                        error,
                    }
                    .into());
                }
                // `docker exec` directly after `docker run` must not start a second server.
                Err(Failure::NoServer { .. })
                    if container::is_main_program("meerkat") && Instant::now() < deadline =>
                {
                    sleep(START_POLL)
                }
                Err(Failure::NoServer { .. }) => {
                    return Ok(LocalServer {
                        socket,
                        running: None,
                    });
                }
                Err(failure) => return Err(failure),
            }
        }
    }

    /// Returns the configuration file that the server reads at start-up.
    pub fn config_file(&self, options: &Options) -> PathBuf {
        if let Some(file) = self.running.as_ref().map(|status| &status.config_file) {
            // The operator has deleted the package's file to start over.
            let is_deleted = !may_exist(Path::new(file)) && has_unit(&options.place);
            return if is_deleted {
                PACKAGE_FILE.into()
            } else {
                file.into()
            };
        }
        let data = options.place.data_option();
        let environment = meerkat_config::environment();
        let file = meerkat_config::config_file(options.place.config_option(), data, &environment);
        let file = file.or_else(|| has_unit(&options.place).then(|| PACKAGE_FILE.into()));
        let file =
            file.unwrap_or_else(|| meerkat_config::generated_config_file(data, &environment));
        std::path::absolute(&file).unwrap_or(file)
    }

    /// Collects what the plan depends on.
    pub fn machine(&self, options: &Options) -> Machine {
        let status = self.running.as_ref();
        let port = |address: &str| Some(address.parse::<SocketAddr>().ok()?.port());
        let own = status
            .iter()
            .flat_map(|status| status.http.iter().chain(&status.clients));
        let is_established = |status: &&Status| {
            options.domain.parse::<Domain>().is_ok_and(|domain| {
                status.hosts.iter().any(|host| host == domain.as_str())
                    && self.count_accounts(&domain).is_ok_and(|count| count != 0)
            })
        };
        let https = status.filter(is_established).and_then(|status| {
            (status.http.iter()).find(|listener| listener.tls == HttpTls::Direct.as_str())
        });
        Machine {
            has_unit: has_unit(&options.place),
            pid: status.map(|status| status.pid),
            data_dir: status.map(|status| PathBuf::from(&status.data_dir)),
            store: status.and_then(|status| status.store.parse().ok()),
            own_ports: own.filter_map(|listener| port(&listener.address)).collect(),
            established_https_port: https.and_then(|listener| port(&listener.address)),
            with_turn: !options.no_turn && (self.runs_turn() || !is_turn_port_taken()),
        }
    }

    /// Returns whether the running server has the built-in TURN server enabled.
    fn runs_turn(&self) -> bool {
        let relays = self.list::<IgnoredAny>(&AdminCommand::Turn(TurnCommand::Status {}));
        relays.is_ok_and(|relays| !relays.is_empty())
    }

    /// Returns whether a domain is known to have no accounts, which only a running server can tell.
    pub fn is_unused(&self, domain: &str) -> bool {
        self.count_accounts(domain).is_ok_and(|count| count == 0)
    }

    /// Starts or restarts the server unless it runs with the plan's configuration, and waits until
    /// it is ready.
    pub(super) fn start(
        &self,
        plan: &Plan,
        options: &Options,
        console: &mut Console,
    ) -> Result<(), Failure> {
        let mut child = None;
        let advice = match &self.running {
            Some(_) if !plan.writes_file() && self.reload_suffices()? => return Ok(()),
            Some(status) => {
                self.report_unserved_accounts(status, plan, console)?;
                let mut connection = Connection::open(self.socket)?;
                connection.set_timeout(START_TIMEOUT);
                match connection.request(&AdminCommand::Server(ServerCommand::Restart {})) {
                    // Only the server knows which files it can read, under its user and its sandbox.
                    Err(Failure::Refused(refusal)) if plan.writes_file() => {
                        plan.undo()?;
                        let error = SetupError::Refused(refusal.to_string());
                        return Err(Failure::Refused(Refusal::new(
                            refusal.code,
                            error.to_string(),
                        )));
                    }
                    restarting => restarting?,
                };
                connection.until_closed();
                "see its log".to_owned()
            }
            None if has_unit(&options.place) => {
                let advice = format!("see `journalctl -u {UNIT}`");
                match Process::new("systemctl")
                    .args(["restart", UNIT])
                    .stdout(Stdio::null())
                    .status()
                {
                    Ok(status) if status.success() => advice,
                    _ => return Err(SetupError::Start(advice).into()),
                }
            }
            None => {
                let data_dir = options.place.data_dir(&plan.config);
                let log = data_dir.join(LOG_NAME);
                let spawned = spawn(Some(&plan.file), &data_dir, &log)
                    .map_err(|error| SetupError::Start(error.to_string()))?;
                console.print_line(&format!(
                    "Started the server as process {}, with its log in {}. No service manager will restart it (docs/install/debian.md)",
                    spawned.id(),
                    log.display()
                ))?;
                child = Some(spawned);
                format!("see {}", log.display())
            }
        };
        let status = self.await_ready(child).ok_or(SetupError::Start(advice))?;
        if !status.hosts.iter().any(|host| host == plan.domain.as_str()) {
            return Err(SetupError::NotServed(plan.file.clone()).into());
        }
        console.print_line(&format!(
            "The server is running, and serves {}",
            plan.domain
        ))
    }

    pub fn certificate(&self, domain: &str) -> Result<Option<OrderStatus>, Failure> {
        let all = self.list(&AdminCommand::Certificate(CertificateCommand::List {}))?;
        Ok(all.into_iter().find_map(|report| match report {
            CertificateReport::Acme(status) if status.domain == domain => Some(status),
            _ => None,
        }))
    }

    /// Orders the domain's certificate. The result is reported in the certificate's status.
    pub fn order(&self, domain: &str, timeout: Duration) {
        let renew = AdminCommand::Certificate(CertificateCommand::Renew(Renew {
            domain: domain.to_owned(),
            if_needed: true,
            new_key: false,
        }));
        if let Ok(mut connection) = Connection::open(self.socket) {
            connection.set_timeout(timeout);
            let _ = connection.request(&renew);
        }
    }

    /// Runs a command that has a single result.
    pub fn request<R: DeserializeOwned>(&self, command: &AdminCommand) -> Result<R, Failure> {
        decode(&self.connect()?.request(command)?, "response")
    }

    /// Runs a command that returns a list.
    pub fn list<R: DeserializeOwned>(&self, command: &AdminCommand) -> Result<Vec<R>, Failure> {
        self.connect()?.list(command)
    }

    fn connect(&self) -> Result<Connection, Failure> {
        let connection = Connection::open(self.socket)?;
        connection.set_timeout(ANSWER_TIMEOUT);
        Ok(connection)
    }

    fn reload_suffices(&self) -> Result<bool, Failure> {
        let reloaded: ReloadResult =
            self.request(&AdminCommand::Server(ServerCommand::Reload {}))?;
        Ok(reloaded.need_restart.is_empty())
    }

    fn report_unserved_accounts(
        &self,
        status: &Status,
        plan: &Plan,
        console: &mut Console,
    ) -> Result<(), Failure> {
        let is_dropped = |host: &&String| *host == "localhost" && plan.config.host(host).is_none();
        for domain in status.hosts.iter().filter(is_dropped) {
            let count = self.count_accounts(domain)?;
            if count != 0 {
                console.print_line(&format!(
                    "The accounts of {domain} ({count}) are kept; add it to general.hosts to use them"
                ))?;
            }
        }
        Ok(())
    }

    fn count_accounts(&self, domain: &str) -> Result<u64, Failure> {
        let domain = domain.to_owned();
        self.request(&AdminCommand::Account(AccountCommand::CountUsers(
            DomainArgs { domain },
        )))
    }

    fn await_ready(&self, mut child: Option<Child>) -> Option<Status> {
        let deadline = Instant::now() + START_TIMEOUT;
        while Instant::now() < deadline
            && child
                .as_mut()
                .is_none_or(|child| matches!(child.try_wait(), Ok(None)))
        {
            match lifecycle::status(self.socket, ANSWER_TIMEOUT) {
                Ok((status, _)) if status.ready => return Some(status),
                _ => sleep(START_POLL),
            }
        }
        None
    }
}

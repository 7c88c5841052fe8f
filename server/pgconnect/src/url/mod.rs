//! Turns a connection string into its hosts and their settings.

mod files;
pub mod parameters;
mod syntax;
#[cfg(test)]
mod tests;

use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::percent;
use sqlx::postgres::{PgConnectOptions, PgConnection};
use sqlx::{ConnectOptions, Row};

use crate::host::{Address, Host, Requirements, socket_path};
use crate::relay::AllowedMethods;
use crate::tls::{TlsFiles, TlsSettings};
use crate::{UrlError, UrlWarning};
use files::PasswordFile;
use parameters::Parameters;
pub use syntax::is_connection_string;

const DEFAULT_PORT: u16 = 5432;
/// The socket directories of Debian's and of upstream's builds.
const SOCKET_DIRECTORIES: [&str; 2] = ["/var/run/postgresql", "/tmp"];

/// Looks up an environment variable.
pub type Environment = dyn Fn(&str) -> Option<String>;

/// A validated connection string.
pub struct ConnectionUrl {
    /// In the URL's order; never empty.
    pub hosts: Vec<Host>,
    pub database: String,
    /// The time limit for connecting to one host, if the URL sets one. The caller applies it.
    pub connect_timeout: Option<Duration>,
    pub warnings: Vec<UrlWarning>,
    /// The conditions of `target_session_attrs`, in the order in which they are tried.
    session_conditions: &'static [&'static str],
}

impl ConnectionUrl {
    /// Parses a URI or `keyword=value` pairs, and completes them from libpq's environment variables
    /// and files. `application` is the name in `pg_stat_activity`.
    pub fn parse(text: &str, application: &str) -> Result<ConnectionUrl, UrlError> {
        let environment = |name: &str| std::env::var(name).ok().filter(|value| !value.is_empty());
        ConnectionUrl::parse_in(text, application, &environment)
    }

    /// Connects to the first host that satisfies `target_session_attrs`. `default_timeout` applies
    /// to each host, unless the URL has its own.
    pub async fn connect(&self, default_timeout: Duration) -> Result<PgConnection, sqlx::Error> {
        let limit = self.connect_timeout.unwrap_or(default_timeout);
        let mut failure = None;
        for condition in self.session_conditions {
            for host in &self.hosts {
                let attempt = tokio::time::timeout(limit, connect_if(host, condition)).await;
                match attempt.unwrap_or_else(|elapsed| Err(sqlx::Error::Io(elapsed.into()))) {
                    Ok(Some(connection)) => return Ok(connection),
                    Ok(None) => {}
                    Err(error) => failure = Some(error),
                }
            }
        }
        let unsatisfied = "no host satisfies target_session_attrs";
        Err(failure.unwrap_or_else(|| sqlx::Error::Configuration(unsatisfied.into())))
    }

    /// Checks the files of the CAs and the revocation lists. Performs blocking I/O.
    pub fn check_trust(&self) -> Result<(), sqlx::Error> {
        match self.hosts.iter().find(|host| !host.address.is_socket()) {
            Some(host) => Ok(TlsFiles::check_trust(&host.requirements.tls)?),
            None => Ok(()),
        }
    }

    fn parse_in(
        text: &str,
        application: &str,
        environment: &Environment,
    ) -> Result<ConnectionUrl, UrlError> {
        let mut parameters = Parameters::resolve(syntax::parse(text)?, environment)?;
        let requirements = Arc::new(requirements(&mut parameters, environment)?);
        let driver = driver_options(&parameters)?.application_name(application);
        let user = driver.get_username().to_owned();
        let database = parameters.get("dbname").unwrap_or(&user).to_owned();
        let driver = driver.database(&database);
        let passwords = match parameters.get("password") {
            Some(_) => PasswordFile::default(),
            None => PasswordFile::load(&mut parameters, environment),
        };
        let host = |address: Address| {
            let port = address.port.to_string();
            let in_file = |name: &str| passwords.find([name, &port, &database, &user]);
            let password = parameters
                .get("password")
                .or_else(|| in_file(&address.name))
                .or_else(|| in_file("localhost").filter(|_| address.is_socket()));
            let password = password.unwrap_or_default().to_owned();
            Host::new(address, driver.clone(), password, requirements.clone())
        };
        // The hosts are always tried in order, which is one of the random orders.
        parameters.choice("load_balance_hosts", &[("disable", ()), ("random", ())])?;
        Ok(ConnectionUrl {
            hosts: addresses(&parameters)?.into_iter().map(host).collect(),
            database,
            connect_timeout: connect_timeout(&parameters)?,
            session_conditions: session_conditions(&parameters)?,
            warnings: parameters.warnings,
        })
    }
}

/// Returns a file in the home directory if it is visible. As in libpq, a home directory that is
/// closed to the process has no files: `sudo` and `su` can leave `HOME` at the previous user's.
pub fn default_file(name: &str, environment: &Environment) -> Option<PathBuf> {
    let home = environment("HOME").map(PathBuf::from);
    let file = home.or_else(std::env::home_dir)?.join(name);
    file.exists().then_some(file)
}

async fn connect_if(
    host: &Host,
    condition: &'static str,
) -> Result<Option<PgConnection>, sqlx::Error> {
    let mut connection = host.connect().await?;
    if condition.is_empty() {
        return Ok(Some(connection));
    }
    let row = sqlx::raw_sql(condition).fetch_one(&mut connection).await?;
    Ok(row.try_get::<bool, _>(0)?.then_some(connection))
}

fn requirements(
    parameters: &mut Parameters,
    environment: &Environment,
) -> Result<Requirements, UrlError> {
    const IS_REQUIRED: [(&str, bool); 3] =
        [("disable", false), ("prefer", false), ("require", true)];
    if parameters.choice("gssencmode", &IS_REQUIRED)? == Some(true) {
        return Err(UrlError::Unsupported("gssencmode=require: use TLS"));
    }
    Ok(Requirements {
        tls: TlsSettings::new(parameters, environment)?,
        channel_binding: parameters.choice("channel_binding", &IS_REQUIRED)? == Some(true),
        methods: parameters
            .get("require_auth")
            .map(AllowedMethods::parse)
            .transpose()?,
        peer: parameters.get("requirepeer").map(str::to_owned),
    })
}

/// Returns the settings that sqlx sends in the startup message.
fn driver_options(parameters: &Parameters) -> Result<PgConnectOptions, UrlError> {
    // Only a URL can pass `options` unchanged. Without a password, sqlx would read the password
    // file, and log its malformed lines.
    let mut url = "postgres://?password=".to_owned();
    if let Some(options) = parameters.get("options") {
        url += &format!("&options={}", percent::encode(options));
    }
    let mut driver: PgConnectOptions = url.parse().map_err(|_| UrlError::Syntax)?;
    if let Some(user) = parameters.get("user") {
        driver = driver.username(user);
    }
    // PgBouncer rejects this parameter, and numbers are read in binary form.
    Ok(driver.extra_float_digits(None).disable_statement_logging())
}

fn addresses(parameters: &Parameters) -> Result<Vec<Address>, UrlError> {
    let list = |name| {
        Vec::from_iter(
            parameters
                .get(name)
                .into_iter()
                .flat_map(|list| list.split(',')),
        )
    };
    let (names, ips, ports) = (list("host"), list("hostaddr"), list("port"));
    let count = names.len().max(ips.len()).max(1);
    if !names.is_empty() && !ips.is_empty() && names.len() != ips.len() {
        return Err(UrlError::Conflict(
            "host and hostaddr have different lengths",
        ));
    }
    if ports.len() > 1 && ports.len() != count {
        return Err(UrlError::Conflict("host and port have different lengths"));
    }
    let invalid = |parameter, expected: &str| UrlError::Value {
        parameter,
        expected: expected.to_owned(),
    };
    let address = |index: usize| {
        let port = match ports.get(index).or(ports.first()).map(|port| port.trim()) {
            None | Some("") => Some(DEFAULT_PORT),
            Some(port) => port.parse().ok().filter(|port| *port != 0),
        };
        let expected =
            "a number from 1 to 65535; percent-encode special characters in the password";
        let port = port.ok_or_else(|| invalid("port", expected))?;
        let ip = ips.get(index).filter(|ip| !ip.is_empty());
        let ip = ip.map(|ip| ip.parse::<IpAddr>()).transpose();
        let ip = ip.map_err(|_| invalid("hostaddr", "an IP address"))?;
        let name = match (names.get(index).filter(|name| !name.is_empty()), ip) {
            (Some(name), _) => name.trim_matches(['[', ']']).to_owned(),
            (None, Some(ip)) => ip.to_string(),
            (None, None) => default_host(port, parameters.get("requirepeer").is_some()),
        };
        Ok(Address { name, ip, port })
    };
    (0..count).map(address).collect()
}

/// Without a socket, sqlx uses TCP, on which `requirepeer` would have no effect.
fn default_host(port: u16, needs_socket: bool) -> String {
    let has_socket = |directory: &&str| socket_path(directory, port).exists();
    let directory = SOCKET_DIRECTORIES.into_iter().find(has_socket);
    directory
        .unwrap_or(if needs_socket {
            SOCKET_DIRECTORIES[0]
        } else {
            "localhost"
        })
        .to_owned()
}

/// libpq waits forever for a value below 1, and Meerkat then applies its default.
fn connect_timeout(parameters: &Parameters) -> Result<Option<Duration>, UrlError> {
    let seconds = parameters.get("connect_timeout").unwrap_or("0").trim();
    let seconds: i32 = seconds.parse().map_err(|_| UrlError::Value {
        parameter: "connect_timeout",
        expected: "a number of seconds".to_owned(),
    })?;
    Ok((seconds > 0).then(|| Duration::from_secs(seconds as u64)))
}

fn session_conditions(parameters: &Parameters) -> Result<&'static [&'static str], UrlError> {
    const ANY: &str = "";
    const STANDBY: &str = "SELECT pg_is_in_recovery()";
    let choices: [(&str, &'static [&'static str]); 6] = [
        ("any", &[ANY]),
        (
            "read-write",
            &["SELECT NOT current_setting('transaction_read_only')::boolean"],
        ),
        (
            "read-only",
            &["SELECT current_setting('transaction_read_only')::boolean"],
        ),
        ("primary", &["SELECT NOT pg_is_in_recovery()"]),
        ("standby", &[STANDBY]),
        ("prefer-standby", &[STANDBY, ANY]),
    ];
    let chosen = parameters.choice("target_session_attrs", &choices)?;
    Ok(chosen.unwrap_or(&[ANY]))
}

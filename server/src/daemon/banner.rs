//! The start-up banner: the hosted domains, the listeners, and the next steps for a new operator.

use std::ffi::OsString;
use std::fmt::Write;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};

use meerkat_config::{AdminListener, AuthBackend, Config};
use meerkat_installation::paths::SOCKET_NAME;
use meerkat_net::tls::Source;
use meerkat_node::listener_text::{describe_address, describe_tls, local_address, url};
use meerkat_node::{Listening, Node};

/// Returns the banner text, including its final line break.
pub fn welcome(node: &Node, listening: &Listening, socket: &Path) -> String {
    let config = node.config();
    let hosts: Vec<&str> = config
        .general
        .hosts
        .iter()
        .map(|host| host.as_str())
        .collect();
    // A domain with accounts comes before one for guests, and a real one before `localhost`.
    let domain = (hosts.iter().copied())
        .min_by_key(|host| (config.allows_anonymous(host), *host == "localhost"))
        .unwrap_or("localhost");
    let mut text = format!(
        "Meerkat {} serves {}\n",
        env!("CARGO_PKG_VERSION"),
        hosts.join(", ")
    );
    for (address, mode) in &listening.c2s {
        let is_shared = listening.http.iter().any(|(other, _)| other == address);
        let shared = if is_shared { ", shared with HTTPS" } else { "" };
        let _ = writeln!(
            text,
            "  clients   {} ({}{shared})",
            describe_address(address),
            describe_tls(*mode)
        );
    }
    // `localhost` cannot federate.
    let is_local = hosts == ["localhost"];
    if !listening.s2s.is_empty() && !is_local {
        let places: Vec<String> = listening
            .s2s
            .iter()
            .map(|(address, _)| describe_address(address))
            .collect();
        let _ = writeln!(text, "  servers   {}", places.join(", "));
    }
    let http = listening.bound_http();
    if !http.is_empty() {
        // The certificate of a real domain is not valid for `localhost`.
        let public = node
            .uploads
            .http_url(domain)
            .filter(|_| domain != "localhost" || config.general.http_url.is_some());
        let (urls, places): (Vec<String>, String) = match public {
            Some(base) => {
                let places: Vec<String> = http
                    .iter()
                    .map(|(address, _)| describe_address(address))
                    .collect();
                (
                    vec![format!("{base}/")],
                    format!(" ({})", places.join(", ")),
                )
            }
            None => (
                http.iter()
                    .map(|(address, tls)| url(address, *tls))
                    .collect(),
                String::new(),
            ),
        };
        let _ = writeln!(text, "  HTTP      {}{places}", urls.join(", "));
        if let Some(url) = urls
            .iter()
            .max()
            .filter(|_| meerkat_transport::http::web_client_dir(&config).is_some())
        {
            let _ = writeln!(text, "  browsers  {url}");
        }
    }
    if let Some(turn) = node.turn.as_ref().and_then(|turn| turn.listening.get()) {
        let (place, ports) = (
            describe_address(&turn.address),
            config.modules.turn.relay_ports,
        );
        let _ = writeln!(
            text,
            "  calls     {place} (STUN and TURN; relay ports {ports})"
        );
    }
    for (address, listener) in &listening.admin {
        let _ = writeln!(
            text,
            "  admin     {} ({})",
            url(address, listener.tls),
            compiled_services(listener).join(", ")
        );
    }
    for address in &listening.metrics {
        let _ = writeln!(
            text,
            "  metrics   http://{}/metrics, /healthz, /readyz",
            local_address(address)
        );
    }
    if let Some(own) = node
        .tls
        .certificates()
        .into_iter()
        .find(|certificate| certificate.source == Source::SelfSigned)
    {
        let _ = writeln!(
            text,
            "  TLS       {}, self-signed",
            absolute(&own.file).display()
        );
    }
    if config.tls.acme.enabled {
        let _ = writeln!(
            text,
            "  ACME      {} (`meerkatctl certificate list`)",
            config.tls.acme.directory
        );
    }
    let _ = writeln!(text, "  data      {}", absolute(&node.data_dir).display());
    let _ = writeln!(
        text,
        "  store     {}",
        config.storage.describe_main(&node.data_dir)
    );
    if let Some(ignored) = config.storage.ignored_postgres_url(&node.data_dir) {
        let _ = writeln!(text, "  WARNING   {ignored}");
    }
    if cfg!(debug_assertions) {
        // A debug build is unsuitable for benchmarks and production.
        let _ = writeln!(
            text,
            "  build     debug, for testing only: `cargo build --profile dist` is much faster"
        );
    }
    let tool = CtlCommand::find(
        std::env::current_exe().ok(),
        &meerkat_config::environment(),
        std::env::current_dir().ok(),
    );
    let command = tool.command(socket, &meerkat_config::environment());
    let site = node.uploads.http_url(domain);
    let _ = writeln!(text, "{}", account_advice(&config, domain, &command, site));
    if std::io::stdout().is_terminal() {
        let _ = writeln!(text, "Ctrl-C stops the server.");
    }
    if is_local {
        let _ = writeln!(
            text,
            "To serve a real domain, run `meerkatctl setup DOMAIN` (docs/install/debian.md)."
        );
    }
    text
}

/// Returns how the users of a domain get an account. Only the internal backend can create one.
fn account_advice(config: &Config, domain: &str, command: &str, site: Option<String>) -> String {
    let option = match config.general.hosts.len() {
        1 => String::new(),
        _ => format!(" --domain {domain}"),
    };
    match (config.auth_backend(domain), site) {
        (AuthBackend::Internal, _) => format!(
            "Create an account (you will be prompted for a password), then log in with any XMPP client:\n  \
             {command} account registerUser{option} --username juliet"
        ),
        (AuthBackend::Oidc, Some(site)) => {
            format!("Users sign in, and create app passwords, at {site}/account/")
        }
        (AuthBackend::Anonymous, _) => {
            format!("Clients log in to {domain} anonymously, without an account.")
        }
        (backend, _) => format!(
            "Users of {domain} log in with their accounts in the authentication backend \"{}\".",
            backend.as_str()
        ),
    }
}

fn compiled_services(listener: &AdminListener) -> Vec<&str> {
    listener
        .serves
        .iter()
        .filter(|service| service.is_compiled())
        .map(|service| service.as_str())
        .collect()
}

fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}

/// The command that runs `meerkatctl` from this server's working directory.
struct CtlCommand {
    program: String,
    /// Whether the command works only in this directory.
    only_here: bool,
}

impl CtlCommand {
    fn find(
        server: Option<PathBuf>,
        environment: &[(OsString, OsString)],
        here: Option<PathBuf>,
    ) -> CtlCommand {
        let folder = server
            .as_deref()
            .and_then(Path::parent)
            .map_or_default(Path::to_owned);
        let variable = |name: &str| {
            environment
                .iter()
                .find(|(key, _)| key == name)
                .map(|(_, value)| value)
        };
        // `cargo run` builds only the server, so a `meerkatctl` binary next to it may be stale.
        if variable("CARGO").is_some() && variable("CARGO_MANIFEST_DIR").is_some() {
            let profile = if folder.ends_with("release") {
                "--release "
            } else {
                ""
            };
            let program = format!("cargo run -q {profile}--bin meerkatctl --");
            return CtlCommand {
                program,
                only_here: true,
            };
        }
        let path = variable("PATH").cloned().unwrap_or_default();
        let tool = folder.join("meerkatctl");
        if std::env::split_paths(&path).any(|place| place == folder) || !tool.exists() {
            return CtlCommand {
                program: "meerkatctl".to_owned(),
                only_here: false,
            };
        }
        match here.and_then(|here| tool.strip_prefix(here).map(Path::to_owned).ok()) {
            Some(relative) => CtlCommand {
                program: quoted(&Path::new(".").join(relative)),
                only_here: true,
            },
            None => CtlCommand {
                program: quoted(&tool),
                only_here: false,
            },
        }
    }

    /// Returns the command, with `--socket` unless `meerkatctl` would find the socket from another
    /// terminal. That terminal is assumed to have no `MEERKAT*` variables and, if `only_here` is
    /// set, the same working directory.
    fn command(&self, socket: &Path, environment: &[(OsString, OsString)]) -> String {
        let others: Vec<(OsString, OsString)> = environment
            .iter()
            .filter(|(name, _)| !name.to_string_lossy().starts_with("MEERKAT"))
            .cloned()
            .collect();
        let file = meerkat_config::config_file(None, None, &others);
        let config = meerkat_installation::config_file::load(file.as_deref(), &others)
            .unwrap_or_else(|_| Config::default());
        let found = meerkat_config::data_dir(None, &others, &config).join(SOCKET_NAME);
        if found == socket && (self.only_here || socket.is_absolute()) {
            return self.program.clone();
        }
        format!("{} --socket {}", self.program, quoted(&absolute(socket)))
    }
}

/// Quotes a path for a shell, if necessary.
fn quoted(path: &Path) -> String {
    let text = path.display().to_string();
    let plain = |c: char| c.is_ascii_alphanumeric() || "/._-+:@%,=".contains(c);
    if text.chars().all(plain) {
        text
    } else {
        format!("'{}'", text.replace('\'', "'\\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn environment(variables: &[(&str, &str)]) -> Vec<(OsString, OsString)> {
        variables
            .iter()
            .map(|(name, value)| (name.into(), value.into()))
            .collect()
    }

    #[test]
    fn graphql_is_listed_only_if_it_is_compiled() {
        let expected: &[&str] = if cfg!(feature = "graphql") {
            &["api", "console", "graphql"]
        } else {
            &["api", "console"]
        };
        assert_eq!(compiled_services(&AdminListener::default()), expected);
    }

    #[test]
    fn meerkatctl_command_matches_the_installation() {
        let folder = tempfile::tempdir().unwrap();
        let bin = folder.path().join("target/release");
        std::fs::create_dir_all(&bin).unwrap();
        std::fs::write(bin.join("meerkatctl"), "").unwrap();
        let server = Some(bin.join("meerkat"));
        let program = |environment: &[(&str, &str)], here: &Path| {
            CtlCommand::find(
                server.clone(),
                &self::environment(environment),
                Some(here.to_owned()),
            )
            .program
        };
        let path = bin.to_str().unwrap();
        assert_eq!(
            program(&[("PATH", "/bin")], folder.path()),
            "./target/release/meerkatctl"
        );
        assert_eq!(
            program(&[("PATH", "/bin")], Path::new("/")),
            "./".to_owned() + &path[1..] + "/meerkatctl"
        );
        assert_eq!(
            program(&[("PATH", "/bin")], Path::new("/elsewhere")),
            format!("{path}/meerkatctl")
        );
        assert_eq!(program(&[("PATH", path)], Path::new("/")), "meerkatctl");
        let cargo = [("CARGO", "/usr/bin/cargo"), ("CARGO_MANIFEST_DIR", "/src")];
        assert_eq!(
            program(&cargo, folder.path()),
            "cargo run -q --release --bin meerkatctl --"
        );
    }

    #[test]
    fn socket_option_is_added_when_the_default_would_not_match() {
        let anywhere = CtlCommand {
            program: "meerkatctl".to_owned(),
            only_here: false,
        };
        let named = "meerkatctl --socket '/srv/my data/ctl.sock'";
        assert_eq!(
            anywhere.command(Path::new("/srv/my data/ctl.sock"), &[]),
            named
        );
        // The default socket is found from any directory only if its path is absolute.
        let usual = meerkat_config::data_dir(None, &[], &Config::default()).join(SOCKET_NAME);
        assert_eq!(
            anywhere.command(&usual, &[]) == "meerkatctl",
            usual.is_absolute()
        );
        let here = CtlCommand {
            program: "./meerkatctl".to_owned(),
            only_here: true,
        };
        assert_eq!(here.command(&usual, &[]), "./meerkatctl");
        // The variable that sets the path here may be unset in the other terminal.
        let data = environment(&[("MEERKAT_DATA", "/srv/data")]);
        assert_eq!(
            here.command(Path::new("/srv/data/ctl.sock"), &data),
            "./meerkatctl --socket /srv/data/ctl.sock"
        );
    }
}

//! `meerkatctl doctor`: checks everything that a server needs, and reports each finding with advice
//! on how to fix it.
//!
//! A running server checks itself, with its own resource limits and ports. Otherwise `meerkatctl`
//! runs the checks from the configuration that a server would read. Stores and external services
//! are checked by their backends (`diagnose::all`).

#![warn(missing_docs)]

mod acme;
mod admin_api;
mod administrator;
mod authentication;
mod backup;
mod cluster;
mod copies;
mod credentials;
mod dns;
mod event_stream;
mod expiry;
mod features;
mod file_modes;
mod filter;
mod groups;
mod invitation_logo;
mod jobs;
mod listeners;
#[doc(hidden)]
pub mod machine;
mod periodic;
mod probe_client;
mod push;
#[doc(hidden)]
pub mod s2s;
mod settings;
mod spam;
mod tracing;
mod turn;
mod upload_total;
mod waiting;
mod webhooks;

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use futures_util::future::join_all;
use meerkat_backends::maintenance::diagnose;
use meerkat_base::finding::{Finding, Level};
use meerkat_base::future::Fut;
use meerkat_config::Config;
use meerkat_installation::paths::ConfigArgs;
use meerkat_net::tls;
use meerkat_node::{Listening, Node};

pub use periodic::start_alerts;
pub use waiting::{WaitingServer, check_waiting_server};

/// Overall timeout for checking one service, in addition to the service's own timeouts.
const SERVICE_TIMEOUT: Duration = Duration::from_secs(30);

/// The timeout of a check that only reads the store.
const STORE_TIMEOUT: Duration = Duration::from_secs(3);

/// The installation that is checked.
struct Subject<'a> {
    config: &'a Config,
    /// The configuration without the domains added at run time, whose certificates need not be in
    /// files.
    configured: &'a Config,
    data_dir: &'a Path,
    state: ServerState,
    /// The listeners of the running server.
    listening: Option<&'a Listening>,
    node: Option<&'a Node>,
}

/// The state of the server's process.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ServerState {
    Stopped,
    /// It holds the data directory, but has no control socket, so `meerkatctl` runs the checks.
    Starting,
    AwaitingCluster,
    AwaitingDiskSpace,
    Running,
}

/// Runs the checks in the running server.
pub fn check_running_server<'a>(
    node: &'a Node,
    listening: &'a Listening,
    config_option: Option<&'a Path>,
    data_option: Option<&'a Path>,
) -> Fut<'a, Vec<Finding>> {
    Box::pin(async move {
        let config = &node.config();
        let configured = &node.configured();
        let data_dir = &node.data_dir;
        let state = ServerState::Running;
        let mut findings = settings::of_server(configured, config_option, data_option, state);
        let subject = Subject {
            config,
            configured,
            data_dir,
            state,
            listening: Some(listening),
            node: Some(node),
        };
        let (general, directories) =
            tokio::join!(diagnose(&subject), node.examine_shared_directories());
        findings.extend(general);
        findings.extend(directories);
        findings.extend(file_modes::diagnose(
            configured,
            data_dir,
            config_option,
            data_option,
        ));
        findings.extend(node.unclustered_servers());
        findings.extend(copies::diagnose(node).await);
        findings.extend(event_stream::diagnose(node));
        findings.extend(push::diagnose(node));
        findings.extend(jobs::diagnose());
        findings.extend(turn::diagnose(node).await);
        findings.extend(invitation_logo::diagnose(config));
        let (local, groups, lists, uploads) = tokio::join!(
            within_timeout(authentication::diagnose_local_accounts(node)),
            within_timeout(groups::diagnose(node)),
            within_timeout(spam::diagnose(node)),
            within_timeout(upload_total::diagnose(node))
        );
        let checks = [
            ("local accounts", local),
            ("groups", groups),
            ("spam lists", lists),
            ("upload total", uploads),
        ];
        let mut skipped = Vec::new();
        for (name, outcome) in checks {
            match outcome {
                Some(found) => findings.extend(found),
                None => skipped.push(name),
            }
        }
        if !skipped.is_empty() {
            let (seconds, skipped) = (STORE_TIMEOUT.as_secs(), skipped.join(", "));
            let seen =
                format!("no response within {seconds} s, so these were not checked: {skipped}");
            findings.push(Finding::warning(
                "store",
                seen,
                "check the database and its load",
            ));
        }
        findings
    })
}

/// Runs the checks in `meerkatctl`, when there is no control socket. `is_starting` means that a
/// process holds the data directory. Fails only if the async runtime cannot be started.
pub fn check_offline(config_args: &ConfigArgs, is_starting: bool) -> std::io::Result<Vec<Finding>> {
    // Install the process-wide default TLS provider.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()?;
    let (config, mut findings) = settings::of_file(config_args, is_starting);
    let state = if is_starting {
        findings.insert(0, waiting::without_socket());
        ServerState::Starting
    } else {
        ServerState::Stopped
    };
    if let Some(config) = config {
        let data_dir: PathBuf = config_args.data_dir(&config);
        let mut config = config;
        meerkat_backends::resolve_paths(&mut config, data_dir.clone());
        let subject = Subject {
            config: &config,
            configured: &config,
            data_dir: &data_dir,
            state,
            listening: None,
            node: None,
        };
        findings.extend(runtime.block_on(diagnose(&subject)));
        let (file, data) = (config_args.config_option(), config_args.data_option());
        findings.extend(file_modes::diagnose(&config, &data_dir, file, data));
    }
    Ok(findings)
}

async fn diagnose(subject: &Subject<'_>) -> Vec<Finding> {
    let Subject {
        config,
        configured,
        data_dir,
        state,
        node,
        ..
    } = subject;
    let services = diagnose::all(config, data_dir)
        .into_iter()
        .map(|service| async {
            let limited = tokio::time::timeout(SERVICE_TIMEOUT, service).await;
            limited.unwrap_or_else(|_| {
                let seen = format!(
                    "the check of a service timed out after {} s",
                    SERVICE_TIMEOUT.as_secs()
                );
                vec![Finding::failed(
                    "service",
                    seen,
                    "check whether the service is hanging",
                )]
            })
        });
    let (
        names,
        ports,
        services,
        cluster,
        collector,
        backends,
        features,
        admins,
        webhooks,
        filter,
        backups,
    ) = tokio::join!(
        dns::diagnose(config),
        listeners::diagnose(subject),
        join_all(services),
        Box::pin(cluster::diagnose(config, data_dir, *node, *state)),
        tracing::diagnose(&config.tracing),
        Box::pin(authentication::diagnose(config)),
        Box::pin(features::diagnose(subject)),
        Box::pin(administrator::diagnose(config, *node)),
        Box::pin(webhooks::diagnose(config, *node)),
        Box::pin(filter::diagnose(&config.modules.filter, *node)),
        Box::pin(backup::diagnose(config, data_dir, *node))
    );
    let now = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    let mut findings = credentials::diagnose(config);
    findings.extend(names);
    findings.extend(tls::diagnose_certificates(
        &config.tls,
        &configured.general.hosts,
        data_dir,
        now,
    ));
    findings.extend(tls::diagnose_client_trust(
        &config.auth.certificates,
        node.map(|node| &node.access.certificates.trust),
        now.as_secs() as i64,
    ));
    let federation_cas = config.s2s.ca.as_deref();
    findings.extend(tls::diagnose_federation_cas(
        federation_cas,
        now.as_secs() as i64,
    ));
    findings.extend(acme::diagnose(config, *node).await);
    findings.extend(expiry::diagnose(subject, now.as_secs() as i64).await);
    findings.extend(ports);
    findings.extend(features);
    // A running server has loaded its keys.
    if node.is_none()
        && let Err(error) = meerkat_node::preflight::check_push_keys(config)
    {
        let advice = "correct this file: the server cannot start with it";
        findings.push(Finding::failed("push", error.to_string(), advice));
    }
    findings.extend(admins);
    findings.extend(services.into_iter().flatten());
    if let Some(deleted) = node.and_then(|_| machine::deleted_database(config, data_dir)) {
        // The backend's check takes a missing file for that of a new server.
        findings.retain(|finding| finding.check != deleted.check);
        findings.push(deleted);
    }
    findings.extend(backups);
    findings.extend(webhooks);
    findings.extend(filter);
    findings.extend(backends);
    findings.extend(cluster);
    findings.extend(collector);
    let is_server = !matches!(state, ServerState::Stopped | ServerState::Starting);
    findings.extend(machine::diagnose(config, data_dir, is_server));
    findings.extend(node.and_then(machine::memory_budget));
    // It would repeat most failures.
    if findings
        .iter()
        .all(|finding| finding.level != Level::Failed)
    {
        findings.extend(settings::of_named_files(configured, data_dir, node.is_some()).await);
    }
    findings
}

/// Runs a check that reads the store. Returns `None` if the store does not respond.
async fn within_timeout(check: impl Future<Output = Vec<Finding>>) -> Option<Vec<Finding>> {
    let findings = tokio::time::timeout(STORE_TIMEOUT, Box::pin(check)).await;
    findings.ok()
}

/// Loads the configuration as a server started here would.
fn read(
    option: Option<&Path>,
    data_option: Option<&Path>,
) -> (
    Option<PathBuf>,
    Result<Config, meerkat_config::ConfigErrors>,
) {
    let environment = meerkat_config::environment();
    let file = meerkat_config::config_file(option, data_option, &environment);
    let config = meerkat_installation::config_file::load(file.as_deref(), &environment);
    (file, config)
}

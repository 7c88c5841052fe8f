//! Checks each domain the way its users reach it: by DNS name, through any proxy or NAT in front of
//! the server.
//!
//! A check fails only on evidence. A connection that cannot be made from this machine is a warning,
//! because NAT without hairpinning and egress filters look the same from here as a closed port.

mod certificate;
mod names;
mod site;
mod web;
mod xmpp;

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::finding::{Finding, Level};
use meerkat_config::{Config, Environment};
use meerkat_net::tls::TrustStore;
use meerkat_node::Listening;
use rustix::io::Errno;

use super::Subject;
use names::Names;

/// These three limits keep the checks within the timeout of `meerkatctl doctor`.
const MAX_DOMAINS: usize = 16;
const CONCURRENT_DOMAINS: usize = 8;
const DOMAIN_TIMEOUT: Duration = Duration::from_secs(35);

struct Context<'a> {
    config: &'a Config,
    names: Names,
    /// The system's CAs, which stand in for those of clients.
    trust: TrustStore,
    /// `None` without a running server, in which case only DNS and the configuration are checked.
    running: Option<Running<'a>>,
}

struct Running<'a> {
    listening: &'a Listening,
    probe_token: String,
}

/// A warning or failure that may belong to several checks.
#[derive(Clone, PartialEq, Eq)]
struct Problem {
    level: Level,
    seen: String,
    advice: String,
}

pub async fn diagnose(subject: &Subject<'_>) -> Vec<Finding> {
    let config = subject.config;
    // The `dns` check reports a missing resolver.
    let (Ok(names), Ok(trust)) = (Names::new(config), TrustStore::new(None)) else {
        return Vec::new();
    };
    let running = subject
        .listening
        .zip(subject.node)
        .map(|(listening, node)| Running {
            listening,
            probe_token: node.uploads.probe_token(),
        });
    let context = Context {
        config,
        names,
        trust,
        running,
    };
    let hosts = &config.general.hosts;
    let (checked, unchecked) = hosts.split_at(hosts.len().min(MAX_DOMAINS));
    let mut findings = Vec::new();
    for batch in checked.chunks(CONCURRENT_DOMAINS) {
        let checks: Vec<_> = batch
            .iter()
            .map(|domain| context.domain(domain.as_str()))
            .collect();
        findings.extend(join_all(checks).await.into_iter().flatten());
    }
    if !unchecked.is_empty() {
        let seen = format!(
            "features are checked for the first {MAX_DOMAINS} of {} domains",
            hosts.len()
        );
        findings.push(Finding::ok("domains", seen));
    }
    if config.general.environment == Environment::Development {
        findings
            .iter_mut()
            .for_each(|finding| finding.level = finding.level.min(Level::Warning));
    }
    findings
}

impl Context<'_> {
    async fn domain(&self, domain: &str) -> Vec<Finding> {
        let checks = async {
            let (xmpp, web) = tokio::join!(
                Box::pin(xmpp::diagnose(self, domain)),
                Box::pin(web::diagnose(self, domain))
            );
            [xmpp, web].concat()
        };
        tokio::time::timeout(DOMAIN_TIMEOUT, checks)
            .await
            .unwrap_or_else(|_| {
                let seen = format!(
                    "the checks did not finish within {} s",
                    DOMAIN_TIMEOUT.as_secs()
                );
                vec![Finding::warning(
                    format!("chat {domain}"),
                    seen,
                    "check the name servers and the firewall",
                )]
            })
    }
}

impl Problem {
    fn warning(seen: impl Into<String>, advice: impl Into<String>) -> Problem {
        Problem {
            level: Level::Warning,
            seen: seen.into(),
            advice: advice.into(),
        }
    }

    fn failure(seen: impl Into<String>, advice: impl Into<String>) -> Problem {
        Problem {
            level: Level::Failed,
            ..Problem::warning(seen, advice)
        }
    }

    fn unreachable(description: &str, errors: &[(SocketAddr, &io::Error)]) -> Problem {
        let errors: Vec<_> = errors
            .iter()
            .map(|(address, error)| format!("{address}: {error}"))
            .collect();
        Problem::warning(
            format!(
                "cannot reach {description} from this machine ({})",
                errors.join("; ")
            ),
            "check the DNS records and the firewall; behind NAT without hairpinning this is expected, so test from outside",
        )
    }
}

/// Returns one finding for each distinct problem, or a single OK finding if there are none.
fn findings(check: &str, problems: Vec<Problem>, success_text: impl Into<String>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for Problem {
        level,
        seen,
        advice,
    } in problems
    {
        let finding = Finding {
            level,
            ..Finding::warning(check, seen, advice)
        };
        if !findings.contains(&finding) {
            findings.push(finding);
        }
    }
    if findings.is_empty() {
        findings.push(Finding::ok(check, success_text));
    }
    findings
}

/// Returns the failed attempts that should be reported. A container often lacks IPv6 although its
/// host has it, so a missing route counts only if no attempt succeeded.
fn errors<T>(attempts: &[(SocketAddr, io::Result<T>)]) -> Vec<(SocketAddr, &io::Error)> {
    let any_succeeded = attempts.iter().any(|(_, result)| result.is_ok());
    let has_no_route = |error: &io::Error| {
        matches!(
            error.kind(),
            io::ErrorKind::NetworkUnreachable | io::ErrorKind::AddrNotAvailable
        ) || Errno::from_io_error(error) == Some(Errno::AFNOSUPPORT)
    };
    let failed = attempts
        .iter()
        .filter_map(|(address, result)| Some((*address, result.as_ref().err()?)));
    failed
        .filter(|(_, error)| !(any_succeeded && has_no_route(error)))
        .collect()
}

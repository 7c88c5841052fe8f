//! `meerkatctl setup`: from a fresh installation to the first administrator's invitation.
//!
//! Every step checks whether it is already done, so the command can be run again after a timeout or
//! an interruption.

mod invitation;
mod server;

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::process::ExitCode;
use std::thread::sleep;
use std::time::{Duration, Instant};

use meerkat_admin::{Code, Refusal};
use meerkat_installation::setup::{
    self, Addresses, Network, Options, Plan, Reachability, Record, SetupError,
};
use meerkat_services::acme::{AcmeError, OrderStatus, Phase};
use serde_json::json;

use super::failure::{Failure, UsageError};
use super::json::{self, ResultPath};
use super::terminal::escape;
use server::LocalServer;

const DNS_POLL: Duration = Duration::from_secs(3);
const CERTIFICATE_POLL: Duration = Duration::from_secs(1);

pub fn run(
    options: &Options,
    socket: &Path,
    as_json: bool,
    path: &ResultPath,
    out: &mut impl Write,
) -> Result<ExitCode, Failure> {
    // With --json, standard output has only the result.
    let mut errors = io::stderr();
    let mut console = Console(if as_json { &mut errors } else { &mut *out });
    let server = LocalServer::find(socket)?;
    let with_turn = !options.no_turn && (server.runs_turn() || !setup::is_turn_port_taken());
    let plan = Plan::new(options, server.config_file(options), with_turn, |domain| {
        server.is_unused(domain)
    })?;
    let network = Network::new(&plan)?;
    if plan.writes_file() {
        plan.check_ports(&server.http_ports(), server.pid())?;
        accept_terms(options, &plan, &network, &mut console)?;
        plan.write(options)?;
        console.print_line(&format!("Wrote {}", plan.file.display()))?;
        if !with_turn && !options.no_turn {
            console.print_line(
                "Warning: port 3478 is in use, so the relay for calls is disabled. Announce the other TURN \
                 server in [[modules.external_services.services]], or stop it and enable [modules.turn].",
            )?;
        }
    } else {
        console.print_line(&format!(
            "{} is already set up for {}",
            plan.file.display(),
            plan.domain
        ))?;
    }
    server.start(&plan, options, &mut console)?;

    let addresses = Addresses::new(&options.address);
    let records = setup::records(&plan, &addresses);
    console.print_line(&instructions(options, &plan, &records, &addresses))?;
    let deadline = Instant::now() + Duration::from_secs(options.timeout);
    // A name that the CA has validated needs no probe.
    let is_complete =
        |status: OrderStatus| status.phase == Phase::Valid && status.omitted.is_empty();
    let needs_probe = !server.certificate(&plan.domain)?.is_none_or(is_complete);
    let probe = || {
        if needs_probe {
            network.reachability(&records, &addresses)
        } else {
            Reachability::default()
        }
    };
    let problems = || network.dns_problems(&records, &addresses);
    let reachability = await_dns(problems, probe, deadline, &mut console)?;
    let certificate =
        await_certificate(&server, &plan, reachability, probe, deadline, &mut console)?;
    let invitation = invitation::invite(&server, &plan, !options.no_group, !as_json, &mut console)?;
    console.print_line("\n`meerkatctl doctor` checks the whole installation, and `meerkatctl invite create` invites more users.")?;

    if as_json {
        let records = records
            .iter()
            .map(|one| json!({ "name": one.name, "type": one.kind(), "data": one.value() }));
        let result = json!({
            "domain": plan.domain.as_str(),
            "configFile": plan.file.display().to_string(),
            "records": records.collect::<Vec<_>>(),
            "ports": setup::ports(&plan).iter().map(|(port, _)| *port).collect::<Vec<_>>(),
            "udpPorts": setup::udp_ports(&plan).iter().map(|(ports, _)| ports).collect::<Vec<_>>(),
            "certificate": certificate,
            "admin": plan.admin,
            "invitation": invitation,
        });
        json::done(out, path, &result).map_err(Failure::Output)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Prints each line at once: the operator acts on it while the command waits.
struct Console<'a>(&'a mut dyn Write);

impl Console<'_> {
    /// Prints a line. The text is escaped, because it may quote the CA or DNS.
    fn print_line(&mut self, text: &str) -> Result<(), Failure> {
        self.write(&format!("{}\n", escape(text)))
    }

    fn write(&mut self, text: &str) -> Result<(), Failure> {
        self.0
            .write_all(text.as_bytes())
            .and_then(|()| self.0.flush())
            .map_err(Failure::Output)
    }
}

fn accept_terms(
    options: &Options,
    plan: &Plan,
    network: &Network,
    console: &mut Console,
) -> Result<(), Failure> {
    let directory = plan.config.tls.acme.directory.to_string();
    network.check_trust()?;
    let terms = match network.terms_of_service() {
        Ok(terms) => terms.unwrap_or_else(|| format!("the policy of {directory}")),
        Err(SetupError::Directory(AcmeError::BindingRequired)) => {
            return Err(SetupError::NeedsBinding.into());
        }
        Err(SetupError::Directory(error)) if options.accept_terms => {
            return console.print_line(&format!("Warning: {error}. The server will keep trying."));
        }
        Err(error) => return Err(error.into()),
    };
    if options.accept_terms {
        return console.print_line(&format!(
            "You have accepted the CA's terms of service: {terms}"
        ));
    }
    if !io::stdin().is_terminal() {
        return Err(SetupError::NeedsTerms(escape(&terms)).into());
    }
    console.print_line(&format!(
        "The certificate will be ordered from {directory}\nThe CA's terms of service: {terms}"
    ))?;
    console.write("Do you accept them? [y/N] ")?;
    let mut answer = String::new();
    // A read error counts as "no".
    let _ = io::stdin().read_line(&mut answer);
    match answer.trim().to_lowercase().as_str() {
        "y" | "yes" => Ok(()),
        _ => Err(SetupError::TermsDeclined.into()),
    }
}

fn instructions(
    options: &Options,
    plan: &Plan,
    records: &[Record],
    addresses: &Addresses,
) -> String {
    let width = records
        .iter()
        .map(|record| record.name.len() + 1)
        .max()
        .unwrap_or(0);
    let mut lines = vec![
        String::new(),
        "Create these DNS records:".to_owned(),
        String::new(),
    ];
    lines.extend(
        records
            .iter()
            .map(|record| format!("  {}", record.line(width))),
    );
    if addresses.needs_ipv4 {
        lines.push(
            "\nThe public IPv4 address of this machine could not be determined. Use the address that is forwarded to it."
                .to_owned(),
        );
    }
    lines.push("\nOpen these TCP ports:\n".to_owned());
    lines.extend(
        setup::ports(plan)
            .iter()
            .map(|(port, purpose)| format!("  {port:<5} {purpose}")),
    );
    let udp = setup::udp_ports(plan);
    if !udp.is_empty() {
        lines.push("\nOpen these UDP ports:\n".to_owned());
        lines.extend((udp.iter()).map(|(ports, purpose)| format!("  {ports:<11} {purpose}")));
    }
    let challenges = plan
        .config
        .listen
        .http
        .iter()
        .find(|listener| listener.redirect);
    if let Some(listener) = challenges.filter(|listener| listener.port != 80) {
        lines.push(format!(
            "\nForward /.well-known/acme-challenge/ from port 80 to port {} of this machine.",
            listener.port
        ));
    }
    if plan.has_other_host() && plan.config.tls.acme.dns_hook.is_none() {
        lines.push(format!(
            "\nThe CA validates {domain} at its own address. Configure that web site to redirect\n  \
             http://{domain}/.well-known/acme-challenge/* to http://{host}/.well-known/acme-challenge/*",
            domain = plan.domain,
            host = plan.host
        ));
    }
    lines.push(format!(
        "\nWaiting up to {} seconds. You can press Ctrl-C, and run this command again later.",
        options.timeout
    ));
    lines.join("\n")
}

fn await_dns(
    problems: impl Fn() -> Vec<String>,
    probe: impl Fn() -> Reachability,
    deadline: Instant,
    console: &mut Console,
) -> Result<Reachability, Failure> {
    let mut reported = Vec::new();
    loop {
        let mut problems = problems();
        if problems.is_empty() {
            let reachability = probe();
            if reachability.problems.is_empty() {
                console.print_line("All DNS records resolve")?;
                for doubt in &reachability.doubts {
                    console.print_line(&format!("Warning: {doubt}"))?;
                }
                return Ok(reachability);
            }
            problems = reachability.problems;
        }
        let left = deadline.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Err(SetupError::DnsTimeout(problems).into());
        }
        if problems != reported {
            let more = if problems.len() > 1 {
                format!(" (and {} more)", problems.len() - 1)
            } else {
                String::new()
            };
            console.print_line(&format!("Waiting for DNS: {}{more}", problems[0]))?;
            reported = problems;
        }
        sleep(DNS_POLL.min(left));
    }
}

/// Returns `None` if the domain's certificate comes from a file.
fn await_certificate(
    server: &LocalServer,
    plan: &Plan,
    mut reachability: Reachability,
    probe: impl Fn() -> Reachability,
    deadline: Instant,
    console: &mut Console,
) -> Result<Option<OrderStatus>, Failure> {
    let mut has_requested = false;
    // Addresses that rotate must not use up the validations, so only one change is taken on trust.
    let mut may_guess = true;
    let mut reported = None;
    loop {
        let Some(status) = server.certificate(&plan.domain)? else {
            return Ok(None);
        };
        let is_valid = status.phase == Phase::Valid;
        if is_valid && !status.is_ordering && (status.omitted.is_empty() || has_requested) {
            let expires = status.expires.as_deref().unwrap_or_default();
            console.print_line(&format!(
                "The certificate for {} is valid until {expires}, and is renewed automatically",
                status.names.join(", ")
            ))?;
            for (name, reason) in &status.omitted {
                console.print_line(&format!("Warning: the certificate lacks {name}: {reason}"))?;
            }
            return Ok(Some(status));
        }
        let left = deadline.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return Err(SetupError::CertificateTimeout(status.summary()).into());
        }
        if !has_requested && !status.is_ordering {
            // Order only once for the same records: the CA rate-limits failed validations.
            has_requested = true;
            console.print_line("Ordering the certificate")?;
            server.order(&plan.domain, left);
            continue;
        }
        if has_requested && !status.is_ordering && reported != Some(status.summary()) {
            console.print_line(&format!("Waiting for the CA: {}", status.summary()))?;
            reported = Some(status.summary());
        }
        if status.is_ordering || status.error.is_none() {
            sleep(CERTIFICATE_POLL.min(left));
            continue;
        }
        sleep(DNS_POLL.min(left));
        let current = probe();
        if current.is_new_chance_after(&reachability)
            && (current.is_certain() || std::mem::take(&mut may_guess))
        {
            has_requested = false;
            reachability = current;
        }
    }
}

impl From<SetupError> for Failure {
    fn from(error: SetupError) -> Failure {
        let code = match &error {
            SetupError::NotPublic(_)
            | SetupError::BadAdmin(_)
            | SetupError::NeedsTerms(_)
            | SetupError::NeedsBinding => {
                return UsageError::Setup(error).into();
            }
            SetupError::Configuration(_) | SetupError::Overridden(_) => Code::BadConfiguration,
            SetupError::OwnFile { .. } | SetupError::Differs { .. } => Code::Exists,
            _ => Code::Unavailable,
        };
        Failure::Refused(Refusal::new(code, error.to_string()))
    }
}

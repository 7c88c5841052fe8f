//! `meerkatctl setup`: from a fresh installation to the first administrator's invitation.
//!
//! Every step checks whether it is already done, so the command can be run again after a timeout or
//! an interruption.

mod instructions;
mod invitation;
mod server;

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::process::ExitCode;
use std::thread::sleep;
use std::time::{Duration, Instant};

use meerkat_admin::{Code, Refusal};
use meerkat_installation::setup::{
    self, Addresses, Audience, Forwarding, Network, Options, Plan, Reachability, SetupError,
    WebServer,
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
    let machine = server.machine(options);
    let plan_for = |audience| {
        let file = server.config_file(options);
        Plan::new(options, file, &machine, audience, |domain| {
            server.is_unused(domain)
        })
    };
    let mut plan = plan_for(options.audience)?;
    if plan.is_new {
        plan.check_ports(options, &machine)?;
        accept_terms(options, &plan, &Network::new(&plan)?, &mut console)?;
        if plan.audience.is_none() && io::stdin().is_terminal() {
            plan = plan_for(Some(ask_audience(&mut console)?))?;
        }
    }
    let network = Network::new(&plan)?;
    if plan.writes_file() {
        plan.write(options)?;
        console.print_line(&format!("Wrote {}", plan.file.display()))?;
        if plan.is_new {
            console.print_line(&instructions::choices(&plan))?;
        }
        if plan.is_new && !machine.with_turn && !options.no_turn {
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
    console.print_line(&instructions::tasks(options, &plan, &records, &addresses))?;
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
    let with_group = !options.no_group && plan.audience != Some(Audience::Public);
    let invitation = invitation::invite(&server, &plan, with_group, !as_json, &mut console)?;
    console.print_line(&instructions::summary(&plan))?;

    if as_json {
        let web_servers = Forwarding::of(&plan, &records).map(|forwarding| {
            let entry = |server: WebServer| json!({ "name": server.name(), "configuration": server.configuration(&forwarding) });
            WebServer::detect().into_iter().map(entry).collect::<Vec<_>>()
        });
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
            "for": plan.audience.map(Audience::as_str),
            "site": format!("{}/", plan.site_url()),
            "adminSite": plan.admin_url(),
            "backups": plan.config.storage.backup.path.as_ref().map(|path| path.display().to_string()),
            "webServers": web_servers.unwrap_or_default(),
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

fn ask_audience(console: &mut Console) -> Result<Audience, Failure> {
    console.print_line(
        "\nWhom is this server for?\n  \
         family  Users who know each other. They are each other's contacts, and can share large files.\n  \
         public  Strangers. There is no common group, and uploads and first contacts have tight limits.",
    )?;
    loop {
        console.write("Family or public? [F/p] ")?;
        let mut answer = String::new();
        if matches!(io::stdin().read_line(&mut answer), Ok(0) | Err(_)) {
            return Err(SetupError::NoAudience.into());
        }
        match answer.trim().to_lowercase().as_str() {
            "" | "f" | "family" => return Ok(Audience::Family),
            "p" | "public" => return Ok(Audience::Public),
            _ => {}
        }
    }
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

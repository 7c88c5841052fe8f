//! `meerkatctl certificate ...`: the certificates in use, and ACME orders.

use meerkat_net::tls::Source;
use meerkat_services::acme::{AcmeError, OrderStatus, Request};
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::date::format_utc;

use super::domain::DomainArg;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed};

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum CertificateCommand {
    /// List the certificates in use, and the state of ACME orders
    List {},
    /// Order a domain's certificate through ACME now, and wait for the result
    Renew(Renew),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Renew {
    /// The domain
    pub domain: String,
    /// Order only if the certificate is missing, is due for renewal, or would gain a name
    #[arg(long)]
    #[serde(default)]
    pub if_needed: bool,
    /// Replace the private key too
    #[arg(long, conflicts_with = "if_needed")]
    #[serde(default)]
    pub new_key: bool,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase", tag = "source")]
pub enum CertificateReport {
    Acme(OrderStatus),
    File(InstalledCertificate),
    SelfSigned(InstalledCertificate),
    /// Stored by `domain add`.
    Database(InstalledCertificate),
}

#[derive(Serialize, Deserialize)]
pub struct InstalledCertificate {
    pub name: String,
    pub names: Vec<String>,
    pub expires: String,
}

impl CertificateCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        match self {
            CertificateCommand::List {} => list(admin, output).await,
            CertificateCommand::Renew(Renew {
                domain,
                if_needed,
                new_key,
            }) => {
                let request = match (new_key, if_needed) {
                    (true, _) => Request::NewKey,
                    (false, true) => Request::IfNeeded,
                    (false, false) => Request::Renewal,
                };
                renew(admin, &DomainArg { domain }.parse()?, request).await
            }
        }
    }
}

async fn list(admin: &Admin, output: &mut Output) -> CommandResult {
    for status in admin.node.acme.status().await? {
        output.item(CertificateReport::Acme(status)).await?;
    }
    for status in admin.node.tls.certificates() {
        let report = match status.source {
            Source::Acme => continue,
            Source::File => CertificateReport::File,
            Source::SelfSigned => CertificateReport::SelfSigned,
            Source::Database => CertificateReport::Database,
        };
        let expires = format_utc(status.expires.max(0) as u64 * 1000);
        let installed = InstalledCertificate {
            name: status.file.display().to_string(),
            names: status.names,
            expires,
        };
        output.item(report(installed)).await?;
    }
    listed()
}

async fn renew(admin: &Admin, domain: &str, request: Request) -> CommandResult {
    let status = admin
        .node
        .acme
        .renew(domain, request)
        .await
        .map_err(|error| match error {
            AcmeError::NotManaged(_) => Refusal::new(Code::NotFound, error.to_string()),
            _ => Refusal::new(Code::Unavailable, error.to_string()),
        })?;
    let report = CertificateReport::Acme(status);
    if matches!(
        &report,
        CertificateReport::Acme(OrderStatus { error: Some(_), .. })
    ) {
        return Err(Refusal::new(Code::Unavailable, report.text()));
    }
    let mut result = json!(report);
    result["message"] = report.text().into();
    done(result)
}

impl CertificateReport {
    pub fn text(&self) -> String {
        let (source, installed) = match self {
            CertificateReport::Acme(status) => {
                let omitted = status
                    .omitted
                    .iter()
                    .map(|(name, reason)| format!("\n  it lacks {name}: {reason}"));
                return format!(
                    "{} (ACME): {}{}",
                    status.domain,
                    status.summary(),
                    omitted.collect::<String>()
                );
            }
            CertificateReport::File(installed) => ("file", installed),
            CertificateReport::SelfSigned(installed) => ("self-signed", installed),
            CertificateReport::Database(installed) => ("database", installed),
        };
        format!(
            "{} ({source}): for {}, valid until {}",
            installed.name,
            installed.names.join(", "),
            installed.expires
        )
    }
}

//! `meerkatctl certificate ...`: the certificates in use, and ACME orders.

use std::fmt;

use meerkat_net::tls::Source;
use meerkat_services::acme::{AcmeError, OrderStatus, Request};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use super::domain::DomainArg;
use super::shared::args;
use super::shared::text::display_fields;
use crate::rule::Effect::Change;
use crate::rule::Rule;
use crate::rule::Target::Scope;
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl certificate`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum CertificateCommand {
    /// List the certificates in use, and the state of ACME orders
    List {},
    /// Order a domain's certificate through ACME now, and wait for the result
    Renew(Renew),
}

pub(super) const RULES: &[Rule] = &[
    Rule::monitor("certificate/list", &[]),
    Rule::admin("certificate/renew", Change, &[Scope("domain")]),
];

/// Arguments of `renew`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Renew {
    /// The domain [default: the only domain]
    #[arg(default_value = args::ONLY_DOMAIN, hide_default_value = true)]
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

/// An entry of `certificate list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", tag = "source")]
pub enum CertificateReport {
    Acme(
        #[cfg_attr(
            feature = "schemas",
            schemars(with = "crate::result_schemas::OrderStatus")
        )]
        OrderStatus,
    ),
    File(InstalledCertificate),
    SelfSigned(InstalledCertificate),
    /// Stored by `domain add`.
    Database(InstalledCertificate),
}

/// A certificate that ACME does not manage.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct InstalledCertificate {
    pub name: String,
    pub names: Vec<String>,
    pub expires: String,
}

impl fmt::Display for CertificateReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (source, installed) = match self {
            Self::Acme(status) => {
                write!(f, "{} (ACME): {}", status.domain, status.summary())?;
                for (name, reason) in &status.omitted {
                    write!(f, "\n  it lacks {name}: {reason}")?;
                }
                return Ok(());
            }
            Self::File(installed) => ("file", installed),
            Self::SelfSigned(installed) => ("self-signed", installed),
            Self::Database(installed) => ("database", installed),
        };
        write!(
            f,
            "{} ({source}): for {}, valid until {}",
            installed.name,
            installed.names.join(", "),
            installed.expires
        )
    }
}

/// The result of `certificate renew`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RenewResult {
    #[serde(flatten)]
    report: CertificateReport,
    message: String,
}

display_fields!(RenewResult: message);

impl CertificateCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::List {} => to.list(list),
            Self::Renew(arguments) => to.single(|admin| renew(admin, arguments)),
        }
    }
}

async fn list(admin: &Admin, mut items: ItemSender<'_, CertificateReport>) -> Result<(), Refusal> {
    for status in admin.node.acme.status().await? {
        items.send(CertificateReport::Acme(status)).await?;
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
        items.send(report(installed)).await?;
    }
    Ok(())
}

async fn renew(admin: &Admin, arguments: Renew) -> Result<RenewResult, Refusal> {
    let domain = DomainArg {
        domain: arguments.domain,
    }
    .parse()?;
    let request = if arguments.new_key {
        Request::NewKey
    } else if arguments.if_needed {
        Request::IfNeeded
    } else {
        Request::Renewal
    };
    let status = admin
        .node
        .acme
        .renew(&domain, request)
        .await
        .map_err(|error| match error {
            AcmeError::NotManaged(_) => Refusal::new(Code::NotFound, error.to_string()),
            _ => Refusal::new(Code::Unavailable, error.to_string()),
        })?;
    let has_failed = status.error.is_some();
    let report = CertificateReport::Acme(status);
    let message = report.to_string();
    if has_failed {
        return Err(Refusal::new(Code::Unavailable, message));
    }
    Ok(RenewResult { report, message })
}

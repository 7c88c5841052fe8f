//! `meerkatctl s2s ...`: the routes and streams of all nodes.

use std::collections::HashSet;
use std::fmt;

use meerkat_node::commands::{CLOSE_STREAMS, REPORT_STREAMS};
use meerkat_transport::s2s::StreamReport;
use serde::{Deserialize, Serialize};
use xmpp_core::Jid;

use super::domain::DomainArg;
use super::shared::text::{attributes, display_fields, duration};
use crate::rule::Effect::Change;
use crate::rule::Rule;
use crate::rule::Target::Recorded;
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl s2s`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum S2sCommand {
    /// List routes, incoming streams, components and the last day's connection failures
    List {},
    /// Show a remote domain's status: TLS, certificate, authentication of each side, queued stanzas
    /// and last error
    Status(DomainArg),
    /// Close the streams with a domain, and reconnect at once if stanzas are queued. No saved
    /// stanza is lost
    Close(DomainArg),
}

pub(super) const RULES: &[Rule] = &[
    Rule::monitor("s2s/list", &[]),
    Rule::monitor("s2s/status", &[Recorded("domain")]),
    Rule::admin("s2s/close", Change, &[Recorded("domain")]).ad_hoc(true),
];

/// An entry of `s2s list`, whose text is one line.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct StreamSummary(
    #[cfg_attr(
        feature = "schemas",
        schemars(with = "crate::result_schemas::StreamReport")
    )]
    StreamReport,
);

impl fmt::Display for StreamSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let report = &self.0;
        let queued = report.waiting.filter(|count| *count > 0);
        f.write_str(&attributes([
            heading(report),
            report.tls.clone(),
            report.authentication.clone(),
            queued.map(|count| format!("{count} queued")),
            report.error.clone(),
        ]))
    }
}

/// An entry of `s2s status`, whose text has one line per field.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct StreamDetails(
    #[cfg_attr(
        feature = "schemas",
        schemars(with = "crate::result_schemas::StreamReport")
    )]
    StreamReport,
);

impl fmt::Display for StreamDetails {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let report = &self.0;
        let attempts = report.attempts.map(|failed| match report.next_try_seconds {
            Some(seconds) => format!("{failed} failed, next in {}", duration(seconds)),
            None => format!("{failed} failed, one in progress"),
        });
        let tls = report.tls.as_ref().zip(report.cipher.as_ref());
        let tls = tls.map(|(version, cipher)| format!("{version}, {cipher}"));
        let directions = if report.bidirectional {
            "both directions"
        } else {
            "one direction"
        };
        let opened_by = report
            .opened_by
            .as_ref()
            .zip(report.authentication.as_ref());
        let opened_by =
            opened_by.map(|(side, proof)| format!("{side} with {proof}, for {directions}"));
        let queued = report.waiting.zip(report.unsaved);
        let queued = queued.map(|(saved, unsaved)| format!("{saved} saved, {unsaved} unsaved"));
        let rows = [
            ("error", &report.error),
            ("attempts", &attempts),
            ("address", &report.address),
            ("TLS", &tls),
            ("certificate", &report.certificate),
            ("verified by", &report.verified_by),
            ("opened by", &opened_by),
            ("confirmed by", &report.confirmed_by),
            ("queued", &queued),
        ];
        f.write_str(&heading(report).unwrap_or_default())?;
        for (label, value) in rows {
            if let Some(value) = value {
                write!(f, "\n  {label:<14}{value}")?;
            }
        }
        Ok(())
    }
}

/// Names a stream and its state. Returns `None` for the entry of a node that did not respond.
fn heading(report: &StreamReport) -> Option<String> {
    let StreamReport {
        domain,
        state,
        node,
        ..
    } = report;
    let direction = match (report.direction.as_str(), &report.host) {
        ("", _) => return None,
        ("out", Some(host)) => format!("out from {host}"),
        ("in", Some(host)) => format!("in to {host}"),
        (direction, _) => direction.to_owned(),
    };
    let mut heading = format!("{domain}  {direction}, {state}");
    if !node.is_empty() && state != "closed" {
        heading += &format!(" for {}, on {node}", duration(report.seconds));
    }
    Some(heading)
}

/// The result of `s2s close`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct ClosedStreams {
    domain: String,
    closed: usize,
    message: String,
}

display_fields!(ClosedStreams: message);

impl S2sCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::List {} => to.list(list),
            Self::Status(named) => to.list(|admin, items| status(admin, named, items)),
            Self::Close(named) => to.single(|admin| close(admin, named)),
        }
    }
}

async fn list(admin: &Admin, mut items: ItemSender<'_, StreamSummary>) -> Result<(), Refusal> {
    for report in reports(admin, None).await {
        items.send(StreamSummary(report)).await?;
    }
    Ok(())
}

async fn status(
    admin: &Admin,
    named: DomainArg,
    mut items: ItemSender<'_, StreamDetails>,
) -> Result<(), Refusal> {
    for report in domain_reports(admin, named.parse()?.jid()).await? {
        items.send(StreamDetails(report)).await?;
    }
    Ok(())
}

async fn reports(admin: &Admin, only: Option<Jid>) -> Vec<StreamReport> {
    let mut all = Vec::new();
    for (node, reports) in admin.node.command_all(REPORT_STREAMS, &only).await {
        let silent = || {
            vec![StreamReport {
                error: Some(format!("{node} did not respond")),
                ..StreamReport::default()
            }]
        };
        all.extend(
            reports
                .unwrap_or_else(silent)
                .into_iter()
                .map(|report| StreamReport {
                    node: node.clone(),
                    ..report
                }),
        );
    }
    for name in admin
        .node
        .config()
        .component
        .iter()
        .map(|component| component.name.jid())
    {
        if only.as_ref().is_none_or(|only| *only == name)
            && all.iter().all(|report| report.domain != name.as_str())
        {
            all.push(StreamReport::new(&name, "component", "away"));
        }
    }
    // A route's previous owner node may still report an error that has been resolved.
    let routed: HashSet<String> = all
        .iter()
        .filter(|report| report.direction == "out" && report.state != "closed")
        .map(|report| report.domain.clone())
        .collect();
    all.retain(|report| {
        report.direction != "out" || report.state != "closed" || !routed.contains(&report.domain)
    });
    all.sort_by(|one, other| {
        (&one.domain, &one.host, &other.direction).cmp(&(
            &other.domain,
            &other.host,
            &one.direction,
        ))
    });
    all
}

async fn domain_reports(admin: &Admin, domain: Jid) -> Result<Vec<StreamReport>, Refusal> {
    let reports = reports(admin, Some(domain.clone())).await;
    let router = &admin.node.router;
    if !reports.is_empty() {
        return Ok(reports);
    }
    if router.is_ours(domain.as_str()) {
        return Err(Refusal::new(
            Code::BadAddress,
            format!("{domain} is a domain of this server"),
        ));
    }
    match router
        .federation()
        .find_route(&router.domains().default, domain.as_str())
    {
        Ok(_) => Err(Refusal::new(
            Code::NotFound,
            format!("there is no stream with {domain}, and none has failed recently"),
        )),
        Err(error) => Ok(vec![StreamReport {
            error: error.text,
            ..StreamReport::new(&domain, "out", "closed")
        }]),
    }
}

async fn close(admin: &Admin, named: DomainArg) -> Result<ClosedStreams, Refusal> {
    let domain = named.parse()?.jid();
    let mut closed = 0;
    for (node, streams) in admin.node.command_all(CLOSE_STREAMS, &domain).await {
        closed += streams.ok_or_else(|| {
            Refusal::new(
                Code::Unavailable,
                format!("{node} did not confirm that it closed its streams"),
            )
        })?;
    }
    tracing::info!(%domain, closed, "operator closed federation streams");
    Ok(ClosedStreams {
        domain: domain.to_string(),
        closed,
        message: format!("Streams with {domain} closed: {closed}"),
    })
}

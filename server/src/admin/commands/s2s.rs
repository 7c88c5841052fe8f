//! `meerkatctl s2s ...`: the routes and streams of all nodes.

pub use meerkat_transport::s2s::StreamReport;
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::Jid;

use super::domain::DomainArg;
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed};
use crate::node::NodeCommand;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum S2sCommand {
    /// List routes, incoming streams and components, one per line
    List {},
    /// Show a remote domain's status: TLS, certificate, authentication of each side, queued stanzas
    /// and last error
    Status(DomainArg),
    /// Close the streams with a domain, and reconnect at once if stanzas are queued. No saved
    /// stanza is lost
    Close(DomainArg),
}

impl S2sCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        let reports = match self {
            S2sCommand::List {} => reports(admin, None).await,
            S2sCommand::Status(named) => status(admin, named.parse()?.jid()).await?,
            S2sCommand::Close(named) => return close(admin, named.parse()?.jid()).await,
        };
        for report in reports {
            output.item(report).await?;
        }
        listed()
    }
}

async fn reports(admin: &Admin, only: Option<Jid>) -> Vec<StreamReport> {
    let mut all = Vec::new();
    for (node, reports) in admin
        .node
        .command_all::<Vec<StreamReport>>(NodeCommand::ReportStreams(only.clone()))
        .await
    {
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
    if all
        .iter()
        .any(|report| report.direction == "out" && report.state != "closed")
    {
        all.retain(|report| report.direction != "out" || report.state != "closed");
    }
    all.sort_by(|one, other| {
        (&one.domain, &one.host, &other.direction).cmp(&(
            &other.domain,
            &other.host,
            &one.direction,
        ))
    });
    all
}

async fn status(admin: &Admin, domain: Jid) -> Result<Vec<StreamReport>, Refusal> {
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
    match router.find_route(&router.domains.load().default, domain.as_str()) {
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

async fn close(admin: &Admin, domain: Jid) -> CommandResult {
    let mut closed = 0;
    for (node, streams) in admin
        .node
        .command_all::<usize>(NodeCommand::CloseStreams(domain.clone()))
        .await
    {
        closed += streams.ok_or_else(|| {
            Refusal::new(
                Code::Unavailable,
                format!("{node} did not confirm that it closed its streams"),
            )
        })?;
    }
    tracing::info!(%domain, closed, "operator closed federation streams");
    done(
        json!({ "domain": domain, "closed": closed, "message": format!("Streams with {domain} closed: {closed}") }),
    )
}

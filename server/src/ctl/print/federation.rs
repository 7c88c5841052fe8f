//! Text output for federation streams and domains.

use super::duration;
use crate::admin::commands::domain::DomainReport;
use crate::admin::commands::s2s::StreamReport;

/// Formats a stream as one line.
pub fn stream(report: StreamReport) -> String {
    let mut parts = vec![heading(&report)];
    parts.extend(report.tls.into_iter().chain(report.authentication));
    parts.extend(
        report
            .waiting
            .filter(|waiting| *waiting > 0)
            .map(|waiting| format!("{waiting} waiting")),
    );
    parts.extend(report.error);
    parts.retain(|part| !part.is_empty());
    parts.join(", ")
}

pub fn stream_in_full(report: StreamReport) -> String {
    let heading = heading(&report);
    let ways = if report.bidirectional {
        "both directions"
    } else {
        "one direction"
    };
    let next = report
        .next_try_seconds
        .map_or("one is under way".to_owned(), |next| {
            format!("the next in {}", duration(next))
        });
    let fields = [
        ("error", report.error),
        (
            "attempts",
            report
                .attempts
                .map(|attempts| format!("{attempts} failed, {next}")),
        ),
        ("address", report.address),
        (
            "TLS",
            report
                .tls
                .zip(report.cipher)
                .map(|(version, cipher)| format!("{version}, {cipher}")),
        ),
        ("certificate", report.certificate),
        ("verified by", report.verified_by),
        (
            "opened by",
            report
                .opened_by
                .zip(report.authentication)
                .map(|(side, proof)| format!("{side} with {proof}, for {ways}")),
        ),
        ("confirmed by", report.confirmed_by),
        (
            "waiting",
            report
                .waiting
                .zip(report.unsaved)
                .map(|(saved, unsaved)| format!("{saved} saved, {unsaved} unsaved")),
        ),
    ];
    fields
        .into_iter()
        .filter_map(|(name, value)| Some(format!("\n  {name:<14}{}", value?)))
        .fold(heading, |all, line| all + &line)
}

fn heading(report: &StreamReport) -> String {
    let StreamReport {
        domain,
        state,
        node,
        ..
    } = report;
    let way = match (report.direction.as_str(), &report.host) {
        ("", _) => return String::new(),
        ("out", Some(host)) => format!("out from {host}"),
        ("in", Some(host)) => format!("in to {host}"),
        (direction, _) => direction.to_owned(),
    };
    if node.is_empty() || state == "closed" {
        format!("{domain}  {way}, {state}")
    } else {
        format!(
            "{domain}  {way}, {state} for {}, on {node}",
            duration(report.seconds)
        )
    }
}

pub fn domain(report: DomainReport) -> String {
    let accounts = if report.accounts == 1 {
        "1 account".to_owned()
    } else {
        format!("{} accounts", report.accounts)
    };
    let mut parts = vec![format!("{:?}", report.state).to_lowercase(), accounts];
    parts.push(
        report
            .changed
            .map_or("in general.hosts".to_owned(), |time| {
                format!("changed {time}")
            }),
    );
    parts.extend(
        report
            .certificate
            .map(|certificate| format!("certificate {certificate}")),
    );
    format!("{}  {}", report.domain, parts.join(", "))
}

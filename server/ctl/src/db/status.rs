//! `meerkatctl db status`, `db migrate`, `db check` and `db accept`, and their output.

use std::path::Path;

use meerkat_backends::Backend;
use meerkat_backends::maintenance::status::{AcceptedDatabase, DatabaseStatus};
use meerkat_config::Config;
use meerkat_storage::StoreError;
use xmpp_core::date::format_utc;

use super::comparison::compare;
use super::execute::Outcome;

/// Shows the status of the database.
pub async fn show(backend: &dyn Backend, config: &Config) -> Result<Outcome, StoreError> {
    let delay = config.storage.finish_after();
    let status = backend.status().await?.with_finish_delay(delay);
    Ok(Outcome::new(&status, status_lines(&status)))
}

/// Migrates the schema, optionally finishes the upgrade, and shows the new status.
pub async fn migrate(
    backend: &dyn Backend,
    config: &Config,
    finish: bool,
) -> Result<Outcome, StoreError> {
    if finish {
        backend.finish_upgrade().await?;
    } else {
        backend.migrate().await?;
    }
    show(backend, config).await
}

/// Checks the database, and compares it with any other copies. Any inconsistency makes the outcome
/// a failure. A node that is down is named, but is no inconsistency.
pub async fn check(backend: &dyn Backend, socket: Option<&Path>) -> Result<Outcome, StoreError> {
    let mut findings = backend.check().await?;
    let schema = backend.schema_status().await?;
    let copies = match backend.replica_nodes().await {
        Ok(nodes) => compare(nodes.into_iter().map(|node| node.name).collect(), socket),
        Err(error) => {
            findings.push(error.reason());
            None
        }
    };
    let mut result = serde_json::json!({
        "schema": schema.version,
        "newestSchema": schema.newest,
        "preparedSchema": schema.prepared,
    });
    let mut lines = findings.clone();
    if let Some(copies) = &copies {
        findings.extend(copies.faults());
        lines.extend(copies.lines());
        result["copies"] = serde_json::json!(copies);
    }
    result["findings"] = serde_json::json!(findings);
    let is_failure = !findings.is_empty();
    if !is_failure {
        let caveat = match copies {
            Some(copies) if !copies.are_all_equal() => ", but not all copies were compared",
            _ => "",
        };
        lines.push(format!("no inconsistencies found{caveat}"));
    }
    // An upgrade in progress is not an error.
    if schema.can_be_finished() {
        lines.push(format!("the schema is {schema}"));
    }
    Ok(Outcome {
        result,
        heading: None,
        lines,
        is_failure,
    })
}

/// Accepts a database that replaced the previous one.
pub async fn accept(
    backend: &dyn Backend,
    replaced: Option<&str>,
    exact: bool,
) -> Result<Outcome, StoreError> {
    let database = backend.accept().await?;
    let AcceptedDatabase {
        host,
        system,
        timeline,
        ..
    } = &database;
    let lines = vec![
        format!(
            "Accepted the database at {host} (system identifier {system}, timeline {timeline})."
        ),
        "All nodes now refuse the previous database. Running nodes need no restart.".to_owned(),
    ];
    let access = if exact {
        None
    } else {
        Some(backend.carry_over(replaced).await?)
    };
    let mut outcome = Outcome::new(&database, lines);
    // A script would go on to drop the only record of the revocations.
    outcome.is_failure =
        replaced.is_some() && access.iter().any(|it| it.not_carried_over.is_some());
    outcome.lines.extend(super::backup::access_lines(&access));
    outcome.result["access"] = serde_json::json!(access);
    Ok(outcome)
}

fn status_lines(status: &DatabaseStatus) -> Vec<String> {
    let schema = status.schema_status();
    let schema = match schema.version {
        0 => {
            format!(
                "none yet: run `meerkatctl db migrate` or start the server to create schema {}",
                schema.newest
            )
        }
        _ => schema.to_string(),
    };
    let line = |name: &str, value: &str| format!("{name:<10}{value}");
    let mut lines = vec![
        line("store", &format!("{}, {}", status.store, status.software)),
        line("place", &status.place),
        line("schema", &schema),
        line("size", &status.size()),
        line("accounts", &status.accounts.to_string()),
        line("messages", &status.messages.to_string()),
        line("waiting", &status.waiting.to_string()),
    ];
    if status.schema_status().can_be_finished() {
        let when = match status.finishes {
            Some(time) => format!("automatically from {}, or now with", format_utc(time)),
            None => "with".to_owned(),
        };
        lines.push(line(
            "finish",
            &format!("{when} `meerkatctl db migrate --finish`"),
        ));
    }
    lines.extend(status.servers.iter().map(|server| {
        let older = if i64::from(server.knows) < status.newest_schema {
            ", and must be upgraded"
        } else {
            ""
        };
        line(
            "server",
            &format!("{} supports schema {}{older}", server.name, server.knows),
        )
    }));
    lines.extend(status.unindexed.map(|messages| match messages {
        0 => line("words", "of all messages are indexed"),
        _ => line(
            "words",
            &format!("of {messages} messages are not indexed yet"),
        ),
    }));
    lines.extend(status.leases.iter().map(|held| {
        let since = format_utc(held.since);
        line(
            "job",
            &format!(
                "{}: {} since {since}, epoch {}",
                held.job, held.holder, held.epoch
            ),
        )
    }));
    lines
}

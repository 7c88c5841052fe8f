//! The report as text.

use std::fmt::{self, Display, Formatter};

use super::losses::LossSummary;
use super::{Counts, ImportReport};
use crate::PassKind;

impl Display for ImportReport {
    fn fmt(&self, out: &mut Formatter<'_>) -> fmt::Result {
        for source in &self.sources {
            writeln!(out, "Source: {source}")?;
        }
        for (domain, counts) in &self.counts {
            section(out, domain, count_lines(counts))?;
        }
        section(
            out,
            "Deleted, because the sources no longer have them",
            count_lines(&self.removed),
        )?;
        section(out, "Not selected with --domain", &self.skipped_domains)?;
        section(
            out,
            "Left behind, with no need for acceptance",
            loss_lines(&self.transient),
        )?;
        section(out, "Not kept in any move", self.always_lost)?;
        section(
            out,
            "LOSSES (--loss-file lists every place)",
            loss_lines(&self.losses),
        )?;
        let advice = self.advice.iter().map(|advice| match &advice.key {
            Some(key) => format!("* {key}: {}", advice.message),
            None => format!("* {}", advice.message),
        });
        section(out, "Check before you start the server", advice)?;
        write!(out, "\nTook {:.1} s. {}", self.seconds, self.conclusion())
    }
}

impl ImportReport {
    fn conclusion(&self) -> &'static str {
        match self.pass {
            PassKind::DryRun if self.counts.is_empty() => "The dry run found nothing to import.",
            PassKind::DryRun => "This was a dry run: nothing was written.",
            PassKind::Early => {
                "Archives and uploads are copied. Stop the old server, then run this command with \
                 --finish."
            }
            PassKind::Final if self.finished => "The import is finished. You can start the server.",
            PassKind::Final => "The import is NOT finished, and the server will not start yet.",
        }
    }
}

/// Writes a title and its lines, unless there are none.
fn section(
    out: &mut Formatter<'_>,
    title: &str,
    lines: impl IntoIterator<Item: ToString>,
) -> fmt::Result {
    for (index, line) in lines.into_iter().enumerate() {
        if index == 0 {
            writeln!(out, "\n{title}:")?;
        }
        // A name from a source must not be able to imitate a line of the report.
        writeln!(out, "  {}", line.to_string().replace('\n', "\\n"))?;
    }
    Ok(())
}

fn count_lines(counts: &Counts) -> impl Iterator<Item = String> {
    counts
        .iter()
        .map(|(kind, count)| format!("{count:>9}  {}", kind.label()))
}

fn loss_lines(losses: &LossSummary) -> impl Iterator<Item = String> {
    losses.groups().flat_map(|group| {
        let summary = format!("{:>9}  {}: {}", group.count, group.subject, group.reason);
        let places = group
            .locations
            .iter()
            .map(|place| format!("{:13}at {place}", ""));
        std::iter::once(summary).chain(places)
    })
}

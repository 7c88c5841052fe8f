//! The end of the final pass: deleting what the sources no longer have, and verifying the store.

use crate::pass::Pass;
use crate::report::DataKind;
use crate::uploads::Uploads;
use crate::{ImportError, owners};

/// The database check reads every message. It is left to the operator if earlier passes imported
/// more than this many, so that the downtime does not grow with the archives.
const CHECKED_EARLIER_MESSAGES: u64 = 250_000;

/// Finishes the import. `written` is the number of archived messages that this pass wrote.
pub fn finish(pass: &mut Pass<'_>, uploads: Uploads, written: u64) -> Result<(), ImportError> {
    if pass.report.total(DataKind::Accounts) + pass.report.total(DataKind::Rooms) == 0 {
        return Err(ImportError::Empty);
    }
    pass.progress.begin("verifying the database", 0);
    let gone = pass.owners.gone().count();
    pass.guard
        .check("accounts and rooms", gone, pass.owners.count())?;
    uploads.remove_gone(pass)?;
    owners::remove_gone(pass)?;
    compare_counts(pass)?;
    if pass.report.total(DataKind::ArchivedMessages) > written + CHECKED_EARLIER_MESSAGES {
        pass.advisor.note_skipped_check();
    } else {
        let problems = pass
            .target
            .call(async |_, _| pass.destination.check().await)?;
        if !problems.is_empty() {
            return Err(ImportError::Inconsistent(problems));
        }
    }
    pass.target
        .call(async |_, importer| importer.finish().await)?;
    pass.report.finished = true;
    Ok(())
}

fn compare_counts(pass: &Pass<'_>) -> Result<(), ImportError> {
    let counts = pass
        .target
        .call(async |_, importer| importer.counts().await)?;
    let row = |kind: DataKind, stored| (kind.label(), pass.report.total(kind), stored);
    // A subscription request has a row of its own only if its sender is not a contact.
    let contacts = pass.report.total(DataKind::Contacts);
    let requests = pass.report.total(DataKind::SubscriptionRequests);
    let roster_rows = counts.contacts.clamp(contacts, contacts + requests);
    for (subject, expected, stored) in [
        (
            "accounts and rooms",
            pass.owners.count() as u64,
            counts.owners,
        ),
        ("contacts", roster_rows, counts.contacts),
        row(DataKind::ArchivedMessages, counts.archived),
        row(DataKind::OfflineMessages, counts.queued),
        row(DataKind::Nodes, counts.nodes),
        row(DataKind::NodeItems, counts.node_items),
        row(DataKind::Uploads, counts.files),
    ] {
        if expected != stored {
            return Err(ImportError::CountMismatch {
                subject,
                expected,
                stored,
            });
        }
    }
    Ok(())
}

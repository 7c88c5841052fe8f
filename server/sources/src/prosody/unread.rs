//! Reports the stores, and the parts of stores, that are not imported.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use super::storage::{Document, Host, Shape, Store};
use super::{archives, nodes};
use crate::sql::TableUse;
use crate::{RecordSink, SourceError};

/// The roles of accounts that have neither privileges nor restrictions.
const ORDINARY_ROLES: [&str; 3] = ["prosody:registered", "prosody:member", "prosody:user"];
const READ_DOCUMENTS: [&str; 19] = [
    "account_activity",
    "account_details",
    "account_roles",
    "accounts",
    "blocklist",
    "cloud_notify",
    "config",
    "invite_token",
    "lastlog",
    "lastlog2",
    "pep",
    "persistent",
    "private",
    "pubsub_nodes",
    "roles",
    "roster",
    "tombstones",
    "vcard",
    "vcard_muc",
];
const READ_LISTS: [&str; 4] = ["http_upload", "muc_log", "offline", "uploads"];

pub fn report(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    host.read_documents("account_details", "registration fields", sink, details)?;
    host.read_documents("account_roles", "roles", sink, roles)?;
    host.read_documents("roles", "roles", sink, roles)?;
    host.read_documents("invite_token", "invitations", sink, invitations)?;
    let mut unread = host.stores.values().filter(|store| !is_read(host, store));
    unread.try_for_each(|store| classify(&store.name).report(store.location(), store.size(), sink))
}

fn is_read(host: &Host, store: &Store) -> bool {
    let (name, archive) = (store.name.as_str(), archives::account_store(host));
    match store.shape {
        Shape::Documents => {
            READ_DOCUMENTS.contains(&name) || name.strip_suffix("_prefs") == Some(archive)
        }
        Shape::Lists => READ_LISTS.contains(&name) || name == archive || nodes::is_item_store(name),
    }
}

fn classify(store: &str) -> TableUse {
    match store {
        "cron" | "archive_cleanup" | "muc_log_cleanup" | "upload_stats" | "skeletons" => {
            TableUse::Transient("maintenance records", "only Prosody uses them")
        }
        "smacks_h" | "clients" => TableUse::Transient("sessions", "clients log in again"),
        "state" => TableUse::Transient(
            "room states",
            "clients join again, and only rooms with an archive keep their history",
        ),
        "auth_tokens" | "fast_tokens" => {
            TableUse::Transient("tokens", "clients log in with their password once")
        }
        "accounts_cleanup" => TableUse::Lost(
            "scheduled deletions",
            "the accounts stay banned until you delete them",
        ),
        "account_flags" => TableUse::Lost("account flags", "Meerkat has no account flags"),
        "privacy" => TableUse::Lost(
            "privacy lists",
            "Prosody replaced them with block lists in 0.10",
        ),
        _ => TableUse::Lost(
            "entries of unknown stores",
            "the store belongs to a module that the import does not know",
        ),
    }
}

fn details(document: &mut Document) -> Result<(), SourceError> {
    let names =
        document.convert_entries("registration fields", document.root, |name, _| name.text())?;
    names
        .into_iter()
        .filter(|name| *name != "registered")
        .try_for_each(|name| {
            document.lose(
                "registration fields",
                format!("Meerkat does not store `{name}`"),
            )
        })
}

/// The roles are the keys, except for the primary role of Prosody 13.
fn roles(document: &mut Document) -> Result<(), SourceError> {
    let roles = document.convert_entries("roles", document.root, |key, value| {
        if key.is("_default") {
            value.text()
        } else {
            key.text()
        }
    })?;
    roles
        .into_iter()
        .filter(|role| !ORDINARY_ROLES.contains(role))
        .try_for_each(|role| {
            let reason = format!(
                "an account with `{role}` becomes an ordinary one, unless `general.admins` lists it"
            );
            document.lose("roles", reason)
        })
}

fn invitations(document: &mut Document) -> Result<(), SourceError> {
    let is_past = |time| UNIX_EPOCH + Duration::from_millis(time) < SystemTime::now();
    for (_, invitation) in document.root.entries().into_iter().flatten() {
        if invitation.get("expires").time().is_ok_and(is_past) {
            document.skip("invitations", "the invitation has expired")?;
        } else {
            document.lose(
                "invitations",
                "unused invitations are not imported; create new ones",
            )?;
        }
    }
    Ok(())
}

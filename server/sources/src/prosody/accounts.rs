//! Accounts, their credentials and their bans.

use std::collections::{BTreeMap, HashMap};

use base64::prelude::{BASE64_STANDARD, Engine};
use meerkat_base::time::Millis;
use xmpp_core::BareJid;

use super::field::Field;
use super::storage::{Host, Shape};
use crate::record::{Account, AccountData, Credential, Record};
use crate::{Location, RecordSink, RowError, SourceError, value};

pub fn read(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    // Before Prosody 13, only in-band registration recorded its time.
    let mut registered = HashMap::new();
    host.inspect("account_details", |user, details| {
        registered.extend(
            details
                .get("registered")
                .time()
                .map(|time| (user.to_owned(), time)),
        );
    })?;
    host.read_documents("accounts", "accounts", sink, |document| {
        let jid = document.owner.clone();
        let created = document.root.get("created").time().ok();
        let created = created.or(registered.get(document.user).copied());
        document.emit(credential(document.root).map(|credential| account(jid, credential, created)))
    })?;
    // A banned account keeps the name of a deleted one from being registered, as a tombstone does.
    host.read_documents("tombstones", "tombstones", sink, |document| {
        let jids =
            document.convert_entries("tombstones", document.root, |user, _| deleted(host, user))?;
        jids.into_iter()
            .flatten()
            .try_for_each(|jid| document.emit(Ok(account(jid, None, None))))
    })
}

/// Reads the bans. [`read`] has reported the unreadable data in the same stores.
pub fn read_bans(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let mut ban = |jid, reason: &str, location: &Location| {
        sink.record(
            Record::Data(jid, AccountData::Ban(reason.to_owned())),
            location.clone(),
        )
    };
    host.visit(
        Shape::Documents,
        "accounts",
        &mut |user, location, account| match (value::jid_of(user, host.name), account) {
            (Ok(jid), Ok(account)) if account.get("disabled").is_true() => {
                let reason = account.get("disabled_meta").get("reason").text();
                ban(jid, reason.unwrap_or_default(), &location)
            }
            _ => Ok(()),
        },
    )?;
    host.visit(Shape::Documents, "tombstones", &mut |_, location, users| {
        let users = users.and_then(Field::entries).into_iter().flatten();
        users
            .filter_map(|(user, _)| deleted(host, user).ok()?)
            .try_for_each(|jid| ban(jid, "The account was deleted", &location))
    })
}

/// Reads the latest time that any of three modules recorded for each account.
pub fn read_activity(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    let has_accounts = host.store(Shape::Documents, "accounts").is_some();
    let mut latest = BTreeMap::new();
    for store in ["account_activity", "lastlog", "lastlog2"] {
        host.read_documents(store, "activity times", sink, |document| {
            let root = document.root;
            let events = [root, root.get("login"), root.get("logout")];
            let time = events
                .iter()
                .flat_map(|event| event.get("timestamp").time())
                .max();
            let is_deleted = has_accounts && !host.has_document("accounts", document.user);
            let Some(time) = time.filter(|_| !is_deleted && !root.get("event").is("message"))
            else {
                return document.skip(
                    "activity times",
                    "the time is not that of an account's session",
                );
            };
            let entry = latest
                .entry(document.owner.clone())
                .or_insert((time, document.location.clone()));
            entry.0 = entry.0.max(time);
            Ok(())
        })?;
    }
    latest.into_iter().try_for_each(|(jid, (time, location))| {
        sink.record(
            Record::Data(jid, AccountData::LastLogout(time, String::new())),
            location,
        )
    })
}

fn account(jid: BareJid, credential: Option<Credential>, created: Option<Millis>) -> Record {
    let credentials = credential.into_iter().collect();
    Record::Account(Account {
        jid,
        credentials,
        created,
    })
}

/// A password overrides the keys: Prosody hashes it only at the next login.
fn credential(account: Field) -> Result<Option<Credential>, RowError> {
    let password = account.get("password").optional(Field::string)?;
    if let Some(password) = password.filter(|password| !password.is_empty()) {
        return Ok(Some(Credential::Password(password)));
    }
    let fields =
        ["stored_key", "server_key", "salt", "iteration_count"].map(|name| account.get(name));
    if !fields.iter().any(|field| field.is_true()) {
        return Ok(None);
    }
    // Accounts that came from ejabberd have a binary salt, so the columns take ejabberd's encoding.
    let [stored_key, server_key, salt, iterations] = fields;
    Ok(Some(Credential::ScramColumns([
        hex_to_base64(stored_key)?,
        hex_to_base64(server_key)?,
        BASE64_STANDARD.encode(salt.bytes()?),
        iterations.string()?,
    ])))
}

fn hex_to_base64(key: Field) -> Result<String, RowError> {
    let bytes = hex::decode(key.bytes()?).map_err(|_| key.unexpected("hexadecimal"))?;
    Ok(BASE64_STANDARD.encode(bytes))
}

/// Returns the JID of a tombstone, unless an administrator has created the account again.
fn deleted(host: &Host, user: Field) -> Result<Option<BareJid>, RowError> {
    let user = user.text()?;
    let is_deleted = !host.has_document("accounts", user);
    is_deleted
        .then(|| value::jid_of(user, host.name))
        .transpose()
}

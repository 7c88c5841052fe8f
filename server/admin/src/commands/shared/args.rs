//! Parses and resolves the arguments that several commands share.

use meerkat_base::size;
use meerkat_base::time::Millis;
use meerkat_services::accounts::AccountError;
use meerkat_storage::Account;
use xmpp_core::date::parse_utc;
use xmpp_core::{BareJid, Jid};

use super::account_lookup;
use crate::{Admin, Code, Refusal};

/// The default of an argument `domain` that a caller with one domain can omit. [`Admin::run`]
/// replaces it. It is not the empty string, so an unset variable in a script remains an error.
pub const ONLY_DOMAIN: &str = "@HOST@";

/// Parses the bare JID of an account.
pub(crate) fn account(text: &str) -> Result<BareJid, Refusal> {
    let jid = address(text)?;
    match (jid.local(), jid.resource()) {
        _ if cluster::is_claim(&jid) => Err(bad(text, "is reserved for internal use")),
        (Some(_), None) => Ok(jid.bare()),
        (None, _) => Err(bad(text, "is not an account JID: it has no local part")),
        (_, Some(_)) => Err(bad(text, "is a full JID; an account's JID has no resource")),
    }
}

/// Parses the bare JID of an account, or the full JID of one of its sessions.
pub(crate) fn owner(text: &str) -> Result<BareJid, Refusal> {
    account(address(text)?.bare_str())
}

/// Parses the JID of a contact: a bare JID or a domain.
pub(crate) fn contact(text: &str) -> Result<BareJid, Refusal> {
    let jid = address(text)?;
    match jid.resource() {
        None => Ok(jid.bare()),
        Some(_) => Err(bad(text, "has a resource; a contact must be a bare JID")),
    }
}

/// Parses the full JID of a session.
pub(crate) fn session(text: &str) -> Result<Jid, Refusal> {
    let jid = address(text)?;
    match (jid.local(), jid.resource()) {
        (Some(_), Some(_)) => Ok(jid),
        _ => Err(bad(
            text,
            "is not the full JID of a session (user@domain/resource)",
        )),
    }
}

/// Parses any JID.
pub(crate) fn address(text: &str) -> Result<Jid, Refusal> {
    Jid::parse(text).map_err(|error| bad(text, &format!("is not a valid JID: {error}")))
}

/// Parses and normalizes a domain name, so that it compares equal to the domain of a JID.
pub(crate) fn domain(text: &str) -> Result<String, Refusal> {
    let jid = address(text)?;
    if !jid.is_domain() {
        return Err(bad(text, "is not a domain"));
    }
    Ok(jid.domain().to_owned())
}

/// Like [`domain`], and checks that this server hosts it.
pub(crate) fn served_domain(admin: &Admin, text: &str) -> Result<String, Refusal> {
    let domain = domain(text)?;
    if !admin.node.router.is_served(&domain) {
        return Err(AccountError::NotServed(domain).into());
    }
    Ok(domain)
}

/// Parses a date or a UTC timestamp.
pub(crate) fn time(text: &str) -> Result<Millis, Refusal> {
    let moment = parse_utc(text).or_else(|| parse_utc(&format!("{text}T00:00:00Z")));
    moment.ok_or_else(|| {
        let why = format!(
            "{text} is not a valid time: use the format 2026-01-31 or 2026-01-31T12:00:00Z"
        );
        Refusal::new(Code::BadRequest, why)
    })
}

/// Looks up an account, or the account that stores a MUC room's data.
pub(crate) async fn find_account(admin: &Admin, user: &str) -> Result<Account, Refusal> {
    let jid = account(user)?;
    let router = &admin.node.router;
    let found = if router.has_rooms_at(jid.domain()) {
        router.store().account(&jid).await?
    } else {
        account_lookup::find(admin, &jid).await?
    };
    found.ok_or_else(|| AccountError::Missing(jid).into())
}

/// Parses a positive number of bytes, which may have a unit.
pub(crate) fn size(text: &str) -> Result<u64, SizeError> {
    match size::parse(text)? {
        0 => Err(SizeError::Zero),
        bytes => Ok(bytes),
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum SizeError {
    #[error(transparent)]
    Malformed(#[from] size::InvalidSize),
    #[error("the size must be at least 1 byte")]
    Zero,
}

fn bad(text: &str, why: &str) -> Refusal {
    Refusal::new(Code::BadAddress, format!("{text} {why}"))
}

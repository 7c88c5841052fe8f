//! Helpers for the commands that act on the data of a module, such as vCards.

use meerkat_services::accounts::AccountError;
use meerkat_storage::Account;
use xmpp_core::{Condition, Element, ErrorType, Stanza, StanzaError, Type};

use super::{account_lookup, args, outgoing};
use crate::commands::stanza;
use crate::{Admin, Code, Refusal};

/// Fails unless the module with this disco feature is running. The configuration cannot tell,
/// because enabling a module needs a restart. `needs` names the settings for the error.
pub(crate) fn require_feature(admin: &Admin, feature: &str, needs: &str) -> Result<(), Refusal> {
    let modules = admin.node.router.modules();
    if modules.account_features.contains(&feature) || modules.server_features.contains(&feature) {
        Ok(())
    } else {
        Err(disabled(needs))
    }
}

/// Returns the error of a command whose module is disabled.
pub(crate) fn disabled(needs: &str) -> Refusal {
    Refusal::new(Code::Disabled, format!("this command requires {needs}"))
}

/// Looks up an account of a hosted domain.
pub(crate) async fn hosted_account(admin: &Admin, user: &str) -> Result<Account, Refusal> {
    let jid = args::account(user)?;
    args::served_domain(admin, jid.domain())?;
    let account = account_lookup::find(admin, &jid).await?;
    account.ok_or_else(|| AccountError::Missing(jid).into())
}

/// Like [`hosted_account`], for a command that stores data. See [`account_lookup::provision`].
pub(crate) async fn provision_account(admin: &Admin, user: &str) -> Result<Account, Refusal> {
    account_lookup::provision(admin, &args::account(user)?.jid()).await?;
    hosted_account(admin, user).await
}

/// Returns the domains that this server hosts, sorted.
pub(crate) fn hosted_domains(admin: &Admin) -> Vec<String> {
    let served = admin.node.router.domains();
    let mut domains: Vec<String> = served.by_name.keys().cloned().collect();
    domains.sort();
    domains
}

/// Rejects text that XML cannot hold (XML 1.0 section 2.2). The serializer would change it silently.
pub(crate) fn check_xml_text(name: &str, text: &str) -> Result<(), Refusal> {
    let is_valid = |c: &char| matches!(c, '\t' | '\n' | '\r' | ' '..='\u{FFFD}' | '\u{10000}'..);
    match text.chars().find(|c| !is_valid(c)) {
        None => Ok(()),
        Some(invalid) => {
            let number = u32::from(invalid);
            let why = format!("{name} has the character U+{number:04X}, which XML does not allow");
            Err(Refusal::new(Code::BadRequest, why))
        }
    }
}

/// Sends an IQ from an account to itself, and returns the payload of the result. The module thus
/// applies the same limits, conversions and notifications as for the account's own client.
pub(crate) async fn query_as(
    admin: &Admin,
    account: &Account,
    type_: Type,
    query: &Element,
) -> Result<Option<Element>, Refusal> {
    let iq = Stanza::iq(type_, "admin")
        .with_from(account.jid.jid())
        .with_to(account.jid.jid())
        .with_child(query);
    let iq = stanza::validated(&iq, admin)?;
    let Some(reply) = outgoing::query(admin, iq).await else {
        let why = format!("the request for {} timed out", account.jid);
        return Err(Refusal::new(Code::Unavailable, why));
    };
    match reply.error() {
        Some(error) => Err(module_error(account.jid.as_str(), error)),
        None => Ok(reply.payload.first().map(|child| child.element())),
    }
}

/// Converts the error that a module returned for an account.
pub(crate) fn module_error(account: &str, error: StanzaError) -> Refusal {
    let code = match error.condition {
        _ if error.type_ == ErrorType::Wait => Code::Unavailable,
        Condition::NotAcceptable | Condition::PolicyViolation => Code::Limit,
        _ => Code::BadRequest,
    };
    let why = match (error.text, code) {
        (Some(text), _) => text,
        (None, Code::Unavailable) => "the store is not available; try again".to_owned(),
        (None, _) => error.condition.as_str().to_owned(),
    };
    Refusal::new(code, format!("the request for {account} failed: {why}"))
}

//! Account data that has the same meaning in SQL and in Mnesia.

use xmpp_core::Element;

use crate::RowError;
use crate::erlang::Field;
use crate::record::{AccountData, ArchiveMode};

const BAN_NAMESPACE: &str = "jabber:ejabberd:banned";
/// The command `ban_account` used to set the password `BANNED_ACCOUNT--DATE--RANDOM--REASON`.
const BANNED_PASSWORD_PREFIX: &[u8] = b"BANNED_ACCOUNT--";

pub fn ban_in_password(password: &[u8]) -> Option<AccountData> {
    let details = String::from_utf8_lossy(password.strip_prefix(BANNED_PASSWORD_PREFIX)?);
    let reason = details.splitn(3, "--").nth(2).unwrap_or_default();
    Some(AccountData::Ban(reason.to_owned()))
}

/// Converts private XML, in which newer releases also record a ban.
pub fn private_xml(element: Element) -> AccountData {
    if !element.is("banned", BAN_NAMESPACE) {
        return AccountData::PrivateXml(element);
    }
    let reason = element.find("reason", BAN_NAMESPACE);
    AccountData::Ban(reason.map_or_default(Element::content))
}

/// Converts a row of private XML. An unreadable reason must not lift a ban.
pub fn private_row(
    namespace: &[u8],
    element: Result<Element, RowError>,
) -> Result<AccountData, RowError> {
    match element {
        Err(_) if namespace == BAN_NAMESPACE.as_bytes() => Ok(AccountData::Ban(String::new())),
        element => element.map(private_xml),
    }
}

pub fn last_logout(seconds: u64, status: &str) -> Result<AccountData, RowError> {
    let time = seconds.checked_mul(1000);
    let time = time.ok_or_else(|| RowError::unexpected("seconds", "a timestamp"))?;
    Ok(AccountData::LastLogout(time, status.to_owned()))
}

pub fn archive_preferences(
    default: &str,
    always: Field<'_>,
    never: Field<'_>,
) -> Result<AccountData, RowError> {
    let jids = |list: Field<'_>| -> Result<Vec<_>, RowError> {
        list.list()?.into_iter().map(Field::jid).collect()
    };
    let default = match default {
        "always" => ArchiveMode::Always,
        "never" => ArchiveMode::Never,
        "roster" => ArchiveMode::Roster,
        _ => return Err(RowError::unexpected("default", "an archiving mode")),
    };
    Ok(AccountData::ArchivePreferences {
        default: Some(default),
        always: jids(always)?,
        never: jids(never)?,
    })
}

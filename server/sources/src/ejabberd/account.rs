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
    Some(AccountData::Ban(details.splitn(3, "--").nth(2)?.to_owned()))
}

/// Converts private XML, in which newer releases also record a ban.
pub fn private_xml(element: Element) -> AccountData {
    if !element.is("banned", BAN_NAMESPACE) {
        return AccountData::PrivateXml(element);
    }
    let reason = element.find("reason", BAN_NAMESPACE);
    AccountData::Ban(reason.map(Element::content).unwrap_or_default())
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

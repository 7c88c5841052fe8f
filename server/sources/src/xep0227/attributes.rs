//! The attributes with which servers extend `<server-data/>`, `<host/>` and `<user/>`.

use meerkat_base::time::Millis;
use xmpp_core::Element;

use super::PROSODY_NAMESPACE;
use super::document::Tag;
use crate::Loss;
use crate::ejabberd::account::ban_in_password;
use crate::record::AccountData;

const TIGASE_NAMESPACE: &str = "tigase:xep-0227:user:0";
/// The values of Tigase's `AccountStatus` that can log in.
const ACTIVE_STATUSES: [&str; 4] = ["active", "vip", "paid", "undefined_active"];
/// Attributes in these namespaces describe the file, not its data.
const DOCUMENT_NAMESPACES: [&str; 2] = [
    "http://www.w3.org/XML/1998/namespace",
    "http://www.w3.org/2001/XMLSchema-instance",
];

/// Returns a ban if the user could not log in. An unknown value of a mark counts as a ban.
pub fn ban(user: &Element) -> Option<AccountData> {
    if let Some(status) = user.attribute_ns("status", TIGASE_NAMESPACE)
        && !ACTIVE_STATUSES.contains(&status)
    {
        return Some(AccountData::Ban(format!("Status in Tigase: {status}")));
    }
    match user.attribute_ns("disabled", PROSODY_NAMESPACE) {
        None | Some("false" | "0") => ban_in_password(user.attribute("password")?.as_bytes()),
        Some(_) => Some(AccountData::Ban(String::new())),
    }
}

pub fn creation_time(user: &Element) -> Option<Millis> {
    let seconds = user.attribute_ns("created", PROSODY_NAMESPACE)?;
    seconds.parse::<Millis>().ok()?.checked_mul(1000)
}

/// Reports the unknown attributes without their values, which may be secret.
pub fn unknown(tag: &Tag) -> impl Iterator<Item = Loss> {
    let element = tag.head.name();
    tag.head
        .all_attributes()
        .filter(move |(namespace, name, _)| !is_known(element, namespace, name))
        .map(move |(namespace, name, _)| {
            let attribute = match namespace {
                "" => format!("`{name}`"),
                _ => format!("`{name}` in the namespace {namespace}"),
            };
            let reason = format!(
                "{attribute} is not supported on <{element}/>; check whether it restricts access"
            );
            Loss::new("unknown attributes", reason, tag.bookmark.location())
        })
}

fn is_known(element: &str, namespace: &str, name: &str) -> bool {
    match (element, namespace, name) {
        ("host", "", "jid")
        | ("user", "", "name" | "password")
        | ("user", PROSODY_NAMESPACE, "disabled" | "created" | "updated")
        | ("user", TIGASE_NAMESPACE, "status") => true,
        _ => DOCUMENT_NAMESPACES.contains(&namespace),
    }
}

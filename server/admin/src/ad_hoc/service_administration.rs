//! Service Administration (XEP-0133), implemented as aliases of `meerkatctl` commands.

use meerkat_router::hooks::ad_hoc::CommandResult;
use serde_json::{Value, json};
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Element, Jid, StanzaError};

use crate::commands::shared::args;
use crate::{Admin, Caller, Refusal, catalog};

const FORM_TYPE: &str = "http://jabber.org/protocol/admin";
/// Maximum number of online users that are listed.
const MAX_ONLINE_USERS: usize = 2_000;

/// A form field: type, name and label.
type Field = (&'static str, &'static str, &'static str);
const ACCOUNT: Field = ("jid-single", "accountjid", "Account JID");
const ACCOUNTS: Field = ("jid-multi", "accountjids", "Account JIDs");
const PASSWORD: Field = ("text-private", "password", "Password");
const MAX_ITEMS: Field = ("text-single", "max_items", "Maximum number of items");

const ALL: [(&str, &str, &[Field]); 11] = [
    (
        "http://jabber.org/protocol/admin#add-user",
        "Add user",
        &[
            ACCOUNT,
            PASSWORD,
            ("text-private", "password-verify", "Retype password"),
        ],
    ),
    (
        "http://jabber.org/protocol/admin#delete-user",
        "Delete user",
        &[ACCOUNTS],
    ),
    (
        "http://jabber.org/protocol/admin#disable-user",
        "Disable user",
        &[ACCOUNTS],
    ),
    (
        "http://jabber.org/protocol/admin#reenable-user",
        "Re-enable user",
        &[ACCOUNTS],
    ),
    (
        "http://jabber.org/protocol/admin#end-user-session",
        "End user session",
        &[ACCOUNTS],
    ),
    (
        "http://jabber.org/protocol/admin#change-user-password",
        "Change user password",
        &[ACCOUNT, PASSWORD],
    ),
    (
        "http://jabber.org/protocol/admin#get-registered-users-num",
        "Count registered users",
        &[],
    ),
    (
        "http://jabber.org/protocol/admin#get-registered-users-list",
        "List registered users",
        &[MAX_ITEMS],
    ),
    (
        "http://jabber.org/protocol/admin#get-online-users-num",
        "Count online users",
        &[],
    ),
    (
        "http://jabber.org/protocol/admin#get-online-users-list",
        "List online users",
        &[MAX_ITEMS],
    ),
    (
        "http://jabber.org/protocol/admin#announce",
        "Announce to online users",
        &[("text-multi", "announcement", "Announcement")],
    ),
];

pub fn offered() -> impl Iterator<Item = (&'static str, &'static str)> {
    ALL.into_iter().map(|(node, name, _)| (node, name))
}

pub fn form(node: &str) -> Option<Element> {
    let (.., fields) = ALL
        .iter()
        .find(|(known, _, fields)| *known == node && !fields.is_empty())?;
    Some(
        forms::form("form", FORM_TYPE).children(
            fields
                .iter()
                .map(|(type_, var, label)| forms::field(type_, var, label)),
        ),
    )
}

pub async fn execute(
    node: &str,
    form: Submitted<'_>,
    domain: &str,
    caller: &Caller,
    admin: &Admin,
) -> CommandResult {
    let in_domain = json!({ "domain": domain });
    let most = form.parse(MAX_ITEMS.1).ok().flatten().unwrap_or(usize::MAX);
    let jids = |var, label, all: &[Value]| {
        let jids = all.iter().filter_map(Value::as_str).take(most);
        forms::field("jid-multi", var, label).children(jids.map(forms::value))
    };
    let number = |var, label, count: &[Value]| {
        forms::field("text-single", var, label).children(count.iter().map(forms::value))
    };
    let (field, notes) = match node.rsplit('#').next().unwrap_or_default() {
        "get-registered-users-num" => {
            let (count, notes) = call("account/countUsers", in_domain, caller, admin).await?;
            (
                number("registeredusersnum", "Registered users", &count),
                notes,
            )
        }
        "get-registered-users-list" => {
            let (all, notes) = call("account/listUsers", in_domain, caller, admin).await?;
            (jids("registereduserjids", "Registered users", &all), notes)
        }
        "get-online-users-num" => {
            let (count, notes) = call("account/countOnlineUsers", in_domain, caller, admin).await?;
            (number("onlineusersnum", "Online users", &count), notes)
        }
        "get-online-users-list" => {
            let page = json!({ "domain": domain, "limit": MAX_ONLINE_USERS });
            let (all, notes) = call("account/listOnlineUsers", page, caller, admin).await?;
            (jids("onlineuserjids", "Online users", &all), notes)
        }
        "announce" => {
            let body = form.require("announcement", |text| Some(text.to_owned()))?;
            let announcement = json!({ "domain": domain, "body": body });
            call("account/announce", announcement, caller, admin).await?;
            return Ok(Vec::new());
        }
        name => return change_accounts(name, form, caller, admin).await,
    };
    Ok([notes, vec![forms::form("result", FORM_TYPE).child(field)]].concat())
}

async fn change_accounts(
    name: &str,
    form: Submitted<'_>,
    caller: &Caller,
    admin: &Admin,
) -> CommandResult {
    let password = form.text(PASSWORD.1).unwrap_or_default();
    if form
        .text("password-verify")
        .is_some_and(|again| again != password)
    {
        return Err(StanzaError::bad_request().with_text("the passwords do not match"));
    }
    let var = if form.values(ACCOUNTS.1).is_some() {
        ACCOUNTS.1
    } else {
        ACCOUNT.1
    };
    // Every line is validated before the first account is changed.
    let parse = |line: &str| {
        let expanded = admin.expand_username(caller, line.trim(), None)?;
        args::address(expanded.as_deref().unwrap_or(line.trim()))
    };
    let lines = form.require(var, |lines| Some(lines.to_owned()))?;
    let jids: Result<Vec<Jid>, Refusal> = lines.lines().map(parse).collect();
    let mut notes = Vec::new();
    for jid in jids.map_err(super::bad_payload)? {
        let user = jid.to_string();
        let (command, arguments) = match name {
            "add-user" => {
                let username = jid.local().unwrap_or_default();
                let account =
                    json!({ "username": username, "domain": jid.domain(), "password": password });
                ("account/registerUser", account)
            }
            "change-user-password" => (
                "account/changeUserPassword",
                json!({ "user": user, "newPassword": password }),
            ),
            "delete-user" => ("account/removeUser", json!({ "user": user })),
            "reenable-user" => ("account/unbanUser", json!({ "user": user })),
            "disable-user" => (
                "account/banUser",
                json!({ "user": user, "reason": "disabled by an admin" }),
            ),
            _ if jid.is_full() => ("session/kickUserSession", json!({ "user": user })),
            _ => ("session/kickUser", json!({ "user": user })),
        };
        notes.extend(call(command, arguments, caller, admin).await?.1);
    }
    Ok(notes)
}

async fn call(
    command: &str,
    arguments: Value,
    caller: &Caller,
    admin: &Admin,
) -> Result<(Vec<Value>, Vec<Element>), StanzaError> {
    super::run(catalog::parse(command, arguments), caller, admin).await
}

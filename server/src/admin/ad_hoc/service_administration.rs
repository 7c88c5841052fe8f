//! Service Administration (XEP-0133), implemented as aliases of `meerkatctl` commands.

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_router::hooks::ad_hoc::CommandResult;
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{Element, Jid, Stanza, StanzaError, Type, ns};

use super::run;
use crate::admin::Admin;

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
    admin: &Arc<Admin>,
) -> CommandResult {
    let router = &admin.node.router;
    let of_domain = vec![format!("--domain={domain}")];
    let online = || -> BTreeSet<Jid> {
        let here = router
            .sessions()
            .all()
            .into_iter()
            .map(|session| session.jid.to_bare());
        let elsewhere = router
            .peers()
            .sessions_elsewhere()
            .into_iter()
            .map(|entry| entry.jid.to_bare());
        here.chain(elsewhere)
            .filter(|jid| jid.domain() == domain)
            .collect()
    };
    let most = form.parse(MAX_ITEMS.1).ok().flatten().unwrap_or(usize::MAX);
    let (field, notes) = match node.rsplit('#').next().unwrap_or_default() {
        "get-registered-users-num" => {
            let (count, notes) = run("account#countUsers", of_domain, admin).await?;
            (
                forms::field("text-single", "registeredusersnum", "Registered users")
                    .children(count.iter().map(forms::value)),
                notes,
            )
        }
        "get-registered-users-list" => {
            let (all, notes) = run("account#listUsers", of_domain, admin).await?;
            (
                forms::field("jid-multi", "registereduserjids", "Registered users").children(
                    all.iter()
                        .filter_map(|jid| jid.as_str())
                        .take(most)
                        .map(forms::value),
                ),
                notes,
            )
        }
        "get-online-users-num" => (
            forms::text_field("onlineusersnum", "Online users", online().len()),
            Vec::new(),
        ),
        "get-online-users-list" => (
            forms::field("jid-multi", "onlineuserjids", "Online users").children(
                online()
                    .iter()
                    .take(most.min(MAX_ONLINE_USERS))
                    .map(forms::value),
            ),
            Vec::new(),
        ),
        "announce" => {
            let body = form.require("announcement", |text| {
                Some(Element::new("body", ns::CLIENT).text(text))
            })?;
            let message = Stanza {
                from: Jid::parse(domain).ok(),
                ..Stanza::message(Type::Headline)
            }
            .with_child(&body);
            for account in online() {
                Box::pin(router.send(message.clone().with_to(account))).await;
            }
            return Ok(Vec::new());
        }
        name => return change_accounts(name, form, admin).await,
    };
    Ok([notes, vec![forms::form("result", FORM_TYPE).child(field)]].concat())
}

async fn change_accounts(name: &str, form: Submitted<'_>, admin: &Arc<Admin>) -> CommandResult {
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
    let mut notes = Vec::new();
    for jid in form.require(var, |lines| {
        lines
            .lines()
            .map(|jid| Jid::parse(jid.trim()).ok())
            .collect::<Option<Vec<_>>>()
    })? {
        let user = format!("--user={jid}");
        let password = format!("--password={password}");
        let (node, arguments) = match name {
            "add-user" => (
                "account#registerUser",
                vec![
                    format!("--username={}", jid.local().unwrap_or_default()),
                    format!("--domain={}", jid.domain()),
                    password,
                ],
            ),
            "change-user-password" => ("account#changeUserPassword", vec![user, password]),
            "delete-user" => ("account#removeUser", vec![user]),
            "reenable-user" => ("account#unbanUser", vec![user]),
            "disable-user" => (
                "account#banUser",
                vec![user, "--reason=disabled by an admin".to_owned()],
            ),
            _ => (
                if jid.is_full() {
                    "session#kickUserSession"
                } else {
                    "session#kickUser"
                },
                vec![user],
            ),
        };
        notes.extend(run(node, arguments, admin).await?.1);
    }
    Ok(notes)
}

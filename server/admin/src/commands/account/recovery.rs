//! `meerkatctl account recover`: ends all access to a compromised account.

use std::fmt;
use std::time::Duration;

use meerkat_base::random::random_id;
use meerkat_config::AuthBackend;
use meerkat_modules::muc::record::rooms_of;
use meerkat_services::access::Recovery;
use meerkat_services::accounts::AccountError;
use serde::{Deserialize, Serialize};

use crate::commands::invite::{self, NewInvite};
use crate::commands::shared::text::counted;
use crate::commands::shared::{account_lookup, args};
use crate::password::{Password, required};
use crate::{Admin, Code, Refusal};

/// Arguments of `recover`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Recover {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The new password. Other users of this machine can see it on the command line; omit this
    /// option to be prompted or to read it from standard input
    #[arg(long, visible_alias = "newPassword")]
    pub password: Option<Password>,
    /// Read the password from the first line of standard input
    #[arg(long, conflicts_with = "password")]
    #[serde(skip)]
    pub password_stdin: bool,
    /// Set no password, because an external backend manages it. Change it there first. JWTs that
    /// were issued until now are refused
    #[arg(long, conflicts_with_all = ["password", "password_stdin"])]
    #[serde(default)]
    pub external: bool,
    /// Set a random password that is not shown, and return a link with which the user chooses one
    #[arg(long, conflicts_with_all = ["password", "password_stdin", "external"])]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reset_link: bool,
}

/// The result of `recover`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct RecoveredAccount {
    jid: String,
    message: String,
    ended: EndedAccess,
    /// The data that was kept, and that the intruder may have changed.
    review: Vec<String>,
    /// The access that the server cannot end.
    not_ended: Vec<String>,
    /// The password reset link, if it was requested.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    reset_link: Option<NewInvite>,
}

/// The numbers of what a recovery has ended.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct EndedAccess {
    sessions: u64,
    devices: u64,
    tokens: u64,
    push_registrations: u64,
    invitations: u64,
    upload_slots: u64,
    app_passwords: u64,
    browser_sessions: u64,
}

impl fmt::Display for RecoveredAccount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)?;
        for (title, lines) in [("Review", &self.review), ("Not ended", &self.not_ended)] {
            write!(f, "\n{title}:")?;
            lines.iter().try_for_each(|line| write!(f, "\n  {line}"))?;
        }
        match &self.reset_link {
            Some(link) => write!(
                f,
                "\nSend the user this link, which is valid until {}:\n{link}",
                link.expires
            ),
            None => Ok(()),
        }
    }
}

impl fmt::Display for EndedAccess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut counts = vec![
            counted(self.sessions, "session"),
            counted(self.devices, "device"),
            counted(self.tokens, "token"),
            counted(self.push_registrations, "push registration"),
            counted(self.invitations, "invitation"),
            counted(self.upload_slots, "upload slot"),
        ];
        let issued = [
            (self.app_passwords, "app password"),
            (self.browser_sessions, "browser session"),
        ];
        let issued = issued.into_iter().filter(|(count, _)| *count > 0);
        counts.extend(issued.map(|(count, noun)| counted(count, noun)));
        f.write_str(&counts.join(", "))
    }
}

pub(super) async fn recover(
    admin: &Admin,
    arguments: Recover,
) -> Result<RecoveredAccount, Refusal> {
    let jid = args::account(&arguments.user)?;
    let domain = args::served_domain(admin, jid.domain())?;
    let is_external = admin.node.directory.is_external(&jid);
    let random = random_id();
    let password = match (is_external, &arguments.password) {
        _ if arguments.reset_link => {
            invite::check_reset(admin, &jid)?;
            Some(random.as_str())
        }
        (true, None) => None,
        (true, Some(_)) => {
            let why = format!(
                "an external backend manages the passwords of {domain}: change the password there, \
                 and recover the account without one (--external)"
            );
            return Err(Refusal::new(Code::NotAllowed, why));
        }
        (false, _) if arguments.external => {
            let why = format!("no external backend manages {jid}: give a new password");
            return Err(Refusal::new(Code::BadRequest, why));
        }
        (false, password) => Some(required(password)?),
    };
    if account_lookup::find(admin, &jid).await?.is_none() {
        return Err(AccountError::Missing(jid).into());
    }
    let recovery = admin.node.access.recover(&jid, password).await?;
    let backend = admin.node.config().account_backend(&jid);
    let has_certificates = admin.node.config().auth.certificates.ca.is_some();
    if has_certificates || matches!(backend, AuthBackend::Jwt | AuthBackend::Oidc) {
        // `iat` and `notBefore` count whole seconds, so the credentials of the recovery's second
        // are refused. One that the caller obtains after this command must work.
        let rest = 1_000 - admin.node.router.now() % 1_000;
        tokio::time::sleep(Duration::from_millis(rest)).await;
    }
    let browser_sessions = recovery.issued.iter().filter(|it| it.is_browser()).count() as u64;
    let ended = EndedAccess {
        app_passwords: recovery.issued.len() as u64 - browser_sessions,
        browser_sessions,
        sessions: recovery.ended.sessions.closed,
        devices: recovery.devices,
        tokens: recovery.tokens,
        push_registrations: recovery.ended.push_registrations,
        invitations: recovery.ended.invitations,
        upload_slots: recovery.ended.slots,
    };
    let password = if is_external {
        ""
    } else {
        " and has a new password"
    };
    let jwts = match backend {
        AuthBackend::Jwt => {
            ", and all JWTs issued so far. This account's new JWTs need the claim `iat`"
        }
        _ => "",
    };
    let certificates = if has_certificates {
        ". Its client certificates must be issued again"
    } else {
        ""
    };
    let mut reset_link = None;
    if arguments.reset_link {
        let link = invite::reset_password(admin, jid.as_str(), false).await;
        reset_link = Some(link.map_err(|refusal| {
            let why = format!(
                "{jid} was recovered, but has no link; run `invite resetPassword`: {refusal}"
            );
            Refusal::new(refusal.code, why)
        })?);
    }
    Ok(RecoveredAccount {
        reset_link,
        jid: jid.to_string(),
        message: format!(
            "The account {jid} was recovered{password}. Ended: {ended}{jwts}{certificates}"
        ),
        ended,
        review: review(admin, &recovery).await?,
        not_ended: not_ended(admin, &recovery, is_external),
    })
}

async fn review(admin: &Admin, recovery: &Recovery) -> Result<Vec<String>, Refusal> {
    let (store, account) = (admin.node.router.store(), &recovery.account);
    let roster = store.roster(account.number).await?;
    let contacts = roster.items.iter().filter(|item| item.listed).count() as u64;
    let rooms = rooms_of(store, &account.jid).await?.len() as u64;
    let files = store.file_usage(Some(account.number)).await?.count;
    let mut lines = vec![
        format!(
            "{}, which may see the user's presence: `roster listContacts`",
            counted(contacts, "contact")
        ),
        format!(
            "{}, and the members of rooms that the user manages: `muc listRoomAffiliations`",
            counted(rooms, "room affiliation")
        ),
        format!("{}: `upload list`", counted(files, "uploaded file")),
        "OMEMO devices, the block list, the profile and PubSub nodes: the user's client, or \
         `account exportData`"
            .to_owned(),
    ];
    if recovery.ended.push_registrations > 0 {
        let line = "Push notifications: in Siskin and Snikket for iOS, turn them off and on again";
        lines.push(line.to_owned());
    }
    if admin.node.config().general.admins.contains(&account.jid) {
        lines.push("The commands that this administrator has run: `audit list`".to_owned());
    }
    if account.banned.is_some() {
        lines.push("The account is still banned: `account unbanUser`".to_owned());
    }
    Ok(lines)
}

fn not_ended(admin: &Admin, recovery: &Recovery, is_external: bool) -> Vec<String> {
    let config = admin.node.config();
    let relays = &config.modules.external_services;
    let unreachable = recovery.ended.sessions.unreachable;
    let mut lines = Vec::new();
    if config.uses_single_sign_on(&recovery.account.jid) {
        lines.push(
            "The password and the sessions at the OpenID provider. If they are still valid, end them \
             and recover the account again"
                .to_owned(),
        );
    } else if config.account_backend(&recovery.account.jid) == AuthBackend::Jwt {
        lines.push(
            "The login at the service that signs the JWTs. If the intruder can still obtain one, end \
             that login and recover the account again"
                .to_owned(),
        );
    } else if is_external {
        lines.push(
            "The password in the authentication backend. If it is still valid, replace it \
             and recover the account again"
                .to_owned(),
        );
    }
    if unreachable > 0 {
        lines.push(format!(
            "{} on an unreachable node, which closes them when it returns",
            counted(unreachable, "session")
        ));
    }
    // The sessions of a node that is down are not in the session table, so they cannot be counted.
    let up = admin.node.router.cluster().nodes();
    for (id, name) in admin.node.membership.names() {
        if !up.contains(&id) {
            lines.push(format!(
                "Any sessions on {name}, which is down and closes them when it returns"
            ));
        }
    }
    if relays
        .services
        .iter()
        .any(|service| service.secret.is_some())
    {
        lines.push(format!(
            "TURN credentials, for up to {}, unless you change the TURN secret",
            counted(relays.hours.into(), "hour")
        ));
    }
    if config.modules.turn.enabled {
        lines.push(format!(
            "Credentials for the built-in TURN server, for up to {}, unless you ban the account",
            counted(relays.hours.into(), "hour")
        ));
    }
    lines.push("Messages, files and download links that were already copied".to_owned());
    lines.push("Rights that were given to other accounts, also on other servers".to_owned());
    lines
}

//! `meerkatctl account ...`

pub(super) mod ban;
pub mod export;
pub mod export_document;
pub(super) mod listing;
mod online;
pub mod portable;
mod recovery;
mod rooms;
mod sign_in;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt;
use std::path::PathBuf;

use meerkat_services::accounts::{AccountError, RowError};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use self::export::export;
use super::group::lifted::{self, LiftedReach};
use super::group::members;
use super::shared::page::PageArgs;
use super::shared::text::display_fields;
use super::shared::{account_lookup, args, as_user};
use crate::password::{Password, required};
use crate::rule::Effect::{Change, Read, ReadPrivate};
use crate::rule::Rule;
use crate::rule::Target::{Account, AccountParts, Scope};
use crate::{Admin, CheckResult, Code, Dispatcher, Refusal};

/// The commands of `meerkatctl account`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum AccountCommand {
    /// Create an account
    RegisterUser(RegisterUser),
    /// Create the account of a JWT, LDAP or HTTP user before its first login, unless it exists
    ProvisionUser(User),
    /// Delete an account and all its data, and close its sessions
    RemoveUser(User),
    /// Change an account's password, and close its sessions
    ChangeUserPassword(ChangeUserPassword),
    /// Check an account's password. Exit code: 0 if correct, 1 if not
    CheckPassword(CheckPassword),
    /// Check whether an account exists. Exit code: 0 if it does, 1 if not
    CheckUser(User),
    /// List the accounts of a domain, sorted by JID
    ListUsers(ListUsers),
    /// List the accounts of a domain with their creation time, ban, sessions and last logout
    ListUserDetails(ListUsers),
    /// Show an account's creation time, ban, number of sessions and last logout
    GetUserDetails(User),
    /// List the MUC and MUC Light rooms in which an account has an affiliation
    ListRooms(super::shared::page::AccountPage),
    /// Count the accounts of a domain
    CountUsers(DomainArgs),
    /// List the accounts of a domain that have a session, sorted by JID
    ListOnlineUsers(ListUsers),
    /// Count the accounts of a domain that have a session
    CountOnlineUsers(DomainArgs),
    /// Send a headline message to each account of a domain that has a session
    Announce(online::Announce),
    /// Block an account from logging in and close its sessions; its data is kept
    BanUser(BanUser),
    /// Lift a ban
    UnbanUser(User),
    /// Show an account's ban and its end, also if the account was deleted since
    GetBan(User),
    /// Recover a compromised account: set a new password, and end all its sessions, tokens,
    /// devices, app passwords, push registrations, invitations and upload slots
    Recover(recovery::Recover),
    /// Let the OpenID provider's user with this name have an existing account or a reserved name
    ApproveSignIn(User),
    /// Take an account from the person whose ID it is bound to, and give it to the next with this name
    ReleaseSignIn(User),
    /// Let each account of a domain pass to one new ID, for a move to another directory or provider
    RebindUsers(sign_in::RebindUsers),
    /// Import accounts from CSV: rows of user,domain,password or jid,password, or SCRAM credentials
    /// from another server
    ImportUsers(ImportUsers),
    /// Export all data of an account as JSON
    ExportData(ExportData),
    /// The request of `meerkatctl export`
    #[command(skip)]
    ExportDomain(portable::ExportDomain),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage(
        "account/registerUser",
        Change,
        &[AccountParts {
            username: "username",
            domain: "domain",
        }],
    )
    .on_site(),
    Rule::manage("account/provisionUser", Change, &[Account("user")]),
    Rule::manage("account/removeUser", Change, &[Account("user")])
        .for_own_account()
        .on_site(),
    Rule::manage("account/changeUserPassword", Change, &[Account("user")])
        .for_own_account()
        .on_site(),
    // The password may be a token.
    Rule::manage("account/checkPassword", ReadPrivate, &[Account("user")]).with_long_texts(),
    Rule::manage("account/checkUser", Read, &[Account("user")]),
    Rule::manage("account/listUsers", Read, &[Scope("domain")]),
    Rule::manage("account/listUserDetails", Read, &[Scope("domain")]).on_site(),
    Rule::manage("account/getUserDetails", Read, &[Account("user")]).on_site(),
    Rule::manage("account/listRooms", Read, &[Account("user")]).on_site(),
    Rule::monitor("account/countUsers", &[Scope("domain")]),
    Rule::manage("account/listOnlineUsers", Read, &[Scope("domain")]),
    Rule::monitor("account/countOnlineUsers", &[Scope("domain")]).on_site(),
    Rule::manage("account/announce", Change, &[Scope("domain")])
        .not_repeatable()
        .on_site(),
    Rule::manage("account/banUser", Change, &[Account("user")]).on_site(),
    Rule::manage("account/unbanUser", Change, &[Account("user")]).on_site(),
    Rule::manage("account/getBan", Read, &[Account("user")]).on_site(),
    Rule::manage("account/recover", Change, &[Account("user")]).on_site(),
    Rule::manage("account/approveSignIn", Change, &[Account("user")]),
    Rule::manage("account/releaseSignIn", Change, &[Account("user")]),
    Rule::manage("account/rebindUsers", Change, &[Scope("domain")]),
    EXPORT_DATA,
];

/// The account page runs this command for its user.
pub(crate) const EXPORT_DATA: Rule =
    Rule::manage("account/exportData", ReadPrivate, &[Account("user")])
        .for_own_account()
        .ad_hoc(false);

/// Arguments of `registerUser`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RegisterUser {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The local part of the JID (before the @); generated at random if omitted
    #[arg(long)]
    pub username: Option<String>,
    /// The password. Other users of this machine can see it on the command line; omit this option
    /// to be prompted or to read it from standard input
    #[arg(long)]
    pub password: Option<Password>,
    /// Read the password from the first line of standard input
    #[arg(long, conflicts_with = "password")]
    #[serde(skip)]
    pub password_stdin: bool,
}

/// Arguments of `changeUserPassword`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ChangeUserPassword {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The new password. Other users of this machine can see it on the command line; omit this
    /// option to be prompted or to read it from standard input
    #[arg(
        long = "newPassword",
        visible_alias = "password",
        value_name = "PASSWORD"
    )]
    pub new_password: Option<Password>,
    /// Read the password from the first line of standard input
    #[arg(long, conflicts_with = "new_password")]
    #[serde(skip)]
    pub password_stdin: bool,
}

/// Arguments of `checkPassword`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CheckPassword {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The password. Other users of this machine can see it on the command line; omit this option
    /// to be prompted or to read it from standard input
    #[arg(long)]
    pub password: Option<Password>,
    /// Read the password from the first line of standard input
    #[arg(long, conflicts_with = "password")]
    #[serde(skip)]
    pub password_stdin: bool,
}

/// Arguments of `removeUser`, `checkUser`, `getUserDetails`, `getBan` and `unbanUser`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct User {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
}

/// Arguments of `listUsers`, `listUserDetails` and `listOnlineUsers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ListUsers {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// Only accounts whose username starts with this text
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prefix: Option<String>,
    /// Only accounts whose username contains this text, ignoring case; slower than `prefix`
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub filter: Option<String>,
    /// Only accounts with this status
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub status: Option<listing::AccountStatus>,
    #[command(flatten)]
    #[serde(flatten)]
    pub page: PageArgs,
    /// The number of accounts to skip; `after` is faster for a long list
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub index: Option<u64>,
}

/// Arguments of `countUsers` and `countOnlineUsers`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainArgs {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
}

/// Arguments of `banUser`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BanUser {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The reason for the ban, stored with the account
    #[arg(long)]
    pub reason: String,
    /// The duration in seconds [default: until it is lifted]
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seconds: Option<u32>,
}

/// Arguments of `importUsers`. `meerkatctl` reads the file and sends it in batches of whole rows.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ImportUsers {
    /// The CSV file, or - for standard input
    #[arg(long, value_name = "FILE", default_value = "-")]
    #[serde(skip)]
    pub filename: PathBuf,
    #[arg(skip)]
    pub csv: String,
    /// Line number (from 1) at which this batch starts in the file.
    #[arg(skip)]
    pub first_line: usize,
    /// Whether the rows contain SCRAM credentials.
    #[arg(skip)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_keys: bool,
}

/// Arguments of `exportData`. The file is written by `meerkatctl`, not by the server.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ExportData {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The output file, which must not exist, or - for standard output
    #[arg(long, value_name = "FILE", default_value = "-")]
    #[serde(skip)]
    pub filename: PathBuf,
}

/// The result of a change to one account.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct AccountResult {
    jid: String,
    message: String,
    /// The reach levels that have ended with a deleted account whose user can log in again.
    #[serde(
        default,
        rename = "liftedLimits",
        skip_serializing_if = "Vec::is_empty"
    )]
    lifted_limits: Vec<LiftedReach>,
}

display_fields!(AccountResult: message);

/// The result of `checkPassword`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct PasswordCheck {
    correct: bool,
    message: String,
}

display_fields!(PasswordCheck: message);

impl CheckResult for PasswordCheck {
    fn failure(&self) -> Option<String> {
        (!self.correct).then(|| self.message.clone())
    }
}

/// The result of `checkUser`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct AccountCheck {
    pub exist: bool,
    message: String,
}

display_fields!(AccountCheck: message);

impl CheckResult for AccountCheck {
    fn failure(&self) -> Option<String> {
        (!self.exist).then(|| self.message.clone())
    }
}

/// The result of importing one batch.
#[derive(Serialize, Deserialize, Default)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct ImportResult {
    pub created: usize,
    pub refused: Vec<RefusedRow>,
    /// Number of new accounts that lack credentials for a SCRAM mechanism of their domain, by hash
    /// name.
    #[serde(
        default,
        rename = "withoutKeys",
        skip_serializing_if = "BTreeMap::is_empty"
    )]
    pub without_keys: BTreeMap<String, usize>,
    /// Number of new accounts that could not join a group of invited accounts, by group name.
    #[serde(
        default,
        rename = "withoutGroup",
        skip_serializing_if = "BTreeMap::is_empty"
    )]
    pub without_group: BTreeMap<String, usize>,
}

impl ImportResult {
    /// Adds the result of a further part of the list.
    pub fn add(&mut self, other: ImportResult) {
        self.created += other.created;
        self.refused.extend(other.refused);
        for (hash, accounts) in other.without_keys {
            *self.without_keys.entry(hash).or_default() += accounts;
        }
        for (group, accounts) in other.without_group {
            *self.without_group.entry(group).or_default() += accounts;
        }
    }
}

impl fmt::Display for ImportResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.created {
            1 => f.write_str("1 account was created"),
            created => write!(f, "{created} accounts were created"),
        }
    }
}

/// A row that was not imported, with the reason.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct RefusedRow {
    /// Line number in the file, from 1.
    pub line: usize,
    pub message: String,
}

impl AccountCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::ProvisionUser(User { user }) => to.single(|admin| provision(admin, user)),
            Self::RegisterUser(arguments) => to.single(|admin| register(admin, arguments)),
            Self::RemoveUser(User { user }) => to.single(|admin| remove(admin, user)),
            Self::ChangeUserPassword(arguments) => {
                to.single(|admin| change_password(admin, arguments))
            }
            Self::CheckPassword(arguments) => to.check(|admin| check_password(admin, arguments)),
            Self::CheckUser(User { user }) => to.check(|admin| check(admin, user)),
            Self::ListRooms(arguments) => {
                to.list(|admin, items| rooms::list(admin, arguments, items))
            }
            Self::ListUsers(arguments) => {
                to.list(|admin, items| listing::list(admin, arguments, items))
            }
            Self::ListUserDetails(arguments) => {
                to.list(|admin, items| listing::list_details(admin, arguments, items))
            }
            Self::GetUserDetails(User { user }) => to.single(|admin| listing::details(admin, user)),
            Self::CountUsers(DomainArgs { domain }) => to.single(|admin| count(admin, domain)),
            Self::ListOnlineUsers(arguments) => {
                to.list(|admin, items| online::list(admin, arguments, items))
            }
            Self::CountOnlineUsers(DomainArgs { domain }) => {
                to.single(|admin| online::count(admin, domain))
            }
            Self::Announce(arguments) => to.single(|admin| online::announce(admin, arguments)),
            Self::BanUser(arguments) => to.single(|admin| ban::ban(admin, arguments)),
            Self::GetBan(User { user }) => to.single(|admin| ban::show(admin, user)),
            Self::UnbanUser(User { user }) => to.single(|admin| unban(admin, user)),
            Self::Recover(arguments) => to.single(|admin| recovery::recover(admin, arguments)),
            Self::ApproveSignIn(User { user }) => to.single(|admin| sign_in::approve(admin, user)),
            Self::ReleaseSignIn(User { user }) => to.single(|admin| sign_in::release(admin, user)),
            Self::RebindUsers(arguments) => to.single(|admin| sign_in::rebind(admin, arguments)),
            Self::ImportUsers(arguments) => to.single(|admin| import(admin, arguments)),
            Self::ExportDomain(arguments) => {
                to.list(|admin, events| portable::export(admin, arguments, events))
            }
            Self::ExportData(ExportData { user, .. }) => {
                to.list(|admin, items| export(admin, user, items))
            }
        }
    }
}

async fn register(admin: &Admin, arguments: RegisterUser) -> Result<AccountResult, Refusal> {
    let name = arguments
        .username
        .unwrap_or_else(|| admin.generated_name()[..16].to_owned());
    let jid = admin.node.directory.account_jid(&name, &arguments.domain)?;
    let (directory, password) = (&admin.node.directory, required(&arguments.password)?);
    let is_done = admin.was_created_by_interrupted_attempt(&jid).await?
        && directory.check_password(&jid, password).await?;
    let (groups, account) = (&admin.node.groups, std::slice::from_ref(&jid));
    if !is_done {
        let secrets = directory
            .prepare_assigned(&jid, password)
            .await
            .map_err(|error| {
                let is_external = matches!(error, AccountError::ExternallyManaged(_));
                let mut refusal = Refusal::from(error);
                if is_external {
                    refusal.message += "; `account provisionUser` creates an account without one";
                }
                refusal
            })?;
        let mut excluded = Box::pin(groups.reserve(account, members::admission())).await?;
        if let Some(exclusion) = excluded.pop() {
            Box::pin(groups.release(account)).await;
            return Err(members::refusal(exclusion));
        }
        directory.insert(&jid, secrets).await?;
    }
    let mut message = format!("The account {jid} was created");
    for exclusion in Box::pin(groups.admit(account, members::admission())).await? {
        let (group, error) = (exclusion.group, exclusion.error);
        message += &format!(". Failed to add it to the group {group}: {error}");
    }
    account_result(&jid, message)
}

async fn provision(admin: &Admin, user: String) -> Result<AccountResult, Refusal> {
    let jid = args::account(&user)?;
    args::served_domain(admin, jid.domain())?;
    let directory = &admin.node.directory;
    let other_command = if admin.node.config().uses_single_sign_on(&jid) {
        Some("approveSignIn")
    } else {
        (!directory.is_external(&jid)).then_some("registerUser")
    };
    if let Some(command) = other_command {
        let why = format!("{jid} is not a JWT, LDAP or HTTP user; use `account {command}`");
        return Err(Refusal::new(Code::BadRequest, why));
    }
    account_lookup::provision(admin, &jid.jid()).await?;
    if directory.find(&jid).await?.is_none() {
        let why = format!("{jid} is unknown to the authentication backend, or its name is banned");
        return Err(Refusal::new(Code::NotFound, why));
    }
    account_result(&jid, format!("The account {jid} exists"))
}

async fn remove(admin: &Admin, user: String) -> Result<AccountResult, Refusal> {
    let jid = args::account(&user)?;
    let mut limits = Vec::new();
    if admin.node.directory.is_external(&jid) {
        limits = admin.node.groups.limits_ending_with(&jid);
    }
    match &admin.user {
        Some(user) => as_user::unregister(admin, user).await?,
        None => {
            // The result must not depend on whether an earlier read has created the row.
            account_lookup::find(admin, &jid).await?;
            admin.node.directory.remove(&jid).await?;
        }
    }
    let mut result = account_result(&jid, format!("The account {jid} was removed"))?;
    if !limits.is_empty() {
        result.message += ", but its user can log in again";
        result.lifted_limits = lifted::report(&limits, &mut result.message);
    }
    Ok(result)
}

async fn change_password(
    admin: &Admin,
    arguments: ChangeUserPassword,
) -> Result<AccountResult, Refusal> {
    let jid = args::account(&arguments.user)?;
    let password = required(&arguments.new_password)?;
    match &admin.user {
        Some(user) => as_user::change_password(admin, user, password).await?,
        // An external account without a row must not be reported as missing.
        None if admin.node.router.is_served(jid.domain())
            && admin.node.directory.is_external(&jid) =>
        {
            return Err(AccountError::ExternallyManaged(jid.domain().to_owned()).into());
        }
        None => {
            let sessions = admin.node.router.local_sessions();
            let by = admin.caller_session.and_then(|id| sessions.find(id));
            let by = by.filter(|session| session.jid.bare() == jid);
            let access = &admin.node.access;
            access.change_password(&jid, password, by.as_ref()).await?;
        }
    }
    Box::pin(admin.renew_login(&jid, password)).await;
    account_result(&jid, format!("The password of {jid} was changed"))
}

async fn check_password(admin: &Admin, arguments: CheckPassword) -> Result<PasswordCheck, Refusal> {
    let jid = args::account(&arguments.user)?;
    let (directory, password) = (&admin.node.directory, required(&arguments.password)?);
    let correct = match directory.check_password(&jid, password).await {
        Err(AccountError::Expired) => false,
        checked => checked?,
    };
    let message = if correct {
        format!("This is the password of {jid}")
    } else if admin.node.config().uses_single_sign_on(&jid) {
        format!("{jid} uses single sign-on, and this command does not check app passwords")
    } else {
        format!("This is not the password of {jid}")
    };
    Ok(PasswordCheck { correct, message })
}

async fn check(admin: &Admin, user: String) -> Result<AccountCheck, Refusal> {
    let jid = args::account(&user)?;
    let account = account_lookup::find(admin, &jid).await?;
    let message = match &account {
        None => format!("The account {jid} does not exist"),
        Some(account) => match &account.banned {
            None => format!("The account {jid} exists"),
            Some(reason) => format!("The account {jid} exists and is banned: {reason}"),
        },
    };
    Ok(AccountCheck {
        exist: account.is_some(),
        message,
    })
}

async fn count(admin: &Admin, domain: String) -> Result<u64, Refusal> {
    Ok(admin.node.directory.count(&args::domain(&domain)?).await?)
}

async fn unban(admin: &Admin, user: String) -> Result<AccountResult, Refusal> {
    let jid = args::account(&user)?;
    account_lookup::find(admin, &jid).await?;
    admin.node.directory.unban(&jid).await?;
    account_result(&jid, format!("The account {jid} is not banned"))
}

async fn import(admin: &Admin, arguments: ImportUsers) -> Result<ImportResult, Refusal> {
    let (directory, groups) = (&admin.node.directory, &admin.node.groups);
    let mut batch = directory.read_batch(&arguments.csv, arguments.first_line, arguments.has_keys);
    let rows = directory.listed_names(&batch);
    let names = Vec::from_iter(rows.iter().map(|(_, jid)| jid.clone()));
    // An interrupted import has left these with only their reach levels.
    let mut accounts = Vec::from_iter(names.iter().filter(|it| groups.is_reserved(it)).cloned());
    let mut excluded = Vec::new();
    for mut exclusion in Box::pin(groups.reserve(&names, members::admission())).await? {
        let jids = BTreeSet::from_iter(std::mem::take(&mut exclusion.accounts));
        let message = members::refusal(exclusion).message;
        let own = rows.iter().filter(|(_, jid)| jids.contains(jid));
        excluded.extend(own.map(|(line, _)| RefusedRow {
            line: *line,
            message: message.clone(),
        }));
    }
    let lines: HashSet<usize> = excluded.iter().map(|row| row.line).collect();
    batch.retain(|row| !lines.contains(&row.line));
    let imported = directory.import(batch).await;
    // A write that has failed may yet create its account.
    let is_uncertain = (imported.refused.iter())
        .any(|row| matches!(row.reason, RowError::Account(AccountError::Store(_))));
    let refused = imported.refused.into_iter();
    let refused = refused.map(|row| RefusedRow {
        line: row.line,
        message: row.reason.to_string(),
    });
    let without_keys = imported.without_keys.into_iter();
    let without_keys = without_keys
        .map(|(hash, accounts)| (hash.name().to_owned(), accounts))
        .collect();
    let mut result = ImportResult {
        created: imported.accounts.len(),
        refused: refused.chain(excluded).collect(),
        without_keys,
        without_group: BTreeMap::new(),
    };
    accounts.extend(imported.accounts.into_iter().map(|(_, jid)| jid));
    for exclusion in Box::pin(groups.admit(&accounts, members::admission())).await? {
        *result.without_group.entry(exclusion.group).or_default() += exclusion.accounts.len();
    }
    if !is_uncertain {
        Box::pin(groups.release(&names)).await;
    }
    result.refused.sort_by_key(|row| row.line);
    Ok(result)
}

fn account_result(jid: &BareJid, message: String) -> Result<AccountResult, Refusal> {
    Ok(AccountResult {
        jid: jid.to_string(),
        message,
        lifted_limits: Vec::new(),
    })
}

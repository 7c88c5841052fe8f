//! `meerkatctl account ...`

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use meerkat_services::accounts::ListPart;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::export::export;
use crate::admin::password::{Password, required};
use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::Refusal;
use crate::admin::{AccountResult, Admin, CommandResult, done, listed, refusals};

/// Number of accounts read from the store per query.
const PAGE: usize = 200;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum AccountCommand {
    /// Create an account
    RegisterUser(RegisterUser),
    /// Delete an account and all its data, and close its sessions
    RemoveUser(User),
    /// Change an account's password
    ChangeUserPassword(ChangeUserPassword),
    /// Check an account's password. Exit code: 0 if correct, 1 if not
    CheckPassword(CheckPassword),
    /// Check whether an account exists. Exit code: 0 if it does, 1 if not
    CheckUser(User),
    /// List the accounts of a domain, sorted by JID
    ListUsers(DomainArgs),
    /// Count the accounts of a domain
    CountUsers(DomainArgs),
    /// Block an account from logging in and close its sessions; its data is kept
    BanUser(BanUser),
    /// Lift a ban
    UnbanUser(User),
    /// Import accounts from CSV: rows of user,domain,password or jid,password, or SCRAM credentials
    /// from another server
    ImportUsers(ImportUsers),
    /// Export all data of an account as JSON
    ExportData(ExportData),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RegisterUser {
    /// A domain that this server hosts
    #[arg(long)]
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

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct User {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainArgs {
    /// A domain that this server hosts
    #[arg(long)]
    pub domain: String,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct BanUser {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: String,
    /// The reason for the ban, stored with the account
    #[arg(long)]
    pub reason: String,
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
    /// Whether the rows contain SCRAM credentials. Omitted when false, so that older servers accept
    /// the request.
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

#[derive(Serialize)]
struct PasswordCheck {
    correct: bool,
    message: String,
}

#[derive(Serialize)]
struct AccountCheck {
    exist: bool,
    message: String,
}

/// The result of importing one batch.
#[derive(Serialize, Deserialize, Default)]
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
}

#[derive(Serialize, Deserialize)]
pub struct RefusedRow {
    /// Line number in the file, from 1.
    pub line: usize,
    pub message: String,
}

impl AccountCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>, output: &mut Output) -> CommandResult {
        match self {
            AccountCommand::RegisterUser(arguments) => register(admin, arguments).await,
            AccountCommand::RemoveUser(User { user }) => remove(admin, &user).await,
            AccountCommand::ChangeUserPassword(arguments) => {
                change_password(admin, arguments).await
            }
            AccountCommand::CheckPassword(arguments) => check_password(admin, arguments).await,
            AccountCommand::CheckUser(User { user }) => check(admin, &user).await,
            AccountCommand::ListUsers(DomainArgs { domain }) => list(admin, &domain, output).await,
            AccountCommand::CountUsers(DomainArgs { domain }) => {
                done(admin.node.directory.count(&domain_name(&domain)?).await?)
            }
            AccountCommand::BanUser(BanUser { user, reason }) => ban(admin, &user, &reason).await,
            AccountCommand::UnbanUser(User { user }) => unban(admin, &user).await,
            AccountCommand::ExportData(ExportData { user, .. }) => {
                export(admin, &user, output).await
            }
            AccountCommand::ImportUsers(ImportUsers {
                csv,
                first_line,
                has_keys,
                ..
            }) => {
                import(
                    admin,
                    ListPart {
                        csv: &csv,
                        first_line,
                        has_keys,
                    },
                )
                .await
            }
        }
    }
}

async fn register(admin: &Admin, arguments: RegisterUser) -> CommandResult {
    let name = arguments
        .username
        .unwrap_or_else(|| format!("{:016x}", rand::random::<u64>()));
    let jid = admin.node.directory.account_jid(&name, &arguments.domain)?;
    admin
        .node
        .directory
        .create(&jid, required(&arguments.password)?)
        .await?;
    account_result(&jid, format!("The account {jid} was created"))
}

async fn remove(admin: &Admin, user: &str) -> CommandResult {
    let jid = refusals::account(user)?;
    admin.node.directory.remove(&jid).await?;
    account_result(&jid, format!("The account {jid} was removed"))
}

async fn change_password(admin: &Admin, arguments: ChangeUserPassword) -> CommandResult {
    let jid = refusals::account(&arguments.user)?;
    admin
        .node
        .directory
        .change_password(&jid, required(&arguments.new_password)?)
        .await?;
    account_result(&jid, format!("The password of {jid} was changed"))
}

async fn check_password(admin: &Admin, arguments: CheckPassword) -> CommandResult {
    let jid = refusals::account(&arguments.user)?;
    let correct = admin
        .node
        .directory
        .check_password(&jid, required(&arguments.password)?)
        .await?;
    let message = if correct {
        format!("This is the password of {jid}")
    } else {
        format!("This is not the password of {jid}")
    };
    done(PasswordCheck { correct, message })
}

async fn check(admin: &Admin, user: &str) -> CommandResult {
    let jid = refusals::account(user)?;
    let account = admin.node.directory.find(&jid).await?;
    let message = match &account {
        None => format!("The account {jid} does not exist"),
        Some(account) => match &account.banned {
            None => format!("The account {jid} exists"),
            Some(reason) => format!("The account {jid} exists and is banned: {reason}"),
        },
    };
    done(AccountCheck {
        exist: account.is_some(),
        message,
    })
}

async fn list(admin: &Admin, domain: &str, output: &mut Output) -> CommandResult {
    let domain = domain_name(domain)?;
    let mut after: Option<BareJid> = None;
    loop {
        let page = admin
            .node
            .directory
            .list(&domain, after.as_ref(), PAGE)
            .await?;
        let is_last = page.len() < PAGE;
        for account in &page {
            output.item(account.jid.as_str()).await?;
        }
        match page.into_iter().next_back() {
            Some(last) if !is_last => after = Some(last.jid),
            _ => return listed(),
        }
    }
}

async fn ban(admin: &Admin, user: &str, reason: &str) -> CommandResult {
    let jid = refusals::account(user)?;
    admin.node.directory.ban(&jid, reason).await?;
    account_result(&jid, format!("The account {jid} was banned"))
}

async fn unban(admin: &Admin, user: &str) -> CommandResult {
    let jid = refusals::account(user)?;
    admin.node.directory.unban(&jid).await?;
    account_result(&jid, format!("The account {jid} is not banned"))
}

async fn import(admin: &Admin, part: ListPart<'_>) -> CommandResult {
    let imported = admin.node.directory.import_part(part).await;
    let refused = imported.refused.into_iter();
    let refused = refused.map(|row| RefusedRow {
        line: row.line,
        message: row.reason.to_string(),
    });
    let without_keys = imported.without_keys.into_iter();
    let without_keys = without_keys
        .map(|(hash, accounts)| (hash.name().to_owned(), accounts))
        .collect();
    done(ImportResult {
        created: imported.created,
        refused: refused.collect(),
        without_keys,
    })
}

/// Parses and normalizes a domain name, so that it compares equal to the domain of a JID.
pub(crate) fn domain_name(text: &str) -> Result<String, Refusal> {
    let jid = refusals::address(text)?;
    if !jid.is_domain() {
        return Err(Refusal::new(
            crate::admin::socket::protocol::Code::BadAddress,
            format!("{text} is not a domain"),
        ));
    }
    Ok(jid.domain().to_owned())
}

fn account_result(jid: &BareJid, message: String) -> CommandResult {
    done(AccountResult {
        jid: jid.to_string(),
        message,
    })
}

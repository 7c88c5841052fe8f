//! `meerkatctl upload ...`: files of HTTP File Upload (XEP-0363).

use std::collections::HashMap;
use std::sync::Arc;

use meerkat_base::finding::Level;
use meerkat_services::accounts::AccountError;
use meerkat_storage::blobs::probe;
use meerkat_storage::{AccountNumber, StoreError, UploadedFile};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;

use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed, refusals};
use crate::node::shared_directories::SharedDirectory;

/// Number of rows read from the store per query.
const PAGE: usize = 200;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum UploadCommand {
    /// Write, read and delete a test file in the upload storage, and report the timings
    Test {},
    /// List the uploaded files of one account or of all accounts
    List(UserFilter),
    /// Delete one file, or all files of an account
    Remove(Remove),
    /// Show the storage used by one account or by all accounts
    Usage(UserFilter),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct UserFilter {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[group(required = true, multiple = false)]
pub struct Remove {
    /// The file's name as shown by `upload list`: the part of its URL after /upload/
    #[arg(long, value_name = "NAME")]
    pub name: Option<String>,
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: Option<String>,
}

/// An entry of `upload list`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct UploadEntry {
    pub name: String,
    /// `None` if the account was deleted.
    pub user: Option<String>,
    pub file: String,
    /// In bytes.
    pub size: u64,
    pub content_type: Option<String>,
    pub created: String,
    pub expires: Option<String>,
    /// False while the slot is reserved but the file has not been uploaded.
    pub stored: bool,
    pub url: Option<String>,
}

#[derive(Serialize, Deserialize)]
pub struct Usage {
    pub files: u64,
    pub bytes: u64,
}

#[derive(Serialize, Deserialize)]
pub struct RemoveResult {
    pub removed: u64,
    pub message: String,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct UploadTestResult {
    /// The storage location that was tested.
    pub place: String,
    /// Duration of the write, in milliseconds. `get` is the duration of the read.
    pub put: f64,
    pub get: f64,
    pub message: String,
}

impl UploadCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>, output: &mut Output) -> CommandResult {
        match self {
            UploadCommand::Test {} => test(admin).await,
            UploadCommand::List(UserFilter { user }) => list(admin, user, output).await,
            UploadCommand::Remove(Remove {
                name: Some(name), ..
            }) => remove_one(admin, &name).await,
            UploadCommand::Remove(Remove {
                user: Some(user), ..
            }) => remove_all(admin, &user).await,
            UploadCommand::Remove(_) => Err(Refusal::new(
                Code::BadRequest,
                "a file name or an account is required",
            )),
            UploadCommand::Usage(UserFilter { user }) => usage(admin, user).await,
        }
    }
}

async fn test(admin: &Admin) -> CommandResult {
    let blobs = admin.node.uploads.backends.main();
    let tried = probe(blobs).await?;
    let millis = |time: std::time::Duration| (time.as_secs_f64() * 1e5).round() / 1e2;
    let place = blobs.location();
    let put = millis(tried.put);
    let get = millis(tried.get);
    let mut message =
        format!("Uploads in {place} can be written ({put} ms), read ({get} ms) and removed");
    let mut findings = blobs.diagnose().await;
    if let Some(found) = admin
        .node
        .examine_shared_directory(SharedDirectory::Uploads)
        .await
    {
        match found.level {
            Level::Ok => {}
            Level::Warning => findings.push(found),
            Level::Failed => {
                let why = format!("{}; {}", found.seen, found.advice.unwrap_or_default());
                return Err(StoreError::Unavailable(why).into());
            }
        }
    }
    for found in findings {
        message.extend([
            "\n",
            &*found.seen,
            "; ",
            found.advice.as_deref().unwrap_or_default(),
        ]);
    }
    done(UploadTestResult {
        place,
        put,
        get,
        message,
    })
}

async fn list(admin: &Admin, user: Option<String>, output: &mut Output) -> CommandResult {
    let store = &admin.node.router.store;
    let owner = owner(admin, user).await?;
    // Rows identify their owner by account number, but the output shows JIDs.
    let mut names: HashMap<AccountNumber, BareJid> = HashMap::new();
    match &owner {
        Some((number, jid)) => _ = names.insert(*number, jid.clone()),
        None => names = addresses(admin).await?,
    }
    let mut after = String::new();
    loop {
        let page = store
            .files(owner.as_ref().map(|owner| owner.0), &after, PAGE)
            .await?;
        for file in &page {
            output.item(describe(admin, file, &names)).await?;
        }
        match page.last() {
            Some(last) if page.len() == PAGE => after = last.name.clone(),
            _ => return listed(),
        }
    }
}

async fn addresses(admin: &Admin) -> Result<HashMap<AccountNumber, BareJid>, Refusal> {
    let mut addresses = HashMap::new();
    for host in &admin.node.config().general.hosts {
        let mut after: Option<BareJid> = None;
        loop {
            let page = admin
                .node
                .directory
                .list(host.as_str(), after.as_ref(), PAGE)
                .await?;
            let is_last = page.len() < PAGE;
            after = page.last().map(|account| account.jid.clone());
            addresses.extend(
                page.into_iter()
                    .map(|account| (account.number, account.jid)),
            );
            if is_last {
                break;
            }
        }
    }
    Ok(addresses)
}

fn describe(
    admin: &Admin,
    file: &UploadedFile,
    names: &HashMap<AccountNumber, BareJid>,
) -> UploadEntry {
    let user = file.owner.and_then(|owner| names.get(&owner));
    let url = user
        .filter(|_| file.stored)
        .map(|user| admin.node.uploads.url(user.domain(), file));
    UploadEntry {
        name: file.name.clone(),
        user: user.map(BareJid::to_string),
        file: file.title.clone(),
        size: file.size,
        content_type: file.media_type.clone(),
        created: format_utc(file.created),
        expires: file.expires.map(format_utc),
        stored: file.stored,
        url,
    }
}

async fn remove_one(admin: &Admin, name: &str) -> CommandResult {
    // Accept a URL path too: its first segment is the name.
    let name = name.split('/').next().unwrap_or_default();
    if admin.node.uploads.remove_file(name).await? {
        done(RemoveResult {
            removed: 1,
            message: format!("The file {name} was removed"),
        })
    } else {
        Err(Refusal::new(
            Code::NotFound,
            format!("there is no file {name}"),
        ))
    }
}

async fn remove_all(admin: &Admin, user: &str) -> CommandResult {
    let Some((number, jid)) = owner(admin, Some(user.to_owned())).await? else {
        return Err(Refusal::new(
            Code::NotFound,
            format!("there is no account {user}"),
        ));
    };
    let mut removed = 0;
    loop {
        let page = admin
            .node
            .router
            .store
            .files(Some(number), "", PAGE)
            .await?;
        for file in &page {
            removed += u64::from(admin.node.uploads.remove_file(&file.name).await?);
        }
        if page.len() < PAGE {
            return done(RemoveResult {
                removed,
                message: format!("{removed} files of {jid} were removed"),
            });
        }
    }
}

async fn usage(admin: &Admin, user: Option<String>) -> CommandResult {
    let owner = owner(admin, user).await?.map(|owner| owner.0);
    let usage = admin.node.router.store.file_usage(owner).await?;
    done(Usage {
        files: usage.count,
        bytes: usage.bytes,
    })
}

async fn owner(
    admin: &Admin,
    user: Option<String>,
) -> Result<Option<(AccountNumber, BareJid)>, Refusal> {
    let Some(user) = user else { return Ok(None) };
    let jid = refusals::account(&user)?;
    let account = admin.node.directory.find(&jid).await?;
    let account = account.ok_or_else(|| Refusal::from(AccountError::Missing(jid)))?;
    Ok(Some((account.number, account.jid)))
}

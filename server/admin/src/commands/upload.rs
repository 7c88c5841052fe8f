//! `meerkatctl upload ...`: files of HTTP File Upload (XEP-0363).

use std::collections::HashMap;
use std::fmt;

use meerkat_base::finding::Level;
use meerkat_node::shared_directories::SharedDirectory;
use meerkat_services::accounts::AccountError;
use meerkat_storage::blobs::probe;
use meerkat_storage::{AccountNumber, StoreError, UploadedFile};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;

use super::shared::text::display_fields;
use super::shared::{account_lookup, args};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{Account, Recorded};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// Number of rows read from the store per query.
const PAGE: usize = 200;

/// The commands of `meerkatctl upload`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum UploadCommand {
    /// Write, read and delete a test file in the upload storage, and report the timings
    Test {},
    /// List the uploaded files of one account or of all accounts
    List(UserFilter),
    /// Delete one file, or all files of an account
    Remove(RemoveFiles),
    /// Show the storage used by one account or by all accounts
    Usage(UserFilter),
}

pub(super) const RULES: &[Rule] = &[
    Rule::admin("upload/test", Read, &[]).ad_hoc(true),
    Rule::manage("upload/list", Read, &[Account("user")]),
    Rule::manage(
        "upload/remove",
        Change,
        &[Account("user"), Recorded("name")],
    ),
    Rule::manage("upload/usage", Read, &[Account("user")]).on_site(),
];

/// Arguments of `list` and `usage`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct UserFilter {
    /// The account's JID
    #[arg(long, value_name = "JID")]
    pub user: Option<String>,
}

/// Arguments of `remove`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[group(required = true, multiple = true)]
pub struct RemoveFiles {
    /// The file's name as shown by `upload list`: the part of its URL after /upload/
    #[arg(long, value_name = "NAME")]
    pub name: Option<String>,
    /// The account's JID. Without a name, all its files are deleted
    #[arg(long, value_name = "JID")]
    pub user: Option<String>,
}

/// An entry of `upload list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct UploadEntry {
    name: String,
    /// `None` if the account was deleted.
    user: Option<String>,
    file: String,
    /// In bytes.
    size: u64,
    content_type: Option<String>,
    created: String,
    expires: Option<String>,
    /// False while the slot is reserved but the file has not been uploaded.
    stored: bool,
    url: Option<String>,
}

impl fmt::Display for UploadEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let user = self.user.as_deref().unwrap_or("account deleted");
        write!(
            f,
            "{}  {user}, {:?}, {} bytes",
            self.name, self.file, self.size
        )?;
        if let Some(content_type) = &self.content_type {
            write!(f, ", {content_type}")?;
        }
        write!(f, ", created {}", self.created)?;
        if let Some(expires) = &self.expires {
            write!(f, ", expires {expires}")?;
        }
        if !self.stored {
            f.write_str(", not uploaded yet")?;
        }
        Ok(())
    }
}

/// The result of `upload usage`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct UsageResult {
    files: u64,
    bytes: u64,
}

impl fmt::Display for UsageResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} files, {} bytes", self.files, self.bytes)
    }
}

/// The result of `upload remove`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RemoveResult {
    removed: u64,
    message: String,
}

display_fields!(RemoveResult: message);

/// The result of `upload test`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct UploadTestResult {
    /// The storage location that was tested.
    place: String,
    /// Duration of the write, in milliseconds. `get` is the duration of the read.
    put: f64,
    get: f64,
    message: String,
}

display_fields!(UploadTestResult: message);

impl UploadCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Test {} => to.single(test),
            Self::List(UserFilter { user }) => to.list(|admin, items| list(admin, user, items)),
            Self::Remove(arguments) => to.single(|admin| remove(admin, arguments)),
            Self::Usage(UserFilter { user }) => to.single(|admin| usage(admin, user)),
        }
    }
}

async fn test(admin: &Admin) -> Result<UploadTestResult, Refusal> {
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
    Ok(UploadTestResult {
        place,
        put,
        get,
        message,
    })
}

async fn list(
    admin: &Admin,
    user: Option<String>,
    mut items: ItemSender<'_, UploadEntry>,
) -> Result<(), Refusal> {
    let store = admin.node.router.store();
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
            items.send(describe(admin, file, &names)).await?;
        }
        match page.last() {
            Some(last) if page.len() == PAGE => after = last.name.clone(),
            _ => return Ok(()),
        }
    }
}

async fn addresses(admin: &Admin) -> Result<HashMap<AccountNumber, BareJid>, Refusal> {
    let mut addresses = HashMap::new();
    for host in &admin.node.config().general.hosts {
        // The files of `httpUpload getUrl` belong to the domain.
        let owner = admin.node.uploads.find_domain_owner(host).await?;
        addresses.extend(owner.map(|owner| (owner, host.jid().bare())));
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

async fn remove(admin: &Admin, arguments: RemoveFiles) -> Result<RemoveResult, Refusal> {
    match (arguments.name, arguments.user) {
        (Some(name), user) => remove_one(admin, &name, user).await,
        (None, Some(user)) => remove_all(admin, &user).await,
        (None, None) => Err(Refusal::new(
            Code::BadRequest,
            "a file name or an account is required",
        )),
    }
}

async fn remove_one(
    admin: &Admin,
    name: &str,
    user: Option<String>,
) -> Result<RemoveResult, Refusal> {
    // Accept a URL path too: its first segment is the name.
    let name = name.split('/').next().unwrap_or_default();
    // A caller that is limited to domains names the owner, whose domain is checked.
    if let Some((number, jid)) = owner(admin, user).await? {
        let file = admin.node.router.store().file(name).await?;
        if file.and_then(|file| file.owner) != Some(number) {
            let why = format!("{jid} has no file {name}");
            return Err(Refusal::new(Code::NotFound, why));
        }
    }
    if admin.node.uploads.remove_file(name).await? {
        Ok(RemoveResult {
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

async fn remove_all(admin: &Admin, user: &str) -> Result<RemoveResult, Refusal> {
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
            .store()
            .files(Some(number), "", PAGE)
            .await?;
        for file in &page {
            removed += u64::from(admin.node.uploads.remove_file(&file.name).await?);
        }
        if page.len() < PAGE {
            return Ok(RemoveResult {
                removed,
                message: format!("{removed} files of {jid} were removed"),
            });
        }
    }
}

async fn usage(admin: &Admin, user: Option<String>) -> Result<UsageResult, Refusal> {
    let owner = owner(admin, user).await?.map(|owner| owner.0);
    let usage = admin.node.router.store().file_usage(owner).await?;
    Ok(UsageResult {
        files: usage.count,
        bytes: usage.bytes,
    })
}

async fn owner(
    admin: &Admin,
    user: Option<String>,
) -> Result<Option<(AccountNumber, BareJid)>, Refusal> {
    let Some(user) = user else { return Ok(None) };
    let jid = args::account(&user)?;
    let account = account_lookup::find(admin, &jid).await?;
    let account = account.ok_or_else(|| Refusal::from(AccountError::Missing(jid)))?;
    Ok(Some((account.number, account.jid)))
}

//! `meerkatctl httpUpload ...`: slots of HTTP File Upload (XEP-0363) for a backend's own files.

use std::fmt;

use meerkat_services::uploads::{SlotError, SlotLimits, SlotRequest};
use serde::{Deserialize, Serialize};

use super::shared::account_data::{disabled, hosted_account};
use super::shared::args;
use crate::rule::Effect::Change;
use crate::rule::Rule;
use crate::rule::Target::Scope;
use crate::{Admin, Code, Dispatcher, Refusal, SecretField};

/// One week, the longest validity of a presigned S3 URL.
pub const MAX_TIMEOUT_SECONDS: u32 = 7 * 86_400;

/// The commands of `meerkatctl httpUpload`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum HttpUploadCommand {
    /// Reserve a slot for a file of the domain, and print its upload and download URLs
    ///
    /// Send the file to `putUrl` with PUT and the listed `headers` within the timeout, which is at
    /// most a week. Anyone who knows `getUrl` can then download it. The size limit and the expiry
    /// of modules.upload apply. Instead of a user's quota, a domain can reserve 1,000,000 slots a
    /// day.
    ///
    /// `upload list` shows the domain as the file's user, and `domain remove` deletes the file. An
    /// invalid `contentType` is treated as omitted, and a `filename` with a slash is an error.
    GetUrl(GetUrl),
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("httpUpload/getUrl", Change, &[Scope("domain")])
        .for_user_as_client()
        .ad_hoc(false),
];

/// Arguments of `getUrl`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct GetUrl {
    /// A domain that this server hosts [default: the only domain]
    #[arg(long, default_value = args::ONLY_DOMAIN, hide_default_value = true)]
    pub domain: String,
    /// The file's name in the URLs
    #[arg(long, value_name = "NAME")]
    pub filename: String,
    /// The exact size of the file in bytes, or with a unit, such as 2MiB
    #[arg(long, value_name = "BYTES", value_parser = args::size)]
    pub size: u64,
    /// The media type, which the upload must then have too
    #[arg(long = "contentType", value_name = "TYPE")]
    pub content_type: Option<String>,
    /// The time within which the upload must start; modules.upload.slot_seconds if omitted
    #[arg(long, value_name = "SECONDS")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_TIMEOUT_SECONDS)))]
    pub timeout: Option<u32>,
}

/// The URLs of an upload slot.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct FileUrls {
    put_url: SecretField,
    get_url: String,
    /// The headers that the PUT request must have.
    headers: SecretField<Vec<UploadHeader>>,
}

/// An HTTP header.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct UploadHeader {
    name: String,
    value: String,
}

impl fmt::Display for FileUrls {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PUT  {}\nGET  {}", self.put_url, self.get_url)
    }
}

impl HttpUploadCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::GetUrl(arguments) => to.single(|admin| grant(admin, arguments)),
        }
    }
}

async fn grant(admin: &Admin, arguments: GetUrl) -> Result<FileUrls, Refusal> {
    let node = &admin.node;
    if !node
        .router
        .modules()
        .services
        .contains_key(&meerkat_config::HostedService::Upload)
    {
        return Err(disabled("modules.upload.enabled and an HTTP listener"));
    }
    let domain = args::served_domain(admin, &arguments.domain)?;
    let media_type = arguments.content_type.filter(|text| !text.is_empty());
    let request = SlotRequest {
        file_name: arguments.filename,
        size: arguments.size,
        media_type: media_type.clone(),
        until: None,
    };
    let default_seconds = node.config().modules.upload.slot_seconds;
    let seconds = arguments.timeout.unwrap_or(default_seconds);
    let uploads = &node.uploads;
    let slot = match &admin.user {
        // The file belongs to the account, and has the limits of a slot that its client requests.
        Some(user) => {
            let owner = hosted_account(admin, user.as_str()).await?.number;
            let limits = SlotLimits {
                slot_seconds: seconds.min(default_seconds),
                ..SlotLimits::of(&node.config().modules.upload)
            };
            uploads.grant(owner, user.domain(), request, limits).await
        }
        None => {
            uploads
                .grant_to_domain(&domain, request, seconds, &node.router)
                .await
        }
    };
    let slot = slot.map_err(refusal)?;
    let content_type = media_type.map(|value| UploadHeader {
        name: "Content-Type".to_owned(),
        value,
    });
    Ok(FileUrls {
        put_url: SecretField(slot.put),
        get_url: slot.get,
        headers: SecretField(content_type.into_iter().collect()),
    })
}

fn refusal(error: SlotError) -> Refusal {
    match error {
        SlotError::TooLarge { max_bytes } => Refusal::new(
            Code::Limit,
            format!("the size must be at most {max_bytes} bytes (modules.upload.max_file_bytes)"),
        ),
        SlotError::BadFileName => Refusal::new(
            Code::BadRequest,
            "the filename must have 1 to 255 bytes, and no path or invisible characters",
        ),
        SlotError::BadMediaType => {
            Refusal::new(Code::BadRequest, "contentType is not a valid media type")
        }
        SlotError::Quota { .. } => {
            Refusal::new(Code::Busy, "the daily upload quota has been reached")
        }
        SlotError::Total => Refusal::new(
            Code::Limit,
            "the file would exceed the total size of all uploads (modules.upload.total_bytes)",
        ),
        SlotError::Store(error) => error.into(),
    }
}

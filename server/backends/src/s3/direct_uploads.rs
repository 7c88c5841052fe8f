//! Direct client access to S3: presigned URLs, and the objects uploaded through them.

use std::time::Duration;

use aws_sdk_s3::presigning::PresigningConfig;
use aws_sdk_s3::types::MetadataDirective;
use meerkat_base::percent;
use meerkat_storage::*;
use tokio::time::Instant;

use super::{DownloadMode, S3, UploadMode, health};

const INCOMING: &str = "incoming/";
/// The timeout of a copy within S3, as a multiple of the normal request timeout.
const COPY_WAITS: u32 = 6;

impl S3 {
    fn incoming(&self, file: &BlobName) -> String {
        format!("{}{INCOMING}{}", self.options.prefix, file.file())
    }

    async fn signed_for(&self, valid: Duration) -> Result<PresigningConfig, StoreError> {
        let valid = self
            .keys
            .url_lifetime(valid, self.options.wait.min(health::PROBE_TIMEOUT))
            .await;
        let valid = valid.map_err(|error| self.context.unsigned("sign", &error).error)?;
        let config = PresigningConfig::builder().start_time((self.options.clock)());
        let config = config.expires_in(valid.max(Duration::from_secs(1))).build();
        config.map_err(|error| {
            StoreError::Unavailable(format!("failed to presign an S3 URL: {error}"))
        })
    }

    /// Returns the URL of an object in a publicly readable bucket.
    fn public_url(&self, base: Option<&str>, name: &BlobName) -> Result<String, StoreError> {
        // The name's digits need no escaping, but the prefix may.
        let key: Vec<String> = self.key(name).split('/').map(percent::encode).collect();
        let key = key.join("/");
        if let Some(base) = base {
            return Ok(format!("{base}/{key}"));
        }
        let bucket = &self.options.bucket;
        let region = &self.options.region;
        let amazon = format!("https://s3.{region}.amazonaws.com");
        let endpoint = self
            .options
            .client_endpoint
            .as_ref()
            .or(self.options.endpoint.as_ref())
            .unwrap_or(&amazon);
        match endpoint.split_once("://") {
            _ if self.options.path_style => Ok(format!("{endpoint}/{bucket}/{key}")),
            Some((scheme, host)) => Ok(format!("{scheme}://{bucket}.{host}/{key}")),
            None => Err(StoreError::Unavailable(format!(
                "{endpoint} is not a URL (storage.s3.endpoint)"
            ))),
        }
    }
}

impl DirectUploads for S3 {
    fn put_url<'a>(
        &'a self,
        file: &'a BlobName,
        size: u64,
        media_type: Option<&'a str>,
        valid: Duration,
    ) -> StoreFut<'a, Option<String>> {
        Box::pin(async move {
            if self.options.put != UploadMode::Direct {
                return Ok(None);
            }
            // Both are signed headers, so S3 rejects any other length, and any other type if one is
            // given.
            let put = self
                .signer
                .put_object()
                .bucket(&self.options.bucket)
                .key(self.incoming(file));
            let put = put
                .content_length(size as i64)
                .set_content_type(media_type.map(str::to_owned));
            let signed = put.presigned(self.signed_for(valid).await?).await;
            let signed = signed.map_err(|error| self.context.failure("sign", &error).error)?;
            Ok(Some(signed.uri().to_owned()))
        })
    }

    fn read_url<'a>(
        &'a self,
        name: &'a BlobName,
        shown: &'a BlobHeaders,
        valid: Duration,
    ) -> StoreFut<'a, Option<String>> {
        Box::pin(async move {
            match &self.options.read {
                DownloadMode::Through => Ok(None),
                DownloadMode::Public(base) => self.public_url(base.as_deref(), name).map(Some),
                DownloadMode::Signed => {
                    let get = self
                        .signer
                        .get_object()
                        .bucket(&self.options.bucket)
                        .key(self.key(name));
                    let media_type = shown
                        .media_type
                        .as_deref()
                        .unwrap_or("application/octet-stream");
                    let get = get.response_content_type(media_type);
                    let get = get.response_content_disposition(&shown.disposition);
                    let signed = get.presigned(self.signed_for(valid).await?).await;
                    let signed =
                        signed.map_err(|error| self.context.failure("sign", &error).error)?;
                    Ok(Some(signed.uri().to_owned()))
                }
            }
        })
    }

    fn pending_uploads<'a>(
        &'a self,
        from: Option<String>,
        limit: usize,
    ) -> StoreFut<'a, PendingUploadPage> {
        Box::pin(async move {
            if self.options.put != UploadMode::Direct {
                return Ok(PendingUploadPage::default());
            }
            let beginning = format!("{}{INCOMING}", self.options.prefix);
            let limit = i32::try_from(limit).unwrap_or(super::PAGE).min(super::PAGE);
            let (keys, next) = self.keys(&beginning, from, limit).await?;
            let names = keys.iter().filter_map(|key| key.strip_prefix(&beginning));
            Ok(PendingUploadPage {
                files: names.filter_map(BlobName::parse).collect(),
                next,
            })
        })
    }

    fn pending_upload<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, Option<PendingUpload>> {
        Box::pin(async move {
            if self.options.put != UploadMode::Direct {
                return Ok(None);
            }
            let head = self
                .client
                .head_object()
                .bucket(&self.options.bucket)
                .key(self.incoming(file));
            match self.request(Operation::S3Head, Box::pin(head.send())).await {
                Ok(found) => Ok(Some(PendingUpload {
                    file: file.clone(),
                    size: found
                        .content_length
                        .and_then(|size| size.try_into().ok())
                        .unwrap_or_default(),
                    media_type: found.content_type,
                    version: found.e_tag.unwrap_or_default(),
                })),
                Err(failure) if failure.is_missing() => Ok(None),
                Err(failure) => Err(failure.error),
            }
        })
    }

    fn finalize<'a>(
        &'a self,
        arrival: &'a PendingUpload,
        blob: &'a BlobName,
        shown: &'a BlobHeaders,
    ) -> StoreFut<'a, bool> {
        Box::pin(async move {
            let bucket = &self.options.bucket;
            let from: Vec<String> = self
                .incoming(&arrival.file)
                .split('/')
                .map(percent::encode)
                .collect();
            let copy = self.client.copy_object().bucket(bucket).key(self.key(blob));
            let copy = copy
                .copy_source(format!("{bucket}/{}", from.join("/")))
                .copy_source_if_match(&arrival.version)
                .metadata_directive(MetadataDirective::Replace)
                .set_content_type(shown.media_type.clone())
                .content_disposition(&shown.disposition);
            let wait = self.options.wait * COPY_WAITS;
            let begun = Instant::now();
            match self
                .request_with_timeout(wait, Operation::S3Copy, begun, Box::pin(copy.send()))
                .await
            {
                Ok(_) => Ok(true),
                Err(failure) if failure.is_missing() || failure.is_changed() => Ok(false),
                Err(failure) => Err(failure.error),
            }
        })
    }

    fn discard<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, ()> {
        Box::pin(async move {
            match self.options.put {
                UploadMode::Through => Ok(()),
                UploadMode::Direct => self.delete(&self.incoming(file)).await,
            }
        })
    }
}

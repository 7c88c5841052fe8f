//! The blob store for Amazon S3 and compatible services.
//!
//! ```text
//! PREFIX NAME.ATTEMPT       always complete: an object is visible only once fully uploaded
//! PREFIX incoming/NAME      uploaded directly by a client; copied to the form above when accepted
//! ```
//!
//! Every wait for S3 is limited by `storage.s3.wait_seconds`.
//!
//! Because of the copy, a second PUT to a used slot succeeds at S3, but does not change the file
//! that is served.

mod bucket;
mod connection;
mod credentials;
mod direct_uploads;
mod failure;
mod health;
mod options;
mod request_body;

use std::ops::Range;
use std::time::Duration;

use aws_sdk_s3::Client;
use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_s3::operation::delete_object::builders::DeleteObjectFluentBuilder;
use aws_sdk_s3::primitives::{ByteStream, SdkBody};
use futures_util::stream;
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_storage::*;
use tokio::runtime::Handle;
use tokio::time::{Instant, timeout, timeout_at};

use credentials::Keys;
use failure::{ErrorContext, RequestFailure};
use health::HealthCache;
pub use options::{AccessKey, DownloadMode, Options, UploadMode};

/// The delays, in seconds, before each attempt to delete the remains of a failed or cancelled
/// upload.
const REMOVED_AFTER: [u64; 4] = [1, 4, 15, 60];
/// The maximum page size of a listing in S3.
const PAGE: i32 = 1_000;

/// A blob store backed by one S3 bucket.
pub struct S3 {
    options: Options,
    context: ErrorContext,
    keys: Keys,
    client: Client,
    /// Presigns URLs for clients. It sends no requests.
    signer: Client,
    health: HealthCache,
}

impl S3 {
    /// Creates the client without contacting S3.
    pub fn open(options: Options) -> Result<S3, StoreError> {
        let connector = connection::connector(&options)?;
        let keys = Keys::new(&options, &connector);
        let named = ErrorContext::new(&options, keys.chain().cloned());
        let client = connection::client(
            &options,
            &keys,
            options.endpoint.as_deref(),
            connector.clone(),
        );
        let seen = options
            .client_endpoint
            .as_deref()
            .or(options.endpoint.as_deref());
        let signer = connection::client(&options, &keys, seen, connector);
        Ok(S3 {
            options,
            context: named,
            keys,
            client,
            signer,
            health: HealthCache::default(),
        })
    }

    /// Reports the source of the credentials, unless they are configured. `url_lifetime` is the
    /// desired lifetime of presigned URLs.
    pub async fn check_credentials(&self, url_lifetime: Duration) -> Option<Finding> {
        self.keys.examine(url_lifetime, self.options.wait).await
    }

    fn key(&self, name: &BlobName) -> String {
        format!("{}{name}", self.options.prefix)
    }

    /// Sends one request with the default timeout.
    async fn request<T, E: ProvideErrorMetadata + std::error::Error + 'static>(
        &self,
        operation: Operation,
        sent: impl Future<Output = Result<T, SdkError<E>>>,
    ) -> Result<T, RequestFailure> {
        self.request_with_timeout(self.options.wait, operation, Instant::now(), sent)
            .await
    }

    /// Awaits a request for up to `wait`. `begun` is its start time for the metrics, since it may
    /// already be in flight.
    async fn request_with_timeout<T, E: ProvideErrorMetadata + std::error::Error + 'static>(
        &self,
        wait: Duration,
        operation: Operation,
        begun: Instant,
        sent: impl Future<Output = Result<T, SdkError<E>>>,
    ) -> Result<T, RequestFailure> {
        let deadline = Instant::now() + wait;
        // Leave half of the time for the request, in case the refresh times out and the old
        // credentials are used.
        self.until_signable(operation, begun, wait / 2).await?;
        let answer = match timeout_at(deadline, sent).await {
            Ok(answer) => answer.map_err(|error| self.context.failure(operation.as_str(), &error)),
            Err(_) => Err(self.context.timed_out(operation.as_str(), wait)),
        };
        self.record_outcome(operation, begun, answer.as_ref().err());
        answer
    }

    async fn until_signable(
        &self,
        operation: Operation,
        begun: Instant,
        wait: Duration,
    ) -> Result<(), RequestFailure> {
        let Err(error) = self.keys.until_ready(wait).await else {
            return Ok(());
        };
        let failure = self.context.unsigned(operation.as_str(), &error);
        self.record_outcome(operation, begun, Some(&failure));
        Err(failure)
    }

    fn record_outcome(
        &self,
        operation: Operation,
        begun: Instant,
        failure: Option<&RequestFailure>,
    ) {
        self.health.record(failure);
        // A missing object does not count as a failure.
        let well = failure.is_none_or(RequestFailure::is_missing);
        self.options
            .watch
            .operation_finished(operation, begun.elapsed(), well);
    }

    async fn receive(
        &self,
        name: &BlobName,
        size: u64,
        shown: &BlobHeaders,
        content: Content,
    ) -> Result<(), PutError> {
        let begun = Instant::now();
        let signable = self
            .until_signable(Operation::S3Put, begun, self.options.wait)
            .await;
        signable.map_err(|failure| PutError::Store(failure.error))?;
        let (pump, body) = request_body::channel(content, size, self.options.wait);
        let put = self
            .client
            .put_object()
            .bucket(&self.options.bucket)
            .key(self.key(name));
        let put = put
            .content_length(size as i64)
            .set_content_type(shown.media_type.clone());
        let put = put.content_disposition(&shown.disposition);
        let put = put.body(ByteStream::new(SdkBody::from_body_1_x(body)));
        let mut sent = Box::pin(put.send());
        // Run both concurrently, so that the body is sent as it arrives.
        let (pumped, early) = tokio::select! {
            pumped = pump.run() => (pumped, None),
            answer = &mut sent => (request_body::PumpOutcome::Refused, Some(answer)),
        };
        match pumped {
            request_body::PumpOutcome::Complete | request_body::PumpOutcome::Refused => {}
            // The request is dropped with its connection, and S3 discards it.
            request_body::PumpOutcome::Broken(why) => return Err(PutError::Incomplete(why)),
            request_body::PumpOutcome::Stalled => {
                let failure = self.context.timed_out("put", self.options.wait);
                self.record_outcome(Operation::S3Put, begun, Some(&failure));
                return Err(PutError::Store(failure.error));
            }
        }
        let answer = match early {
            Some(answer) => {
                self.request_with_timeout(
                    self.options.wait,
                    Operation::S3Put,
                    begun,
                    std::future::ready(answer),
                )
                .await
            }
            None => {
                self.request_with_timeout(self.options.wait, Operation::S3Put, begun, sent)
                    .await
            }
        };
        answer
            .map(drop)
            .map_err(|failure| PutError::Store(failure.error))
    }

    async fn content(
        &self,
        name: &BlobName,
        range: Range<u64>,
    ) -> Result<Option<Content>, StoreError> {
        if range.is_empty() {
            return Ok(Some(Box::pin(stream::empty())));
        }
        let part = format!("bytes={}-{}", range.start, range.end - 1);
        let get = self
            .client
            .get_object()
            .bucket(&self.options.bucket)
            .key(self.key(name))
            .range(part);
        let object = match self.request(Operation::S3Get, Box::pin(get.send())).await {
            Ok(object) => object,
            Err(failure) if failure.is_missing() => return Ok(None),
            Err(failure) => return Err(failure.error),
        };
        let left = range.end - range.start;
        let wait = self.options.wait;
        let parts = stream::try_unfold((object.body, left), move |(mut body, left)| async move {
            if left == 0 {
                return Ok(None);
            }
            let part = timeout(wait, body.next())
                .await
                .map_err(|_| std::io::ErrorKind::TimedOut)?;
            let part = part
                .ok_or(std::io::ErrorKind::UnexpectedEof)?
                .map_err(std::io::Error::other)?;
            let left = left
                .checked_sub(part.len() as u64)
                .ok_or(std::io::ErrorKind::InvalidData)?;
            Ok::<_, std::io::Error>(Some((part, (body, left))))
        });
        Ok(Some(Box::pin(parts)))
    }

    async fn delete(&self, key: &str) -> Result<(), StoreError> {
        let delete = self
            .client
            .delete_object()
            .bucket(&self.options.bucket)
            .key(key);
        match self
            .request(Operation::S3Delete, Box::pin(delete.send()))
            .await
        {
            Err(failure) if !failure.is_missing() => Err(failure.error),
            _ => Ok(()),
        }
    }

    /// Returns a guard that deletes the object under `key` unless it is disarmed.
    fn delete_on_drop(&self, key: String) -> DeleteOnDrop {
        let delete = self
            .client
            .delete_object()
            .bucket(&self.options.bucket)
            .key(key);
        DeleteOnDrop {
            delete: Some(delete),
            wait: self.options.wait,
        }
    }

    /// Lists one page of keys with the given prefix, and returns the continuation token of the next
    /// page. The page's length does not indicate the end: "The response might contain fewer keys
    /// but will never contain more" (ListObjectsV2).
    async fn keys(
        &self,
        beginning: &str,
        from: Option<String>,
        limit: i32,
    ) -> Result<(Vec<String>, Option<String>), StoreError> {
        let list = self
            .client
            .list_objects_v2()
            .bucket(&self.options.bucket)
            .prefix(beginning);
        let list = list.set_continuation_token(from).max_keys(limit);
        let listed = self
            .request(Operation::S3List, Box::pin(list.send()))
            .await
            .map_err(|failure| failure.error)?;
        let next = listed
            .next_continuation_token
            .filter(|_| listed.is_truncated == Some(true));
        let objects = listed.contents.unwrap_or_default();
        Ok((
            objects
                .into_iter()
                .filter_map(|object| object.key)
                .collect(),
            next,
        ))
    }
}

/// A guard that deletes a partial upload. Amazon discards a request with a truncated body, but
/// other services keep the object, under a name that is never served. It is deleted shortly after
/// the guard is dropped, or otherwise with the file's row.
struct DeleteOnDrop {
    delete: Option<DeleteObjectFluentBuilder>,
    wait: Duration,
}

impl DeleteOnDrop {
    fn disarm(mut self) {
        self.delete = None;
    }
}

impl Drop for DeleteOnDrop {
    fn drop(&mut self) {
        // No request can be sent once the runtime has stopped.
        let (Some(delete), Ok(runtime)) = (self.delete.take(), Handle::try_current()) else {
            return;
        };
        let wait = self.wait;
        Task::isolated("S3 deletion").spawn_on(&runtime, async move {
            for seconds in REMOVED_AFTER {
                tokio::time::sleep(Duration::from_secs(seconds)).await;
                if timeout(wait, delete.clone().send())
                    .await
                    .is_ok_and(|deleted| deleted.is_ok())
                {
                    return;
                }
            }
        });
    }
}

impl BlobStore for S3 {
    fn kind(&self) -> BlobKind {
        BlobKind::S3
    }

    fn location(&self) -> String {
        self.context.to_string()
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(self.health.or_probe(|| async {
            let list = self.client.list_objects_v2().bucket(&self.options.bucket);
            let list = list.prefix(&self.options.prefix).max_keys(1);
            let wait = self.options.wait.min(health::PROBE_TIMEOUT);
            let begun = Instant::now();
            let listed = self
                .request_with_timeout(wait, Operation::S3List, begun, Box::pin(list.send()))
                .await;
            listed.map(drop).map_err(|failure| failure.error)
        }))
    }

    fn put<'a>(
        &'a self,
        name: &'a BlobName,
        size: u64,
        shown: &'a BlobHeaders,
        content: Content,
    ) -> Fut<'a, Result<(), PutError>> {
        Box::pin(async move {
            let unwanted = self.delete_on_drop(self.key(name));
            let put = self.receive(name, size, shown, content).await;
            if put.is_ok() {
                unwanted.disarm();
            }
            put
        })
    }

    fn read<'a>(&'a self, name: &'a BlobName, range: Range<u64>) -> StoreFut<'a, Option<Content>> {
        Box::pin(self.content(name, range))
    }

    fn remove<'a>(&'a self, name: &'a BlobName) -> StoreFut<'a, ()> {
        Box::pin(async move { self.delete(&self.key(name)).await })
    }

    fn clear<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, ()> {
        Box::pin(async move {
            self.discard(file).await?;
            let beginning = format!("{}{}", self.options.prefix, file.file());
            let mut from = None;
            loop {
                let (keys, next) = self.keys(&beginning, from, PAGE).await?;
                for key in &keys {
                    self.delete(key).await?;
                }
                from = next;
                if from.is_none() {
                    return Ok(());
                }
            }
        })
    }

    /// Does nothing, because `DeleteOnDrop` deletes the remains of interrupted uploads.
    fn remove_partial<'a>(&'a self, _: Duration) -> StoreFut<'a, u64> {
        Box::pin(std::future::ready(Ok(0)))
    }

    fn diagnose<'a>(&'a self) -> Fut<'a, Vec<Finding>> {
        Box::pin(self.check_bucket())
    }

    fn direct_uploads(&self) -> Option<&dyn DirectUploads> {
        let is_used =
            self.options.put == UploadMode::Direct || self.options.read != DownloadMode::Through;
        is_used.then_some(self as &dyn DirectUploads)
    }
}

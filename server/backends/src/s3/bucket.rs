//! Doctor checks for bucket settings that retain deleted objects.

use aws_sdk_s3::error::SdkError;
use aws_sdk_s3::types::{
    BucketVersioningStatus, ExpirationStatus, LifecycleRule, ObjectLockEnabled,
};
use meerkat_base::finding::Finding;
use tokio::time::timeout;

use super::S3;

const CHECK: &str = "s3";

impl S3 {
    /// Checks Object Lock and versioning. Skips settings that the credentials may not read or the
    /// server does not support.
    pub(super) async fn check_bucket(&self) -> Vec<Finding> {
        let bucket = &self.options.bucket;
        let lock = self.response_or_none(Box::pin(
            self.client
                .get_object_lock_configuration()
                .bucket(bucket)
                .send(),
        ));
        let versions = self.response_or_none(Box::pin(
            self.client.get_bucket_versioning().bucket(bucket).send(),
        ));
        let rules = self.response_or_none(Box::pin(
            self.client
                .get_bucket_lifecycle_configuration()
                .bucket(bucket)
                .send(),
        ));
        let (lock, versions, rules) = tokio::join!(lock, versions, rules);
        let mut findings = Vec::new();
        let lock = lock.and_then(|lock| lock.object_lock_configuration);
        if lock.is_some_and(|lock| lock.object_lock_enabled == Some(ObjectLockEnabled::Enabled)) {
            findings.push(Finding::warning(
                CHECK,
                format!(
                    "{} has Object Lock: deleted objects may be retained, and uploads may be rejected",
                    self.context
                ),
                "use a bucket without it (storage.s3.bucket)",
            ));
        }
        let has_versions = versions
            .is_some_and(|versions| versions.status == Some(BucketVersioningStatus::Enabled));
        if has_versions
            && !rules
                .and_then(|rules| rules.rules)
                .is_some_and(|rules| rules.iter().any(expires))
        {
            findings.push(Finding::warning(
                CHECK,
                format!(
                    "{} has versioning enabled: it keeps every deleted file",
                    self.context
                ),
                "add a lifecycle rule that expires noncurrent versions and delete markers",
            ));
        }
        findings
    }

    async fn response_or_none<T, E>(
        &self,
        sent: impl Future<Output = Result<T, SdkError<E>>>,
    ) -> Option<T> {
        timeout(self.options.wait, sent).await.ok()?.ok()
    }
}

fn expires(rule: &LifecycleRule) -> bool {
    rule.status == ExpirationStatus::Enabled && rule.noncurrent_version_expiration.is_some()
}

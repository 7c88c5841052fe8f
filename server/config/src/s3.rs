//! `[storage.s3]`.

use std::path::PathBuf;

use crate::values::{Secret, Uri};
use crate::words;

settings! {
    /// A bucket on Amazon S3 or a compatible service. `modules.upload.store = "s3"` uses it for
    /// uploads, and `modules.mam.cold.store = "s3"` for the cold archive. Existing objects are
    /// served even without these settings.
    pub struct S3 {
        /// The URL of the S3 service. Default: Amazon's endpoint for the region.
        restart endpoint: Option<Uri> = None, like "\"https://s3.example.com\"";
        /// The URL at which clients reach the service, for `put = "direct"` and `get = "redirect"`.
        /// Default: `endpoint`.
        restart client_endpoint: Option<Uri> = None, like "\"https://s3.example.com\"";
        /// The name of the bucket. It must already exist.
        restart bucket: Option<String> = None, like "\"meerkat\"";
        /// The region for request signatures. Default: "us-east-1"; if `access_key` is unset,
        /// `AWS_REGION` or the region of the AWS profile takes precedence.
        restart region: Option<String> = None, like "\"us-east-1\"";
        /// The access key ID. It needs the permissions PutObject, GetObject, DeleteObject and
        /// ListBucket. Default: the AWS credential chain (environment, profile, web identity,
        /// container credentials, EC2 instance role).
        restart access_key: Option<String> = None, like "\"AKIA...\"";
        /// The secret access key.
        restart secret_key: Option<Secret> = None, like "\"...\"";
        /// Use path-style URLs (`https://HOST/BUCKET/KEY`) instead of virtual-hosted URLs
        /// (`https://BUCKET.HOST/KEY`).
        restart path_style: bool = true;
        /// The prefix of the object keys of uploads.
        restart prefix: String = "uploads/".to_owned();
        /// A PEM file with CA certificates to trust in addition to the system's.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/tls/s3-ca.pem\"";
        /// The upload path: "through" the server, which responds with 201, or "direct" to a
        /// presigned S3 URL, which responds with 200.
        restart put: S3Put = S3Put::Through;
        /// The download path: "through" the server, "redirect" to a short-lived presigned S3 URL,
        /// or "public" to redirect to the URL of a publicly readable bucket.
        restart get: S3Get = S3Get::Through;
        /// The base of public URLs, to which the object key is appended. Default: the bucket's URL.
        restart public_url: Option<Uri> = None, like "\"https://cdn.example.com\"";
        /// The timeout for a response from S3, and for each read or write during a transfer.
        restart wait_seconds: u32 = 10, in 1..=300;
    }
}

impl S3 {
    /// Returns the access key and its secret, if both are set. An empty value counts as unset.
    pub fn key_pair(&self) -> Option<(&str, &str)> {
        let keys = self
            .access_key
            .as_deref()
            .zip(self.secret_key.as_ref().map(Secret::reveal));
        keys.filter(|(access_key, secret_key)| !access_key.is_empty() && !secret_key.is_empty())
    }
}

words! {
    /// The path by which clients upload files to the bucket.
    pub enum S3Put {
        Through = "through",
        Direct = "direct",
    }
}

words! {
    /// The path by which clients download files from the bucket.
    pub enum S3Get {
        Through = "through",
        Redirect = "redirect",
        Public = "public",
    }
}

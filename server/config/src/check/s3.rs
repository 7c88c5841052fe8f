//! Validation of `storage.s3`, and of the upload and cold archive settings that depend on it.

use super::{Check, is_base_url};
use crate::error::ConfigErrorKind;
use crate::{ColdStore, Config, HttpTls, S3Get, S3Put, Secret, UploadStore};

/// The largest object that Amazon S3 can store or copy in one request.
const S3_OBJECT_BYTES: u64 = 5 << 30;

impl Check<'_> {
    pub(super) fn s3(&mut self, config: &Config) {
        let s3 = &config.storage.s3;
        let upload = &config.modules.upload;
        let cold = &config.modules.mam.cold;
        let has_uploads = upload.store == UploadStore::S3;
        let is_used = has_uploads || cold.store == Some(ColdStore::S3);
        if !is_used && s3.bucket.is_none() {
            return;
        }
        if !cfg!(feature = "s3") {
            let key = match (has_uploads, is_used) {
                (true, _) => "modules.upload.store",
                (false, true) => "modules.mam.cold.store",
                (false, false) => "storage.s3",
            };
            self.report(key.into(), ConfigErrorKind::NotCompiled { feature: "s3" });
        }
        let by = match (has_uploads, is_used) {
            (true, _) => "modules.upload.store = \"s3\"",
            (false, true) => "modules.mam.cold.store = \"s3\"",
            (false, false) => "storage.s3.bucket",
        };
        let is_set = |value: Option<&str>| value.is_some_and(|value| !value.is_empty());
        if !is_set(s3.bucket.as_deref()) {
            self.report(
                "storage.s3.bucket".into(),
                ConfigErrorKind::RequiredBy { by },
            );
        }
        let access_key = "storage.s3.access_key";
        let secret_key = "storage.s3.secret_key";
        match (
            is_set(s3.access_key.as_deref()),
            is_set(s3.secret_key.as_ref().map(Secret::reveal)),
        ) {
            (true, false) => self.report(
                secret_key.into(),
                ConfigErrorKind::RequiredBy { by: access_key },
            ),
            (false, true) => self.report(
                access_key.into(),
                ConfigErrorKind::RequiredBy { by: secret_key },
            ),
            _ => {}
        }
        if has_uploads && upload.max_file_bytes > S3_OBJECT_BYTES {
            let fault = ConfigErrorKind::MoreThan {
                other: "the size limit of one S3 request",
                value: S3_OBJECT_BYTES,
            };
            self.report("modules.upload.max_file_bytes".into(), fault);
        }
        self.s3_urls(config);
    }

    fn s3_urls(&mut self, config: &Config) {
        let s3 = &config.storage.s3;
        for (key, url) in [
            ("storage.s3.endpoint", &s3.endpoint),
            ("storage.s3.client_endpoint", &s3.client_endpoint),
            ("storage.s3.public_url", &s3.public_url),
        ] {
            if let Some(url) = url
                && !is_base_url(url.as_str())
            {
                let wanted = "an http or https URL, such as \"https://s3.example.com\"";
                self.report(key.into(), ConfigErrorKind::Malformed { wanted });
            }
        }
        // XEP-0363 section 4: if the server offers TLS, clients must not be sent to a plaintext
        // URL.
        let tls = config
            .listen
            .http
            .iter()
            .any(|listener| listener.tls == HttpTls::Direct);
        let sent = s3.put == S3Put::Direct || s3.get == S3Get::Redirect;
        let (key, url) = match &s3.client_endpoint {
            Some(url) => ("storage.s3.client_endpoint", Some(url)),
            None => ("storage.s3.endpoint", s3.endpoint.as_ref()),
        };
        if tls && sent && url.is_some_and(|url| url.as_str().starts_with("http://")) {
            let wanted =
                "an https URL, because clients use it and a listener in listen.http has TLS";
            self.report(key.into(), ConfigErrorKind::Malformed { wanted });
        }
    }
}

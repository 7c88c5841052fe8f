//! Validation of `[modules.filter]`.

use hyper::Uri;
use hyper::header::HeaderValue;

use super::Check;
use crate::{Config, ConfigErrorKind, FilterCheck, FilterFormat};

impl Check<'_> {
    pub(super) fn filter(&mut self, config: &Config) {
        let filter = &config.modules.filter;
        let has_other_checks = filter.checks.iter().any(|it| *it != FilterCheck::Message);
        match &filter.url {
            Some(url) if !is_request_url(url.reveal()) => self.malformed(
                "modules.filter.url",
                "an http or https URL without a user, such as \"http://127.0.0.1:8080/filter\"",
            ),
            None if has_other_checks => self.report(
                "modules.filter.url".into(),
                ConfigErrorKind::RequiredBy {
                    by: "modules.filter.checks",
                },
            ),
            _ => {}
        }
        if filter.checks.is_empty() {
            self.report("modules.filter.checks".into(), ConfigErrorKind::Empty);
        }
        if has_other_checks && filter.format == FilterFormat::Mongooseim {
            self.malformed(
                "modules.filter.checks",
                "[\"message\"] with the format \"mongooseim\"",
            );
        }
        if let Some(authorization) = &filter.authorization
            && HeaderValue::from_str(authorization.reveal()).is_err()
        {
            self.malformed(
                "modules.filter.authorization",
                "a header value without line breaks or other control characters",
            );
        }
    }
}

/// Rejects credentials in the URL, because the HTTP client would not send them.
fn is_request_url(url: &str) -> bool {
    url.parse::<Uri>().is_ok_and(|url| {
        matches!(url.scheme_str(), Some("http" | "https"))
            && url
                .authority()
                .is_some_and(|authority| !authority.as_str().contains('@'))
    })
}

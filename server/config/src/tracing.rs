//! `[tracing]`.

use std::path::PathBuf;

use hyper::header::{HeaderName, HeaderValue};

use crate::values::{Secret, Uri};

/// The collector's path for traces (OTLP/HTTP, "Request").
const TRACES_PATH: &str = "/v1/traces";

settings! {
    /// Stanza tracing with OpenTelemetry. See docs/operate/tracing.md.
    pub struct Tracing {
        /// The collector's OTLP/HTTP URL, with or without "/v1/traces". If unset, tracing is
        /// disabled.
        restart endpoint: Option<Uri> = None, like "\"http://127.0.0.1:4318\"";
        /// Trace one in this many stanzas; 0 traces none. Nodes with the same value sample the same
        /// stanzas.
        now sample_one_in: u32 = 1;
        /// The `service.name` of the traces.
        restart service_name: String = "meerkat".to_owned();
        /// Additional HTTP headers for requests to the collector, such as "Authorization=Bearer
        /// TOKEN".
        restart headers: Vec<Secret> = vec![];
        /// The PEM file with the CA certificates to trust for the collector. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/tls/collector-ca.pem\"";
    }
}

impl Tracing {
    /// Returns the URL to which spans are posted, or `None` if `endpoint` is unset or invalid.
    pub fn url(&self) -> Option<hyper::Uri> {
        let base = self
            .endpoint
            .as_ref()?
            .as_str()
            .trim_end_matches('/')
            .trim_end_matches(TRACES_PATH);
        let url: hyper::Uri = format!("{base}{TRACES_PATH}").parse().ok()?;
        // A password in the URL would be logged, and would not be sent.
        let is_plain = !base.contains(['@', '?', '#']);
        (is_plain && matches!(url.scheme_str(), Some("http" | "https"))).then_some(url)
    }

    /// Parses each of `headers`, yielding `None` for a malformed one.
    pub fn parsed_headers(&self) -> impl Iterator<Item = Option<(HeaderName, HeaderValue)>> {
        self.headers.iter().map(|header| {
            let (name, value) = header.reveal().split_once(['=', ':'])?;
            Some((name.trim().parse().ok()?, value.trim().parse().ok()?))
        })
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn read(keys: &str) -> Result<Tracing, String> {
        let config = crate::parse(&format!("[tracing]\n{keys}"), Path::new("m.toml"), &[]);
        config
            .map(|config| config.tracing)
            .map_err(|problems| problems.to_string())
    }

    #[test]
    fn endpoint_path_is_optional() {
        for path in ["", "/", "/v1/traces", "/v1/traces/"] {
            let tracing = read(&format!("endpoint = 'https://[::1]:4318/otlp{path}'")).unwrap();
            assert_eq!(tracing.url().unwrap(), "https://[::1]:4318/otlp/v1/traces");
        }
        for wrong in [
            "tempo:4318",
            "grpc://tempo:4317",
            "http://",
            "http://a:b@tempo",
            "http://tempo?a",
        ] {
            let message = read(&format!("endpoint = '{wrong}'")).unwrap_err();
            assert!(
                message.starts_with("m.toml:2: tracing.endpoint: "),
                "{message}"
            );
        }
    }

    #[test]
    fn headers_accept_opentelemetry_and_curl_syntax() {
        for header in ["Authorization=Basic YQ==", "authorization: Basic YQ=="] {
            let tracing = read(&format!("headers = ['{header}']")).unwrap();
            let (name, value) = tracing.parsed_headers().next().unwrap().unwrap();
            assert_eq!(
                (name.as_str(), value.to_str().unwrap()),
                ("authorization", "Basic YQ==")
            );
        }
        let message = read("headers = ['a=b', 'Bearer hidden']").unwrap_err();
        assert!(
            message.starts_with("m.toml:2: tracing.headers[1]: ") && !message.contains("hidden"),
            "{message}"
        );
    }
}

//! `[tracing]`.

use std::path::PathBuf;

use hyper::header::{HeaderName, HeaderValue};

use crate::values::{Secret, Uri};

/// Where a collector takes spans (OTLP/HTTP, "Request").
const TRACES_PATH: &str = "/v1/traces";

settings! {
    /// Traces of stanzas, sent to an OpenTelemetry collector (docs/operate/tracing.md).
    pub struct Tracing {
        /// The collector's port for OTLP over HTTP, with or without "/v1/traces". Absent: nothing is traced.
        restart endpoint: Option<Uri> = None, like "\"http://127.0.0.1:4318\"";
        /// One of so many stanzas is traced; 0: none. Nodes with the same number choose the same stanzas.
        now sample_one_in: u32 = 1;
        /// The name under which the traces are found.
        restart service_name: String = "meerkat".to_owned();
        /// Headers of each request to the collector, as "Authorization=Bearer TOKEN".
        restart headers: Vec<Secret> = vec![];
        /// The authorities whose certificates the collector may have, PEM. Absent: the system's.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/tls/collector-ca.pem\"";
    }
}

impl Tracing {
    /// Where spans are posted. `None`: there is no endpoint, or it is no URL that can be used.
    pub fn url(&self) -> Option<hyper::Uri> {
        let base = self
            .endpoint
            .as_ref()?
            .as_str()
            .trim_end_matches('/')
            .trim_end_matches(TRACES_PATH);
        let url: hyper::Uri = format!("{base}{TRACES_PATH}").parse().ok()?;
        // A password in it would be logged, and not sent.
        let is_plain = !base.contains(['@', '?', '#']);
        (is_plain && matches!(url.scheme_str(), Some("http" | "https"))).then_some(url)
    }

    /// Each of `headers`; `None` for one that is malformed.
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
    fn an_endpoint_is_written_with_or_without_its_path() {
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
            let said = read(&format!("endpoint = '{wrong}'")).unwrap_err();
            assert!(said.starts_with("m.toml:2: tracing.endpoint: "), "{said}");
        }
    }

    #[test]
    fn a_header_is_written_as_for_opentelemetry_or_for_curl() {
        for header in ["Authorization=Basic YQ==", "authorization: Basic YQ=="] {
            let tracing = read(&format!("headers = ['{header}']")).unwrap();
            let (name, value) = tracing.parsed_headers().next().unwrap().unwrap();
            assert_eq!(
                (name.as_str(), value.to_str().unwrap()),
                ("authorization", "Basic YQ==")
            );
        }
        let said = read("headers = ['a=b', 'Bearer hidden']").unwrap_err();
        assert!(
            said.starts_with("m.toml:2: tracing.headers[1]: ") && !said.contains("hidden"),
            "{said}"
        );
    }
}

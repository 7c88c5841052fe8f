//! Queries the Kubernetes API server for whether this pod's StatefulSet will re-create it.

use std::path::Path;
use std::time::Duration;

use bytes::Bytes;
use hyper::Request;
use hyper::header::{ACCEPT, AUTHORIZATION};
use meerkat_net::http_client::HttpClient;
use serde::Deserialize;

/// Timeout for the API request.
const API_TIMEOUT: Duration = Duration::from_secs(4);
/// The directory in which Kubernetes mounts a pod's service account credentials.
const SERVICE_ACCOUNT_DIR: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// Returns whether the StatefulSet will re-create this pod after it terminates. Zero replicas
/// counts as a temporary stop, after which all pods return: if they all left at once, an arbitrary
/// one would remain as the only member.
pub fn will_be_recreated() -> Result<bool, String> {
    let host =
        std::fs::read_to_string("/proc/sys/kernel/hostname").map_err(|error| error.to_string())?;
    let host = host.trim();
    let (name, ordinal) = host
        .rsplit_once('-')
        .and_then(|(name, ordinal)| Some((name, ordinal.parse().ok()?)))
        .ok_or_else(|| format!("{host} is not a pod of a StatefulSet"))?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build();
    let found = runtime
        .map_err(|error| error.to_string())?
        .block_on(stateful_set(name));
    Ok(found?.spec.wants(ordinal))
}

#[derive(Deserialize)]
struct StatefulSet {
    spec: Spec,
}

#[derive(Deserialize)]
struct Spec {
    replicas: u32,
    #[serde(default)]
    ordinals: Ordinals,
}

#[derive(Deserialize, Default)]
struct Ordinals {
    #[serde(default)]
    start: u32,
}

impl Spec {
    fn wants(&self, ordinal: u32) -> bool {
        let start = self.ordinals.start;
        self.replicas == 0 || (start..start.saturating_add(self.replicas)).contains(&ordinal)
    }
}

async fn stateful_set(name: &str) -> Result<StatefulSet, String> {
    let variable = |name: &str| std::env::var(name).map_err(|_| format!("{name} is not set"));
    let file = |name: &str| {
        let path = format!("{SERVICE_ACCOUNT_DIR}/{name}");
        std::fs::read_to_string(&path).map_err(|error| format!("{path}: {error}"))
    };
    let server = variable("KUBERNETES_SERVICE_HOST")?;
    let port = variable("KUBERNETES_SERVICE_PORT")?;
    let namespace = file("namespace")?;
    let token = file("token")?;
    let port: u16 = port
        .parse()
        .map_err(|_| format!("KUBERNETES_SERVICE_PORT: {port:?} is not a valid port"))?;
    let address = meerkat_config::address(&server, port);
    let namespace = namespace.trim();
    let url = format!("https://{address}/apis/apps/v1/namespaces/{namespace}/statefulsets/{name}");
    let failed = |error: &dyn std::fmt::Display| format!("{url}: {error}");

    let client = HttpClient::new(
        Some(&Path::new(SERVICE_ACCOUNT_DIR).join("ca.crt")),
        API_TIMEOUT,
    );
    let request = Request::get(&url)
        .header(AUTHORIZATION, format!("Bearer {}", token.trim()))
        .header(ACCEPT, "application/json");
    let body = client
        .map_err(|error| error.to_string())?
        .send(request, Bytes::new())
        .await;
    serde_json::from_slice(&body.map_err(|error| failed(&error))?).map_err(|error| failed(&error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pod_is_kept_if_its_ordinal_is_within_the_replicas() {
        let set = |spec: &str| {
            serde_json::from_str::<StatefulSet>(&format!("{{\"spec\":{spec}}}"))
                .unwrap()
                .spec
        };
        let three = set(r#"{"replicas":3,"serviceName":"meerkat"}"#);
        assert_eq!(
            [0, 2, 3].map(|ordinal| three.wants(ordinal)),
            [true, true, false]
        );
        let from_five = set(r#"{"replicas":2,"ordinals":{"start":5}}"#);
        assert_eq!(
            [0, 4, 5, 6, 7].map(|ordinal| from_five.wants(ordinal)),
            [false, false, true, true, false]
        );
        let stopped = set(r#"{"replicas":0}"#);
        assert_eq!(
            [0, 2].map(|ordinal| stopped.wants(ordinal)),
            [true, true],
            "no node leaves"
        );
    }
}

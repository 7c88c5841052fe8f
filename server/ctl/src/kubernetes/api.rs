//! Queries the Kubernetes API server for whether this pod's StatefulSet will re-create it.

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use hyper::header::{ACCEPT, AUTHORIZATION};
use hyper::{Request, StatusCode};
use meerkat_net::http_client::{HttpClient, HttpError};
use serde::Deserialize;
use tokio::time::{Instant, sleep, timeout_at};
use xmpp_core::backoff::Backoff;

/// The time for all attempts. Without a response, a node that was scaled down stays a member and
/// counts against the quorum. This time is part of the 25 seconds that the chart adds to the grace
/// period.
pub const API_TIMEOUT: Duration = Duration::from_secs(12);
const RETRY: Backoff = Backoff::new(Duration::from_millis(250), Duration::from_secs(2));
/// The directory in which Kubernetes mounts a pod's service account credentials.
const SERVICE_ACCOUNT_DIR: &str = "/var/run/secrets/kubernetes.io/serviceaccount";

/// The reason why the StatefulSet could not be read.
#[derive(Debug, thiserror::Error)]
pub enum KubernetesError {
    #[error("{0} is not a pod of a StatefulSet")]
    NotAPod(String),
    #[error("{0} is not set")]
    MissingVariable(&'static str),
    #[error("KUBERNETES_SERVICE_PORT: {0:?} is not a valid port")]
    InvalidPort(String),
    #[error("{path}: {source}")]
    File { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Runtime(io::Error),
    #[error(transparent)]
    Client(HttpError),
    #[error("{url}: {source}")]
    Request { url: String, source: HttpError },
    #[error("{url}: {source}")]
    Response {
        url: String,
        source: serde_json::Error,
    },
}

/// Returns whether the StatefulSet will re-create this pod after it terminates. Zero replicas
/// counts as a temporary stop, after which all pods return: if they all left at once, an arbitrary
/// one would remain as the only member.
pub fn will_be_recreated() -> Result<bool, KubernetesError> {
    let host = read("/proc/sys/kernel/hostname".into())?;
    let host = host.trim();
    let (name, ordinal) = host
        .rsplit_once('-')
        .and_then(|(name, ordinal)| Some((name, ordinal.parse().ok()?)))
        .ok_or_else(|| KubernetesError::NotAPod(host.to_owned()))?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build();
    let found = runtime
        .map_err(KubernetesError::Runtime)?
        .block_on(stateful_set(name));
    Ok(found?.spec.wants(ordinal))
}

#[derive(Deserialize)]
pub struct StatefulSet {
    pub spec: Spec,
}

#[derive(Deserialize)]
pub struct Spec {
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
    pub fn wants(&self, ordinal: u32) -> bool {
        let start = self.ordinals.start;
        self.replicas == 0 || (start..start.saturating_add(self.replicas)).contains(&ordinal)
    }
}

async fn stateful_set(name: &str) -> Result<StatefulSet, KubernetesError> {
    let variable = |name| std::env::var(name).map_err(|_| KubernetesError::MissingVariable(name));
    let file = |name: &str| read(Path::new(SERVICE_ACCOUNT_DIR).join(name));
    let server = variable("KUBERNETES_SERVICE_HOST")?;
    let port = variable("KUBERNETES_SERVICE_PORT")?;
    let namespace = file("namespace")?;
    let token = file("token")?;
    let port: u16 = port
        .parse()
        .map_err(|_| KubernetesError::InvalidPort(port.clone()))?;
    let address = meerkat_config::address(&server, port);
    let namespace = namespace.trim();
    let url = format!("https://{address}/apis/apps/v1/namespaces/{namespace}/statefulsets/{name}");

    let client = HttpClient::new(
        Some(&Path::new(SERVICE_ACCOUNT_DIR).join("ca.crt")),
        API_TIMEOUT,
    );
    let request = || {
        Request::get(&url)
            .header(AUTHORIZATION, format!("Bearer {}", token.trim()))
            .header(ACCEPT, "application/json")
    };
    let client = client.map_err(KubernetesError::Client)?;
    match with_retries(|| client.send(request(), Bytes::new())).await {
        Ok(body) => serde_json::from_slice(&body)
            .map_err(|source| KubernetesError::Response { url, source }),
        Err(source) => Err(KubernetesError::Request { url, source }),
    }
}

/// Repeats a request while the API server is overloaded or restarting.
pub async fn with_retries<F>(mut send: impl FnMut() -> F) -> Result<Bytes, HttpError>
where
    F: Future<Output = Result<Bytes, HttpError>>,
{
    let (deadline, mut backoff) = (Instant::now() + API_TIMEOUT, RETRY);
    loop {
        let sent = timeout_at(deadline, send()).await;
        let result = sent.unwrap_or(Err(HttpError::Timeout(API_TIMEOUT)));
        let is_temporary = match &result {
            Err(HttpError::Status(status)) => {
                status.is_server_error() || *status == StatusCode::TOO_MANY_REQUESTS
            }
            other => matches!(other, Err(HttpError::Transport(_))),
        };
        if !is_temporary || Instant::now() + backoff.peek() >= deadline {
            return result;
        }
        sleep(backoff.next_delay()).await;
    }
}

fn read(path: PathBuf) -> Result<String, KubernetesError> {
    std::fs::read_to_string(&path).map_err(|source| KubernetesError::File { path, source })
}

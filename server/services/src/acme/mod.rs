//! Automatic certificates (ACME, RFC 8555).
//!
//! Each domain has one record in the store (`record.rs`), with its certificate, its sealed key and
//! the time of the next step. Every node reads the records and serves their certificates. A node
//! that finds a step due takes the lease of
//! [`Job::Certificates`](meerkat_storage::Job::Certificates) and performs it (`renewal.rs`), so a
//! cluster places each order once.

mod account;
mod challenge;
mod dns_hook;
mod error;
mod names;
mod order;
mod probe;
mod record;
mod renewal;
mod schedule;
mod seal_keys;
mod status;
mod transport;
mod validations;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_base::future::Fut;
use meerkat_base::random::random_id;
use meerkat_base::task::job;
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_net::tls::Tls;
use meerkat_router::Router;
use meerkat_router::shared::{Mirror, MirrorSource};
use meerkat_storage::StoreError;
use meerkat_storage::jobs::lease::{JobLease, POLL_INTERVAL};
use parking_lot::Mutex;
use serde_json::Value;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

pub use error::AcmeError;
use names::Wanted;
pub use probe::{ProbeAnswer, probe_address, probe_name};
pub use record::Request;
use record::{CERTIFICATES, Record, Records};
use renewal::Renewal;
pub use seal_keys::SealKeys;
pub use status::{OrderStatus, Phase};
pub use transport::terms_of_service;

const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause before a step that is due is tried again, while another node has the lease or the
/// store is unavailable.
const BUSY_PAUSE: Duration = Duration::from_secs(5);
/// How long [`Acme::renew`] waits for its order, and how often it reads the record.
const RENEW_TIMEOUT: Duration = Duration::from_mins(9);
const RENEW_POLL: Duration = Duration::from_millis(250);

/// The service that orders, renews and installs ACME certificates.
pub struct Acme {
    router: Arc<Router>,
    tls: Arc<Tls>,
    config: Arc<ArcSwap<Config>>,
    seal_keys: SealKeys,
    mirror: Mirror<Certificates>,
    /// The settings that this node last compared with each record. It compares them only once per
    /// change, because nodes with different configurations would otherwise keep replacing each
    /// other's certificates.
    compared: Mutex<BTreeMap<String, String>>,
    wake: Notify,
    /// Distinguishes this process in the answer to a probe.
    probe_id: String,
}

/// This node's copy of the records.
#[derive(Default)]
struct Certificates {
    /// The managed domains.
    records: Vec<(Wanted, Record)>,
    /// The chains installed for TLS, by domain.
    installed: BTreeMap<String, String>,
}

impl Acme {
    /// Creates the service. No certificate is ordered until [`Acme::run`] is called.
    pub fn new(
        router: Arc<Router>,
        tls: Arc<Tls>,
        config: Arc<ArcSwap<Config>>,
        seal_keys: SealKeys,
    ) -> Arc<Acme> {
        let acme = Arc::new(Acme {
            router,
            tls,
            config,
            seal_keys,
            mirror: Mirror::new("readCertificates", ANNOUNCE_TIMEOUT),
            compared: Default::default(),
            wake: Default::default(),
            probe_id: random_id(),
        });
        acme.mirror.start(&acme.router, &acme);
        acme
    }

    /// Orders and renews certificates until the task is dropped.
    pub fn run(self: Arc<Self>, mut lease: JobLease) -> Fut<'static, ()> {
        Box::pin(async move {
            loop {
                let pause = match Box::pin(self.round(&mut lease)).await {
                    Ok(pause) => pause,
                    Err(error) => {
                        job::record_error(&error);
                        tracing::debug!(%error, "failed to read or write the ACME records");
                        Some(BUSY_PAUSE)
                    }
                };
                match pause {
                    Some(pause) => _ = timeout(pause, self.wake.notified()).await,
                    None => self.wake.notified().await,
                }
            }
        })
    }

    /// Wakes the service. Call this when the configuration or the served domains have changed.
    pub fn settings_changed(&self) {
        self.wake.notify_one();
    }

    /// Has all nodes install the stored certificates.
    pub async fn announce(&self) {
        self.mirror.announce().await;
    }

    /// Returns the response to an HTTP-01 challenge, regardless of which node placed the order.
    pub async fn challenge_answer(&self, token: &str) -> Result<Option<String>, StoreError> {
        if !self.config.load().tls.acme.enabled {
            Ok(None)
        } else if token == probe::TOKEN {
            Ok(Some(format!("{token} {}", self.probe_id)))
        } else {
            self.records().challenge(token).await
        }
    }

    /// Returns the status of every domain that gets its certificate by ACME.
    pub async fn status(&self) -> Result<Vec<OrderStatus>, StoreError> {
        let all = self.mirror.load().await?;
        Ok(all
            .records
            .iter()
            .map(|(wanted, record)| self.status_of(wanted, record))
            .collect())
    }

    /// Orders a certificate now, regardless of the schedule, and waits for the result.
    pub async fn renew(&self, domain: &str, request: Request) -> Result<OrderStatus, AcmeError> {
        let config = self.config.load_full();
        let wanted = self
            .wanted(&config)
            .into_iter()
            .find(|wanted| wanted.domain == domain);
        let wanted = wanted.ok_or_else(|| AcmeError::NotManaged(domain.to_owned()))?;
        let seal_key = self.seal_keys.current(&config)?;
        let record = self.records().certificate(domain).await?;
        if request != Request::NewKey && !self.seal_keys.can_recover(&record, &config) {
            record.private_key(&seal_key)?;
        }
        let request = self.records().request_order(domain, request).await?;
        self.wake.notify_one();
        let finished = async {
            loop {
                let record = self.records().certificate(domain).await?;
                if record.accepted_requests >= request && !record.is_ordering {
                    self.mirror.load().await?;
                    return Ok(self.status_of(&wanted, &record));
                }
                sleep(RENEW_POLL).await;
            }
        };
        timeout(RENEW_TIMEOUT, finished)
            .await
            .map_err(|_| AcmeError::Timeout("the order"))?
    }

    /// Performs the steps that are due. Returns the time until the next round; `None` if ACME has
    /// no domain.
    async fn round(&self, lease: &mut JobLease) -> Result<Option<Duration>, StoreError> {
        let config = self.config.load_full();
        let all = self.mirror.load().await?;
        if all.records.is_empty() {
            return Ok(None);
        }
        let seal_key = match self.seal_keys.current(&config) {
            Ok(seal_key) => seal_key,
            Err(error) => {
                job::record_error(&error);
                tracing::error!(%error, "failed to order certificates");
                return Ok(Some(POLL_INTERVAL));
            }
        };
        let mut pause = POLL_INTERVAL;
        for (wanted, record) in &all.records {
            let settings = wanted.fingerprint(&config.tls.acme, &seal_key);
            let is_new = self.compared.lock().get(&wanted.domain) != Some(&settings);
            let is_locked_out = record.private_key(&seal_key).is_err();
            if is_locked_out && !self.seal_keys.can_recover(record, &config) {
                if is_new {
                    tracing::error!(domain = wanted.domain, error = %AcmeError::WrongSealKey, "failed to load an ACME certificate");
                    self.compared.lock().insert(wanted.domain.clone(), settings);
                }
                continue;
            }
            let needs_comparison = is_locked_out || is_new && record.settings != settings;
            let due_in = Duration::from_millis(record.next_step().saturating_sub(self.now()));
            if !needs_comparison && !due_in.is_zero() {
                pause = pause.min(due_in);
            } else if lease.acquire().await?.is_none() {
                pause = pause.min(BUSY_PAUSE);
                continue;
            } else {
                let renewal = Renewal {
                    acme: self,
                    config: &config,
                    wanted,
                    seal_key: &seal_key,
                };
                let keeps_lease = lease.renew_in_background();
                let done =
                    Box::pin(renewal.step(needs_comparison.then_some(settings.as_str()))).await;
                drop(keeps_lease);
                lease.release().await;
                done?;
                // The next round reads the new schedule.
                pause = pause.min(RENEW_POLL);
            }
            self.compared.lock().insert(wanted.domain.clone(), settings);
        }
        Ok(Some(pause))
    }

    /// Reads the records of the managed domains, and updates the certificates in use and the
    /// metric.
    async fn read_and_install(&self) -> Result<Certificates, StoreError> {
        let config = self.config.load_full();
        let wanted = self.wanted(&config);
        let mut stored = if wanted.is_empty() {
            BTreeMap::new()
        } else {
            CERTIFICATES.read_all(self.router.store()).await?
        };
        let with_record = |wanted: Wanted| {
            let record = stored.remove(&wanted.domain).unwrap_or_default();
            (wanted, record)
        };
        let mut all: Vec<_> = wanted.into_iter().map(with_record).collect();
        let mut usable = BTreeMap::new();
        let seal_key = (!all.is_empty()).then(|| self.seal_keys.current(&config));
        for (wanted, record) in &mut all {
            let key = match &seal_key {
                Some(Ok(seal_key)) => record
                    .private_key(seal_key)
                    .map_err(|error| error.to_string()),
                Some(Err(error)) => Err(error.to_string()),
                None => continue,
            };
            match key.map(|key| record.chain.clone().zip(key)) {
                Ok(pair) => usable.extend(pair.map(|pair| (wanted.domain.clone(), pair))),
                // This error is specific to this node, so it is reported but not stored.
                Err(error) => record.error = Some(error),
            }
        }
        let failures = all
            .iter()
            .map(|(_, record)| record.failures.max(record.error.is_some().into()))
            .max();
        self.router
            .metrics()
            .acme_failures
            .set(failures.unwrap_or(0).into());
        let chains: BTreeMap<_, _> = usable
            .iter()
            .map(|(domain, (chain, _))| (domain.clone(), chain.clone()))
            .collect();
        if chains != self.mirror.get().installed {
            self.install(usable).await;
        }
        Ok(Certificates {
            records: all,
            installed: chains,
        })
    }

    async fn install(&self, pairs: BTreeMap<String, (String, String)>) {
        let tls = self.tls.clone();
        let install = move || {
            let identities = pairs.iter().filter_map(|(domain, (chain, key))| {
                let parsed = tls.parse_identity(domain, chain, key.as_bytes());
                parsed
                    .inspect_err(|error| {
                        job::record_error(&error);
                        tracing::error!(%error, "failed to load an ACME certificate");
                    })
                    .ok()
            });
            tls.set_issued(identities.collect());
        };
        // Installing blocks on a lock that is held while certificate files are read.
        let _ = tokio::task::spawn_blocking(install).await;
    }

    fn wanted(&self, config: &Config) -> Vec<Wanted> {
        if config.tls.acme.enabled {
            names::wanted(config, |domain| self.tls.has_own_certificate(domain))
        } else {
            Vec::new()
        }
    }

    fn status_of(&self, wanted: &Wanted, record: &Record) -> OrderStatus {
        OrderStatus::new(wanted, record, self.now())
    }

    fn records(&self) -> Records<'_> {
        Records {
            router: &self.router,
        }
    }

    fn now(&self) -> Millis {
        self.router.now()
    }
}

impl MirrorSource<Certificates> for Acme {
    async fn read_copy(
        self: Arc<Self>,
        _: &Arc<Router>,
        _: &Value,
    ) -> Result<Certificates, StoreError> {
        self.read_and_install().await
    }
}

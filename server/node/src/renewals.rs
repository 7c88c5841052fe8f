//! Watches everything that expires or is synchronized, for the metrics, the log and `doctor`
//! (docs/operate/monitoring.md, "Expiry and refresh").

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::expiry::{Expiry, ExpiryKind, ExpiryState};
use meerkat_base::refresh::{self, Refresh, RefreshKind, RefreshTracker};
use meerkat_base::task::{JobBuilder, NextStep, StepResult, Worker};
use meerkat_config::{AuthBackend, Config, named_files};
use meerkat_net::tls::{Source, pem, validity};
use meerkat_storage::StoreError;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::Node;

/// The limit on series of one kind. Those that need attention first are kept.
const MAX_OF_KIND: usize = 100;
const WARN_AGAIN_AFTER: Duration = Duration::from_hours(24);

/// The state that a node keeps for this.
pub struct Renewals {
    /// The files that were read once. A replacement on disk does not renew them.
    loaded_at_start: Vec<Expiry>,
    directories: Mutex<Vec<Refresh>>,
    /// Failing while the configuration file is refused, which the next start would not survive.
    pub configuration: RefreshTracker,
}

impl Renewals {
    pub(super) fn new(config: &Config) -> Renewals {
        let configuration = RefreshTracker::new(RefreshKind::File, "configuration");
        configuration.record(false);
        let (mut files, reread) = (named_files(config), reread_files(config));
        files.retain(|file| !reread.contains(file));
        Renewals {
            loaded_at_start: read_files(files),
            directories: Mutex::default(),
            configuration,
        }
    }
}

/// Returns the expiries of the files that a server would load, except the served certificates
/// themselves and `[auth.certificates]`. Performs blocking I/O.
pub fn expiries_of_files(config: &Config, data_dir: &Path) -> Vec<Expiry> {
    let mut all = read_files(named_files(config));
    all.extend(config.tls.certificates.iter().filter_map(|pair| {
        let chain = pem::read_certificates(&pair.certificate).ok()?;
        intermediate_in(&pair.certificate, validity::of_intermediates(&chain))
    }));
    all.extend(meerkat_backends::backend(config, data_dir).expiries());
    all
}

impl Node {
    /// Like [`expiries_of_files`], for the versions in use, and with the admin tokens.
    pub async fn expiries(&self) -> Vec<Expiry> {
        let (config, data_dir) = (self.config(), self.data_dir.clone());
        let reread = tokio::task::spawn_blocking(move || {
            let mut all = read_files(reread_files(&config));
            all.extend(meerkat_backends::backend(&config, &data_dir).expiries());
            all
        });
        let mut all = self.renewals.loaded_at_start.clone();
        // The task fails only if the runtime is shutting down.
        all.extend(reread.await.unwrap_or_default());
        let served = self.tls.certificates().into_iter();
        all.extend(served.filter_map(|status| intermediate_in(&status.file, status.intermediate)));
        all.extend(self.tokens.expiries(self.router.now()));
        most_urgent(all)
    }

    /// Returns the expiries of the served certificates that come from these sources.
    pub fn served_expiries(&self, sources: &[Source]) -> Vec<Expiry> {
        let served = self.tls.certificates().into_iter();
        let selected = served.filter(|status| sources.contains(&status.source));
        let expiries = selected.map(|status| Expiry {
            kind: ExpiryKind::Certificate,
            name: status.file.display().to_string(),
            validity: status.begins..status.expires,
        });
        expiries.collect()
    }

    pub(super) fn watch_renewals(self: &Arc<Self>, job: JobBuilder) {
        job.at_start().spawn_worker(self, RenewalWatch::default());
    }

    pub(super) fn sample_refreshes(&self) {
        let mut all = refresh::tracked();
        all.extend_from_slice(&self.renewals.directories.lock());
        let (lists, now) = (self.spam.lists.snapshot(), self.router.now());
        all.extend(lists.lists.iter().map(|list| Refresh {
            kind: RefreshKind::SpamList,
            name: list.name.clone(),
            is_failing: list.is_stale(now) || list.is_empty_file(),
        }));
        self.metrics.renewals.set_refreshes(all);
    }

    /// Reads the stored outcomes, because any node or an operator may have run the last
    /// synchronization.
    async fn read_directories(&self) -> Result<Vec<Refresh>, StoreError> {
        let config = self.config();
        if !config.uses_auth_backend(AuthBackend::Ldap) {
            return Ok(Vec::new());
        }
        let mut all = self.groups.sync_status().await?;
        all.retain(|domain, _| {
            config.auth_backend(domain) == AuthBackend::Ldap && self.router.is_served(domain)
        });
        let refreshes = all.into_iter().map(|(name, status)| Refresh {
            kind: RefreshKind::Directory,
            name,
            is_failing: status.error.is_some(),
        });
        Ok(refreshes.collect())
    }
}

#[derive(Default)]
struct RenewalWatch {
    /// The time of each last warning, by the kind, the name and whether it had expired.
    warned: HashMap<(ExpiryKind, String, bool), Instant>,
}

impl Worker<Node> for RenewalWatch {
    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let mut expiries = node.expiries().await;
        expiries.extend(node.access.certificates.trust.expiries());
        let mut expiries = most_urgent(expiries);
        node.metrics.renewals.set_expiries(expiries.clone());
        // These have their own metrics. The self-signed certificate renews itself.
        expiries.extend(node.served_expiries(&[Source::File, Source::Database, Source::Acme]));
        self.warn(&expiries, (node.router.now() / 1_000) as i64);
        let directories = node.read_directories().await;
        let stored = directories.map(|all| *node.renewals.directories.lock() = all);
        let interval = Duration::from_secs(node.config().tls.watch_seconds.into());
        NextStep::After(interval).despite(stored.err())
    }
}

impl RenewalWatch {
    fn warn(&mut self, expiries: &[Expiry], now: i64) {
        let before = std::mem::take(&mut self.warned);
        for expiry in expiries {
            let state = expiry.state(now);
            if state == ExpiryState::Valid {
                continue;
            }
            let (kind, name) = (expiry.kind, expiry.name.as_str());
            let key = (kind, name.to_owned(), state == ExpiryState::Expired);
            let recent = before.get(&key).copied();
            let recent = recent.filter(|time| time.elapsed() < WARN_AGAIN_AFTER);
            if recent.is_none() {
                tracing::warn!(%kind, name, validity = expiry.describe(now), "renewal is overdue");
            }
            self.warned.insert(key, recent.unwrap_or_else(Instant::now));
        }
    }
}

/// Returns the files whose replacement takes effect without a restart. `named_files` visits every
/// key, which is too much work for each check.
fn reread_files(config: &Config) -> Vec<(String, PathBuf)> {
    let files = [
        ("storage.kafka.ca", &config.storage.kafka.ca),
        (
            "storage.kafka.certificate",
            &config.storage.kafka.certificate,
        ),
        ("tls.acme.ca", &config.tls.acme.ca),
    ];
    let named = files.map(|(key, file)| file.clone().map(|file| (key.to_owned(), file)));
    named.into_iter().flatten().collect()
}

/// Reads the CAs and own certificates among these files. A key's name decides what its file is, so
/// that a new key is covered. The file's user reports one that is unusable.
fn read_files(files: Vec<(String, PathBuf)>) -> Vec<Expiry> {
    let expiries = files.into_iter().filter_map(|(name, file)| {
        let kind = match name.rsplit_once('.')? {
            (table, _) if table == "auth.certificates" || table.starts_with("tls.certificates") => {
                return None;
            }
            (_, "ca" | "authority") => ExpiryKind::Ca,
            (_, "certificate") => ExpiryKind::Certificate,
            _ => return None,
        };
        let certificates = pem::read_certificates(&file).ok()?;
        let (own, authority) = match kind {
            ExpiryKind::Ca => (None, validity::of_authorities(&certificates)),
            _ => (
                validity::of_chain(&certificates),
                validity::of_intermediates(&certificates),
            ),
        };
        let periods = [(ExpiryKind::Certificate, own), (ExpiryKind::Ca, authority)];
        Some(periods.map(|(kind, validity)| {
            Some(Expiry {
                kind,
                name: name.clone(),
                validity: validity?,
            })
        }))
    });
    expiries.flatten().flatten().collect()
}

/// Returns the expiry of an intermediate CA in a served chain.
fn intermediate_in(file: &Path, validity: Option<Range<i64>>) -> Option<Expiry> {
    Some(Expiry {
        kind: ExpiryKind::Ca,
        name: file.display().to_string(),
        validity: validity?,
    })
}

/// Keeps the most urgent of those with the same kind and name, and [`MAX_OF_KIND`] of each kind.
fn most_urgent(mut expiries: Vec<Expiry>) -> Vec<Expiry> {
    expiries.sort_by_key(Expiry::warns_at);
    let mut kept: HashMap<ExpiryKind, HashSet<String>> = HashMap::new();
    expiries.retain(|expiry| {
        let names = kept.entry(expiry.kind).or_default();
        names.len() < MAX_OF_KIND && names.insert(expiry.name.clone())
    });
    expiries
}

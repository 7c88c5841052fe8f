//! Tracks the configured certificates, and reloads them when their files change.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use meerkat_base::refresh::{RefreshKind, RefreshTracker};
use meerkat_config::Domain;

use super::certificate::PairFiles;
use super::error::{CertificateError, CertificateErrorKind};
use super::selection::{CertificateSelector, Identity, IdentityBuilder};
use super::{Source, StoredIdentity, is_public_name, self_signed};

/// The delay after a failed renewal. Days remain until expiry, and each attempt logs an error.
const RENEWAL_PAUSE_SECONDS: u64 = 6 * 3600;

/// The handling of an invalid pair. It may be a half-written update, so it is read again before an
/// error is logged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnInvalidPair {
    /// Check the pair again next time.
    Retry,
    /// Reject the pair, and check it again only after it changes.
    Refuse,
}

/// The certificate configuration and the certificates loaded from it.
pub struct WatchedCertificates {
    hosts: Vec<String>,
    data_dir: PathBuf,
    pairs: Vec<Pair>,
    /// The certificates of domains that were added at run time.
    pub stored: Vec<StoredIdentity>,
    /// The certificates from ACME.
    pub issued: Vec<StoredIdentity>,
    uses_acme: bool,
    self_signed: bool,
    /// The earliest Unix time at which a failed renewal of the self-signed certificate is retried.
    renew_after: u64,
    pub watch_seconds: u32,
}

struct Pair {
    files: PairFiles,
    /// The configured `hosts`.
    hosts: Vec<String>,
    /// The metadata of the files when they were last read.
    stamp: Stamp,
    /// The last valid version of the pair.
    identity: Option<Arc<Identity>>,
    /// A newer valid version, which is not used while that would leave a served domain without a
    /// certificate.
    candidate: Option<Arc<Identity>>,
    /// Failing while the files differ from the version in use.
    refresh: RefreshTracker,
}

/// A certificate in use.
pub struct Entry {
    pub identity: Arc<Identity>,
    pub source: Source,
    /// The hosts assigned to the certificate.
    hosts: Vec<String>,
}

/// The modification time, size and inode of both files, to detect changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Stamp([Option<(i64, i64, u64, u64)>; 2]);

impl Stamp {
    fn of(files: &PairFiles) -> Stamp {
        let of = |file: &Path| {
            let about = fs::metadata(file).ok()?;
            Some((about.mtime(), about.mtime_nsec(), about.size(), about.ino()))
        };
        Stamp([of(&files.certificate), of(&files.key)])
    }
}

impl WatchedCertificates {
    /// Loads the configured certificates, or generates a self-signed one. A pair that cannot be
    /// loaded keeps its version from `before`. Also returns all errors.
    pub fn read(
        settings: &meerkat_config::Tls,
        hosts: &[Domain],
        data_dir: &Path,
        builder: &IdentityBuilder,
        before: Option<&WatchedCertificates>,
    ) -> (WatchedCertificates, Vec<CertificateError>) {
        let mut watched = WatchedCertificates {
            hosts: hosts.iter().map(|host| host.as_str().to_owned()).collect(),
            data_dir: data_dir.to_owned(),
            pairs: Vec::new(),
            stored: before.map_or_default(|before| before.stored.clone()),
            issued: before.map_or_default(|before| before.issued.clone()),
            uses_acme: settings.acme.enabled,
            self_signed: settings.certificates.is_empty(),
            renew_after: 0,
            watch_seconds: settings.watch_seconds,
        };
        let mut errors = Vec::new();
        if watched.self_signed {
            errors.extend(
                self_signed::ensure(data_dir, &watched.hosts, &builder.provider, now()).err(),
            );
        }
        for (files, hosts) in watched.wanted(settings) {
            let earlier = before.and_then(|before| before.identity_of(&files));
            let name = if watched.self_signed {
                "self-signed certificate"
            } else {
                &files.table
            };
            let mut pair = Pair {
                stamp: Stamp::of(&files),
                refresh: RefreshTracker::new(RefreshKind::File, name.to_owned()),
                files,
                hosts,
                identity: earlier,
                candidate: None,
            };
            match pair.files.load(&builder.provider) {
                Ok(certificate) => pair.candidate = Some(Arc::new(builder.identity(certificate))),
                // Skip the error if the failure to generate the self-signed certificate is already
                // reported.
                Err(error) if errors.is_empty() || !watched.self_signed => errors.push(error),
                Err(_) => {}
            }
            pair.refresh.record(pair.candidate.is_none());
            watched.pairs.push(pair);
        }
        errors.extend(watched.promote_candidates().1);
        (watched, errors)
    }

    fn wanted(&self, settings: &meerkat_config::Tls) -> Vec<(PairFiles, Vec<String>)> {
        if self.self_signed {
            return vec![(self_signed::files(&self.data_dir), self.hosts.clone())];
        }
        let configured = settings.certificates.iter().enumerate();
        let wanted = configured.map(|(index, certificate)| {
            let files = PairFiles {
                certificate: certificate.certificate.clone(),
                key: certificate.key.clone(),
                table: format!("tls.certificates[{index}]"),
            };
            let hosts = certificate
                .hosts
                .iter()
                .flatten()
                .map(|host| host.as_str().to_owned());
            (files, hosts.collect())
        });
        wanted.collect()
    }

    fn identity_of(&self, files: &PairFiles) -> Option<Arc<Identity>> {
        let same = |pair: &&Pair| {
            pair.files.certificate == files.certificate && pair.files.key == files.key
        };
        self.pairs.iter().find(same)?.identity.clone()
    }

    /// Reloads changed files. Returns whether a new certificate is in use, and the errors.
    pub fn check_files(
        &mut self,
        builder: &IdentityBuilder,
        on_invalid: OnInvalidPair,
    ) -> (bool, Vec<CertificateError>) {
        let mut has_changed = false;
        let mut errors = Vec::new();
        if self.self_signed
            && !self.is_self_signed_good()
            && self.renew_after <= now()
            && let Err(error) =
                self_signed::ensure(&self.data_dir, &self.hosts, &builder.provider, now())
        {
            errors.push(error);
            if on_invalid == OnInvalidPair::Refuse {
                self.renew_after = now() + RENEWAL_PAUSE_SECONDS;
            }
        }
        for pair in &mut self.pairs {
            // Taken before reading the files, so that the next check detects a concurrent change.
            let stamp = Stamp::of(&pair.files);
            if stamp == pair.stamp {
                continue;
            }
            match pair.files.load(&builder.provider) {
                Ok(certificate) => {
                    pair.candidate = Some(Arc::new(builder.identity(certificate)));
                    has_changed = true;
                }
                Err(error) => {
                    pair.candidate = None;
                    errors.push(error);
                    if on_invalid == OnInvalidPair::Retry {
                        continue;
                    }
                    pair.refresh.record(true);
                }
            }
            pair.stamp = stamp;
        }
        if !has_changed {
            return (false, errors);
        }
        let (adopted, refused) = self.promote_candidates();
        if on_invalid == OnInvalidPair::Retry {
            // The next check rereads and reports these pairs.
            for pair in self
                .pairs
                .iter_mut()
                .filter(|pair| pair.candidate.is_some())
            {
                pair.stamp = Stamp([None; 2]);
            }
        }
        errors.extend(refused);
        (adopted, errors)
    }

    /// Activates newly read pairs, except any that would leave a served domain without a
    /// certificate. A renewal hook that runs for every certificate on the machine writes such
    /// pairs. Returns whether any was activated, and the errors.
    fn promote_candidates(&mut self) -> (bool, Vec<CertificateError>) {
        let newest = self
            .pairs
            .iter()
            .filter_map(|pair| pair.candidate.as_ref().or(pair.identity.as_ref()));
        let others = self
            .stored
            .iter()
            .chain(&self.issued)
            .map(|stored| &stored.identity);
        let remaining: Vec<_> = newest.chain(others).collect();
        let is_lost = |host: &&String| {
            !self.self_signed
                && remaining
                    .iter()
                    .all(|other| !other.certificate.covers(host))
        };
        let lost: Vec<String> = self.hosts.iter().filter(is_lost).cloned().collect();
        let mut adopted = false;
        let mut errors = Vec::new();
        for pair in &mut self.pairs {
            let Some(candidate) = &pair.candidate else {
                continue;
            };
            let covered = |host: &&String| {
                pair.identity
                    .as_ref()
                    .is_some_and(|old| old.certificate.covers(host))
            };
            let dropped = lost.iter().find(covered);
            pair.refresh.record(dropped.is_some());
            match dropped {
                Some(domain) => {
                    let domain = domain.clone();
                    let names = candidate.certificate.names.clone();
                    errors.push(
                        pair.files
                            .certificate_error(CertificateErrorKind::DropsDomain { domain, names }),
                    );
                }
                None => (pair.identity, adopted) = (pair.candidate.take(), true),
            }
        }
        (adopted, errors)
    }

    fn is_self_signed_good(&self) -> bool {
        let identity = self.pairs.first().and_then(|pair| pair.identity.as_ref());
        identity
            .is_some_and(|identity| self_signed::serves(&identity.certificate, &self.hosts, now()))
    }

    pub fn selector(&self) -> Option<CertificateSelector> {
        CertificateSelector::new(
            self.entries()
                .into_iter()
                .map(|entry| (entry.identity, entry.hosts))
                .collect(),
            &self.hosts,
        )
    }

    /// Returns the certificates in use. One from the operator overrides one from ACME, which
    /// overrides the self-signed one.
    pub fn entries(&self) -> Vec<Entry> {
        let entry = |source| {
            move |stored: &StoredIdentity| Entry {
                identity: stored.identity.clone(),
                source,
                hosts: vec![stored.domain.clone()],
            }
        };
        let issued: Vec<_> = self
            .issued
            .iter()
            .filter(|issued| !self.has_own_certificate(&issued.domain))
            .collect();
        let pairs = self.pairs.iter().filter_map(|pair| {
            let identity = pair.identity.clone()?;
            let mut hosts = pair.hosts.clone();
            if !self.self_signed {
                return Some(Entry {
                    identity,
                    source: Source::File,
                    hosts,
                });
            }
            hosts.retain(|host| issued.iter().all(|issued| issued.domain != *host));
            (!hosts.is_empty() || issued.is_empty()).then_some(Entry {
                identity,
                source: Source::SelfSigned,
                hosts,
            })
        });
        let stored = self.stored.iter().map(entry(Source::Database));
        pairs
            .chain(stored)
            .chain(issued.iter().copied().map(entry(Source::Acme)))
            .collect()
    }

    pub fn has_own_certificate(&self, name: &str) -> bool {
        let serves = |pair: &Pair| {
            pair.hosts.iter().any(|host| host == name)
                || pair
                    .identity
                    .as_ref()
                    .is_some_and(|identity| identity.certificate.covers(name))
        };
        !self.self_signed && self.pairs.iter().any(serves)
            || self.stored.iter().any(|stored| stored.domain == name)
    }

    /// Returns warnings about expired and not yet valid certificates, and about served domains
    /// without one.
    pub fn warnings(&self, choice: &CertificateSelector) -> Vec<String> {
        let mut warnings = Vec::new();
        for identity in &choice.identities {
            let certificate = &identity.certificate;
            let file = certificate.file.display();
            let now = now() as i64;
            if certificate.not_after <= now {
                warnings.push(format!(
                    "the certificate in {file} has expired: clients will refuse it"
                ));
            } else if certificate.not_before > now {
                warnings.push(format!(
                    "the certificate in {file} is not valid yet: clients will refuse it"
                ));
            }
        }
        let is_ordered = |host: &str| self.uses_acme && is_public_name(host);
        for host in self
            .hosts
            .iter()
            .filter(|host| !choice.serves(host) && !is_ordered(host))
        {
            warnings.push(format!(
                "no certificate covers the served domain {host}: its clients will reject the default certificate"
            ));
        }
        warnings
    }
}

/// Returns the Unix time in seconds.
fn now() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |since| since.as_secs())
}

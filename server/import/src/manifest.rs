//! Keeps a pass with the wrong arguments from deleting what earlier passes imported.
//!
//! The final pass deletes whatever its sources lack. That is right for an account that was removed
//! in the meantime, but not for a source that the operator forgot to name or to mount.

use std::collections::BTreeSet;
use std::fmt;

use meerkat_storage::Write;
use meerkat_storage::records::{decode, encode};
use serde::{Deserialize, Serialize};

use crate::pass::Sources;
use crate::target::Target;
use crate::{ImportError, ImportRequest};

/// The collection and key of the shared item that holds the [`Manifest`].
const MANIFEST_ITEM: (&str, &str) = ("import passes", "sources");
/// Up to this many items of a kind may all disappear between two passes.
const PLAUSIBLE_REMOVALS: usize = 10;

/// The sources and the selected domains of a pass.
#[derive(Default, Serialize, Deserialize)]
struct Manifest {
    source_count: usize,
    sources: BTreeSet<String>,
    domains: BTreeSet<String>,
}

pub struct RemovalGuard {
    current: Manifest,
    /// `None` in the first pass, and with `--replace-sources`.
    earlier: Option<Manifest>,
    pub replaces_sources: bool,
}

impl RemovalGuard {
    pub fn new(sources: &Sources, request: &ImportRequest<'_>) -> RemovalGuard {
        RemovalGuard {
            current: Manifest {
                sources: sources.iter().map(|source| source.description()).collect(),
                source_count: request.source_count,
                domains: request.domains.iter().cloned().collect(),
            },
            earlier: None,
            replaces_sources: request.replaces_sources,
        }
    }

    /// Reads the manifest of the earlier passes, and replaces it if this pass covers them. A source
    /// may change its name, as a new dump does, as long as no data is deleted.
    pub fn load(&mut self, target: &Target) -> Result<(), ImportError> {
        let (collection, key) = MANIFEST_ITEM;
        let stored = target.call(async |store, _| store.shared_item(collection, key).await)?;
        if !self.replaces_sources {
            self.earlier = stored.as_deref().map(decode).transpose()?;
        }
        match &self.earlier {
            Some(earlier) if self.current.source_count < earlier.source_count => {
                Err(ImportError::FewerSources(earlier.to_string()))
            }
            Some(earlier) if !self.current.covers(earlier) => Ok(()),
            _ => {
                let write = Write::SwapSharedItem {
                    collection: collection.to_owned(),
                    key: key.to_owned(),
                    expected: stored,
                    value: encode(&self.current),
                };
                target.call(async |store, _| store.write(write).await.map(drop))
            }
        }
    }

    /// Checks that `count` items may be deleted, while `kept` of their kind remain.
    pub fn check(
        &self,
        subject: &'static str,
        count: usize,
        kept: usize,
    ) -> Result<(), ImportError> {
        let Some(earlier) = self.earlier.as_ref().filter(|_| count > 0) else {
            return Ok(());
        };
        if self.current.covers(earlier) && (kept > 0 || count <= PLAUSIBLE_REMOVALS) {
            return Ok(());
        }
        Err(ImportError::UnexpectedRemoval {
            subject,
            count,
            earlier: earlier.to_string(),
        })
    }
}

impl Manifest {
    fn covers(&self, earlier: &Manifest) -> bool {
        let has_domains = self.domains.is_empty()
            || !earlier.domains.is_empty() && self.domains.is_superset(&earlier.domains);
        has_domains && self.sources.is_superset(&earlier.sources)
    }
}

impl fmt::Display for Manifest {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let domains = self.domains.iter().map(|name| format!("--domain {name}"));
        let parts: Vec<String> = self.sources.iter().cloned().chain(domains).collect();
        formatter.write_str(&parts.join(", "))
    }
}

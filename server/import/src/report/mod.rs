//! The report of a pass.

mod kind;
mod losses;
mod text;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::io::{self, Write};

use meerkat_sources::{Location, Loss};
use serde::Serialize;
use xmpp_core::BareJid;

use crate::advice::Advice;
use crate::{ImportError, PassKind};
pub use kind::DataKind;
use losses::LossSummary;

const ALWAYS_LOST: &[&str] = &[
    "sessions: clients reconnect, and cannot resume their streams",
    "FAST and OAuth tokens: each device needs its password once",
    "roster and MUC Light versions: clients download each list once",
    "occupant IDs: the occupants of rooms get new ones",
    "temporary rooms that the old server kept only in memory: users create them again",
];

type Counts = BTreeMap<DataKind, u64>;

/// The result of a pass. It serializes to the JSON report, and displays as the text report. Both
/// quote names from the sources, which may contain control characters.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ImportReport {
    pass: PassKind,
    pub(crate) finished: bool,
    sources: Vec<String>,
    pub(crate) seconds: f64,
    /// The imported data of each domain, including that of earlier passes.
    counts: BTreeMap<String, Counts>,
    /// The data of earlier passes that the sources no longer have.
    removed: Counts,
    pub(crate) skipped_domains: BTreeSet<String>,
    losses: LossSummary,
    pub(crate) transient: LossSummary,
    always_lost: &'static [&'static str],
    pub(crate) advice: Vec<Advice>,
    /// The file, or its first error.
    #[serde(skip)]
    loss_file: io::Result<Box<dyn Write>>,
}

impl ImportReport {
    /// Returns whether there are losses that the operator has not accepted.
    pub fn has_unaccepted_losses(&self) -> bool {
        self.has_losses() && !self.finished
    }

    pub(crate) fn new(pass: PassKind, sources: Vec<String>, loss_file: Box<dyn Write>) -> Self {
        ImportReport {
            pass,
            finished: false,
            sources,
            seconds: 0.0,
            counts: BTreeMap::new(),
            removed: Counts::new(),
            skipped_domains: BTreeSet::new(),
            losses: LossSummary::default(),
            transient: LossSummary::default(),
            always_lost: ALWAYS_LOST,
            advice: Vec::new(),
            loss_file: Ok(loss_file),
        }
    }

    pub(crate) fn count(&mut self, owner: &BareJid, kind: DataKind, count: u64) {
        if count > 0 {
            let counts = self.counts.entry(owner.domain().to_owned()).or_default();
            *counts.entry(kind).or_default() += count;
        }
    }

    pub(crate) fn count_removed(&mut self, kind: DataKind, count: u64) {
        *self.removed.entry(kind).or_default() += count;
    }

    pub(crate) fn total(&self, kind: DataKind) -> u64 {
        self.counts
            .values()
            .filter_map(|counts| counts.get(&kind))
            .sum()
    }

    pub(crate) fn has_losses(&self) -> bool {
        !self.losses.is_empty()
    }

    /// Reports the loss of one item.
    pub(crate) fn lose(&mut self, subject: &str, reason: impl Display, location: &Location) {
        self.add_loss(Loss::new(subject, reason, location.clone()));
    }

    pub(crate) fn add_loss(&mut self, loss: Loss) {
        if let Ok(file) = &mut self.loss_file
            && let Err(error) = writeln!(file, "{}", serde_json::json!(loss))
        {
            self.loss_file = Err(error);
        }
        self.losses.add(loss);
    }

    pub(crate) fn flush_loss_file(&mut self) -> Result<(), ImportError> {
        std::mem::replace(&mut self.loss_file, Ok(Box::new(io::sink())))
            .and_then(|mut file| file.flush())
            .map_err(ImportError::LossFile)
    }
}

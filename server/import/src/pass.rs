//! The state of one pass, and the order of its steps.

use std::time::Instant;

use meerkat_base::time::{Clock, Millis};
use meerkat_config::Config;
use meerkat_sources::{FileWatch, Source};

use crate::advice::Advisor;
use crate::archives::Archives;
use crate::domains::Domains;
use crate::manifest::RemovalGuard;
use crate::owners::Owners;
use crate::report::ImportReport;
use crate::target::Target;
use crate::{Destination, ImportError, ImportProgress, ImportRequest, PassKind};
use crate::{finish, owners, state, truncation, uploads};

pub type Sources = [Box<dyn Source>];

/// The state that all steps share.
pub struct Pass<'a> {
    pub kind: PassKind,
    pub config: &'a Config,
    /// The time at which the pass began.
    pub now: Millis,
    pub domains: Domains,
    pub owners: Owners,
    pub guard: RemovalGuard,
    pub destination: &'a dyn Destination,
    pub target: Target,
    pub report: ImportReport,
    pub advisor: Advisor,
    pub progress: &'a mut dyn ImportProgress,
}

/// Runs one pass. It blocks, and must not be called on an async runtime.
pub fn run(
    request: ImportRequest<'_>,
    sources: &mut [Box<dyn Source>],
) -> Result<ImportReport, ImportError> {
    let began = Instant::now();
    let config = request.config;
    let descriptions = sources.iter().map(|source| source.description()).collect();
    // This comes first, so that an unusable source leaves the store untouched.
    let domains = Domains::discover(config, request.domains, sources)?;
    let destination = (request.pass != PassKind::DryRun).then_some(request.destination);
    let mut pass = Pass {
        kind: request.pass,
        config,
        now: Clock::System.now(),
        domains,
        owners: Owners::default(),
        guard: RemovalGuard::new(sources, &request),
        destination: request.destination,
        target: Target::open(destination, config.storage.waiting_writes as usize)?,
        report: ImportReport::new(request.pass, descriptions, request.loss_file),
        advisor: Advisor::default(),
        progress: request.progress,
    };
    let outcome = run_steps(&mut pass, sources, request.watch, request.accepts_losses);
    pass.target.close();
    outcome?;
    if pass.target.has_redated {
        pass.advisor.note_redated();
    }
    pass.report.advice = pass.advisor.conclude(config, &pass.report);
    pass.report.seconds = began.elapsed().as_millis() as f64 / 1_000.0;
    Ok(pass.report)
}

fn run_steps(
    pass: &mut Pass<'_>,
    sources: &mut Sources,
    watch: &FileWatch,
    accepts_losses: bool,
) -> Result<(), ImportError> {
    pass.guard.load(&pass.target)?;
    let table_sizes = truncation::check(pass, sources)?;
    if pass.kind == PassKind::Final {
        // An earlier attempt may have written state that the old server has changed since.
        pass.target
            .call(async |_, importer| importer.clear_state().await)?;
    }
    owners::import(pass, sources)?;
    let mut archives = Archives::import(pass, sources)?;
    truncation::save(pass, table_sizes, archives.without_room)?;
    let uploads = uploads::import(pass, sources)?;
    if pass.kind != PassKind::Early {
        state::import(pass, sources, &mut archives)?;
        archives.add_inbox_messages(pass, sources)?;
    }
    archives.report(pass);
    pass.report.flush_loss_file()?;
    pass.progress.begin("verifying the sources", 0);
    watch.check()?;
    if pass.kind == PassKind::Final && (accepts_losses || !pass.report.has_losses()) {
        finish::finish(pass, uploads, archives.written)?;
    }
    Ok(())
}

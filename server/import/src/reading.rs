//! Connects a reader to a step of the pass, and turns rejected records into losses.

use meerkat_sources::record::Record;
use meerkat_sources::{Location, Loss, RecordSink, SourceError, SourcePart};

use crate::ImportError;
use crate::error::{LossReason, Rejection};
use crate::pass::{Pass, Sources};
use crate::report::DataKind;

/// A function that imports one record.
type Handler<'h> = dyn FnMut(&mut Pass<'_>, Record, &Location) -> Result<(), Rejection> + 'h;

impl Pass<'_> {
    /// Reads one part of all sources. `step` names it in the progress bar.
    pub fn read_part(
        &mut self,
        sources: &mut Sources,
        part: SourcePart,
        step: &'static str,
        handler: &mut Handler<'_>,
    ) -> Result<(), ImportError> {
        let estimates = sources.iter_mut().map(|source| source.estimate(part));
        self.progress.begin(step, estimates.sum::<Result<_, _>>()?);
        for source in sources {
            self.with_sink(handler, |sink| source.read(part, sink))?;
        }
        Ok(())
    }

    /// Calls `read` with a sink that passes records to `handler`, and losses to the report.
    pub fn with_sink<T>(
        &mut self,
        handler: &mut Handler<'_>,
        read: impl FnOnce(&mut dyn RecordSink) -> Result<T, SourceError>,
    ) -> Result<T, ImportError> {
        let mut sink = Sink {
            pass: self,
            handler,
            failure: None,
        };
        let outcome = read(&mut sink);
        sink.failure.map_or_else(|| Ok(outcome?), Err)
    }

    /// Reports the rejection of `count` items, or returns its error if it is fatal.
    pub fn reject(
        &mut self,
        rejection: Rejection,
        kind: DataKind,
        count: u64,
        location: &Location,
    ) -> Result<(), ImportError> {
        match rejection {
            Rejection::Unselected => {}
            Rejection::Lost(reason) => {
                let loss = Loss::new(kind.label(), reason, location.clone());
                self.report.add_loss(loss.times(count));
            }
            Rejection::Fatal(error) => return Err(error),
        }
        Ok(())
    }
}

/// Returns the rejection of a record that a reader yields in the wrong part.
pub fn misplaced() -> Rejection {
    LossReason::Expected("another kind of record in this part of the source").into()
}

struct Sink<'s, 'p, 'h> {
    pass: &'s mut Pass<'p>,
    handler: &'s mut Handler<'h>,
    /// The error for which the reader was stopped.
    failure: Option<ImportError>,
}

impl RecordSink for Sink<'_, '_, '_> {
    fn record(&mut self, record: Record, location: Location) -> Result<(), SourceError> {
        self.pass.progress.advance(1);
        let kind = DataKind::of(&record);
        (self.handler)(self.pass, record, &location)
            .or_else(|rejection| self.pass.reject(rejection, kind, 1, &location))
            .map_err(|error| {
                self.failure = Some(error);
                SourceError::Stopped
            })
    }

    fn loss(&mut self, loss: Loss) -> Result<(), SourceError> {
        self.pass.report.add_loss(loss);
        Ok(())
    }

    fn transient(&mut self, loss: Loss) -> Result<(), SourceError> {
        self.pass.report.transient.add(loss);
        Ok(())
    }
}

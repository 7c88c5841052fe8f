//! Records the operator's actions, the nodes' logs and all panics of one seed.

use std::collections::BTreeMap;
use std::fmt::{Debug, Display, Write};
use std::sync::{LazyLock, OnceLock};
use std::thread::{self, ThreadId};
use std::time::Duration;

use parking_lot::Mutex;
use tracing::field::Field;
use tracing::level_filters::LevelFilter;
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Metadata, Subscriber};
use tracing_core::span::Current;

use crate::threads;

#[derive(Default)]
struct Transcript {
    text: String,
    failure: Option<String>,
    time: Duration,
    machine: usize,
    actions: BTreeMap<&'static str, u64>,
}

static TRANSCRIPT: LazyLock<Mutex<Transcript>> = LazyLock::new(Mutex::default);

pub fn install() {
    let recorder = Recorder {
        main: thread::current().id(),
        span: OnceLock::new(),
    };
    tracing::subscriber::set_global_default(recorder).expect("the only subscriber");
    drop(tracing::info_span!("simulation"));
    std::panic::set_hook(Box::new(|panic| {
        note(panic);
        TRANSCRIPT
            .lock()
            .failure
            .get_or_insert(panic.to_string().replace('\n', " "));
    }));
}

pub fn set_context(time: Duration, machine: usize) {
    let mut transcript = TRANSCRIPT.lock();
    (transcript.time, transcript.machine) = (time, machine);
}

pub fn note(line: impl Display) {
    let mut transcript = TRANSCRIPT.lock();
    let time = transcript.time.as_secs_f32();
    let _ = writeln!(transcript.text, "{time:7.2} {line}");
}

pub fn action(name: &'static str, machine: usize) {
    *TRANSCRIPT.lock().actions.entry(name).or_default() += 1;
    note(format_args!("== {name} m{machine}"));
}

pub fn action_counts() -> String {
    format!("actions: {:?}", TRANSCRIPT.lock().actions)
}

/// Returns the text, and the first panic.
pub fn take() -> (String, Option<String>) {
    let mut transcript = TRANSCRIPT.lock();
    (
        std::mem::take(&mut transcript.text),
        transcript.failure.take(),
    )
}

/// Has one span, which is always current, so that the store reports its commands to `threads`.
struct Recorder {
    main: ThreadId,
    span: OnceLock<&'static Metadata<'static>>,
}

impl Subscriber for Recorder {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        let is_own = ["meerkat", "cluster"]
            .iter()
            .any(|own| metadata.target().starts_with(own));
        (metadata.is_event() && is_own) || metadata.name() == "simulation"
    }

    fn max_level_hint(&self) -> Option<LevelFilter> {
        Some(LevelFilter::INFO)
    }

    fn event(&self, event: &Event<'_>) {
        let mut line = format!("m{}:", TRANSCRIPT.lock().machine);
        event.record(&mut |field: &Field, value: &dyn Debug| {
            line += &match field.name() {
                "message" => format!(" {value:?}"),
                name => format!(" {name}={value:?}"),
            }
        });
        note(line);
    }

    fn new_span(&self, span: &Attributes<'_>) -> Id {
        self.span.get_or_init(|| span.metadata());
        Id::from_u64(1)
    }

    fn current_span(&self) -> Current {
        if thread::current().id() == self.main {
            threads::command_queued();
        }
        self.span
            .get()
            .map_or(Current::none(), |span| Current::new(Id::from_u64(1), span))
    }

    fn enter(&self, _: &Id) {
        if thread::current().id() != self.main {
            threads::command_started();
        }
    }

    fn exit(&self, _: &Id) {
        if thread::current().id() != self.main {
            threads::command_finished();
        }
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}

    fn record_follows_from(&self, _: &Id, _: &Id) {}
}

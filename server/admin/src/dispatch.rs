//! The interface between commands and their front ends, such as the control socket.
//!
//! Each category has one `dispatch` function, which passes the handler of a command to a
//! [`Dispatcher`]. The handler's signature determines the command's result type. The server's
//! dispatcher calls the handler. The dispatcher of `meerkatctl` uses only the type, to print the
//! server's response, so the two cannot disagree.

use std::fmt::Display;
use std::marker::PhantomData;

use futures_util::{FutureExt, TryFutureExt};
use meerkat_base::future::Fut;
#[cfg(feature = "schemas")]
pub use schemars::JsonSchema as Documented;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::sync::OwnedSemaphorePermit;

use super::audit::PendingRecord;
use super::invocation::Invocation;
use super::rule::KeyUse;
use super::{Admin, AdminCommand, Caller, Code, Interface, Refusal, without_secrets};

/// The result of a command, or one item of its list. `Serialize` defines its JSON, and `Display`
/// its text, without a final line break.
pub trait ResultType: Serialize + DeserializeOwned + Display + Documented + 'static {}

impl<T: Serialize + DeserializeOwned + Display + Documented + 'static> ResultType for T {}

/// A type that has a schema in the OpenAPI document. Only the tests generate that document.
#[cfg(not(feature = "schemas"))]
pub trait Documented {}

#[cfg(not(feature = "schemas"))]
impl<T> Documented for T {}

/// A result that can be negative although the command ran, such as that of a password check.
pub trait CheckResult: ResultType {
    /// Whether the text of a negative result has more information than [`Self::failure`].
    const HAS_DETAILS: bool = false;

    /// Returns the reason if the result is negative.
    fn failure(&self) -> Option<String>;
}

/// Receives the handler of one command.
///
/// The lifetime is a parameter of the methods, not of the trait. With a lifetime in a function's
/// bounds, rustc does not cache its proofs that the handlers' futures are `Send`, which doubles the
/// time to check this crate.
pub trait Dispatcher: Sized {
    /// The value that `dispatch` returns.
    type Return<'a>;

    /// Receives a handler that returns one result.
    fn single<'a, R, F>(self, handler: impl FnOnce(&'a Admin) -> F + 'a) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<R, Refusal>> + Send + 'a;

    /// Receives a handler that returns one result, which can be negative.
    fn check<'a, R, F>(self, handler: impl FnOnce(&'a Admin) -> F + 'a) -> Self::Return<'a>
    where
        R: CheckResult,
        F: Future<Output = Result<R, Refusal>> + Send + 'a,
    {
        self.single(handler)
    }

    /// Receives a handler that sends a list item by item, so that the list can have any length.
    fn list<'a, R, F>(
        self,
        handler: impl FnOnce(&'a Admin, ItemSender<'a, R>) -> F + 'a,
    ) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<(), Refusal>> + Send + 'a;
}

/// The front end's destination for the items of a list.
pub trait Output: Send {
    /// Takes one item. An error aborts the command.
    fn item(&mut self, item: Value) -> Fut<'_, Result<(), Refusal>>;

    /// Takes a function that returns the result, or the next item, as it may be stored.
    fn record(&mut self, _without_secrets: &dyn Fn() -> Value) {}

    /// Takes the value of `after` for the next page, if the list ended at its `limit`.
    fn set_next_page(&mut self, _after: String) {}

    /// Takes the notice that the outcome is that of an earlier request with the same key.
    fn mark_replayed(&mut self) {}

    /// Takes the notice that a list without an end has started, and will miss no further item. The
    /// front end must then pass on each item at once.
    fn opened(&mut self) {}

    /// Completes when the caller of a stream has disconnected. It must be cancel safe.
    fn until_closed(&mut self) -> Fut<'_, ()> {
        Box::pin(std::future::pending())
    }
}

/// A handler's typed view of the [`Output`].
pub struct ItemSender<'a, R> {
    output: &'a mut dyn Output,
    item_type: PhantomData<fn(R)>,
}

impl<R: ResultType> ItemSender<'_, R> {
    /// Sends one item. Fails if the front end takes no more items.
    pub fn send(&mut self, item: R) -> Fut<'_, Result<(), Refusal>> {
        match to_json(&item, self.output) {
            Ok(item) => self.output.item(item),
            Err(refusal) => Box::pin(std::future::ready(Err(refusal))),
        }
    }

    /// Reports that the list continues, with this value of `after`.
    pub fn set_next_page(&mut self, after: String) {
        self.output.set_next_page(after);
    }

    /// Reports that a list without an end has started, and will miss no further item.
    pub fn opened(&mut self) {
        self.output.opened();
    }

    /// Completes when the caller of a stream has disconnected.
    pub fn until_closed(&mut self) -> Fut<'_, ()> {
        self.output.until_closed()
    }
}

/// The outcome of a command that succeeded.
pub enum Completion {
    /// The command's only result.
    Single(Value),
    /// All items of the list were sent to the [`Output`].
    List,
}

impl Admin {
    /// Checks the caller's rights, runs the command and audits it. This is the entry point for all
    /// front ends. As an `async fn`, it would compile every command into each of their crates.
    pub fn run<'a>(
        &'a self,
        caller: &'a Caller,
        mut command: AdminCommand,
        output: &'a mut dyn Output,
    ) -> Fut<'a, Result<Completion, Refusal>> {
        Box::pin(async move {
            let mut call = Invocation::new(&command);
            let expanded = self.expand_shorthand(caller, &mut command, &mut call);
            let stops_server = command.stops_server();
            let record = PendingRecord::new(self, caller, &call);
            let (is_restricted, administrator) =
                (!caller.is_unrestricted(), caller.administrator());
            let has_identity = is_restricted || administrator.is_some() || caller.login.is_some();
            let of_caller = has_identity.then(|| Admin {
                user: caller.account.clone(),
                administrator,
                is_on_site: caller.interface == Interface::Site,
                is_restricted,
                caller_session: caller.session,
                caller_login: caller.login.clone(),
                caller_domains: caller.domains.clone(),
                ..self.clone()
            });
            let admin = of_caller.as_ref().unwrap_or(self);
            let admitted = match expanded {
                Ok(()) => self.admit(caller, &call).await,
                Err(refusal) => Err(refusal),
            };
            let admitted = match admitted {
                Ok(permit) => (self.check_peers(caller, &call).await).map(|()| permit),
                refused => refused,
            };
            let outcome = match admitted {
                Ok(_permit) => {
                    record.start();
                    match &caller.idempotency_key {
                        Some(key) if call.key_use() != KeyUse::Ignored => {
                            Box::pin(admin.run_once(caller, key, &call, command, output)).await
                        }
                        _ => admin.execute(command, output).await,
                    }
                }
                Err(refusal) => Err(refusal),
            };
            record.finish(&outcome);
            if (stops_server && outcome.is_ok()) || self.node.is_restart_requested() {
                self.node.request_stop();
            }
            outcome
        })
    }

    /// Calls the handler of a command whose caller has been authorized.
    pub(super) fn execute<'a>(
        &'a self,
        command: AdminCommand,
        output: &'a mut dyn Output,
    ) -> RunningCommand<'a> {
        command.dispatch(Runner)(self, output)
    }

    /// Applies the limits on users and texts, and checks the caller's rights.
    async fn admit(
        &self,
        caller: &Caller,
        call: &Invocation,
    ) -> Result<Option<OwnedSemaphorePermit>, Refusal> {
        let limits = &self.user_limits;
        let count = |user| limits.admit(user, call.len_bytes(), &self.node.config());
        let permit = caller.account.as_ref().map(count).transpose()?;
        self.check_texts(call)?;
        self.authorize(caller, call).await?;
        Ok(permit)
    }

    /// Counts a response that a front end holds in memory against the rate limit of its user.
    pub fn count_response(&self, caller: &Caller, bytes: usize) {
        if let Some(user) = &caller.account {
            self.user_limits.count_response(user, bytes);
        }
    }

    /// Fails, with an audit record, if `call` would fail with `Code::Forbidden`. This lets a front
    /// end refuse a request with several commands before the first has run.
    pub fn check_rights<'a>(
        &'a self,
        caller: &'a Caller,
        name: &'a str,
        arguments: Value,
    ) -> Fut<'a, Result<(), Refusal>> {
        Box::pin(async move {
            if caller.is_unrestricted() {
                return Ok(());
            }
            // Other errors are reported when the command runs.
            let Ok(command) = super::catalog::parse(name, arguments) else {
                return Ok(());
            };
            let call = Invocation::new(&command);
            let outcome = self.authorize(caller, &call).await;
            if !matches!(&outcome, Err(refusal) if refusal.code == Code::Forbidden) {
                return Ok(());
            }
            PendingRecord::new(self, caller, &call).finish(&outcome);
            outcome
        })
    }
}

/// The dispatcher that returns a function to call the handler.
struct Runner;

type RunningCommand<'a> = Fut<'a, Result<Completion, Refusal>>;

impl Dispatcher for Runner {
    type Return<'a> = Box<dyn FnOnce(&'a Admin, &'a mut dyn Output) -> RunningCommand<'a> + 'a>;

    fn single<'a, R, F>(self, handler: impl FnOnce(&'a Admin) -> F + 'a) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<R, Refusal>> + Send + 'a,
    {
        Box::new(|admin, output| {
            let finish = move |result: Result<R, Refusal>| to_json(&result?, output);
            Box::pin(handler(admin).map(finish).map_ok(Completion::Single))
        })
    }

    fn list<'a, R, F>(
        self,
        handler: impl FnOnce(&'a Admin, ItemSender<'a, R>) -> F + 'a,
    ) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<(), Refusal>> + Send + 'a,
    {
        Box::new(|admin, output| {
            let items = ItemSender {
                output,
                item_type: PhantomData,
            };
            Box::pin(handler(admin, items).map_ok(|()| Completion::List))
        })
    }
}

/// Converts a result to a `Value`, whose keys are sorted whatever the order of the fields.
fn to_json(result: &impl Serialize, output: &mut dyn Output) -> Result<Value, Refusal> {
    output.record(&|| without_secrets(result));
    serde_json::to_value(result).map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))
}

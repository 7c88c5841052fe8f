//! Turns the server's JSON back into a command's result type, for its text and its exit code.

use meerkat_admin::{
    Admin, AdminCommand, CheckResult, Dispatcher, ItemSender, Refusal, ResultType,
};
use serde_json::Value;

use super::failure::ResponseError;

/// A result as the operator sees it.
pub struct Presentation {
    /// The text for standard output.
    pub text: Option<String>,
    /// The reason for standard error, if the result is negative.
    pub failure: Option<String>,
}

/// Presents the result of one command, or one item of its list.
pub type Presenter = fn(&Value) -> Presentation;

/// Returns the presenter for a command's result type.
pub fn presenter(command: AdminCommand) -> Presenter {
    command.dispatch(ByResultType)
}

/// The dispatcher that ignores the handler, and uses only its result type.
struct ByResultType;

impl Dispatcher for ByResultType {
    type Return<'a> = Presenter;

    fn single<'a, R, F>(self, _: impl FnOnce(&'a Admin) -> F + 'a) -> Self::Return<'a>
    where
        R: ResultType,
        F: Future<Output = Result<R, Refusal>> + 'a,
    {
        present::<R>
    }

    fn check<'a, R, F>(self, _: impl FnOnce(&'a Admin) -> F + 'a) -> Self::Return<'a>
    where
        R: CheckResult,
        F: Future<Output = Result<R, Refusal>> + 'a,
    {
        present_check::<R>
    }

    fn list<'a, R, F>(
        self,
        _: impl FnOnce(&'a Admin, ItemSender<'a, R>) -> F + 'a,
    ) -> Self::Return<'a>
    where
        R: ResultType,
    {
        present::<R>
    }
}

/// A value in an unknown format, from another release, is printed as JSON.
fn present<R: ResultType>(value: &Value) -> Presentation {
    let text =
        R::deserialize(value).map_or_else(|_| value.to_string(), |result| result.to_string());
    Presentation {
        text: Some(text),
        failure: None,
    }
}

/// A check in an unknown format counts as negative, so that no script mistakes it for a pass.
fn present_check<R: CheckResult>(value: &Value) -> Presentation {
    let Ok(result) = R::deserialize(value) else {
        return Presentation {
            text: Some(value.to_string()),
            failure: Some(ResponseError::Unreadable("response").to_string()),
        };
    };
    let failure = result.failure();
    let text = (failure.is_none() || R::HAS_DETAILS).then(|| result.to_string());
    Presentation { text, failure }
}

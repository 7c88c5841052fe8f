//! `server jobs`

use std::fmt;

use meerkat_base::task::job;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use crate::commands::shared::text::one_line;
use crate::{ItemSender, Refusal};

/// A background job of this node. Times are in UTC, and a restart clears them.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct BackgroundJob {
    name: String,
    /// `active`, or `finished` if the job has no more work.
    state: String,
    /// Null if the job has not run on this node.
    last_run: Option<String>,
    /// A later success does not clear it.
    last_error: Option<String>,
    last_error_time: Option<String>,
}

impl fmt::Display for BackgroundJob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let last_run = self.last_run.as_deref().unwrap_or("never");
        write!(f, "{:<22}  {}, last run {last_run}", self.name, self.state)?;
        if let (Some(time), Some(error)) = (&self.last_error_time, &self.last_error) {
            write!(f, ", last error {time}: {}", one_line(error))?;
        }
        Ok(())
    }
}

pub(super) async fn list(mut items: ItemSender<'_, BackgroundJob>) -> Result<(), Refusal> {
    for job in job::all() {
        let (error_time, last_error) = job.history.last_error.unzip();
        let item = BackgroundJob {
            name: job.name.to_owned(),
            state: if job.is_active { "active" } else { "finished" }.to_owned(),
            last_run: job.history.last_run.map(format_utc),
            last_error,
            last_error_time: error_time.map(format_utc),
        };
        items.send(item).await?;
    }
    Ok(())
}

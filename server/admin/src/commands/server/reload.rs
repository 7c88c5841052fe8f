//! `server reload`.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::{Admin, CheckResult, Code, Refusal};

/// The result of a reload.
#[derive(Serialize, Deserialize, Default)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ReloadResult {
    pub applied: Vec<ChangedSetting>,
    /// Changes that apply only to new connections and sessions.
    pub new_connections: Vec<ChangedSetting>,
    pub need_restart: Vec<ChangedSetting>,
    /// One error message per change that could not be applied. The previous values stay in use.
    pub refused: Vec<String>,
}

/// A setting that a reload found changed.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct ChangedSetting {
    /// The key, such as `general.log_level`.
    pub key: String,
    /// The value as TOML; `None` if the key is unset.
    pub old: Option<String>,
    pub new: Option<String>,
}

impl fmt::Display for ReloadResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [
            ("Applied:", &self.applied),
            ("Applied to new connections:", &self.new_connections),
            ("Needs a restart:", &self.need_restart),
        ];
        let mut lines = Vec::new();
        for (title, changes) in groups {
            if !changes.is_empty() {
                lines.push(title.to_owned());
                lines.extend(changes.iter().map(|change| format!("  {change}")));
            }
        }
        if lines.is_empty() {
            lines.push("The configuration was reloaded; nothing has changed".to_owned());
        }
        f.write_str(&lines.join("\n"))
    }
}

impl fmt::Display for ChangedSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let old = self.old.as_deref().unwrap_or("(unset)");
        let new = self.new.as_deref().unwrap_or("(unset)");
        write!(f, "{}: {old} -> {new}", self.key)
    }
}

impl CheckResult for ReloadResult {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        (!self.refused.is_empty()).then(|| self.refused.join("\n"))
    }
}

pub(super) async fn reload(admin: &Admin) -> Result<ReloadResult, Refusal> {
    let reloaded = admin.reload().await;
    reloaded.map_err(|problems| Refusal::new(Code::BadConfiguration, problems.to_string()))
}

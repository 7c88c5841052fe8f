//! Configuration reload, for both `meerkatctl server reload` and SIGHUP.

use meerkat_config::{Applies, Change, ConfigErrors};
use meerkat_installation::config_file;

use super::Admin;
use super::commands::server::{ChangedSetting, ReloadResult};

impl Admin {
    /// Reloads the configuration, applies the changes that need no restart, and logs each change.
    /// If the configuration has any error, nothing is applied.
    pub async fn reload(&self) -> Result<ReloadResult, ConfigErrors> {
        let admin = self.clone();
        // Reloading reads files.
        let reloaded = tokio::task::spawn_blocking(move || admin.reload_now()).await;
        // The task fails only when the runtime shuts down, and then the result is not used.
        let Ok(reloaded) = reloaded else {
            return Ok(ReloadResult::default());
        };
        self.node.renewals.configuration.record(reloaded.is_err());
        reloaded
    }

    fn reload_now(&self) -> Result<ReloadResult, ConfigErrors> {
        let environment = meerkat_config::environment();
        let file = self.config_file();
        let (mut new, notes) = config_file::load_with_notes(file.as_deref(), &environment)
            .inspect_err(|problems| {
                for problem in &problems.0 {
                    tracing::error!("failed to reload the configuration: {problem}");
                }
            })?;
        config_file::log_notes(&new, &notes);
        let data_dir = meerkat_config::data_dir(self.data_option.as_deref(), &environment, &new);
        meerkat_backends::resolve_paths(&mut new, data_dir);
        let level = self.logging.level();
        self.logging.apply(&new.general);
        let set_back = Change {
            key: "general.log_level".to_owned(),
            old: Some(format!("\"{level}\"")),
            new: Some(format!("\"{}\"", new.general.log_level)),
            applies: Applies::Now,
        };
        let (mut changes, refused) = self.node.reload(new);
        // A reload resets a log level that was set with `setLoglevel`.
        if set_back.old != set_back.new && changes.iter().all(|change| change.key != set_back.key) {
            changes.insert(0, set_back);
        }
        let mut reloaded = ReloadResult {
            refused,
            ..ReloadResult::default()
        };
        for Change {
            key,
            old,
            new,
            applies,
        } in changes
        {
            let (changed, what) = match applies {
                Applies::Now => (&mut reloaded.applied, "applied"),
                Applies::New => (&mut reloaded.new_connections, "applied to new connections"),
                Applies::Restart => (&mut reloaded.need_restart, "needs a restart"),
            };
            tracing::info!(key, old, new, "configuration changed: {what}");
            changed.push(ChangedSetting { key, old, new });
        }
        tracing::info!(
            applied = reloaded.applied.len(),
            new_connections = reloaded.new_connections.len(),
            need_restart = reloaded.need_restart.len(),
            "the configuration was reloaded"
        );
        Ok(reloaded)
    }
}

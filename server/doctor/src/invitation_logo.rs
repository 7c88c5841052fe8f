//! Checks the size of the logo on the invitation page. The configuration check reports a file that
//! cannot be read.

use meerkat_base::finding::Finding;
use meerkat_config::{Config, MAX_LOGO_BYTES};

pub(super) fn diagnose(config: &Config) -> Option<Finding> {
    let file = config.modules.invites.logo.as_ref()?;
    let bytes = file.metadata().ok()?.len();
    (bytes > MAX_LOGO_BYTES).then(|| {
        let seen = format!(
            "{} has {bytes} bytes, so the default logo is shown",
            file.display()
        );
        let advice = format!("give modules.invites.logo a file of at most {MAX_LOGO_BYTES} bytes");
        Finding::warning("invitation logo", seen, advice)
    })
}

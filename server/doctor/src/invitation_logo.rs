//! Checks that the invitation page can show the operator's logo.

use std::fs::File;

use meerkat_base::finding::Finding;
use meerkat_config::{Config, MAX_LOGO_BYTES};

pub(super) fn diagnose(config: &Config) -> Option<Finding> {
    let file = config.modules.invites.logo.as_ref()?;
    let problem = match File::open(file).and_then(|open| open.metadata()) {
        Err(error) => format!("cannot be read ({error})"),
        Ok(found) if found.len() > MAX_LOGO_BYTES => format!("has {} bytes", found.len()),
        Ok(_) => return None,
    };
    let seen = format!("{} {problem}, so the default logo is shown", file.display());
    let advice =
        format!("give modules.invites.logo a readable file of at most {MAX_LOGO_BYTES} bytes");
    Some(Finding::warning("invitation logo", seen, advice))
}

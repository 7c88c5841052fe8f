//! Validation of the settings for the pages that users see.

use std::path::PathBuf;

use super::Check;
use crate::{Config, ConfigErrorKind};

impl Check<'_> {
    pub(super) fn invitation_page(&mut self, config: &Config) {
        let settings = &config.modules.invites;
        // The extension decides the media type.
        let is_image = |file: &PathBuf| {
            let extension = file.extension().unwrap_or_default();
            let known = ["svg", "png", "jpg", "jpeg", "webp"];
            known.iter().any(|it| extension.eq_ignore_ascii_case(it))
        };
        if !settings.logo.as_ref().is_none_or(is_image) {
            let wanted = "a file that ends in .svg, .png, .jpg or .webp";
            self.malformed("modules.invites.logo", wanted);
        }
        if settings
            .site_name
            .as_ref()
            .is_some_and(|name| name.trim().is_empty())
        {
            self.report(
                "modules.invites.site_name".to_owned(),
                ConfigErrorKind::Empty,
            );
        }
    }
}

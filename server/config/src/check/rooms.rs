//! Validation of the settings for new MUC rooms.

use super::Check;
use crate::Config;

/// RFC 5646 section 4.4.1.
const MAX_LANGUAGE_BYTES: usize = 35;

impl Check<'_> {
    pub(super) fn rooms(&mut self, config: &Config) {
        let language = &config.modules.muc.language;
        let is_tag = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'-';
        if language.len() > MAX_LANGUAGE_BYTES || !language.bytes().all(is_tag) {
            self.malformed("modules.muc.language", "a language tag, such as \"de\"");
        }
        for (index, own) in config.domain.iter().enumerate() {
            // A domain may be added at run time, so only a single word is certainly a mistake.
            let is_word = |name: &str| !name.contains('.') && config.host(name).is_none();
            let mut creators = own.modules.muc.creators.iter().flatten();
            if creators.any(|creator| is_word(creator.domain())) {
                let key = format!("domain[{index}].modules.muc.creators");
                let wanted = "a list of accounts and served domains; [] allows only general.admins";
                self.malformed(&key, wanted);
            }
        }
    }
}

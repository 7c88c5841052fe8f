//! Validation of `[[webhook]]`.

use super::Check;
use crate::error::ConfigErrorKind;
use crate::{Config, EventKind, KAFKA_SINK, Webhook, WebhookFormat};

/// Each webhook reads and formats the whole outbox on one node.
const MAX_WEBHOOKS: usize = 7;
const MAX_NAME_BYTES: usize = 64;

impl Check<'_> {
    pub(super) fn webhooks(&mut self, config: &Config) {
        let webhooks = || config.webhook.iter().enumerate();
        self.unique(
            webhooks().map(|(index, hook)| (format!("webhook[{index}].name"), &*hook.name)),
        );
        for (index, webhook) in webhooks() {
            self.webhook(&format!("webhook[{index}]"), webhook);
        }
        if config.webhook.len() > MAX_WEBHOOKS {
            let key = format!("webhook[{MAX_WEBHOOKS}]");
            self.malformed(&key, "removed: at most seven webhooks are supported");
        }
    }

    fn webhook(&mut self, path: &str, webhook: &Webhook) {
        let name = &webhook.name;
        let name_char = |char: char| char.is_ascii_alphanumeric() || matches!(char, '-' | '_');
        if !(1..=MAX_NAME_BYTES).contains(&name.len())
            || !name.chars().all(name_char)
            || name == KAFKA_SINK
        {
            self.malformed(
                &format!("{path}.name"),
                "1 to 64 letters, digits, '-' and '_', other than \"kafka\"",
            );
        }
        let is_mongooseim = webhook.format == WebhookFormat::Mongooseim;
        if webhook.secret.is_none() && (!is_mongooseim || webhook.previous_secret.is_some()) {
            self.report(format!("{path}.secret"), ConfigErrorKind::Missing);
        }
        if webhook.domains.as_ref().is_some_and(Vec::is_empty) {
            self.report(format!("{path}.domains"), ConfigErrorKind::Empty);
        }
        if webhook.events.is_empty() {
            self.report(format!("{path}.events"), ConfigErrorKind::Empty);
        } else if is_mongooseim && webhook.events != [EventKind::MessageAccepted] {
            self.malformed(
                &format!("{path}.events"),
                "[\"message.accepted\"] with the format \"mongooseim\"",
            );
        }
    }
}

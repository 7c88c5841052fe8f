//! The stores that Prosody keeps in memory or discards. Meerkat writes all data to its database.

use super::Host;
use crate::draft::Draft;
use crate::note::Label;
use crate::tree::{Content, Node};

/// The stores whose features are disabled instead.
const ARCHIVES: [&str; 2] = ["archive", "muc_log"];

impl<'a> Host<'a> {
    fn driver(&self, store: &str) -> &'a Node {
        let storage = self.option("storage");
        let own = match storage.content {
            Content::Children(_) => storage.child(store),
            _ => storage,
        };
        own.or(self.option("default_storage"))
    }

    /// Whether the accounts' archives are on disk.
    pub(super) fn has_archive(&self, draft: &mut Draft) -> bool {
        let store = self.option("archive_store").scalar().unwrap_or("archive");
        self.has("mam") && self.is_on_disk(store, "modules.mam", draft)
    }

    /// Whether the rooms' archives are on disk.
    pub(super) fn has_room_archive(&self, draft: &mut Draft) -> bool {
        self.has_any(&["muc_mam", "mam_muc"])
            && self.is_on_disk("muc_log", "modules.muc.archive", draft)
    }

    /// The default driver deletes the oldest messages of a full archive, which matters if the
    /// retention period is longer than the default.
    pub(super) fn note_archive_quota(&self, store: &str, days: i64, key: &str, draft: &mut Draft) {
        if days > 7 && matches!(self.driver(store).scalar(), None | Some("internal")) {
            let label = if days == i64::MAX {
                Label::LessPrivate
            } else {
                Label::Changed
            };
            let message = "only this period limits an archive; Prosody also deleted all but its last 10,000 messages";
            draft.note_setting(key, label, message);
        }
    }

    fn is_on_disk(&self, store: &str, key: &str, draft: &mut Draft) -> bool {
        let driver = self.driver(store);
        if is_volatile(driver) {
            let message = format!(
                "this archive is not known to be on disk, so it is off by default; `{key}` enables one on disk"
            );
            draft.note(driver, Label::ActionNeeded, &message);
        }
        !is_volatile(driver)
    }
}

pub(super) fn check(host: &Host<'_>, draft: &mut Draft) {
    let storage = host.option("storage");
    let stores = storage
        .children()
        .iter()
        .filter(|store| !ARCHIVES.contains(&store.name.as_str()));
    for driver in stores
        .chain([host.driver("")])
        .filter(|driver| is_volatile(driver))
    {
        draft.note(
            driver,
            Label::LessPrivate,
            "Meerkat keeps this data on disk, not in memory only",
        );
    }
    storage.consume();
}

/// An expression that cannot be evaluated may select any driver.
fn is_volatile(driver: &Node) -> bool {
    matches!(driver.content, Content::Code(_))
        || matches!(driver.scalar(), Some("memory" | "none" | "null"))
}

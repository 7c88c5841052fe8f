//! Bookmark lists (XEP-0048), from private XML and from the `storage:bookmarks` node.
//!
//! They are stored as private XML, which the server merges into the native bookmarks (XEP-0402) on
//! first access. Rooms that have a native bookmark are left out, so that the native one counts.

use std::collections::BTreeMap;

use meerkat_modules::private_xml_key;
use meerkat_modules::pubsub::import::bookmarked_room;
use xmpp_core::{BareJid, Element, ns};

use super::private_xml;
use crate::error::LossReason;
use crate::pass::Pass;
use crate::values::SeenKeys;
use crate::{ImportError, values};

#[derive(Default)]
pub struct Bookmarks {
    /// Each account's entries, serialized to save memory.
    entries: BTreeMap<BareJid, Vec<Entry>>,
    /// The pairs of account and room that have a native bookmark.
    native: SeenKeys,
}

struct Entry {
    room: Option<BareJid>,
    xml: String,
}

pub fn is_list(element: &Element) -> bool {
    element.is("storage", ns::BOOKMARKS_LEGACY)
}

impl Bookmarks {
    /// Adds the entries that no earlier list has. Servers keep the same list in both places.
    pub fn add_list(&mut self, owner: &BareJid, list: &Element) -> Result<(), LossReason> {
        values::xml(list)?;
        let entries = self.entries.entry(owner.clone()).or_default();
        let earlier = entries.len();
        for element in list.elements() {
            let (room, xml) = (bookmarked_room(element), element.to_xml());
            let is_same = |known: &Entry| known.xml == xml || room.is_some() && known.room == room;
            if !entries[..earlier].iter().any(is_same) {
                entries.push(Entry { room, xml });
            }
        }
        Ok(())
    }

    pub fn add_native(&mut self, owner: &BareJid, item_id: &str) {
        if let Ok(room) = BareJid::parse(item_id) {
            self.native.insert((owner, &room));
        }
    }

    pub fn finish(self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        let namespace = ns::BOOKMARKS_LEGACY;
        let key = private_xml_key(&Element::new("storage", namespace)).unwrap_or_default();
        let has_pep = pass.config.modules.pep.enabled;
        for (owner, entries) in &self.entries {
            let is_native = |room: &BareJid| has_pep && self.native.contains((owner, room));
            let kept = entries
                .iter()
                .filter(|entry| !entry.room.as_ref().is_some_and(is_native));
            let children: String = kept.map(|entry| entry.xml.as_str()).collect();
            if !children.is_empty() {
                let list = format!("<storage xmlns='{namespace}'>{children}</storage>");
                private_xml::write(pass, owner, &key, list)?;
            }
        }
        Ok(())
    }
}

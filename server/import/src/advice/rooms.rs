//! The settings of imported rooms that the configuration overrides.

use std::collections::BTreeMap;

use meerkat_config::Config;
use meerkat_modules::muc::import::OverriddenSetting;
use xmpp_core::BareJid;

use super::Advice;

/// The number of rooms that one piece of advice names.
const MAX_NAMED_ROOMS: usize = 5;

/// The affected rooms, by the key that overrides their setting.
#[derive(Default)]
pub struct OverriddenRooms(BTreeMap<(OverriddenSetting, &'static str), AffectedRooms>);

#[derive(Default)]
struct AffectedRooms {
    named: Vec<String>,
    others: usize,
}

impl OverriddenRooms {
    /// Records a room of the served domain `host`.
    pub fn add(&mut self, setting: OverriddenSetting, room: &BareJid, config: &Config, host: &str) {
        let key = match setting {
            OverriddenSetting::Invitations => "modules.muc.inviters",
            OverriddenSetting::NoArchive => match config.domain(host).modules.mam.enforce {
                Some(_) => "domain.modules.mam.enforce",
                None => "modules.mam.enforce",
            },
            OverriddenSetting::Archive => "modules.mam.enabled",
            OverriddenSetting::Occupants => "modules.muc.occupants",
        };
        let rooms = self.0.entry((setting, key)).or_default();
        if rooms.named.len() < MAX_NAMED_ROOMS {
            rooms.named.push(room.to_string());
        } else {
            rooms.others += 1;
        }
    }

    pub(super) fn advise(&self) -> impl Iterator<Item = Advice> {
        self.0.iter().map(|((setting, key), rooms)| {
            let effect = match setting {
                OverriddenSetting::Invitations => {
                    "Set it to \"configured\". Otherwise, occupants can invite others to these \
                     rooms, which forbid it"
                }
                OverriddenSetting::NoArchive => {
                    "While this is true, these rooms are archived, although they turn archiving off"
                }
                OverriddenSetting::Archive => {
                    "While this is false, these rooms are not archived, although they turn \
                     archiving on"
                }
                OverriddenSetting::Occupants => {
                    "Raise it, or these rooms admit fewer occupants than their own limit"
                }
            };
            let others = match rooms.others {
                0 => String::new(),
                count => format!(" and {count} more"),
            };
            Advice::new(
                key,
                format!("{effect}: {}{others}.", rooms.named.join(", ")),
            )
        })
    }
}

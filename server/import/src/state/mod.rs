//! The data that changes while the old server runs, and that only the final pass writes.

mod bookmarks;
mod groups;
mod inbox;
mod private_xml;
mod pubsub;
mod rosters;
mod settings;

use std::collections::HashSet;
use std::hash::Hash;

use bytes::Bytes;
use meerkat_base::time::Millis;
use meerkat_modules::imported::offline_message;
use meerkat_modules::muc::import::light_block_key;
use meerkat_modules::pubsub::import::AVATAR_IMPORT_TIME;
use meerkat_modules::{VCARD_COLLECTION, VCARD_KEY};
use meerkat_sources::record::{AccountData, Record};
use meerkat_sources::{Location, SourcePart};
use meerkat_storage::Write;
use meerkat_storage::records::encode;
use xmpp_core::{BareJid, Element, ns};

use crate::advice::ConfiguredLimit;
use crate::archives::{Archives, to_imported};
use crate::error::{LossReason, Rejection};
use crate::owners::rooms;
use crate::pass::{Pass, Sources};
use crate::reading::misplaced;
use crate::report::DataKind;
use crate::values::SeenKeys;
use crate::{ImportError, values};

/// Sources yield records in any order. Those that depend on others are kept here until the end.
#[derive(Default)]
struct StateWriter {
    /// Writes run in any order, so a second record for the same key must not reach the store.
    seen: SeenKeys,
    rosters: rosters::Rosters,
    settings: settings::Settings,
    private_xml: private_xml::PrivateXml,
    bookmarks: bookmarks::Bookmarks,
    nodes: pubsub::Nodes,
    /// The accounts whose vCard has a photo.
    photo_owners: HashSet<BareJid>,
}

pub fn import(
    pass: &mut Pass<'_>,
    sources: &mut Sources,
    archives: &mut Archives,
) -> Result<(), ImportError> {
    let mut writer = StateWriter::default();
    let step = "other records";
    pass.read_part(
        sources,
        SourcePart::State,
        step,
        &mut |pass, record, location| match record {
            Record::Data(owner, data) => writer.import_data(pass, archives, &owner, data, location),
            Record::Node(node) => writer.nodes.begin(pass, node, location),
            Record::NodeItem(item) => writer.nodes.add_item(pass, item, &mut writer.bookmarks),
            Record::SharedGroup(group) => {
                writer.rosters.add_group(group);
                Ok(())
            }
            _ => Err(misplaced()),
        },
    )?;
    writer.finish(pass)
}

impl StateWriter {
    fn import_data(
        &mut self,
        pass: &mut Pass<'_>,
        archives: &mut Archives,
        jid: &BareJid,
        data: AccountData,
        location: &Location,
    ) -> Result<(), Rejection> {
        let kind = DataKind::of_data(&data);
        if kind == DataKind::ArchivePreferences && pass.domains.service(jid.domain()).is_some() {
            pass.room(jid)?;
            return Err(LossReason::RoomPreferences.into());
        }
        let owner = if kind == DataKind::Vcards && !pass.domains.is_served(jid.domain()) {
            pass.room(jid)?
        } else {
            pass.account(jid)?
        };
        match data {
            AccountData::Contact(contact) => self.rosters.add_contact(pass, jid, contact)?,
            AccountData::SubscriptionRequest(request) => {
                self.rosters.add_request(pass, jid, &request)?
            }
            AccountData::Blocked(jids) => {
                // The entries are counted once they are merged with the privacy lists.
                self.settings.block(pass, jid, jids, location);
                return Ok(());
            }
            AccountData::PrivacyList { list, is_default } => {
                self.settings
                    .add_privacy_list(pass, jid, &list, is_default, location)?;
            }
            AccountData::Push(registration) => self.settings.add_push(pass, jid, registration)?,
            AccountData::ArchivePreferences {
                default,
                always,
                never,
            } => {
                self.check_unique(jid, kind)?;
                settings::write_archive_preferences(pass, jid, default, always, never)?;
            }
            AccountData::Ban(reason) => self.settings.ban(jid, &reason),
            AccountData::LastLogout(time, status) => {
                self.check_unique(jid, kind)?;
                let (time, status) = (time.min(pass.now), values::text(&status));
                pass.target.write(
                    status.len(),
                    Write::SetLastLogout {
                        owner,
                        time,
                        status,
                    },
                )?;
            }
            AccountData::VCard(card) => self.import_vcard(pass, jid, &card)?,
            AccountData::PrivateXml(list) if bookmarks::is_list(&list) => {
                self.bookmarks.add_list(jid, &list)?
            }
            AccountData::PrivateXml(element) => self.private_xml.add(pass, jid, &element)?,
            AccountData::OfflineMessage(time, message) => queue_message(pass, jid, time, &message)?,
            AccountData::Inbox(entry) => {
                self.check_unique(jid, (kind, &entry.peer))?;
                return inbox::import(pass, archives, jid, &entry, location);
            }
            AccountData::BlockedLightRoom(room) => block_in_light(pass, jid, "room", &room)?,
            AccountData::BlockedLightUser(user) => block_in_light(pass, jid, "user", &user)?,
        }
        pass.report.count(jid, kind, 1);
        Ok(())
    }

    fn import_vcard(
        &mut self,
        pass: &mut Pass<'_>,
        jid: &BareJid,
        card: &Element,
    ) -> Result<(), Rejection> {
        if card.ns() != ns::VCARD {
            return Err(LossReason::Expected("a vCard in the namespace vcard-temp").into());
        }
        let xml = values::xml(card)?;
        self.check_unique(jid, DataKind::Vcards)?;
        pass.advisor.measure(
            ConfiguredLimit::VcardBytes,
            jid,
            VCARD_KEY.len() + xml.len(),
        );
        if pass.owners.is_room(jid) {
            return rooms::set_vcard(pass, jid, card);
        }
        if card.find("PHOTO", ns::VCARD).is_some() {
            self.photo_owners.insert(jid.clone());
        }
        let owner = pass.owners.number(jid);
        Ok(pass
            .target
            .set_item(owner, (VCARD_COLLECTION, VCARD_KEY), xml)?)
    }

    fn check_unique(&mut self, owner: &BareJid, key: impl Hash) -> Result<(), LossReason> {
        if !self.seen.insert((owner, key)) {
            return Err(LossReason::Duplicate(owner.clone()));
        }
        Ok(())
    }

    fn finish(mut self, pass: &mut Pass<'_>) -> Result<(), ImportError> {
        self.nodes.end_node(pass)?;
        self.private_xml.write_pending(pass)?;
        self.bookmarks.finish(pass)?;
        self.settings.finish(pass)?;
        inbox::finish(pass)?;
        for jid in self.photo_owners.intersection(&self.nodes.avatar_owners) {
            let owner = pass.owners.number(jid);
            pass.target
                .set_item(owner, AVATAR_IMPORT_TIME, encode(&pass.now))?;
        }
        self.rosters.finish(pass)?;
        pass.target.drain()
    }
}

fn queue_message(
    pass: &mut Pass<'_>,
    jid: &BareJid,
    time: Millis,
    message: &Element,
) -> Result<(), Rejection> {
    let message = offline_message(
        jid,
        pass.owners.number(jid),
        values::message(message)?,
        time,
    );
    pass.target.add_message(to_imported(message)?);
    pass.advisor
        .accumulate(ConfiguredLimit::OfflineMessages, jid, 1);
    pass.advisor
        .note_offline_age(pass.config, pass.now.saturating_sub(time));
    Ok(pass.target.append_if_full()?)
}

fn block_in_light(
    pass: &mut Pass<'_>,
    jid: &BareJid,
    kind: &str,
    blocked: &BareJid,
) -> Result<(), ImportError> {
    let (collection, key) = light_block_key(kind, blocked);
    pass.target
        .set_item(pass.owners.number(jid), (collection, &key), Bytes::new())
}

//! MUC and MUC Light rooms.

use std::collections::BTreeMap;

use meerkat_config::HostedService;
use meerkat_modules::muc::affiliation::Affiliation;
use meerkat_modules::muc::import::{RoomBuilder, member_item};
use meerkat_sources::Location;
use meerkat_sources::record::{Room, RoomMember, RoomProtocol};
use meerkat_storage::{AccountNumber, Fence, ItemChange, RoomWrite, Write};
use xmpp_core::{BareJid, Element};

use super::{OwnerKind, check_name};
use crate::advice::ConfiguredLimit;
use crate::error::{LossReason, Rejection};
use crate::pass::Pass;
use crate::report::DataKind;
use crate::{ImportError, PassKind, values};

pub fn import(pass: &mut Pass<'_>, room: Room, location: &Location) -> Result<(), Rejection> {
    let jid = room.jid;
    let service = match room.protocol {
        RoomProtocol::Muc(_) => HostedService::Muc,
        RoomProtocol::Light(_) => HostedService::MucLight,
    };
    pass.check_service(service, jid.domain())?;
    check_name(&jid)?;
    if pass.owners.kind(&jid).is_some() {
        return Err(LossReason::DuplicateOwner(jid).into());
    }
    let mut builder = configure(pass, &jid, room.protocol, location);
    if let Some(subject) = room.subject {
        builder.set_subject(&jid, &subject.text, subject.nick.as_deref(), subject.time);
    }
    let mut items = member_items(pass, &jid, room.members, location);
    if let Some(card) = &room.vcard {
        match values::xml(card) {
            Ok(_) => items.push(builder.set_vcard(card)),
            Err(reason) => pass.report.lose(DataKind::Vcards.label(), reason, location),
        }
    }
    if pass.kind == PassKind::Early {
        items.clear();
    }
    items.extend(builder.items());
    store(pass, &jid, items)?;
    pass.report.count(&jid, DataKind::Rooms, 1);
    let kind = match service {
        HostedService::MucLight => OwnerKind::LightRoom,
        _ => OwnerKind::Room(Box::new(builder)),
    };
    pass.owners.found.insert(jid, kind);
    Ok(())
}

/// Stores a vCard that the source keeps apart from its room.
pub fn set_vcard(pass: &mut Pass<'_>, room: &BareJid, card: &Element) -> Result<(), Rejection> {
    let Some(OwnerKind::Room(builder)) = pass.owners.found.get_mut(room) else {
        return Err(LossReason::Expected("the vCard of an account or a MUC room").into());
    };
    let mut items = vec![builder.set_vcard(card)];
    items.extend(builder.items());
    Ok(store(pass, room, items)?)
}

/// Returns the fence of a room that no server has claimed yet.
pub fn fence(room: AccountNumber) -> Fence {
    Fence { room, epoch: 0 }
}

fn configure(
    pass: &mut Pass<'_>,
    jid: &BareJid,
    protocol: RoomProtocol,
    location: &Location,
) -> RoomBuilder {
    let settings = &pass.config.modules.muc;
    match protocol {
        RoomProtocol::Muc(fields) => {
            let (builder, errors) = RoomBuilder::muc(&fields, settings);
            for error in errors {
                pass.report.lose("room settings", error, location);
            }
            let host = pass.domains.host_of(jid.domain());
            for setting in builder.overridden(&fields, pass.config, host) {
                pass.advisor
                    .overridden_rooms
                    .add(setting, jid, pass.config, host);
            }
            if !builder.is_persistent() {
                pass.advisor.note_temporary_room();
            }
            builder
        }
        RoomProtocol::Light(fields) => {
            for name in fields.keys() {
                pass.advisor.note_light_field(pass.config, name);
            }
            RoomBuilder::light(fields, settings)
        }
    }
}

fn member_items(
    pass: &mut Pass<'_>,
    room: &BareJid,
    members: Vec<RoomMember>,
    location: &Location,
) -> Vec<ItemChange> {
    let mut items = BTreeMap::new();
    for member in members {
        let reason = match Affiliation::parse(&member.affiliation) {
            None => LossReason::Affiliation(member.affiliation),
            Some(Affiliation::None) => continue,
            Some(_) if items.contains_key(&member.jid) => LossReason::Duplicate(room.clone()),
            Some(affiliation) => {
                let item = member_item(&member.jid, affiliation, member.nick, member.reason);
                items.insert(member.jid, item);
                continue;
            }
        };
        pass.report.lose("room affiliations", reason, location);
    }
    pass.advisor
        .measure(ConfiguredLimit::Affiliations, room, items.len());
    items.into_values().collect()
}

fn store(pass: &mut Pass<'_>, jid: &BareJid, items: Vec<ItemChange>) -> Result<(), ImportError> {
    let values = items.iter().flat_map(|item| &item.value);
    let bytes = values.map(|value| value.len()).sum();
    let write = match pass.owners.stored.get(jid) {
        Some(stored) => RoomWrite::Change {
            fence: fence(stored.number),
            items,
        },
        None => RoomWrite::Create {
            jid: jid.clone(),
            time: pass.now,
            items,
        },
    };
    pass.target.write(bytes, Write::Room(write))
}

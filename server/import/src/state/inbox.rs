//! MongooseIM's inbox. Meerkat derives conversations from the archives, so each row becomes the
//! settings of one, and adds its last message if the archive has none.

use meerkat_modules::imported::InboxState;
use meerkat_sources::record::InboxEntry;
use meerkat_sources::{Location, Loss};
use xmpp_core::{BareJid, Jid, Stanza, Type};

use crate::archives::Archives;
use crate::error::{ImportError, LossReason, Rejection};
use crate::owners::OwnerKind;
use crate::pass::Pass;
use crate::report::DataKind;
use crate::values;

pub fn import(
    pass: &mut Pass<'_>,
    archives: &mut Archives,
    jid: &BareJid,
    entry: &InboxEntry,
    location: &Location,
) -> Result<(), Rejection> {
    match ensure_message(pass, archives, jid, entry) {
        // MongooseIM moves a destroyed room to the bin, which it empties periodically.
        Err(reason) if entry.box_name == "bin" => {
            let loss = Loss::new("inbox entries in the bin", reason, location.clone());
            pass.report.transient.add(loss);
            return Ok(());
        }
        outcome => outcome?,
    }
    let state = InboxState {
        unread: entry.unread,
        box_name: &entry.box_name,
        muted_until: entry.muted_until,
    };
    let (owner, border) = (pass.owners.number(jid), pass.target.border());
    pass.target
        .write(0, state.to_write(owner, &entry.peer, border, pass.now))?;
    pass.advisor.note_inbox_box(pass.config, &entry.box_name);
    pass.report.count(jid, DataKind::InboxEntries, 1);
    Ok(())
}

/// Hides the conversations that the old inbox did not list, if the old server had an inbox.
pub fn finish(pass: &mut Pass<'_>) -> Result<(), ImportError> {
    if pass.report.total(DataKind::InboxEntries) == 0 {
        return Ok(());
    }
    let border = pass.target.border();
    for jid in pass.owners.accounts() {
        let write = InboxState::hide_others(pass.owners.number(jid), border, pass.now);
        pass.target.write(0, write)?;
    }
    Ok(())
}

fn ensure_message(
    pass: &Pass<'_>,
    archives: &mut Archives,
    jid: &BareJid,
    entry: &InboxEntry,
) -> Result<(), LossReason> {
    let peer = &entry.peer;
    if archives.has_conversation(jid, peer)
        || pass.owners.is_room(peer) && archives.has_messages(peer)
    {
        return Ok(());
    }
    let stanza = values::message(&entry.message)?;
    if stanza.type_ != Type::Groupchat {
        let message = archives
            .encoder
            .encode(&pass.owners, jid, stanza, None, None, entry.time)?;
        archives.inbox_messages(jid).push(message);
        return Ok(());
    }
    match pass.owners.kind(peer) {
        Some(OwnerKind::LightRoom) => add_to_light_room(pass, archives, entry, stanza),
        // Strangers may be able to read the archive of a MUC room.
        Some(OwnerKind::Room(_)) => Err(LossReason::EmptyRoom(peer.clone())),
        _ => Err(LossReason::NoRoom(peer.clone())),
    }
}

/// Keeps the newest of the members' copies as the room's only message.
fn add_to_light_room(
    pass: &Pass<'_>,
    archives: &mut Archives,
    entry: &InboxEntry,
    stanza: Stanza,
) -> Result<(), LossReason> {
    let (room, time) = (&entry.peer, entry.time);
    let nick = stanza.from.as_ref().and_then(Jid::resource);
    let sender = nick.and_then(|nick| Jid::parse(nick).ok());
    let message =
        archives
            .encoder
            .encode(&pass.owners, room, stanza, sender.as_ref(), None, time)?;
    let messages = archives.inbox_messages(room);
    if messages.iter().all(|known| known.time < time) {
        *messages = vec![message];
    }
    Ok(())
}

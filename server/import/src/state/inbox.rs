//! MongooseIM's inbox. Meerkat derives conversations from the archives, so each row becomes the
//! settings of one, and adds its last message if the archive lacks it.

use meerkat_base::time::Millis;
use meerkat_modules::imported::{InboxState, is_shown_in_inbox};
use meerkat_sources::record::InboxEntry;
use meerkat_sources::{Location, Loss};
use xmpp_core::{BareJid, Jid, Stanza, Type};

use crate::archives::Archives;
use crate::error::{ImportError, LossReason, Rejection};
use crate::owners::OwnerKind;
use crate::pass::Pass;
use crate::report::DataKind;
use crate::values;

const BIN: &str = "bin";
/// The largest difference between the times of one message in the inbox and in the archive, which
/// different nodes may write.
const SKEW_MILLIS: Millis = 60_000;

pub fn import(
    pass: &mut Pass<'_>,
    archives: &mut Archives,
    jid: &BareJid,
    entry: &InboxEntry,
    location: &Location,
) -> Result<(), Rejection> {
    // The state is kept even without a message to show, because it applies to later ones.
    let state = InboxState {
        unread: entry.unread,
        box_name: &entry.box_name,
        muted_until: entry.muted_until,
    };
    let (owner, border) = (pass.owners.number(jid), pass.target.border());
    pass.target
        .write(0, state.to_write(owner, &entry.peer, border, pass.now))?;
    pass.advisor.note_inbox_box(pass.config, &entry.box_name);
    match ensure_message(pass, archives, jid, entry) {
        // MongooseIM moves a destroyed room to the bin, which it empties periodically.
        Err(reason) if entry.box_name == BIN => {
            let loss = Loss::new("inbox entries in the bin", reason, location.clone());
            pass.report.transient.add(loss);
            return Ok(());
        }
        outcome => outcome?,
    }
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
    let is_room = !peer.is_domain() && pass.domains.service(peer.domain()).is_some();
    let latest = if is_room {
        archives.latest_in_room(peer)
    } else {
        archives.latest_in_chat(jid, peer)
    };
    if latest.is_some_and(|time| time.saturating_add(SKEW_MILLIS) >= entry.time) {
        return Ok(());
    }
    let stanza = values::message(&entry.message)?;
    let is_groupchat = stanza.type_ == Type::Groupchat;
    let reason = match pass.owners.kind(peer) {
        _ if !is_shown_in_inbox(&stanza) => LossReason::NoBody,
        // An entry in the bin may belong to a destroyed room with the same name.
        Some(OwnerKind::LightRoom) if is_groupchat && entry.box_name != BIN => {
            return add_to_light_room(pass, archives, entry, stanza);
        }
        // Strangers may be able to read the archive of a MUC room.
        Some(OwnerKind::Room(_) | OwnerKind::LightRoom) => LossReason::EmptyRoom(peer.clone()),
        _ if is_room || is_groupchat => LossReason::NoRoom(peer.clone()),
        _ => {
            let encoder = &archives.encoder;
            let message = encoder.encode(&pass.owners, jid, stanza, None, None, entry.time)?;
            archives.inbox_messages(jid).push(message);
            return Ok(());
        }
    };
    // The conversation is still listed if it has an earlier message.
    latest.map(drop).ok_or(reason)
}

/// Keeps the newest of the members' copies as the room's last message, in the first place of the
/// list. All notifications are kept, because each names only the member who received it.
fn add_to_light_room(
    pass: &Pass<'_>,
    archives: &mut Archives,
    entry: &InboxEntry,
    stanza: Stanza,
) -> Result<(), LossReason> {
    let (room, time) = (&entry.peer, entry.time);
    let is_notification = !is_from_member(&stanza);
    let nick = stanza.from.as_ref().and_then(Jid::resource);
    let sender = nick.and_then(|nick| Jid::parse(nick).ok());
    let message =
        archives
            .encoder
            .encode(&pass.owners, room, stanza, sender.as_ref(), None, time)?;
    let messages = archives.inbox_messages(room);
    if is_notification {
        messages.push(message);
        return Ok(());
    }
    let last = messages.first_mut().filter(|first| {
        Stanza::read_trusted(&first.stanza).is_ok_and(|first| is_from_member(&first))
    });
    match last {
        Some(last) if last.time < time => *last = message,
        Some(_) => {}
        None => messages.insert(0, message),
    }
    Ok(())
}

fn is_from_member(stanza: &Stanza) -> bool {
    stanza.from.as_ref().is_some_and(Jid::is_full)
}

//! The wire format of a session snapshot.
//!
//! ```text
//! snapshot  from jid account opened handled acknowledged ever_acknowledged unacknowledged
//!           held_back resume_seconds hibernated_from pushed_roster wants (stanza priority)?
//!           directed* directed_from* delivered_id* unacknowledged_id* acknowledged_id*
//!           flushing (module text)*
//! delivery  stanza saved? time flags
//! flags     1 copy | 2 requested | 4 acknowledged | 8 to the full JID | 16 to the bare JID
//! ```
//!
//! The additions are the text of a last module, `session`.

use std::sync::Arc;

use cluster::wire::{Malformed, Reader, put_number, put_option, put_text};
use meerkat_storage::MessageId;

use super::codec::{account, message_id, put_session, put_stanza, session, stanza};
use crate::session::transfer::{SessionSnapshot, SnapshotAdditions};
use crate::session::{Addressing, Delivery};

const ADDITIONS: &str = "session";

const COPY: u8 = 1;
const ASKED_FOR: u8 = 2;
const TAKEN: u8 = 4;
const TO_FULL_JID: u8 = 8;
const TO_BARE_JID: u8 = 16;

pub(super) fn put_snapshot(out: &mut Vec<u8>, snapshot: &SessionSnapshot) {
    put_session(out, snapshot.from);
    put_text(out, snapshot.jid.as_str());
    let (acknowledged, ever_acknowledged) = snapshot.acknowledged;
    for number in [
        snapshot.account.0,
        snapshot.opened,
        u64::from(snapshot.handled),
        u64::from(acknowledged),
        ever_acknowledged,
        u64::from(snapshot.unacknowledged),
        u64::from(snapshot.held_back),
        u64::from(snapshot.resume_seconds),
        snapshot.hibernated_from,
        snapshot.pushed_roster,
    ] {
        put_number(out, number);
    }
    out.push(snapshot.wants);
    put_option(
        out,
        snapshot.presence.as_ref(),
        |out, (stanza, priority)| {
            put_stanza(out, stanza);
            out.push(priority.cast_unsigned());
        },
    );
    put_number(out, snapshot.directed.len() as u64);
    snapshot
        .directed
        .iter()
        .for_each(|jid| put_text(out, jid.as_str()));
    put_number(out, snapshot.directed_from.len() as u64);
    snapshot
        .directed_from
        .iter()
        .for_each(|jid| put_text(out, jid.as_str()));
    put_ids(out, &snapshot.delivered_ids);
    put_ids(out, &snapshot.unacknowledged_ids);
    put_ids(out, &snapshot.acknowledged_ids);
    out.push(u8::from(snapshot.flushing));
    let additions = Some(&snapshot.additions)
        .filter(|additions| **additions != SnapshotAdditions::default())
        .map(|additions| serde_json::to_string(additions).expect("it has no maps"))
        .map(|text| (ADDITIONS.to_owned(), text));
    let count = snapshot.module_state.len() + usize::from(additions.is_some());
    put_number(out, count as u64);
    for (module, known) in snapshot.module_state.iter().chain(&additions) {
        put_text(out, module);
        put_text(out, known);
    }
}

pub(super) fn snapshot(reader: &mut Reader) -> Result<SessionSnapshot, Malformed> {
    let mut snapshot = SessionSnapshot {
        from: session(reader)?,
        jid: reader.jid()?,
        account: account(reader)?,
        opened: reader.number()?,
        handled: reader.small()?,
        acknowledged: (reader.small()?, reader.number()?),
        unacknowledged: reader.small()?,
        held_back: reader.small()?,
        resume_seconds: reader.small()?,
        hibernated_from: reader.number()?,
        pushed_roster: reader.number()?,
        wants: reader.byte()?,
        presence: reader.option(|reader| Ok((stanza(reader)?, reader.byte()?.cast_signed())))?,
        directed: (0..reader.count()?)
            .map(|_| reader.jid())
            .collect::<Result<_, _>>()?,
        directed_from: (0..reader.count()?)
            .map(|_| reader.jid())
            .collect::<Result<_, _>>()?,
        delivered_ids: ids(reader)?,
        unacknowledged_ids: ids(reader)?,
        acknowledged_ids: ids(reader)?,
        flushing: reader.flag()?,
        module_state: (0..reader.count()?)
            .map(|_| Ok((reader.text()?, reader.text()?)))
            .collect::<Result<_, _>>()?,
        additions: SnapshotAdditions::default(),
    };
    if let Some((_, text)) = snapshot.module_state.pop_if(|(name, _)| name == ADDITIONS) {
        snapshot.additions = serde_json::from_str(&text).map_err(|_| Malformed)?;
    }
    Ok(snapshot)
}

pub(super) fn put_deliveries(out: &mut Vec<u8>, deliveries: &[Arc<Delivery>]) {
    put_number(out, deliveries.len() as u64);
    deliveries
        .iter()
        .for_each(|delivery| put_delivery(out, delivery));
}

pub(super) fn deliveries(reader: &mut Reader) -> Result<Vec<Arc<Delivery>>, Malformed> {
    (0..reader.count()?).map(|_| delivery(reader)).collect()
}

pub(super) fn put_delivery(out: &mut Vec<u8>, delivery: &Delivery) {
    put_stanza(out, &delivery.stanza);
    put_option(out, delivery.saved, |out, id| put_number(out, id.0));
    put_number(out, delivery.time);
    let flag = |is_set, flag| if is_set { flag } else { 0 };
    out.push(
        flag(delivery.copy, COPY)
            | flag(delivery.is_requested, ASKED_FOR)
            | flag(delivery.is_acknowledged(), TAKEN)
            | flag(delivery.addressing == Addressing::FullJid, TO_FULL_JID)
            | flag(delivery.addressing == Addressing::BareJid, TO_BARE_JID),
    );
}

pub(super) fn delivery(reader: &mut Reader) -> Result<Arc<Delivery>, Malformed> {
    let stanza = stanza(reader)?;
    let saved = reader.option(message_id)?;
    let time = reader.number()?;
    let flags = reader.byte()?;
    let mut delivery = Delivery::saved(stanza, time, saved);
    delivery.copy = flags & COPY != 0;
    delivery.is_requested = flags & ASKED_FOR != 0;
    delivery.addressing = match flags & (TO_FULL_JID | TO_BARE_JID) {
        TO_FULL_JID => Addressing::FullJid,
        TO_BARE_JID => Addressing::BareJid,
        _ => Addressing::Unchanged,
    };
    if flags & TAKEN != 0 {
        delivery.acknowledge();
    }
    Ok(Arc::new(delivery))
}

fn put_ids(out: &mut Vec<u8>, ids: &[MessageId]) {
    put_number(out, ids.len() as u64);
    ids.iter().for_each(|id| put_number(out, id.0));
}

fn ids(reader: &mut Reader) -> Result<Vec<MessageId>, Malformed> {
    (0..reader.count()?).map(|_| message_id(reader)).collect()
}

//! The stored form of an account's imported messages. Unlike a new message, each has one owner.

use meerkat_base::time::Millis;
use meerkat_router::StanzaIds;
use meerkat_storage::{AccountNumber, NewMessage, Owner, RemoteJidHash, Role};
use xmpp_core::{BareJid, Jid, Stanza};

/// Returns an entry of the owner's archive. Without a former ID, clients see a new one.
pub fn archived_message(
    owner: &BareJid,
    number: AccountNumber,
    mut stanza: Stanza,
    former_id: Option<&str>,
    time: Millis,
) -> NewMessage {
    StanzaIds::replace(&mut stanza, owner, former_id);
    let role = Role {
        archived: true,
        sent: stanza
            .from
            .as_ref()
            .is_none_or(|from| from.bare() == *owner),
        waits: false,
    };
    stored(owner, number, role, &stanza, time)
}

/// Returns an entry of the owner's offline queue. It keeps its stanza ID, by which clients
/// recognize its copy in the archive.
pub fn offline_message(
    owner: &BareJid,
    number: AccountNumber,
    mut stanza: Stanza,
    time: Millis,
) -> NewMessage {
    let former_id = StanzaIds::find(&stanza, owner);
    StanzaIds::replace(&mut stanza, owner, former_id.as_deref());
    stored(owner, number, Role::QUEUED, &stanza, time)
}

fn stored(
    owner: &BareJid,
    account: AccountNumber,
    role: Role,
    stanza: &Stanza,
    time: Millis,
) -> NewMessage {
    let peer = if role.sent { &stanza.to } else { &stanza.from };
    let peer = RemoteJidHash::of(&peer.as_ref().map_or_else(|| owner.clone(), Jid::bare));
    let mut bytes = Vec::new();
    stanza.write(&mut bytes);
    NewMessage {
        time,
        owners: [Owner {
            account,
            role,
            peer,
        }]
        .into_iter()
        .collect(),
        stanza: bytes.into(),
    }
}

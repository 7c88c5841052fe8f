//! Encodes the small binary columns as unsigned LEB128 numbers: a message's owners, acknowledged
//! messages (`taken`), and id ranges to delete (`dead`).
//!
//! ```text
//! owners   for each owner   account << 3 | role       role: 1 offline, 2 archived, 4 sent;
//!                          if archived, followed by the peer's hash in 8 bytes
//!          optionally       a zero byte, and then `taken`: an attached note
//! taken    for each pair    account, id
//! dead     for each range   first - end of the previous range, length
//! ```

use cluster::wire::{put_number, take_number};
use meerkat_storage::{AccountNumber, MessageId, Owner, RemoteJidHash, Role};
use smallvec::SmallVec;

pub type Owners = SmallVec<Owner, 2>;
/// An owner, and a message that is or was in its offline queue.
pub type Pair = (AccountNumber, MessageId);
/// First and last id.
pub type Range = (u64, u64);

/// No owner begins with this byte, because each has a role.
const NOTE_MARK: u8 = 0;

pub fn pack_owners(owners: &[Owner], out: &mut Vec<u8>) {
    for owner in owners {
        let role = owner.role;
        let bits =
            u64::from(role.waits) | u64::from(role.archived) << 1 | u64::from(role.sent) << 2;
        put_number(out, owner.account.0 << 3 | bits);
        if role.archived {
            out.extend_from_slice(&owner.peer.0.to_be_bytes());
        }
    }
}

/// Appends acknowledgements to packed owners.
pub fn attach_note(pairs: &[Pair], owners: &mut Vec<u8>) {
    if !pairs.is_empty() {
        owners.push(NOTE_MARK);
        owners.extend(pack_pairs(pairs));
    }
}

/// Decodes the output of [`pack_owners`]. Like the other decoders, returns `None` for malformed
/// input.
pub fn unpack_owners(bytes: &[u8]) -> Option<Owners> {
    split_owners(bytes).map(|(owners, _)| owners)
}

/// Returns the owners and the attached note.
fn split_owners(mut bytes: &[u8]) -> Option<(Owners, &[u8])> {
    let mut owners = Owners::new();
    while let [first, rest @ ..] = bytes {
        if *first == NOTE_MARK {
            return Some((owners, rest));
        }
        let number = take_number(&mut bytes)?;
        let role = Role {
            waits: number & 1 != 0,
            archived: number & 2 != 0,
            sent: number & 4 != 0,
        };
        let mut peer = RemoteJidHash::default();
        if role.archived {
            let (number, rest) = bytes.split_first_chunk()?;
            (peer, bytes) = (RemoteJidHash(u64::from_be_bytes(*number)), rest);
        }
        owners.push(Owner {
            account: AccountNumber(number >> 3),
            role,
            peer,
        });
    }
    Some((owners, &[]))
}

pub fn pack_pairs(pairs: &[Pair]) -> Vec<u8> {
    let mut out = Vec::with_capacity(pairs.len() * 8);
    for (owner, id) in pairs {
        put_number(&mut out, owner.0);
        put_number(&mut out, id.0);
    }
    out
}

pub fn unpack_pairs(mut bytes: &[u8]) -> Option<Vec<Pair>> {
    let mut pairs = Vec::new();
    while !bytes.is_empty() {
        pairs.push((
            AccountNumber(take_number(&mut bytes)?),
            MessageId(take_number(&mut bytes)?),
        ));
    }
    Some(pairs)
}

/// Decodes the note in the row `id`: its stanza if it has no owners, and otherwise the attached one.
/// An acknowledgement of a later message had no effect when the note was written, so it must have
/// none after a restart.
pub fn unpack_note(id: MessageId, owners: &[u8], stanza: &[u8]) -> Option<Vec<Pair>> {
    let note = match owners {
        [] => stanza,
        _ => split_owners(owners)?.1,
    };
    let mut pairs = unpack_pairs(note)?;
    pairs.retain(|pair| pair.1 < id);
    Some(pairs)
}

/// Encodes ranges, which must be sorted and must not touch.
pub fn pack_ranges(ranges: &[Range]) -> Vec<u8> {
    let mut out = Vec::new();
    let mut end = 0;
    for (first, last) in ranges {
        put_number(&mut out, first.saturating_sub(end));
        put_number(&mut out, last.saturating_sub(*first));
        end = *last;
    }
    out
}

pub fn unpack_ranges(mut bytes: &[u8]) -> Option<Vec<Range>> {
    let mut ranges = Vec::new();
    let mut end = 0u64;
    while !bytes.is_empty() {
        let first = end.checked_add(take_number(&mut bytes)?)?;
        end = first.checked_add(take_number(&mut bytes)?)?;
        ranges.push((first, end));
    }
    Some(ranges)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packed_values_round_trip() {
        let roles = (0..8u64).map(|bits| Role {
            waits: bits & 1 != 0,
            archived: bits & 2 != 0,
            sent: bits > 3,
        });
        let owners: Owners = roles
            .zip([1, 2, 127, 128, 300, 1 << 20, 1 << 40, u64::MAX >> 3])
            .map(|(role, number)| {
                let peer = if role.archived {
                    RemoteJidHash(number ^ u64::MAX)
                } else {
                    RemoteJidHash::default()
                };
                Owner {
                    account: AccountNumber(number),
                    role,
                    peer,
                }
            })
            .collect();
        let mut bytes = Vec::new();
        pack_owners(&owners, &mut bytes);
        assert_eq!(unpack_owners(&bytes), Some(owners.clone()));
        let note = [8, 9].map(|id| (AccountNumber(7), MessageId(id)));
        attach_note(&note, &mut bytes);
        assert_eq!(unpack_owners(&bytes), Some(owners));
        assert_eq!(unpack_note(MessageId(9), &bytes, b"x"), Some(vec![note[0]]));

        let pairs = vec![
            (AccountNumber(7), MessageId(u64::MAX)),
            (AccountNumber(1 << 33), MessageId(0)),
        ];
        assert_eq!(unpack_pairs(&pack_pairs(&pairs)), Some(pairs));

        let ranges = vec![(1, 1), (3, 900), (10_000, 10_000), (u64::MAX - 1, u64::MAX)];
        assert_eq!(unpack_ranges(&pack_ranges(&ranges)), Some(ranges));
    }

    #[test]
    fn truncated_or_overlong_input_is_rejected() {
        assert_eq!(unpack_owners(&[0x80]), None);
        assert_eq!(unpack_owners(&[2, 0, 0, 0, 0, 0, 0, 0]), None);
        assert_eq!(unpack_pairs(&[1]), None);
        assert_eq!(unpack_owners(&[0xff; 20]), None);
        assert_eq!(
            unpack_ranges(&[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1, 1]),
            None
        );
    }
}

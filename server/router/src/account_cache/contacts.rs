//! An account's contacts, with only the data that presence and access checks need. They are sorted
//! by JID and stored in slices that roster versions share, so changing one contact copies its
//! slice, not the whole roster.

use std::sync::Arc;

pub use meerkat_storage::routing::Contact;
use xmpp_core::BareJid;

/// Maximum contacts in a slice. A slice that grows beyond this is split.
const SLICE: usize = 64;
/// The slices are rebuilt when they average fewer contacts than this.
const SPARSE: usize = 8;

/// An immutable set of contacts, sorted by JID. No slice is empty.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Contacts(Arc<[Arc<[Contact]>]>);

impl Contacts {
    /// Builds the set from contacts in any order.
    pub fn new(mut contacts: Vec<Contact>) -> Contacts {
        contacts.sort_unstable_by(|one, other| one.jid.cmp(&other.jid));
        Contacts(contacts.chunks(SLICE / 2).map(Arc::from).collect())
    }

    /// Iterates over the contacts in JID order.
    pub fn iter(&self) -> impl Iterator<Item = &Contact> {
        self.0.iter().flat_map(|slice| slice.iter())
    }

    /// Returns the number of contacts.
    pub fn count(&self) -> usize {
        self.0.iter().map(|slice| slice.len()).sum()
    }

    /// Returns the contact with this JID, if any.
    pub fn find(&self, jid: &BareJid) -> Option<&Contact> {
        let slice = self.0.get(self.slice_of(jid))?;
        slice
            .binary_search_by(|contact| contact.jid.cmp(jid))
            .ok()
            .and_then(|at| slice.get(at))
    }

    /// Returns a copy in which the contact `jid` is set to `now`, or removed if `now` is `None`.
    pub fn with(&self, jid: &BareJid, now: Option<Contact>) -> Contacts {
        if self.find(jid) == now.as_ref() {
            return self.clone();
        }
        let at = self.slice_of(jid);
        let mut slices = self.0.to_vec();
        let mut changed = slices.get(at).map_or_else(Vec::new, |slice| slice.to_vec());
        let place = changed.binary_search_by(|contact| contact.jid.cmp(jid));
        let (Ok(start) | Err(start)) = place;
        changed.splice(start..start + usize::from(place.is_ok()), now);
        let second_half = if changed.len() > SLICE {
            changed.split_off(changed.len() / 2)
        } else {
            Vec::new()
        };
        let halves = [changed, second_half].into_iter();
        slices.splice(
            at..slices.len().min(at + 1),
            halves.filter(|half| !half.is_empty()).map(Arc::from),
        );
        let contacts = Contacts(slices.into());
        if contacts.0.len() > SPARSE && contacts.count() < contacts.0.len() * SPARSE {
            Contacts::new(contacts.iter().cloned().collect())
        } else {
            contacts
        }
    }

    /// Returns the index of the slice that contains this JID, or would contain it.
    fn slice_of(&self, jid: &BareJid) -> usize {
        let before = self
            .0
            .partition_point(|slice| slice.first().is_some_and(|first| first.jid <= *jid));
        before.saturating_sub(1)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use meerkat_storage::Subscription;

    use super::*;

    fn contact(number: u64, subscription: Subscription) -> Contact {
        let jid = BareJid::parse(&format!("contact{number}@example.com")).expect("valid JID");
        Contact {
            jid,
            subscription,
            ask: false,
        }
    }

    /// After any sequence of changes, the set equals a map with the same changes.
    #[test]
    fn random_changes_match_a_map() {
        let mut expected: BTreeMap<BareJid, Contact> = BTreeMap::new();
        let mut contacts = Contacts::default();
        let mut chance = 1_u64;
        for step in 0..6_000 {
            chance = chance
                .wrapping_mul(6_364_136_223_846_793_005)
                .wrapping_add(1_442_695_040_888_963_407);
            let number = (chance >> 33) % 700;
            let subscription = if step % 2 == 0 {
                Subscription::Both
            } else {
                Subscription::To
            };
            let one = contact(number, subscription);
            // The set grows in the first half and shrinks in the second.
            let stays = (chance >> 50) % 4 < if step < 3_000 { 3 } else { 1 };
            contacts = contacts.with(&one.jid, stays.then(|| one.clone()));
            if stays {
                _ = expected.insert(one.jid.clone(), one.clone())
            } else {
                _ = expected.remove(&one.jid)
            }
            assert_eq!(contacts.find(&one.jid), expected.get(&one.jid));
            assert!(
                contacts
                    .0
                    .iter()
                    .all(|slice| (1..=SLICE).contains(&slice.len()))
            );
            assert!(contacts.0.len() <= SPARSE.max(contacts.count() / SPARSE));
        }
        assert!(contacts.iter().eq(expected.values()));
        assert_eq!(contacts.count(), expected.len());
    }

    /// The cost of a change is one slice, regardless of the roster's size.
    #[test]
    fn a_change_copies_one_slice() {
        let before = Contacts::new(
            (0..2_000)
                .map(|number| contact(number, Subscription::Both))
                .collect(),
        );
        let after = before.with(
            &contact(77, Subscription::To).jid,
            Some(contact(77, Subscription::To)),
        );
        let is_shared =
            |slice: &&Arc<[Contact]>| before.0.iter().any(|known| Arc::ptr_eq(known, slice));
        assert_eq!(after.0.iter().filter(is_shared).count(), before.0.len() - 1);
        assert_eq!(after.count(), 2_000);
    }
}

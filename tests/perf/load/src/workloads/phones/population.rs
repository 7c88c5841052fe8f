//! The contacts and rooms of each phone. Phones and rooms are numbered from 0.

pub const CONTACTS: usize = 20;
pub const ROOM_MEMBERS: usize = 20;
pub const ROOMS_PER_PHONE: usize = 3;
pub const PHONES_MAX: usize = 1_000_000;
/// The phones form a ring, which is divided into rooms three times. Each division starts this many
/// phones later, so that a phone's rooms have different members and owners.
const SHIFT: usize = 7;

/// A valid number of phones.
#[derive(Clone, Copy)]
pub struct Population(usize);

impl Population {
    pub fn new(phones: usize) -> Option<Population> {
        let is_valid = (1..=PHONES_MAX).contains(&phones) && phones.is_multiple_of(ROOM_MEMBERS);
        is_valid.then_some(Population(phones))
    }

    /// Returns the ten next phones, then the ten previous ones. Among 20 phones, these are only 19.
    pub fn contacts(self, phone: usize) -> impl Iterator<Item = usize> {
        let half = CONTACTS / 2;
        let distances = (1..=half).chain((self.0 - half).max(half + 1)..self.0);
        distances.map(move |distance| (phone + distance) % self.0)
    }

    pub fn rooms(self, phone: usize) -> [usize; ROOMS_PER_PHONE] {
        std::array::from_fn(|division| {
            let position = (phone + self.0 - division * SHIFT) % self.0;
            position / ROOM_MEMBERS * ROOMS_PER_PHONE + division
        })
    }

    /// Returns the members of a room. The first is its owner.
    pub fn members(self, room: usize) -> impl Iterator<Item = usize> {
        let first = room / ROOMS_PER_PHONE * ROOM_MEMBERS + room % ROOMS_PER_PHONE * SHIFT;
        (first..first + ROOM_MEMBERS).map(move |member| member % self.0)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn contacts_are_mutual_and_rooms_match_their_members() {
        for phones in [20, 40, 60, 200] {
            let population = Population::new(phones).unwrap();
            let mut rooms = BTreeSet::new();
            for phone in 0..phones {
                assert_eq!(population.contacts(phone).count(), CONTACTS.min(phones - 1));
                for contact in population.contacts(phone) {
                    let back = population.contacts(contact).filter(|other| *other == phone);
                    assert_eq!(back.count(), 1);
                }
                for room in population.rooms(phone) {
                    assert!(population.members(room).any(|member| member == phone));
                    rooms.insert(room);
                }
            }
            assert!(rooms.into_iter().eq(0..3 * phones / 20));
        }
    }
}

//! Tracks the sequence numbers of one flow to detect loss, duplicates and reordering.

use std::collections::VecDeque;
use std::ops::Range;

/// Maximum number of gaps tracked. Messages in older gaps count as lost even if they arrive later.
const GAPS_MAX: usize = 4096;

#[derive(Default)]
pub struct Sequence {
    /// One more than the highest number received.
    next: u64,
    /// Numbers below `next` that have not arrived, in order.
    missing: VecDeque<Range<u64>>,
    forgotten: u64,
    pub unique: u64,
    pub duplicated: u64,
    pub out_of_order: u64,
}

impl Sequence {
    /// Records a number, and returns whether this is its first arrival.
    pub fn arrived(&mut self, number: u64) -> bool {
        if number >= self.next {
            if number > self.next {
                self.remember(self.next..number);
            }
            self.next = number + 1;
        } else if self.fill(number) {
            self.out_of_order += 1;
        } else {
            self.duplicated += 1;
            return false;
        }
        self.unique += 1;
        true
    }

    /// Returns how many of the first `sent` numbers did not arrive.
    pub fn lost(&self, sent: u64) -> u64 {
        let missing: u64 = self.missing.iter().map(|gap| gap.end - gap.start).sum();
        missing + self.forgotten + sent.saturating_sub(self.next)
    }

    fn remember(&mut self, gap: Range<u64>) {
        if self.missing.len() >= GAPS_MAX
            && let Some(oldest) = self.missing.pop_front()
        {
            self.forgotten += oldest.end - oldest.start;
        }
        self.missing.push_back(gap);
    }

    /// Removes a number from the gaps. Returns whether it was missing.
    fn fill(&mut self, number: u64) -> bool {
        let Some(index) = self.missing.iter().position(|gap| gap.contains(&number)) else {
            return false;
        };
        let Some(gap) = self.missing.remove(index) else {
            return false;
        };
        if number + 1 < gap.end {
            self.missing.insert(index, number + 1..gap.end);
        }
        if gap.start < number {
            self.missing.insert(index, gap.start..number);
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(numbers: &[u64]) -> Sequence {
        let mut sequence = Sequence::default();
        for number in numbers {
            sequence.arrived(*number);
        }
        sequence
    }

    #[test]
    fn in_order_delivery_has_no_faults() {
        let sequence = after(&[0, 1, 2, 3]);
        assert_eq!(
            (sequence.unique, sequence.duplicated, sequence.out_of_order),
            (4, 0, 0)
        );
        assert_eq!((sequence.lost(4), sequence.lost(6)), (0, 2));
    }

    #[test]
    fn late_message_counts_as_reordered_not_lost() {
        let sequence = after(&[0, 4, 2, 1]);
        assert_eq!(
            (sequence.unique, sequence.duplicated, sequence.out_of_order),
            (4, 0, 2)
        );
        assert_eq!(sequence.lost(5), 1);
    }

    #[test]
    fn repeated_number_counts_as_duplicate() {
        let sequence = after(&[0, 0, 1, 3, 3, 2, 2]);
        assert_eq!(
            (sequence.unique, sequence.duplicated, sequence.out_of_order),
            (4, 3, 1)
        );
        assert_eq!(sequence.lost(4), 0);
    }

    #[test]
    fn gaps_beyond_the_limit_count_as_lost() {
        let odd: Vec<u64> = (0..=2 * GAPS_MAX as u64 + 10)
            .filter(|number| number % 2 == 1)
            .collect();
        let sequence = after(&odd);
        assert_eq!(sequence.missing.len(), GAPS_MAX);
        assert_eq!(sequence.lost(odd.len() as u64 * 2), odd.len() as u64);
    }
}

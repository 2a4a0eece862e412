//! Counting sort of a level's states by locality key. The order affects only speed.

use std::ops::Range;

#[derive(Default)]
pub(super) struct Order {
    numbers: Vec<u32>,
    cursor: usize,
    buckets: Vec<u16>,
    ends: Vec<u32>,
}

/// States sorted at a time.
pub(super) const PART: u32 = 1 << 17;

const BUCKETS: u32 = 1 << 13;

impl Order {
    pub(super) fn next(&mut self) -> Option<u32> {
        let number = *self.numbers.get(self.cursor)?;
        self.cursor += 1;
        Some(number)
    }

    pub(super) fn clear(&mut self) {
        self.numbers.clear();
    }

    pub(super) fn prepare(&mut self, states: Range<u32>, mut locality: impl FnMut(u32) -> u64) {
        self.cursor = 0;
        self.buckets.clear();
        self.ends.clear();
        self.ends.resize(BUCKETS as usize, 0);
        for number in states.clone() {
            let bucket = bucket_of(locality(number));
            self.buckets.push(bucket);
            self.ends[usize::from(bucket)] += 1;
        }
        let mut end = 0;
        for count in &mut self.ends {
            end += *count;
            *count = end;
        }
        self.numbers.clear();
        self.numbers.resize(self.buckets.len(), 0);
        for (number, bucket) in states.zip(&self.buckets) {
            let place = &mut self.ends[usize::from(*bucket)];
            *place -= 1;
            self.numbers[*place as usize] = number;
        }
    }
}

#[allow(
    clippy::cast_possible_truncation,
    reason = "what is left after the shift has thirteen bits"
)]
fn bucket_of(locality: u64) -> u16 {
    (locality >> (u64::BITS - BUCKETS.ilog2())) as u16
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sorting_groups_equal_keys_and_keeps_every_state() {
        let locality = |number: u32| u64::from(number % 3) << 62;
        let mut order = Order::default();
        for states in [10..40, 40..43, 43..44] {
            order.prepare(states.clone(), locality);
            let mut numbers: Vec<_> = std::iter::from_fn(|| order.next()).collect();
            assert!(numbers.is_sorted_by_key(|number| number % 3));
            numbers.sort_unstable();
            assert_eq!(numbers, states.collect::<Vec<_>>());
        }
    }
}

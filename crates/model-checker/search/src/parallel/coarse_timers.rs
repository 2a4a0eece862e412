//! Timers in the keys of the transition cache.
//!
//! Most commands only test whether a timer runs, or start it again. Their keys come from a *coarse* copy of the state, in
//! which each running timer has its lowest value. So the cache does not grow with the length of a lease.
//!
//! A *command* is a guarded rule of the compiled model. The *transition cache* stores the effect of a command under a *key*, which
//! consists of the bits of the state that the command reads. A *slot* is one variable of the model, and its *field* is its place in the
//! 64-bit words of a packed state. A *mask* selects bits of those words.

use fencepost_compiler::ir::System;

use super::columns::{Column, Columns};
use super::pack::{Field, Packing};
use super::word::union;

#[derive(Clone, Copy, Debug)]
pub(super) struct CoarseTimer {
    pub(super) field: Field,
    /// The lowest value at which it runs.
    lowest: u16,
}

impl CoarseTimer {
    /// Returns the bits of the timer's word that can be set in a coarse value.
    fn coarse_bits(self) -> u64 {
        (u64::from(self.lowest + 1).next_power_of_two() - 1) << self.field.shift
    }

    /// Another value with the same key, if there is one.
    pub(super) fn other_value(self, value: u16) -> Option<u16> {
        (value >= self.lowest).then(|| self.lowest + u16::from(value == self.lowest))
    }
}

/// The bits of a state that some code reads.
#[derive(Clone, Debug)]
pub(super) struct Reads {
    pub(super) all: Vec<u64>,
    /// The same bits, without the timers whose coarse values are enough.
    pub(super) exact: Vec<u64>,
}

impl Reads {
    pub(super) fn exactly(mask: Vec<u64>) -> Reads {
        Reads {
            exact: mask.clone(),
            all: mask,
        }
    }

    pub(super) fn union(&self, other: &Reads) -> Reads {
        Reads {
            all: union(&self.all, &other.all),
            exact: union(&self.exact, &other.exact),
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct CoarseTimers(Vec<CoarseTimer>);

impl CoarseTimers {
    /// The timers that can run with several values.
    pub(super) fn of(system: &System, packing: &Packing) -> CoarseTimers {
        let coarse = system.timers.iter().filter_map(|declared| {
            let (field, lowest) = (packing.field(declared.timer.slot)?, declared.timer.base + 1);
            let highest = system.slots[usize::from(field.slot)].most;
            (lowest < highest).then_some(CoarseTimer { field, lowest })
        });
        CoarseTimers(coarse.collect())
    }

    fn iter(&self) -> impl Iterator<Item = &CoarseTimer> {
        let CoarseTimers(timers) = self;
        timers.iter()
    }

    pub(super) fn are_in(&self, mask: &[u64]) -> bool {
        self.iter().any(|timer| timer.field.of(mask) != 0)
    }

    /// What code reads of a mask, if it only tests whether the timers in these slots run.
    pub(super) fn reads(&self, mask: Vec<u64>, tested: &[u16]) -> Reads {
        let mut reads = Reads::exactly(mask);
        for timer in self
            .iter()
            .filter(|timer| tested.contains(&timer.field.slot))
        {
            timer.field.put(0, &mut reads.exact);
        }
        reads
    }

    /// The timers of which the key has only the coarse value.
    pub(super) fn among(&self, reads: &Reads) -> Vec<CoarseTimer> {
        let is_coarse =
            |timer: &&CoarseTimer| timer.field.of(&reads.all) != timer.field.of(&reads.exact);
        self.iter().filter(is_coarse).copied().collect()
    }

    /// Returns the mask of a key. Its first half selects bits of the state, and its second half selects bits of the coarse copy.
    pub(super) fn key_mask(&self, reads: &Reads) -> Vec<u64> {
        let (mut exact, mut coarse) = (reads.exact.clone(), vec![0; reads.exact.len()]);
        for timer in self.among(reads) {
            coarse[usize::from(timer.field.word)] |= timer.coarse_bits();
        }
        // A key is built faster from fewer words, and the copy has the other fields too.
        let mut timers = vec![0; exact.len()];
        for timer in self.iter() {
            timers[usize::from(timer.field.word)] |= timer.field.mask();
        }
        for ((exact, coarse), timers) in exact.iter_mut().zip(&mut coarse).zip(timers) {
            if *coarse != 0 {
                (*exact, *coarse) = (*exact & timers, *coarse | *exact & !timers);
            }
        }
        [exact, coarse].concat()
    }

    /// Writes the coarse copy of the first `len` states, for each word that has a timer.
    #[inline]
    pub(super) fn copy(&self, states: &Columns, len: usize, coarse: &mut [Column<u64>]) {
        for (word, (coarse, exact)) in (0..).zip(coarse.iter_mut().zip(&states.words)) {
            let timers = self.iter().filter(|timer| timer.field.word == word);
            for (number, timer) in timers.enumerate() {
                if number == 0 {
                    coarse[..len].copy_from_slice(&exact[..len]);
                }
                let CoarseTimer { field, lowest } = *timer;
                let (mask, shift) = (field.mask() >> field.shift, field.shift);
                for word in &mut coarse[..len] {
                    // A saturating subtraction, in operations that every processor has for vectors.
                    let excess = (*word >> shift & mask).wrapping_sub(lowest.into());
                    *word -= (excess & (excess >> 63).wrapping_sub(1)) << shift;
                }
            }
        }
    }
}

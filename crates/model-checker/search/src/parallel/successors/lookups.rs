//! Looks up selected states in the transition cache, and fills it on a miss.
//!
//! The *transition cache* stores the effect of some rules of the model (a *bundle*) under a *key*, which consists of the bits of a
//! state that the rules read. Each result is a *list* of words, which is identified by its *start* in a shared array. On a miss, the
//! `Learner` evaluates the rules to compute the list. A *selection* lists some states of a batch: an `index` counts in the batch, and a
//! `position` counts in the selection. An *exception* is a state that has an error or cannot be cached. *Renaming* renumbers the
//! counters and ids that are still in use (*alive*) consecutively.

use std::collections::BTreeMap;

use fencepost_semantics::next_state::TransitionLabel;

use super::learn::Learner;
use crate::parallel::Job;
use crate::parallel::columns::{BATCH, Column, Columns};
use crate::parallel::pack::ExpandError;
use crate::parallel::plan::{Bundle, Lookup, Plan};
use crate::parallel::renaming::RankedFields;
use crate::parallel::transition_cache::CacheHandle;
use crate::parallel::transitions::Transitions;

/// Writes the list for the learner's state. Returns `false` if it cannot be cached.
type Learn<'a> = dyn Fn(&mut Learner, &mut Vec<u64>) -> Result<bool, ExpandError> + 'a;

#[derive(Debug)]
pub(super) struct Lookups {
    pub(super) cache: CacheHandle,
    /// The batch that is being expanded, with [coarse timers](crate::parallel::coarse_timers).
    pub(super) coarse: Vec<Column<u64>>,
    keys: Vec<Column<u64>>,
    pub(super) learner: Learner,
    /// The first [`Exception`](super::Exception) of each state. Such a state gets a list of zeros.
    pub(super) exceptions: BTreeMap<u8, Option<ExpandError>>,
}

impl Lookups {
    pub(super) fn new(job: &Job) -> Lookups {
        let words = job.packing.words();
        Lookups {
            cache: job.cache.handle(),
            coarse: vec![[0; BATCH]; words],
            keys: vec![[0; BATCH]; 2 * words + job.plan.ranked.words()],
            learner: Learner::new(job),
            exceptions: BTreeMap::new(),
        }
    }

    /// Call before each batch.
    pub(super) fn begin(&mut self) {
        self.cache.trim();
        self.exceptions.clear();
    }

    #[inline]
    pub(super) fn lists(&self) -> &[u64] {
        self.cache.lists()
    }

    /// Finds the start of each selected state's list, by its position in the selection.
    pub(super) fn find(
        &mut self,
        lookup: &Lookup,
        states: &Columns,
        selection: &[u8],
        starts: &mut Column<u32>,
        learn: &Learn<'_>,
    ) {
        let keys = &mut self.keys[..lookup.key.words()];
        lookup.key.write(states, &self.coarse, selection, keys);
        let mut learn = |position: usize, list: &mut Vec<u64>| {
            let index = selection[position];
            let learned = self.learner.attempt(states, index, |it| learn(it, list));
            record(&mut self.exceptions, index, learned)
        };
        self.cache.find(
            lookup.table,
            keys,
            &mut starts[..selection.len()],
            &mut learn,
        );
    }

    /// Adds the transitions of a bundle in the selected states, without the cache.
    pub(super) fn bypass(
        &mut self,
        bundle: &Bundle,
        states: &Columns,
        selection: &[u8],
        keeps: &dyn Fn(u8, TransitionLabel) -> bool,
        out: &mut Transitions,
    ) {
        for &index in selection {
            let fired = self.learner.attempt(states, index, |learner| {
                learner.fire(bundle, |kind, target| {
                    if keeps(index, kind) {
                        out.push(index, kind, target.iter().copied());
                    }
                })
            });
            record(&mut self.exceptions, index, fired);
        }
    }

    /// As [`Lookups::find`], in the table of a bundle's transitions that change a counter or id.
    pub(super) fn find_renaming(
        &mut self,
        plan: &Plan,
        bundle: &Bundle,
        states: &Columns,
        selection: &[u8],
        starts: &mut Column<u32>,
    ) {
        let (key, ranked) = (&bundle.lookup.key, &plan.ranked);
        let keys = &mut self.keys[..key.words() + ranked.words()];
        key.write(states, &self.coarse, selection, keys);
        ranked.write_alive(&bundle.outside, states, selection, &mut keys[key.words()..]);
        let mut learn = |position: usize, list: &mut Vec<u64>| {
            let (index, is_exact) = (
                selection[position],
                RankedFields::is_exact(&keys[key.words()..], position),
            );
            // The list can be cached only if the key distinguishes all live values. `false` asks for all moves, even if they rename.
            let learn = |it: &mut Learner| Ok(is_exact && it.moves(bundle, false, list)?.is_some());
            record(
                &mut self.exceptions,
                index,
                self.learner.attempt(states, index, learn),
            )
        };
        self.cache.find(
            bundle.renaming_table,
            keys,
            &mut starts[..selection.len()],
            &mut learn,
        );
    }
}

/// Records the state as an exception unless its list was learned. Returns whether there is a list to cache.
fn record(
    exceptions: &mut BTreeMap<u8, Option<ExpandError>>,
    index: u8,
    learned: Result<bool, ExpandError>,
) -> bool {
    let is_cached = learned == Ok(true);
    if !is_cached {
        exceptions.entry(index).or_insert(learned.err());
    }
    is_cached
}

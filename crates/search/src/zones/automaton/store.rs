//! The states and edges that all threads of one automaton share.
//!
//! Their numbers depend on the timing of the threads, so nothing that a search decides may depend on those.

use std::collections::HashMap;
use std::hash::Hash;
use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::ClassId;
use fencepost_semantics::interpreter::ExecutedCode;
use foldhash::fast::FixedState;
use smallvec::SmallVec;

use super::Actions;
use super::states::{States, Table, narrow};
use crate::zones::edge::Effect;

pub(super) type StateId = usize;

/// What the execution of an action has shown.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Findings {
    pub(super) cutoffs: u32,
    /// Without the code that was known to be covered.
    pub(super) executed: ExecutedCode,
    pub(super) inexact_ranks: Option<ClassId>,
}

/// The result of an action.
#[derive(Default)]
pub(super) struct Built {
    pub(super) edges: SmallVec<[(StateId, Arc<Effect>); 2]>,
    /// Whether the merging of wake-ups has changed an edge.
    pub(super) has_merged: bool,
    pub(super) findings: Findings,
}

/// A state and one of its actions.
type Key = [u32; 2];

#[derive(Default)]
pub(super) struct Store {
    pub(super) states: States,
    effects: Table<Arc<Effect>>,
    action_lists: Table<Arc<Actions>>,
    /// For each state, the number of its list of actions plus 1, or 0 until that is known.
    actions: Vec<u32>,

    // The results that one thread has kept for the others.
    results: HashMap<Key, (Range<u32>, bool), FixedState>,
    /// The numbers of a target and an effect.
    edges: Vec<[u32; 2]>,
    findings: HashMap<Key, Findings, FixedState>,
    /// For each state, whether a thread has looked for its busy loops.
    is_examined: Vec<bool>,
}

/// The number of the one copy of a value.
fn share<T: Eq + Hash>(table: &mut Table<Arc<T>>, value: T) -> usize {
    let known = table.get_index_of(&value);
    known.unwrap_or_else(|| table.insert_full(Arc::new(value)).0)
}

impl Store {
    /// The one copy of an effect, and its number.
    pub(super) fn share_effect(&mut self, effect: Effect) -> (Arc<Effect>, usize) {
        let number = share(&mut self.effects, effect);
        (Arc::clone(&self.effects[number]), number)
    }

    pub(super) fn actions(&self, state: StateId) -> Option<Arc<Actions>> {
        let number = self.actions.get(state)?.checked_sub(1)?;
        Some(Arc::clone(&self.action_lists[number as usize]))
    }

    pub(super) fn set_actions(&mut self, state: StateId, actions: Actions) -> Arc<Actions> {
        let number = share(&mut self.action_lists, actions);
        self.actions.resize(self.actions.len().max(state + 1), 0);
        self.actions[state] = narrow(number + 1);
        Arc::clone(&self.action_lists[number])
    }

    /// Returns whether this is the first call for the state.
    pub(super) fn examine(&mut self, state: StateId) -> bool {
        let length = self.is_examined.len().max(state + 1);
        self.is_examined.resize(length, false);
        !std::mem::replace(&mut self.is_examined[state], true)
    }

    pub(super) fn result(&self, state: StateId, action: usize) -> Option<Built> {
        let key = [state, action].map(narrow);
        let (range, has_merged) = self.results.get(&key)?;
        let edges = self.edges[range.start as usize..range.end as usize].iter();
        let edge =
            |[to, effect]: &[u32; 2]| (*to as usize, Arc::clone(&self.effects[*effect as usize]));
        Some(Built {
            edges: edges.map(edge).collect(),
            has_merged: *has_merged,
            findings: self.findings.get(&key).cloned().unwrap_or_default(),
        })
    }

    /// `effects` has the numbers of the result's effects.
    pub(super) fn keep(&mut self, state: StateId, action: usize, built: &Built, effects: &[usize]) {
        let (key, first) = ([state, action].map(narrow), narrow(self.edges.len()));
        let edges = built.edges.iter().zip(effects);
        self.edges
            .extend(edges.map(|(edge, effect)| [edge.0, *effect].map(narrow)));
        let range = first..narrow(self.edges.len());
        self.results.insert(key, (range, built.has_merged));
        if built.findings != Findings::default() {
            self.findings.insert(key, built.findings.clone());
        }
    }
}

//! The states and edges that all threads of one automaton share.
//!
//! Their numbers depend on the timing of the threads, so nothing that a search decides may depend on those.

use std::collections::HashMap;
use std::hash::Hash;
use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::{ClassId, CodeId, Pc};
use fencepost_semantics::coverage::{CoverageRecorder, has_noted};
use foldhash::fast::FixedState;
use smallvec::SmallVec;

use super::Actions;
use super::states::{States, Table, narrow};
use crate::zones::edge::Effect;

pub(super) type StateId = usize;

/// What the execution of an action has shown.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(super) struct Findings {
    pub(super) cutoffs: u32,
    /// Unless the store is shared with later searches, without the code that was known to be covered.
    pub(super) lines: Vec<(CodeId, Pc)>,
    pub(super) branches: Vec<(CodeId, Pc, bool)>,
    pub(super) inexact_ranks: Option<ClassId>,
}

impl Findings {
    /// Whether it adds to what a search has recorded.
    pub(super) fn has_news(&self, coverage: &CoverageRecorder) -> bool {
        self.cutoffs != 0
            || self.inexact_ranks.is_some()
            || !has_noted(coverage, &self.lines, &self.branches)
    }
}

/// The result of an action.
#[derive(Default)]
pub(super) struct Built {
    pub(super) edges: SmallVec<(StateId, Arc<Effect>), 2>,
    /// Whether the merging of wake-ups has changed an edge.
    pub(super) has_merged: bool,
    pub(super) findings: Findings,
}

/// A state and one of its actions.
type Key = [u32; 2];

/// A [`Built`] in the store.
struct Kept {
    edges: Range<u32>,
    has_merged: bool,
    findings: u32,
}

#[derive(Default)]
pub(super) struct Store {
    pub(super) states: States,
    effects: Table<Arc<Effect>>,
    action_lists: Table<Arc<Actions>>,
    /// For each state, the number of its list of actions plus 1, or 0 until that is known.
    actions: Vec<u32>,

    // The results that one thread has kept for the others, or for later searches.
    results: HashMap<Key, Kept, FixedState>,
    /// The numbers of a target and an effect.
    edges: Vec<[u32; 2]>,
    findings: Table<Findings>,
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

    /// Its findings are empty unless they add to the coverage, or have a cutoff.
    pub(super) fn result(
        &self,
        state: StateId,
        action: usize,
        coverage: &CoverageRecorder,
    ) -> Option<Built> {
        let kept = self.results.get(&[state, action].map(narrow))?;
        let edges = self.edges[kept.edges.start as usize..kept.edges.end as usize].iter();
        let edge =
            |[to, effect]: &[u32; 2]| (*to as usize, Arc::clone(&self.effects[*effect as usize]));
        let findings = Some(&self.findings[kept.findings as usize]);
        let findings = findings.filter(|findings| findings.has_news(coverage));
        Some(Built {
            edges: edges.map(edge).collect(),
            has_merged: kept.has_merged,
            findings: findings.cloned().unwrap_or_default(),
        })
    }

    /// `effects` has the numbers of the result's effects.
    pub(super) fn keep(&mut self, state: StateId, action: usize, built: &Built, effects: &[usize]) {
        let first = narrow(self.edges.len());
        let edges = built.edges.iter().zip(effects);
        self.edges
            .extend(edges.map(|(edge, effect)| [edge.0, *effect].map(narrow)));
        let known = self.findings.get_index_of(&built.findings);
        let findings = known.unwrap_or_else(|| self.findings.insert_full(built.findings.clone()).0);
        let kept = Kept {
            edges: first..narrow(self.edges.len()),
            has_merged: built.has_merged,
            findings: narrow(findings),
        };
        self.results.insert([state, action].map(narrow), kept);
    }
}

//! [`Graph`]: what is known about the states of an automaton, whichever way they are represented.
//!
//! The automaton is the graph that is searched for a model with real durations. An *action* is an event before its choices are
//! made, and each way of making them gives an edge. An edge's *effect* describes the edge apart from its source and target. A
//! *cutoff* is a reason why a search may have missed executions or violations, such as a full connection.

use std::collections::HashMap;
use std::hash::Hash;
use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::timing::Nanos;
use fencepost_language::program::{ClassId, CodeId, Pc};
use fencepost_semantics::coverage::{CoverageRecorder, has_noted};
use fencepost_semantics::interpreter::timed::{Site, Timer};
use fencepost_semantics::property::CheckSet;
use foldhash::fast::FixedState;
use smallvec::SmallVec;

use super::action::Actions;
use crate::zones::edge::Effect;

pub(super) type StateId = usize;

/// Distinct values, numbered in order of insertion.
pub(super) type Table<T> = indexmap::IndexSet<T, FixedState>;

pub(super) fn narrow(number: usize) -> u32 {
    u32::try_from(number).expect("memory runs out first")
}

/// The number of a value, which is copied into the table only if it is new.
pub(super) fn number<T, Stored>(table: &mut Table<Stored>, value: &T, copy: fn(&T) -> Stored) -> u32
where
    T: ?Sized + Eq + Hash,
    Stored: std::borrow::Borrow<T> + Eq + Hash,
{
    let known = table.get_index_of(value);
    narrow(known.unwrap_or_else(|| table.insert_full(copy(value)).0))
}

/// What the execution of an action has shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Findings {
    /// The cutoffs that the action has met, as a bit set.
    pub(super) cutoffs: u32,
    /// The lines that were executed. Code that was known to be covered is left out, unless the store is shared with later searches.
    pub(super) lines: Vec<(CodeId, Pc)>,
    pub(super) branches: Vec<(CodeId, Pc, bool)>,
    /// A class of counters for which the action has shown that storing only their order is not exact.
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
    /// The target and the number of the effect of each edge.
    pub(super) edges: SmallVec<(StateId, u32), 2>,
    /// Whether the merging of wake-ups has changed an edge.
    pub(super) has_merged: bool,
    pub(super) findings: Findings,
}

/// A [`Built`] that is kept for later searches.
struct Kept {
    edges: Range<u32>,
    has_merged: bool,
    findings: u32,
}

/// What a search needs to know about a state without reassembling it.
#[derive(Clone, Copy)]
pub(super) struct Summary {
    /// The number of its list of timers.
    pub(super) timers: u32,
    pub(super) violated: CheckSet,
    /// Whether the step that led to this state raised a model error.
    pub(super) is_mistake: bool,
}

/// The lists of timers, actions and effects, each stored once, and the results that later searches can reuse.
#[derive(Default)]
pub(super) struct Graph {
    timer_lists: Table<Arc<[Timer]>>,
    summaries: Vec<Summary>,
    effects: Table<Arc<Effect>>,
    action_lists: Table<Arc<Actions>>,
    /// For each state, the number of its list of actions plus 1, or 0 until that is known.
    actions: Vec<u32>,

    // The results that are kept for later searches, by state and action.
    results: HashMap<[u32; 2], Kept, FixedState>,
    /// The numbers of a target and an effect.
    edges: Vec<[u32; 2]>,
    findings: Table<Findings>,
}

/// The number of the one copy of a value.
fn share<T: Eq + Hash>(table: &mut Table<Arc<T>>, value: T) -> u32 {
    let known = table.get_index_of(&value);
    narrow(known.unwrap_or_else(|| table.insert_full(Arc::new(value)).0))
}

impl Graph {
    /// A graph without states, in which the lists of timers have the same numbers.
    pub(super) fn without_states(&self) -> Graph {
        Graph {
            timer_lists: self.timer_lists.clone(),
            ..Graph::default()
        }
    }

    pub(super) fn states(&self) -> usize {
        self.summaries.len()
    }

    /// Gives the pauses of all states this length. Their numbers stay, because all had the same length before.
    pub(super) fn set_pause_length(&mut self, length: Nanos) {
        let with_length = |list: Arc<[Timer]>| {
            let mut list = list.to_vec();
            let pauses = (list.iter_mut()).filter(|timer| matches!(timer.site, Site::Pause(_)));
            pauses.for_each(|timer| timer.most = length);
            list.into()
        };
        let lists = std::mem::take(&mut self.timer_lists).into_iter();
        self.timer_lists = lists.map(with_length).collect();
    }

    pub(super) fn share_timers(&mut self, timers: &[Timer]) -> u32 {
        number(&mut self.timer_lists, timers, |it| it.into())
    }

    pub(super) fn timers(&self, state: StateId) -> &Arc<[Timer]> {
        &self.timer_lists[self.summaries[state].timers as usize]
    }

    /// Records the summary of a state, if the state is new. New states have consecutive numbers.
    pub(super) fn add(&mut self, state: StateId, summary: Summary) {
        if state == self.summaries.len() {
            self.summaries.push(summary);
            self.actions.push(0);
        }
    }

    pub(super) fn summary(&self, state: StateId) -> Summary {
        self.summaries[state]
    }

    pub(super) fn share_effect(&mut self, effect: Effect) -> u32 {
        share(&mut self.effects, effect)
    }

    pub(super) fn effect(&self, number: u32) -> Arc<Effect> {
        Arc::clone(&self.effects[number as usize])
    }

    pub(super) fn actions(&self, state: StateId) -> Option<&Arc<Actions>> {
        let number = self.actions[state].checked_sub(1)?;
        Some(&self.action_lists[number as usize])
    }

    pub(super) fn set_actions(&mut self, state: StateId, actions: Actions) -> &Arc<Actions> {
        let number = share(&mut self.action_lists, actions);
        self.actions[state] = number + 1;
        &self.action_lists[number as usize]
    }

    /// The stored result of an action in a state, if there is one. The result's findings are empty unless they add to the
    /// coverage or have a cutoff.
    pub(super) fn result(
        &self,
        state: StateId,
        action: usize,
        coverage: &CoverageRecorder,
    ) -> Option<Built> {
        let kept = self.results.get(&[state, action].map(narrow))?;
        let edges = self.edges[kept.edges.start as usize..kept.edges.end as usize].iter();
        let findings = Some(&self.findings[kept.findings as usize]);
        let findings = findings.filter(|findings| findings.has_news(coverage));
        Some(Built {
            edges: edges.map(|[to, effect]| (*to as usize, *effect)).collect(),
            has_merged: kept.has_merged,
            findings: findings.cloned().unwrap_or_default(),
        })
    }

    pub(super) fn keep(&mut self, state: StateId, action: usize, built: &Built) {
        let first = narrow(self.edges.len());
        let edges = built.edges.iter();
        (self.edges).extend(edges.map(|(to, effect)| [narrow(*to), *effect]));
        let kept = Kept {
            edges: first..narrow(self.edges.len()),
            has_merged: built.has_merged,
            findings: number(&mut self.findings, &built.findings, Findings::clone),
        };
        self.results.insert([state, action].map(narrow), kept);
    }
}

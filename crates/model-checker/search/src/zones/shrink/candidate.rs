//! A [`Candidate`]: an accelerated path to the goal, with the estimated cost of its execution.
//!
//! Shrinking edits a counterexample and keeps the cheapest candidate. A *busy loop* is a cycle that one thread can run alone, such
//! as polling, and a *round* is one pass through that cycle. An *accelerated* path leaves those rounds out, so their cost has to be
//! estimated. A *clock error* is a clock that drifts or starts with an offset.

use fencepost_document::collections::IntoTree;
use fencepost_language::program::clocks::Rate;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::{Event, Product};

use super::script::{Entry, Script};
use crate::hints::{Clocks, Loops};
use crate::zones::automaton::Automaton;
use crate::zones::busy_waits::{self, BusyWait};
use crate::zones::edge::EdgeId;

/// A candidate with fewer clock errors may have one more fault for every this many faults. Drift often saves one of a long run of
/// lost messages.
const FAULTS_PER_CLOCK: u64 = 10;

/// A candidate with fewer faults or clock errors may have this many more steps, or twice the steps if that is more.
const EXTRA_STEPS: u64 = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cost {
    pub(super) faults: u64,
    pub(super) clock_errors: usize,
    pub(super) steps: u64,
}

impl Cost {
    pub(super) fn is_better_than(self, other: Cost) -> bool {
        if self.steps > other.steps + other.steps.max(EXTRA_STEPS) {
            return false;
        }
        if self.clock_errors < other.clock_errors {
            self.faults <= other.faults + other.faults / FAULTS_PER_CLOCK
        } else {
            self < other
        }
    }
}

#[derive(Clone)]
pub(super) struct Candidate {
    pub(super) script: Script,
    /// 0, then the time of each entry.
    pub(super) times: Vec<Nanos>,
    /// The estimated cost of the execution, including the rounds of busy loops.
    pub(super) cost: Cost,
}

impl Candidate {
    /// Returns `None` if no times fit the path.
    pub(super) fn new(
        automaton: &mut Automaton,
        path: &[EdgeId],
        clocks: Clocks,
        loops: Loops,
    ) -> Option<Candidate> {
        let times = busy_waits::shortest_times(automaton, path, &clocks, loops)?;
        let edges = || path.iter().map(|it| &automaton.edges[*it]);
        let mut cost = Cost {
            faults: edges().map(|it| u64::from(it.faults)).sum(),
            clock_errors: clock_errors(
                &automaton.product,
                edges().next().map(|it| &it.event),
                &clocks.rates,
            ),
            steps: path.len() as u64,
        };
        let mut reliable = automaton.program().threads.keys().into_set();
        for wait in BusyWait::all(automaton, path, loops) {
            let (faults, steps) = wait.cost(&times);
            cost.faults += faults;
            cost.steps += steps;
            if faults > 0 {
                reliable.remove(&wait.thread);
            }
        }
        let script = Script {
            entries: path.iter().map(|it| Entry::of(automaton, *it)).collect(),
            clocks,
            reliable,
        };
        Some(Candidate {
            script,
            times,
            cost,
        })
    }

    pub(super) fn path(&self) -> Vec<EdgeId> {
        self.script.entries.iter().map(|it| it.edge).collect()
    }
}

/// The number of clocks that drift, plus the number of clocks to which the first event of a path gives an offset.
pub(super) fn clock_errors(product: &Product, first: Option<&Event>, rates: &[Rate]) -> usize {
    let begin = first.filter(|it| matches!(it, Event::Begin { .. }));
    let begun = begin.and_then(|it| product.step(&product.initial(), it).ok());
    let clocks = begun.iter().flat_map(|it| &it.state.clocks.all);
    rates.iter().filter(|it| **it != Rate::TRUE).count() + clocks.filter(|it| it.ahead != 0).count()
}

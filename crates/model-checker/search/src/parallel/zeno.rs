//! Zeno check on packed states: reports a model error if time can never advance without a fault
//! (see [`fencepost_semantics::trap`]).
//!
//! An *urgency condition* keeps time from passing while it holds. A *trap* is a set of states in which time cannot pass, and which
//! only a fault can leave. Searching for a trap is expensive, so the check first follows one path without faults from each state
//! for a few steps. Only the *suspects*, for which time is still stopped after these steps, get the full search.

use std::hint::select_unpredictable;

use fencepost_semantics::trap::{MESSAGE, Traps};

use super::columns::{BATCH, Columns, Selection};
use super::expand::Expander;
use super::job::Job;
use super::pack::ExpandError;
use super::transitions::Transitions;

/// How far single transitions are followed before a full search for a trap.
const GREEDY_STEPS: usize = 8;

/// One worker's check for stopped time. A state is *busy* if a recurring urgency condition holds in it.
pub(super) struct TimeCheck {
    /// The bits that those conditions read.
    reads: Vec<u64>,
    expander: Expander,
    traps: Traps<Vec<u64>>,
    /// A descendant of each suspect, at the suspect's index.
    descendants: Columns,
    transitions: Transitions,
}

impl TimeCheck {
    /// Returns `None` if the model's rules cannot stop time, so that no check is needed.
    pub(super) fn new(job: &Job) -> Option<TimeCheck> {
        let urgency_guards = job.system.recurring_urgencies();
        let reads = urgency_guards
            .iter()
            .filter_map(|it| job.system.urgency_reads().get(*it))
            .flatten();
        let reads = job.packing.mask(reads);
        (!urgency_guards.is_empty()).then(|| TimeCheck {
            reads,
            expander: Expander::new(job),
            traps: Traps::default(),
            descendants: Columns::new(job.packing.words()),
            transitions: Transitions::new(job.packing.words()),
        })
    }

    /// The expanded states that are in a trap, each with the error.
    ///
    /// The transitions only select the suspects, and need not list self-loops: a state without a listed transition stays
    /// where it is, and so remains a suspect. The search for a trap computes all transitions again.
    pub(super) fn check(
        &mut self,
        job: &Job,
        states: &Columns,
        transitions: &Transitions,
    ) -> Vec<(u8, ExpandError)> {
        let mut trapped = self.suspects(states, transitions);
        trapped.retain(|_, index| self.is_trapped(job, &states.state(index).collect()));
        let error = |index: &u8| (*index, ExpandError::Model(MESSAGE.into()));
        trapped.iter().map(error).collect()
    }

    /// Returns the few states that stay busy along one fault-free path.
    fn suspects(&mut self, states: &Columns, first: &Transitions) -> Selection {
        let TimeCheck {
            reads,
            expander: Expander { successors, .. },
            descendants,
            transitions,
            ..
        } = self;
        let mut suspects = first.expanded.clone();
        successors.retain_urgent(states, &mut suspects);
        descendants.words.clone_from(&states.words);
        for step in 0..GREEDY_STEPS {
            if suspects.is_empty() {
                break;
            }
            // A state that has an exception stays where it is.
            if step > 0 {
                successors.expand(
                    descendants,
                    &suspects,
                    &|_, kind| kind.faults == 0,
                    transitions,
                );
            }
            follow(
                if step > 0 { transitions } else { first },
                reads,
                &suspects,
                descendants,
            );
            successors.retain_urgent(descendants, &mut suspects);
        }
        suspects
    }

    fn is_trapped(&mut self, job: &Job, state: &Vec<u64>) -> bool {
        let TimeCheck {
            expander, traps, ..
        } = self;
        let trap = traps.find(state, |state| {
            if !expander.is_any_urgent(state) {
                return None;
            }
            let steps = expander.concrete(state).ok()?.steps();
            let fault_free = steps.filter(|(kind, _)| kind.faults == 0);
            Some(fault_free.map(|(_, next)| next.to_vec()).collect())
        });
        let mut unpacked = Vec::new();
        let is_cut = |state: &Vec<u64>| {
            job.packing.unpack(state, &mut unpacked);
            job.system.is_cut(&unpacked)
        };
        trap.is_some_and(|trap| !trap.iter().any(is_cut)) && job.system.failed_assumptions() == 0
    }
}

/// Moves each suspect along one of its fault-free transitions, if it has any. The transition that most lowers the bits of `reads`
/// is the likeliest to end the urgency, and a transition that does not change these bits is the least likely.
fn follow(transitions: &Transitions, reads: &[u64], suspects: &[u8], states: &mut Columns) {
    let mut is_suspect = [false; BATCH];
    suspects
        .iter()
        .for_each(|it| is_suspect[usize::from(*it)] = true);
    let (mut numbers, mut len) = (vec![0; transitions.len()], 0);
    for (number, (source, kind)) in transitions
        .sources
        .iter()
        .zip(&transitions.kinds)
        .enumerate()
    {
        numbers[len] = number;
        len += usize::from(is_suspect[usize::from(*source)] & (kind.faults == 0));
    }
    // For each state, the lowest score so far and the number of the transition that has it.
    let mut best = [(u64::MAX, None); BATCH];
    for number in numbers.into_iter().take(len) {
        let source = transitions.sources[number];
        let (mut changed, mut sum) = (0, 0_u64);
        for ((before, after), read) in states
            .state(source)
            .zip(transitions.target(number))
            .zip(reads)
        {
            changed |= (before ^ after) & read;
            sum = sum.wrapping_add(after & read);
        }
        let (score, best) = (
            select_unpredictable(changed == 0, u64::MAX, sum),
            &mut best[usize::from(source)],
        );
        *best = select_unpredictable(score <= best.0, (score, Some(number)), *best);
    }
    for index in suspects.iter().copied().map(usize::from) {
        if let Some(number) = best[index].1 {
            for (column, word) in states.words.iter_mut().zip(transitions.target(number)) {
                column[index] = *word;
            }
        }
    }
}

//! Shortcuts for large automata: proofs of safety on programs that have more behaviour, but fewer locations.
//!
//! - Threads and handlers run at any pace instead of pausing.
//! - One attempt at the proof is on the [slice without timing](crate::slice).
//! - A thread at a wait that takes no time moves on to the next label.
//! - The reply of a single server to a call without a timeout arrives at once, unless crashes or partitions are
//!   possible. Its thread can still take it at any later time, and nothing else sees it.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::CheckSet;

use super::abstraction::Abstraction;
use super::automaton::Automaton;
use super::error::is_error;
use super::reach::{Join, Reach};
use crate::hints::Loops;
use crate::turn::Turn;

/// A way to add behaviour to a program. In each, threads and handlers run at any pace instead of pausing, and replies that
/// only let their thread continue arrive at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Relaxation {
    /// The [slice](crate::slice).
    Untimed,
    /// Nothing else changes.
    Unpaced,
}

/// The search of a relaxation.
pub(super) struct Relaxed {
    pub(super) automaton: Automaton,
    pub(super) reach: Reach,
}

impl Relaxed {
    /// A search that has not begun, of a program whose threads have any pace.
    pub(super) fn new(
        program: &Arc<Program>,
        asked: CheckSet,
        symmetric: &Interchangeable,
    ) -> Relaxed {
        let mut automaton = Automaton::new(Product::new(program, asked), symmetric);
        (automaton.options.is_relaxed, automaton.options.may_compile) = (true, true);
        let reach = Reach::from_initial(&mut automaton, Abstraction::new(Loops::None), Join::Hull);
        Relaxed { automaton, reach }
    }

    /// Continues until its turn is over, and returns whether the search is complete, and so a proof. At a violation,
    /// an error or a cutoff other than the `expected` ones, it returns the properties that it fails on.
    pub(super) fn advance(&mut self, turn: Turn, expected: &[Cutoff]) -> Result<bool, CheckSet> {
        let Relaxed { automaton, reach } = self;
        while !turn.is_over(reach.size()) && !crate::cancel::is_pending() {
            let next = reach.next(automaton, &|_, _| true);
            let violated = next.map_or(CheckSet::EMPTY, |at| automaton.violated(at));
            if !violated.is_empty() {
                return Err(violated);
            }
            let is_cut = automaton
                .product
                .cutoffs
                .met()
                .any(|it| !expected.contains(&it));
            if is_cut
                || automaton.inexact_ranks.is_some()
                || next.is_some_and(|at| is_error(automaton, at))
            {
                return Err(automaton.product.asked);
            }
            if next.is_none() {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

#[cfg(test)]
mod tests {
    use fencepost_loader::ModelFile;
    use fencepost_semantics::property::{CheckId, Property};
    use fencepost_test_support::rng::{each_seed, seeds};
    use fencepost_test_support::{catalogue, random_model, random_timers};

    use super::Relaxation::{Unpaced, Untimed};
    use super::*;
    use crate::cancel::Deadline;
    use crate::slice::Slice;
    use crate::zones::symmetry::interchangeable;
    use crate::{Checked, Limits, Plain, Task, check};

    fn proves(relaxation: Relaxation, program: &Arc<Program>, property: Property) -> bool {
        let asked = [property].into_iter().collect();
        let relaxed = match relaxation {
            Untimed => Slice::of(program, asked).map(|slice| slice.program),
            Unpaced => Some(Arc::new(program.at_any_pace())),
        };
        relaxed.is_some_and(|relaxed| {
            let mut search = Relaxed::new(&relaxed, asked, &interchangeable(program));
            search.advance(Turn::of(usize::MAX), &[]) == Ok(true)
        })
    }

    #[test]
    #[ignore = "slow"]
    fn only_properties_that_need_no_timing_are_proved() {
        let file = ModelFile::parse("consul", catalogue::text("consul")).unwrap();
        let program = file.model(Some("defaults"), &[]).unwrap().program;
        let is_proved = |property| proves(Untimed, &program, property);
        assert!(is_proved(Property::GrantOverlap));
        assert!(!is_proved(Property::BeliefOverlap));
    }

    #[test]
    #[ignore = "slow"]
    fn timers_still_count_at_any_pace() {
        let file = ModelFile::parse("redis-single", catalogue::text("redis-single")).unwrap();
        let program = file.model(Some("defaults"), &[]).unwrap().program;
        let is_proved = |property| proves(Unpaced, &program, property);
        assert!(is_proved(Property::BeliefOverlap));
        assert!(!is_proved(Property::LostUpdate));
    }

    #[test]
    #[ignore = "slow"]
    fn no_violated_property_is_proved() {
        assert_no_violation_is_proved(random_model::timed, 500);
    }

    #[test]
    #[ignore = "slow"]
    fn no_violated_property_of_a_lock_with_sessions_is_proved() {
        let timed = |seed| random_model::in_seconds(&random_timers::text(seed));
        assert_no_violation_is_proved(timed, 5_000);
    }

    fn assert_no_violation_is_proved(generate: fn(u64) -> String, zones: usize) {
        let limits = Limits {
            states: Some(zones),
            ..Limits::default()
        };
        let violations = each_seed(seeds(8, 200), |seed| {
            let text = generate(seed);
            let model = ModelFile::parse("random", &text).and_then(|it| it.model(None, &[]));
            let model = model.expect(&text);
            let asked = Property::ALL
                .into_iter()
                .filter(|it| !it.is_about_loops() && model.not_asked(*it).is_none());
            let task = Task {
                program: model.program.clone(),
                asked: asked.collect(),
            };
            let Ok(Checked {
                program, findings, ..
            }) = check(&Plain, &task, &limits)
            else {
                return Ok(0);
            };
            let deadline = Deadline::new(&limits, std::time::Instant::now());
            let is_proved = |property: &&CheckId| {
                [Untimed, Unpaced].iter().any(|it| {
                    deadline.run(|| proves(*it, &program, property.built_in().unwrap())) == Ok(true)
                })
            };
            match findings.violations.keys().find(is_proved) {
                Some(property) => Err(format!("{property:?}\n{text}")),
                None => Ok(findings.violations.len()),
            }
        });
        assert!(4 * violations.iter().sum::<usize>() >= violations.len());
    }
}

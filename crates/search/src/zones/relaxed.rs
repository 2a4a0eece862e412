//! Shortcuts for large automata: proofs of safety on programs that have more behaviour, but fewer locations.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::cutoff::{Cutoff, Cutoffs};
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::PropertySet;

use super::acceleration::Loops;
use super::automaton::Automaton;
use super::error::is_error;
use super::reach::{Join, Reach};
use super::successor::Abstraction;

/// A way to add behaviour to a program. In each, threads and handlers run at any pace instead of pausing, and replies that
/// only let their thread continue arrive at once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Relaxation {
    /// Tests of timers also have any result. See [`Program::without_timers`].
    Untimed,
    /// Nothing else changes.
    Unpaced,
}

impl Relaxation {
    fn apply(self, program: &Program) -> Option<Program> {
        match self {
            Relaxation::Untimed => program.without_timers(),
            Relaxation::Unpaced => {
                let mut program = program.clone();
                program.adversary.pauses.clear();
                program.kinds.iter_mut().for_each(|it| it.any_pace = true);
                Some(program)
            }
        }
    }

    /// A complete search that meets no violation, error or cutoff. Otherwise, the properties that it fails on. With
    /// `fills_links`, the bound on messages in flight is known to apply anyway.
    pub(super) fn prove(
        self,
        program: &Arc<Program>,
        asked: PropertySet,
        symmetric: &Interchangeable,
        fills_links: bool,
    ) -> Result<(Automaton, Reach), PropertySet> {
        // User properties can read timers, and beliefs in either polarity.
        if asked.is_empty() || program.properties.selected.is_some() {
            return Err(asked);
        }
        // The monitors are those of the original program.
        let mut product = Product::new(program, asked);
        product.world.program = Arc::new(self.apply(program).ok_or(asked)?);
        let mut automaton = Automaton::new(product, symmetric);
        automaton.is_relaxed = true;
        let mut reach =
            Reach::from_initial(&mut automaton, Abstraction::new(Loops::None), Join::Hull);
        let expected = Cutoffs::default();
        if fills_links && self == Relaxation::Unpaced {
            expected.note(Cutoff::InFlightBound);
        }
        while let Some(at) = reach.next(&mut automaton, &|_, _| true) {
            let violated = automaton.states.remainder(at).violated;
            if !violated.is_empty() {
                return Err(violated);
            }
            let is_inexact = automaton.inexact_ranks.is_some()
                || automaton.product.cutoffs.bits() & !expected.bits() != 0;
            if is_inexact || is_error(&automaton, at) {
                return Err(asked);
            }
        }
        Ok((automaton, reach))
    }
}

#[cfg(test)]
mod tests {
    use fencepost_loader::ModelFile;
    use fencepost_semantics::property::Property;
    use fencepost_test_support::rng::{each_seed, seeds};
    use fencepost_test_support::{catalogue, random_model};

    use super::Relaxation::{Unpaced, Untimed};
    use crate::cancel::Deadline;
    use crate::zones::symmetry::interchangeable;
    use crate::{Checked, Limits, Reference, Task, check};

    #[test]
    fn only_properties_that_need_no_timing_are_proved() {
        let file = ModelFile::parse("consul", catalogue::text("consul")).unwrap();
        let program = file.model(Some("defaults"), &[]).unwrap().program;
        let is_proved = |property| {
            Untimed
                .prove(
                    &program,
                    [property].into_iter().collect(),
                    &interchangeable(&program),
                    false,
                )
                .is_ok()
        };
        assert!(is_proved(Property::GrantOverlap));
        assert!(!is_proved(Property::BeliefOverlap));
    }

    #[test]
    fn timers_still_count_at_any_pace() {
        let file = ModelFile::parse("redis-single", catalogue::text("redis-single")).unwrap();
        let program = file.model(Some("defaults"), &[]).unwrap().program;
        let is_proved = |property| {
            let asked = [property].into_iter().collect();
            Unpaced
                .prove(&program, asked, &interchangeable(&program), false)
                .is_ok()
        };
        assert!(is_proved(Property::BeliefOverlap));
        assert!(!is_proved(Property::LostUpdate));
    }

    #[test]
    fn no_violated_property_is_proved() {
        let limits = Limits {
            states: Some(500),
            ..Limits::default()
        };
        let violations = each_seed(seeds(24, 200), |seed| {
            let text = random_model::timed(seed);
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
            }) = check(&Reference, &task, &limits)
            else {
                return Ok(0);
            };
            let deadline = Deadline::new(&limits, std::time::Instant::now());
            let symmetric = interchangeable(&program);
            let is_proved = |it: &&Property| {
                let asked = [**it].into_iter().collect();
                [Untimed, Unpaced].iter().any(|it| {
                    deadline.run(|| it.prove(&program, asked, &symmetric, false).is_ok())
                        == Ok(true)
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

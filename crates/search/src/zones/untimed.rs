//! A shortcut for large automata: proves safety properties that hold whatever the clients' timing.

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::PropertySet;

use super::automaton::{Automaton, INITIAL};
use super::loops::Loops;
use super::pass::is_error;
use super::reach::{Join, Reach};
use super::successor::Abstraction;

/// A complete search of [`Program::without_timers`], if it meets no violation, error or cutoff.
pub(super) fn prove(program: &Arc<Program>, asked: PropertySet) -> Option<(Automaton, Reach)> {
    // User properties can read timers, and beliefs in either polarity.
    if asked.is_empty() || program.properties.selected.is_some() {
        return None;
    }
    // The monitors are those of the original program.
    let mut product = Product::new(program, asked);
    product.world.program = Arc::new(program.without_timers()?);
    let mut automaton = Automaton::new(product);
    automaton.has_slow_handlers = true;
    let mut reach = Reach::new(Abstraction::new(Loops::None), Join::Hull);
    let initial = reach.abstraction.initial(&mut automaton, 0);
    reach.add(&automaton, INITIAL, initial);
    while let Some(at) = reach.next(&mut automaton, &|_, _| true) {
        let is_inexact = automaton.lagged.is_some() || automaton.product.cutoffs.bits() != 0;
        if is_inexact || !automaton.state(at).violated.is_empty() || is_error(&automaton, at) {
            return None;
        }
    }
    Some((automaton, reach))
}

#[cfg(test)]
mod tests {
    use fencepost_loader::ModelFile;
    use fencepost_semantics::property::Property;
    use fencepost_test_support::rng::{each_seed, seeds};
    use fencepost_test_support::{catalogue, random_model};

    use crate::cancel::Deadline;
    use crate::{Limits, Reference, explore_widened};

    #[test]
    fn only_properties_that_need_no_timing_are_proved() {
        let file = ModelFile::parse("consul", catalogue::text("consul")).unwrap();
        let program = file.model(Some("defaults"), &[]).unwrap().program;
        let is_proved =
            |property| super::prove(&program, [property].into_iter().collect()).is_some();
        assert!(is_proved(Property::GrantOverlap));
        assert!(!is_proved(Property::BeliefOverlap));
    }

    #[test]
    fn no_violated_property_is_proved() {
        let limits = Limits {
            states: Some(500),
            ..Limits::default()
        };
        let violations = each_seed(seeds(12, 200), |seed| {
            let text = random_model::in_seconds(&random_model::text(seed));
            let Ok(model) = ModelFile::parse("random", &text).and_then(|it| it.model(None, &[]))
            else {
                return Ok(0);
            };
            let asked = Property::ALL
                .into_iter()
                .filter(|it| !it.is_about_loops() && model.not_asked(*it).is_none());
            let Ok((outcome, program)) =
                explore_widened(&Reference, &model.program, asked.collect(), &limits)
            else {
                return Ok(0);
            };
            let deadline = Deadline::new(&limits, std::time::Instant::now());
            let is_proved = |it: &&Property| {
                deadline.run(|| super::prove(&program, [**it].into_iter().collect()).is_some())
                    == Ok(true)
            };
            match outcome.violations.keys().find(is_proved) {
                Some(property) => Err(format!("{property:?}\n{text}")),
                None => Ok(outcome.violations.len()),
            }
        });
        assert!(4 * violations.iter().sum::<usize>() >= violations.len());
    }
}

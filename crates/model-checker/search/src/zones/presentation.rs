//! Turns a shrunk counterexample into the counterexample that is shown. The result is just as cheap, but has the order and
//! times that a person would draw. If that fails, the counterexample stays as it is.

use fencepost_semantics::interpreter::{Product, TimeEvent};

use super::automaton::{Automaton, INITIAL};
use super::concretise::periodic;
use super::edge::{EdgeId, LocationId};
use super::shrink::{self, in_own_automaton};
use super::spacing::spaced_times;
use super::witness::{self, Witness};
use crate::Counterexample;
use crate::hints::{Clocks, Loops};

/// Another order may take this many more events, or half as many again.
const EXTRA_EVENTS: u64 = 16;

/// An execution that reaches the same goal with no more faults.
pub(super) fn finite(
    product: &Product,
    found: &Witness,
    is_goal: &dyn Fn(&Automaton, LocationId) -> bool,
) -> Option<Counterexample> {
    let origin = found.origin.as_ref()?;
    let most_events = found.events + EXTRA_EVENTS.max(found.events / 2);
    let build = |automaton: &mut Automaton, path: &[EdgeId], clocks: &Clocks| {
        let built =
            witness::with_times(automaton, path, clocks, origin.loops, is_goal, spaced_times)?;
        (built.faults <= found.faults && built.events <= most_events).then_some(built)
    };
    let witness = in_own_automaton(product, |automaton| {
        shrink::reordered(automaton, origin, is_goal, &build)
    });
    witness.map(Counterexample::from)
}

/// Rebuilds a liveness counterexample with the same events, and with a loop that begins no later than before.
pub(super) fn lasso(product: &Product, found: &Counterexample) -> Option<Counterexample> {
    let loop_from = found.loop_from?;
    let step = product.world.program.timing.as_ref()?.step;
    let witness = in_own_automaton(product, |automaton| {
        let (mut state, mut at) = (product.initial(), INITIAL);
        let (mut stem, mut cycle, mut rates) = (Vec::new(), Vec::new(), None);
        for (position, choice) in found.choices.iter().enumerate() {
            let event = automaton.product.event(&state, *choice)?;
            state = automaton.product.step(&state, &event).ok()?;
            rates.get_or_insert_with(|| state.state.rates(automaton.program()));
            if !matches!(event.as_time(), Some(TimeEvent::Delay(_))) {
                let edge = witness::edge_of(automaton, at, &event)?;
                at = automaton.edges[edge].to;
                if position < loop_from {
                    &mut stem
                } else {
                    &mut cycle
                }
                .push(edge);
            }
        }
        let clocks = Clocks {
            rates: rates?,
            jumps_expire: false,
        };
        let spaced = if cycle.is_empty() {
            let is_end = |_: &Automaton, end| end == at;
            let stem = witness::with_times(
                automaton,
                &stem,
                &clocks,
                Loops::None,
                &is_end,
                spaced_times,
            );
            stem?.waiting_for_ever(automaton, step)?
        } else {
            (automaton.edges[cycle[0]].from == at).then_some(())?;
            periodic(automaton, &stem, &cycle, &clocks, step, spaced_times)?
        };
        (spaced.events <= (stem.len() + cycle.len()) as u64).then_some(spaced)
    });
    witness.map(Counterexample::from)
}

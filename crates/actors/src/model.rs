//! Implements `stateright::Model` for a system of actors, so that stateright's own checkers can search it.
//!
//! The *machine* computes the steps of the system, and a *world* is one of its states. A *tick* is the unit of time. A *boundary*
//! is a condition with which the user limits the states that are searched. *Evidence* is what a state shows about a property.

use stateright::{Model, Path, Property};

use crate::output::timeline::Timeline;
use crate::output::{drawing, wording};
use crate::semantics::enabled::{can_wait, enabled, is_redundant, starts};
use crate::semantics::property::Evidence;
use crate::semantics::reaction::Checkable;
use crate::semantics::step::Step;
use crate::state::State;
use crate::system::System;

/// A step of a [`System`]: a delivery, a timeout, a random choice, a fault or a tick. `Model::format_action` describes it.
#[derive(Clone, Debug, PartialEq)]
pub struct Action(pub(crate) Step);

/// This implementation is for stateright's other checkers. The model has one property, `safe`, which says that no property is
/// violated, no code panics, and every step can be judged. `safe` leaves out `belief-overlap`, unless `stale-overwrite` and
/// `lost-update` are skipped.
///
/// Time passes one tick at a time, so the length of a drifting timer must be a whole number of ticks. Only [`System::check`] uses
/// zones (sets of clock values) and symmetry, judges `sometimes`, and distinguishes a proof from a vacuous or unfinished search.
impl<A: Checkable> Model for System<A> {
    type State = State<A>;
    type Action = Action;

    fn init_states(&self) -> Vec<State<A>> {
        let machine = &self.plan.machine;
        let started = |start| State::new(machine.next(&machine.before_start(), start));
        let starts = starts(machine);
        starts.iter().map(started).collect()
    }

    fn actions(&self, State { world, .. }: &State<A>, actions: &mut Vec<Action>) {
        let machine = &self.plan.machine;
        let mut steps = enabled(machine, world);
        steps.retain(|step| !is_redundant(machine, world, step));
        steps.extend(can_wait(&machine.settings, world, 1).then_some(Step::Wait(1)));
        actions.extend(steps.into_iter().map(Action));
    }

    fn next_state(&self, state: &State<A>, Action(step): Action) -> Option<State<A>> {
        Some(State::new(self.plan.machine.next(&state.world, &step)))
    }

    fn within_boundary(&self, state: &State<A>) -> bool {
        // A state in which the boundary's condition fails with an error stays in the search, so that `safe` reports it.
        self.plan.contains(&state.world) != Ok(false)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::<Self>::always("safe", |system, state| {
            let mut evidence = system
                .plan
                .checked()
                .filter(|property| !system.plan.may_tolerate(property.name()))
                .map(|property| property.evidence(&system.plan.machine, &state.world));
            state.world.failure.is_none()
                && system.plan.contains(&state.world).is_ok()
                && evidence.all(|it| matches!(it, Ok(None | Some(Evidence::Held))))
        })]
    }

    fn format_action(&self, Action(step): &Action) -> String {
        wording::step(&self.plan.machine.settings, step)
    }

    fn format_step(&self, state: &State<A>, action: Action) -> Option<String> {
        let next = self.next_state(state, action)?;
        Some(wording::state(&self.plan.machine.settings, &next.world))
    }

    fn as_svg(&self, path: Path<State<A>, Action>) -> Option<String> {
        let path = path.into_vec();
        let (first, _) = path.first()?;
        let start = self.init_states().iter().position(|state| state == first)?;
        let mut steps = vec![starts(&self.plan.machine).swap_remove(start)];
        steps.extend(
            path.into_iter()
                .filter_map(|(_, action)| action.map(|Action(step)| step)),
        );
        Some(drawing::svg(&Timeline::replay(&self.plan, &steps)))
    }
}

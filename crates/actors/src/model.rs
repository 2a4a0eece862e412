//! A system as a `stateright::Model`.

use stateright::{Model, Path, Property};

use crate::output::timeline::Timeline;
use crate::output::{drawing, wording};
use crate::semantics::handlers::Checkable;
use crate::semantics::property::Evidence;
use crate::semantics::step::{Step, enabled};
use crate::state::State;
use crate::system::System;

/// A step of a [`System`]: a delivery, a timeout, a random choice, a fault or a tick. `Model::format_action` describes it.
#[derive(Clone, Debug, PartialEq)]
pub struct Action(Step);

/// For stateright's other checkers. The model has one property, `safe`: nothing is violated, panics or cannot be judged.
///
/// Only [`System::check`] applies the limits, and tells a proof from a vacuous or unfinished search.
impl<A: Checkable> Model for System<A> {
    type State = State<A>;
    type Action = Action;

    fn init_states(&self) -> Vec<State<A>> {
        vec![State::new(self.plan.machine.start(&mut |_, _| {}))]
    }

    fn actions(&self, state: &State<A>, actions: &mut Vec<Action>) {
        let steps = enabled(&self.plan.machine.settings, &state.world);
        actions.extend(steps.into_iter().map(Action));
    }

    fn next_state(&self, state: &State<A>, Action(step): Action) -> Option<State<A>> {
        let world = self.plan.machine.next(&state.world, &step, &mut |_, _| {});
        Some(State::new(world))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::<Self>::always("safe", |system, state| {
            let mut evidence = system.plan.checked().map(|it| it.evidence(&state.world));
            state.world.failure.is_none()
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
        let mut timeline = Timeline::start(&self.plan);
        for Action(step) in path.into_actions() {
            timeline.take(&step);
        }
        Some(drawing::svg(&timeline))
    }
}

//! Replays a written schedule without a step for each idle tick, so that a long wait takes no memory.
//!
//! A *tick* is the model's unit of time. A tick is *idle* if it only advances countdowns (waits, timers and leases) and none of them
//! ends. *Folding* replaces a run of idle ticks with one delay, as in a trace of a model with real durations. [`Event::unfolded`]
//! turns the delay back into ticks.

use fencepost_semantics::interpreter::{
    Event, ModelError, Observation, Product, State, TimeEvent, Value,
};

use crate::replay::Replay;
use crate::{Frame, Step, Trace};

/// The first idle ticks of a wait keep their steps, so that a short schedule has the trace of its counterexample.
const UNFOLDED_TICKS: usize = 16;

impl Trace {
    /// Replays a path once for each of `models`, which differ only in the properties that they monitor. A tick before the loop (the
    /// part that repeats forever) is folded only if it is idle in every model, so the steps have the same indices in all traces.
    ///
    /// # Errors
    ///
    /// If an event raises a model error.
    pub fn folded(
        models: &[Product],
        events: &[Event],
        loop_from: Option<usize>,
    ) -> Result<Vec<Trace>, ModelError> {
        let mut replays = Vec::from_iter(
            models
                .iter()
                .map(|model| (Replay::new(model, model.initial()), Vec::new())),
        );
        let (mut length, mut loop_position, mut idle_ticks) = (0, None, 0);
        for (index, event) in events.iter().enumerate() {
            if loop_from == Some(index) {
                loop_position = Some(length);
            }
            for event in event.unfolded(&models[0].world.program) {
                let mut is_idle = loop_position.is_none();
                for (replay, steps) in &mut replays {
                    let step = replay.step(steps, &event)?;
                    is_idle &= !replay.has_signalled
                        && steps.last().is_some_and(|last| step.is_idle_after(last));
                    steps.push(step);
                }
                idle_ticks = if is_idle { idle_ticks + 1 } else { 0 };
                if idle_ticks > UNFOLDED_TICKS {
                    replays.iter_mut().for_each(|(_, steps)| fold_last(steps));
                } else {
                    length += 1;
                }
            }
        }
        let traces = replays
            .into_iter()
            .zip(models)
            .map(|((replay, steps), model)| {
                let initial = Frame::first(&model.world.program, model.initial());
                replay.into_trace(initial, steps, loop_position)
            });
        Ok(traces.collect())
    }

    /// Whether the step stands for idle ticks. The interpreter cannot execute it.
    pub(crate) fn is_folded(&self, position: usize) -> bool {
        self.program().timing.is_none() && self.steps[position].event.as_time().is_some()
    }
}

impl Step {
    /// Whether this is a tick that only advances countdowns, and ends none.
    fn is_idle_after(&self, previous: &Step) -> bool {
        let (before, after) = (&previous.after.node, &self.after.node);
        let mut monitors = before.memory.iter().zip(&after.memory);
        self.event == Event::Tick
            && self.seen == [Observation::Ticked]
            && self.faults == 0
            && self.began.is_empty()
            && self.violated == previous.violated
            && monitors.all(|(old, new)| (*old == 0) == (*new == 0))
            && countdowns(&before.state) == countdowns(&after.state)
    }
}

/// Merges the last step, an idle tick, into the delay before it.
fn fold_last(steps: &mut Vec<Step>) {
    let tick = steps.pop().expect("a tick has been replayed");
    let wait = steps.last_mut().expect("idle ticks precede it");
    wait.event = Event::Time(TimeEvent::Delay((tick.seen_at() - wait.tick).cast_signed()));
    wait.seen.clear();
    wait.after = tick.after;
}

/// Counts the waits, timers and leases that are running.
fn countdowns(state: &State) -> usize {
    let of_services = state
        .services
        .iter()
        .flat_map(|service| service.servers.iter().chain([&service.shared]));
    let variables = of_services
        .chain(state.clients.iter().map(|client| &client.state))
        .chain(&state.nodes)
        .chain(state.threads.iter().map(|thread| &thread.locals));
    let waits = state.threads.iter().filter(|thread| thread.left > 0);
    waits.count() + variables.flatten().map(timers).sum::<usize>()
}

fn timers(value: &Value) -> usize {
    match value {
        Value::List(parts) | Value::Record(parts) | Value::Table(parts) => {
            parts.iter().map(timers).sum()
        }
        Value::Timer(1..) | Value::Grant { to: Some(_), .. } => 1,
        _ => 0,
    }
}

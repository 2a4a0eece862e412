//! Runs seeded random executions of the actors (*walks*) with exact times, beside the exhaustive main search. Walks can find
//! violations that lie many steps deep, but they prove nothing. A *fact* is something about a state that a verdict depends on.
//!
//! stateright's simulation checker is not suitable here. It seeds all walks but the first from a generator that changes with the
//! version of `rand`, keeps the last counterexample of a property instead of the first, and cannot be resumed between the states of
//! another search.

use super::findings::Fact;
use super::shrink::shrink;
use crate::plan::Plan;
use crate::semantics::countdown::Countdown;
use crate::semantics::enabled::{can_wait, enabled, is_redundant, starts};
use crate::semantics::step::{Path, Step};
use crate::semantics::transition::Machine;
use crate::semantics::value::hash;
use crate::semantics::world::World;

/// The most steps in one walk.
const LONGEST_WALK: usize = 300;

/// The walks begin when the main search has computed this many successors.
const BEGIN_AT: usize = 8_000;

/// The walks take one step for this many successors of the main search, which costs about a twentieth of the time.
const SUCCESSORS_PER_STEP: usize = 12;

#[derive(Default)]
pub(super) struct Walks {
    /// The number of walks so far, which is also the seed of the next walk.
    count: usize,
    steps: usize,
}

impl Walks {
    /// Whether the walks have had less than their share, beside a search of this size.
    pub(super) fn are_due(&self, successors: usize) -> bool {
        successors >= BEGIN_AT && self.steps < successors / SUCCESSORS_PER_STEP
    }

    /// Takes one walk. If that reaches a fact that `is_wanted`, returns a shrunk execution to it,
    /// and its last state.
    pub(super) fn walk(
        &mut self,
        plan: &Plan,
        is_wanted: impl Fn(&Fact) -> bool,
    ) -> Option<(Path, World)> {
        let machine = &plan.machine;
        let seed = self.count;
        self.count += 1;
        let (mut world, mut path) = (machine.before_start(), Path::new());
        let mut steps = starts(machine);
        while !steps.is_empty() && path.len() < LONGEST_WALK {
            self.steps += 1;
            let step = steps.swap_remove(choose(&world, &steps, seed, path.len()));
            world = machine.next(&world, &step);
            path.push(step);
            if !plan.searches(&world) {
                break;
            }
            if let Some(fact) = Fact::all_of(plan, &world).into_iter().find(&is_wanted) {
                return Some(shrink(plan, path, &fact));
            }
            steps = enabled(machine, &world);
            steps.retain(|step| !is_redundant(machine, &world, step));
            steps.extend(wait_for_change(machine, &world));
        }
        None
    }
}

/// Returns the index of a random step. Each pair of a sender and a recipient has a random speed, which lasts until the recipient's
/// state changes. So some messages are overtaken by many others, which splits votes. Faults are chosen less often, so that some
/// faults are left for the later steps.
fn choose(world: &World, steps: &[Step], seed: usize, depth: usize) -> usize {
    let weight = |step: &Step| {
        let source = step.moves().first().map(|made| {
            let sender = made.input.envelope().map(|sent| sent.src);
            (sender, made.actor, &world.actors[made.actor].state)
        });
        // The speed is 1, 16, 256 or 4096.
        let speed = 1 << (hash(&(seed, source)) % 4 * 4);
        let has_fault = step.moves().iter().any(|made| made.fault.is_some());
        if has_fault { speed } else { 4 * speed }
    };
    let mut total = 0_u64;
    let ends = Vec::from_iter(steps.iter().map(|step| {
        total += weight(step);
        total
    }));
    let point = hash(&(seed, depth)) % total;
    ends.partition_point(|end| *end <= point)
}

/// Lets time pass until a countdown runs out or a step is due, since single ticks can be tiny.
fn wait_for_change(machine: &Machine, world: &World) -> Option<Step> {
    let ends = world.expiring().filter_map(Countdown::ticks);
    let next_end = ends.filter(|ticks| *ticks > 0).chain(world.longest_wait());
    let mut pauses = world.actors.iter().filter_map(|process| process.pause);
    let shortest_pause = pauses.any(|pause| !pause.earliest.is_zero()).then_some(1);
    let ticks = next_end.min().or(shortest_pause)?;
    (ticks > 0 && can_wait(&machine.settings, world, ticks)).then_some(Step::Wait(ticks))
}

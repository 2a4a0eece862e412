//! Removes the steps that a counterexample does not need.
//!
//! A *path* is the list of steps of an execution, and a *world* is a state of the whole system. A *fact* is what the execution
//! must show about its last state, such as the violation of a property.

use super::findings::Fact;
use crate::plan::Plan;
use crate::semantics::enabled::{can_wait, enabled};
use crate::semantics::step::{Path, Step};
use crate::semantics::world::World;

/// Tries to leave out each step, together with the later steps that then become impossible, and keeps the change if the execution
/// still reaches the fact. Returns the shortened execution and its last state.
pub(super) fn shrink(plan: &Plan, mut path: Path, fact: &Fact) -> (Path, World) {
    let machine = &plan.machine;
    // A removal can make an earlier step unnecessary, so repeat until a whole pass removes nothing.
    loop {
        let length = path.len();
        // The first step starts the actors, and always stays.
        let mut world = machine.next(&machine.before_start(), &path[0]);
        let mut index = 1;
        while index < path.len() {
            if let Some(rest) = reach(plan, &world, &path[index + 1..], fact) {
                path.splice(index.., rest);
            } else {
                world = machine.next(&world, &path[index]);
                index += 1;
            }
        }
        if path.len() == length {
            return (join_waits(path), world);
        }
    }
}

/// Executes `steps` from `start`, and skips each step that is not possible. Returns the executed steps as soon as they reach the
/// fact. Returns `None` if they never reach it, or if they lead to a state that the plan does not search.
fn reach(plan: &Plan, start: &World, steps: &[Step], fact: &Fact) -> Option<Path> {
    let machine = &plan.machine;
    let (mut world, mut taken) = (start.clone(), Path::new());
    for step in steps {
        let is_possible = match step {
            Step::Wait(ticks) => can_wait(&machine.settings, &world, *ticks),
            Step::Moves(_) => enabled(machine, &world).contains(step),
        };
        if is_possible {
            world = machine.next(&world, step);
            taken.push(step.clone());
            if !plan.searches(&world) {
                return None;
            } else if Fact::all_of(plan, &world).contains(fact) {
                return Some(taken);
            }
        }
    }
    None
}

/// Merges consecutive waits into one wait, as long as their sum fits in a `u32`.
fn join_waits(mut path: Path) -> Path {
    path.dedup_by(|later, earlier| match (earlier, later) {
        (Step::Wait(total), Step::Wait(ticks)) if *ticks <= u32::MAX - *total => {
            *total += *ticks;
            true
        }
        _ => false,
    });
    path
}
